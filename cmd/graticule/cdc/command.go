package cdc

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/url"
	"os"
	"runtime"
	"strings"
	"time"
	_ "time/tzdata" // the driver loads named zones, also where the system has none

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
	"github.com/spf13/cobra"
)

type options struct {
	address, user, password, database string
	cursor, from, selectors           string
	exclude                           []string
	snapshot, once, markCommits       bool
	interval, markProgress            time.Duration

	selected []any // the parsed selectors
}

// Command returns the cdc command. Running it sets the process's time zone to UTC, and holds it to one thread.
func Command() *cobra.Command {
	o := &options{}
	c := &cobra.Command{
		Use:   "cdc [DATABASE]",
		Short: "Print the changes of a database as JSON lines",
		Long: `Prints each change event of a database whose option txLogEnrichment is FULL or DIFF, until it is interrupted.
With --cursor it goes on where it has stopped. After a crash it may repeat events, and never skips one.
For a composite database it prints those of all constituents, also of those that are added later.
It retries while servers fail; a neo4j:// address lets it change to another one.`,
		Example: "  NEO4J_PASSWORD=… graticule cdc -a neo4j://localhost:7687 --cursor shop.cursor --snapshot shop",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			cmd.SilenceUsage = true
			// The driver puts LOCAL DATETIME values into the local zone, which shifts those in a daylight saving gap.
			if time.Local != time.UTC {
				time.Local = time.UTC
			}
			// The driver starts three goroutines for each row, and waits for each. On one thread that wakes no other.
			defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
			if len(args) > 0 && o.database != "" && o.database != args[0] {
				return errors.New("name the database once: as the argument or with --database")
			}
			o.database = cmp.Or(o.database, append(args, "")[0], os.Getenv("NEO4J_DATABASE"))
			return o.run(cmd.Context(), cmd.OutOrStdout(), cmd.ErrOrStderr())
		},
	}
	f := c.Flags()
	f.StringVarP(&o.address, "address", "a", "", "neo4j://, neo4j+s://, bolt:// or bolt+s://HOST:PORT (default $NEO4J_URI, or neo4j://localhost:7687)")
	f.StringVarP(&o.user, "username", "u", "", "user (default $NEO4J_USERNAME, or neo4j)")
	f.StringVarP(&o.password, "password", "p", "", "that user's password (default $NEO4J_PASSWORD)")
	f.StringVarP(&o.database, "database", "d", "", "database (default $NEO4J_DATABASE, or the user's home database)")
	f.StringVar(&o.cursor, "cursor", "", "file that keeps the position; if it exists, --from and --snapshot are ignored")
	f.StringVar(&o.from, "from", "now", "where to begin: now, earliest, a time such as 2026-03-01T14:30:00Z, "+
		"or after a change identifier; for a composite, after DATABASE=ID,DATABASE=ID")
	f.BoolVar(&o.snapshot, "snapshot", false, "begin by printing all nodes and relationships as creations")
	f.StringVar(&o.selectors, "selectors", "", `selectors of db.cdc.query as JSON, such as '[{"select":"n","labels":["Person"]}]'`)
	f.BoolVar(&o.once, "once", false, "exit after the changes that are there now")
	f.DurationVar(&o.interval, "interval", 100*time.Millisecond, "pause after a poll that found nothing")
	f.BoolVar(&o.markCommits, "mark-commits", false, "print a line after the last event of each transaction, and of a snapshot")
	f.DurationVar(&o.markProgress, "mark-progress", 0, "print a line this often that says up to what time all changes are printed")
	f.StringSliceVar(&o.exclude, "exclude", nil, "constituents of a composite that are not followed")
	c.MarkFlagsMutuallyExclusive("from", "snapshot")
	return c
}

func (o *options) connect() (neo4j.DriverWithContext, error) {
	address := cmp.Or(o.address, os.Getenv("NEO4J_URI"), "localhost:7687")
	if !strings.Contains(address, "://") {
		address = "neo4j://" + address
	}
	u, err := url.Parse(address)
	if err != nil || u.Host == "" {
		return nil, errors.New("--address: want the address of a server, such as neo4j://localhost:7687")
	}
	inURI, _ := u.User.Password()
	login := neo4j.NoAuth()
	if password := cmp.Or(o.password, inURI, os.Getenv("NEO4J_PASSWORD")); password != "" {
		login = neo4j.BasicAuth(cmp.Or(o.user, u.User.Username(), os.Getenv("NEO4J_USERNAME"), "neo4j"), password, "")
	}
	u.User = nil
	return neo4j.NewDriverWithContext(u.String(), login)
}

func (o *options) run(ctx context.Context, stdout, stderr io.Writer) (err error) {
	if o.selected, err = parseSelectors(o.selectors); err != nil {
		return fmt.Errorf("--selectors: %w", err)
	}
	if o.interval <= 0 || o.markProgress < 0 {
		return errors.New("--interval and --mark-progress must be positive")
	}
	out := &output{stdout: stdout, stderr: stderr, cursor: o.cursor, lines: bufio.NewWriterSize(stdout, 64<<10), positions: positions{}}
	f := follower{options: o, out: out}
	known, err := readCursor(o.cursor)
	if err != nil {
		return err
	}
	if known == nil {
		if f.start, known, err = parseFrom(o.from, time.Now()); err != nil {
			return fmt.Errorf("--from: %w", err)
		}
	}
	maps.Copy(out.positions, known) // those of --from are saved only once a server has accepted one
	if f.driver, err = o.connect(); err != nil {
		return err
	}
	defer func() { _ = f.driver.Close(ctx) }() // nothing was written through it
	return errors.Join(followAll(ctx, f, known), out.checkpoint())
}

// followAll follows an ordinary database, or the constituents of what turns out to be a composite.
func followAll(ctx context.Context, f follower, known positions) error {
	all := composite{template: f, known: positions{}}
	maps.Copy(all.known, known)
	if f.position = known[""]; len(f.exclude) == 0 && (known == nil || f.position != "") {
		if err := f.follow(ctx); !hasStatus(err, statusComposite) {
			return err
		}
	}
	if known[""] != "" {
		return errors.New("a composite database needs a position for each constituent, as DATABASE=ID, not one change identifier")
	}
	return all.follow(ctx)
}
