package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"
	"time"
	_ "time/tzdata" // the driver loads named zones, also where the system has none

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
	"github.com/spf13/cobra"

	"graticule/cmd/graticule/internal/seed"
)

type options struct {
	from, user, password, database, name, to string
	skipSchema, allowWrites                  bool
}

// Command gives the migrate command. Running it sets the process's time zone to UTC.
func Command() *cobra.Command {
	o := &options{}
	c := &cobra.Command{
		Use:   "migrate --from URI [NEW-NAME]",
		Short: "Copy a database from a running Neo4j",
		Long: `Copies the nodes, relationships, indexes and constraints of a Neo4j database into NAME-TIME.backup and verifies
their counts and content hash. The statement printed at the end creates the database from that file.
The source is only read. Stop its writers first: Neo4j gives readers no snapshot.`,
		Example: "  NEO4J_PASSWORD=… graticule migrate --from neo4j://old:7687 --database neo4j --to-path /backups shop",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			cmd.SilenceUsage = true
			// The driver puts LOCAL DATETIME values into the local zone, which shifts those in a daylight saving gap.
			if time.Local != time.UTC {
				time.Local = time.UTC
			}
			o.name = append(args, "")[0]
			progress := seed.StartProgress(cmd.ErrOrStderr())
			summary, err := o.run(cmd.Context(), progress)
			if progress.Stop(); err == nil {
				_, err = fmt.Fprintln(cmd.OutOrStdout(), summary)
			}
			return err
		},
	}
	f := c.Flags()
	f.StringVar(&o.from, "from", "", "the source: neo4j://, neo4j+s://, bolt:// or bolt+s://HOST:PORT")
	f.StringVarP(&o.user, "username", "u", "", "user at the source (default $NEO4J_USERNAME, or neo4j)")
	f.StringVarP(&o.password, "password", "p", "", "that user's password (default $NEO4J_PASSWORD)")
	f.StringVarP(&o.database, "database", "d", "", "database at the source (default: the user's home database)")
	f.StringVar(&o.to, "to-path", ".", "folder for the backup file and for working files")
	f.BoolVar(&o.skipSchema, "skip-schema", false, "copy no indexes and constraints")
	f.BoolVar(&o.allowWrites, "allow-concurrent-writes", false,
		"keep the copy although the source changed meanwhile; it may hold parts of transactions")
	return c
}

func (o *options) connect() (neo4j.DriverWithContext, error) {
	u, err := url.Parse(o.from)
	if err != nil || u.Host == "" || strings.Trim(u.Path, "/") != "" {
		return nil, errors.New("--from: want the address of a running Neo4j, such as neo4j://localhost:7687")
	}
	inURI, _ := u.User.Password()
	login := neo4j.NoAuth()
	if password := cmp.Or(o.password, inURI, os.Getenv("NEO4J_PASSWORD")); password != "" {
		login = neo4j.BasicAuth(cmp.Or(o.user, u.User.Username(), os.Getenv("NEO4J_USERNAME"), "neo4j"), password, "")
	}
	u.User = nil
	o.from = u.String() // as errors show it
	return neo4j.NewDriverWithContext(o.from, login)
}

func (o *options) run(ctx context.Context, progress *seed.Progress) (summary string, err error) {
	began := time.Now()
	driver, err := o.connect()
	if err != nil {
		return "", err
	}
	defer func() { _ = driver.Close(ctx) }() // nothing was written through it
	src := &source{driver: driver, database: o.database}
	before, err := src.state(ctx)
	if err != nil {
		return "", fmt.Errorf("read %s: %w", o.from, err)
	}
	var schema []string
	if !o.skipSchema {
		if schema, err = src.schema(ctx); err == nil {
			err = seed.CheckSchema(ctx, schema)
		}
		if err != nil {
			return "", fmt.Errorf("copy the schema (--skip-schema leaves it out): %w", err)
		}
	}
	s, err := seed.New(o.to, cmp.Or(o.name, src.database))
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	c := &copier{builder: s.Builder, ids: s.IDs, progress: progress}
	if err := c.copyAll(ctx, src, before); err != nil {
		return "", err
	}
	after, err := src.state(ctx)
	if err != nil {
		return "", fmt.Errorf("read %s: %w", o.from, err)
	}
	if err := c.complete(before, after); err != nil {
		if !o.allowWrites {
			return "", fmt.Errorf("%w; stop its writers and run again, or pass --allow-concurrent-writes", err)
		}
		progress.Printf("warning: %v", err)
	}
	statement, err := c.finish(ctx, s, schema)
	got, took := c.received.digest, time.Since(began)
	return fmt.Sprintf("%d nodes, %d relationships and %d indexes and constraints in %s, %.0f rows a second\nverified: %s\n%s",
		got.nodes, got.relationships, len(schema), took.Round(10*time.Millisecond),
		float64(got.nodes+got.relationships)/took.Seconds(), got, statement), err
}
