package backup

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"graticule/catalog"
	"graticule/catalog/export"
	"graticule/cmd/graticule/internal/httpclient"
	"graticule/internal/objectstore"
	"graticule/replication/archive"
	"graticule/replication/backup"
)

type restoreOptions struct {
	login                   httpclient.Flags
	from, to, until         string
	replace                 []string
	primaries, secondaries  int
	dryRun, ignorePlacement bool
	acceptLoss, fromBackups bool
	regions                 []string
	as, archiveURI          string
	identityFile            string
	progress                time.Duration

	point archive.Until
	keys  backup.Identities
	log   io.Writer
}

// session is a server of the cluster that is restored to.
type session interface {
	SystemWithNotes(ctx context.Context, statement string, parameters map[string]any) ([]httpclient.Row, []httpclient.Note, error)
	Call(ctx context.Context, method, target string, jsonBody []byte, out any) error
}

// RestoreCommand returns `graticule restore`.
func RestoreCommand() *cobra.Command {
	var o restoreOptions
	cmd := &cobra.Command{
		Use:   "restore [DATABASE…]",
		Short: "Restore a database from its archive, or rebuild a cluster from archives or the files of `backup --all`",
		Long: `Given the archive of a database, restores it to its end, or to just before the time or transaction id of --until.

Given the archive of system or a folder of backups, it rebuilds a cluster:
creates each database from its archive or newest backup, with the topology it had, then restores system: users with
their passwords, roles, privileges, aliases and triggers, replacing those of the same name. With names, restores only those.

It fails if it had to skip a database, or if an archive may end before --until.
The servers read the backups themselves, so they need access to the bucket or folder too.`,
		Example: "  graticule restore --from-path s3://bucket/orders --until 2026-03-01T12:00:00Z --as orders-before\n" +
			"  graticule restore --from-path s3://bucket/prod --to db1:7474 --replace neo4j",
		RunE: func(cmd *cobra.Command, databases []string) error {
			cmd.SilenceUsage = true
			o.log = cmd.ErrOrStderr()
			return o.run(cmd.Context(), cmd.OutOrStdout(), databases)
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.from, "from-path", ".", "an archive or the folder with the backups: a path, s3://bucket/prefix or gs://bucket/prefix")
	f.StringVar(&o.to, "to", "localhost:7474", "HTTP address of a server of the new cluster (host:port, or a URL)")
	f.StringVar(&o.until, "until", "", "stop before this time, such as 2026-03-01T12:00:00Z, or transaction id; later backups are ignored")
	f.StringVar(&o.as, "as", "", "the name that the database of an archive gets")
	f.StringVar(&o.archiveURI, "archive-uri", "", "where that database is archived from now on")
	f.StringVar(&o.identityFile, "identity-file", "", identityUsage+"; the servers need it too")
	f.DurationVar(&o.progress, "progress", 5*time.Second, "interval of progress lines on standard error; 0 for none")
	f.StringSliceVar(&o.replace, "replace", nil, "existing databases that may be replaced; their data is lost")
	f.IntVar(&o.primaries, "primaries", -1, "primaries of each database; -1 keeps what it had")
	f.IntVar(&o.secondaries, "secondaries", -1, "secondaries of each database; -1 keeps what it had")
	f.BoolVar(&o.ignorePlacement, "ignore-placement", false, "drop survival goals, allowed regions and secondaries per region")
	f.StringSliceVar(&o.regions, "allowed-regions", nil, "regions that may hold each database; by default those that it had")
	f.BoolVar(&o.fromBackups, "from-backups", false, "rebuild from the backups in the folder, although it holds an archive of system")
	f.BoolVar(&o.acceptLoss, "accept-data-loss", false, "replace a database whose archive is behind, and succeed despite a skipped or short one")
	f.BoolVar(&o.dryRun, "dry-run", false, "print which files would be restored, and change nothing")
	o.login.Register(f)
	return cmd
}

func (o *restoreOptions) run(ctx context.Context, out io.Writer, names []string) error {
	server, err := o.login.Client(o.to)
	if err != nil {
		return err
	}
	if o.point, err = parsePoint("until", o.until); err != nil {
		return err
	}
	if o.keys, err = backup.ReadIdentities(o.identityFile); err != nil {
		return err
	}
	a, err := o.findArchive(ctx)
	var from *source
	switch {
	case err != nil:
	case a != nil && a.Database != systemDatabase:
		return o.restoreOne(ctx, out, server, a, names)
	case o.as != "" || o.archiveURI != "":
		err = fmt.Errorf("--as and --archive-uri need the archive of one database, which %s is not", o.from)
	case a != nil:
		from, err = o.archivedCluster(ctx, a, out)
	default:
		from, err = o.backedUpCluster(ctx)
	}
	if err != nil {
		return err
	}
	return o.rebuild(ctx, out, server, from, names)
}

func containsName(names []string, name string) bool {
	return slices.ContainsFunc(names, func(n string) bool { return strings.EqualFold(n, name) })
}

// checkConflicts fails before anything is changed. It returns the databases that will be replaced.
func (o *restoreOptions) checkConflicts(ctx context.Context, server session, databases []export.Database) (replaced []string, _ error) {
	ctx, cancel := context.WithTimeout(ctx, objectstore.IdleTimeout)
	defer cancel()
	existing, _, err := server.SystemWithNotes(ctx, "SHOW DATABASES YIELD name", nil)
	if err != nil {
		return nil, err
	}
	var conflicts []string
	for _, d := range databases {
		exists := slices.ContainsFunc(existing, func(r httpclient.Row) bool { return r.Text("name") == d.Name })
		if exists && !containsName(o.replace, d.Name) {
			conflicts = append(conflicts, d.Name)
		} else if exists {
			replaced = append(replaced, d.Name)
		}
	}
	if len(conflicts) > 0 {
		return nil, fmt.Errorf("some databases exist already; to discard their data, add --replace %s", strings.Join(conflicts, ","))
	}
	return replaced, nil
}

// asURI returns the URI by which servers read a location.
func asURI(location string) (string, error) {
	if objectstore.IsURI(location) {
		return location, nil
	}
	path, err := filepath.Abs(location)
	return (&url.URL{Scheme: "file", Path: path}).String(), err
}

// restoreDatabase creates one database of a cluster, and returns in what that has fallen short.
func (o *restoreOptions) restoreDatabase(
	ctx context.Context, out io.Writer, server session, d export.Database, from seed,
) (shortfalls []string, _ error) {
	if d.Standby.PullURI != "" && o.until == "" {
		_, _ = fmt.Fprintf(out, "%s: follows %s\n", d.Name, d.Standby.PullURI)
		_, err := o.create(ctx, out, server, d, standbyOptions(d))
		if err == nil || from.archive {
			return nil, err
		}
		shortfalls = append(shortfalls, fmt.Sprintf("%s does not follow its source: %v", d.Name, err))
	}
	_, _ = fmt.Fprintf(out, "%s: from %s\n", d.Name, from.location)
	options, err := o.seedOptions(from)
	if err != nil {
		return nil, err
	}
	short, err := o.create(ctx, out, server, d, options)
	switch {
	case err != nil || o.dryRun:
		return nil, err
	case d.Standby.PullURI != "":
		_, _ = fmt.Fprintf(out, "%s: it is read-only, and no longer follows %s\n", d.Name, d.Standby.PullURI)
	case d.Archive.URI != "":
		_, _ = fmt.Fprintf(out, "%s: it has a new history now, which needs a new archiveURI to be archived\n", d.Name)
	}
	if !from.archive && (len(d.Archive.Recipients) > 0 || d.Archive.Retention != 0) {
		_, _ = fmt.Fprintf(out, "%s: set archiveRecipients and archiveRetention with it; they were %q and %s\n",
			d.Name, d.Archive.Recipients, cmp.Or(d.Archive.Retention, catalog.DefaultRetention))
	}
	if from.whole && len(short) > 0 {
		_, _ = fmt.Fprintf(out, "%s: that is because it was stopped, and its archive reaches the stop\n", d.Name)
		short = nil
	}
	return append(shortfalls, short...), nil
}

// standbyOptions has a standby follow the same archive again. It has never written its own.
func standbyOptions(d export.Database) map[string]any {
	options := map[string]any{"replicaConfig": map[string]any{"pullURI": d.Standby.PullURI, "remote": d.Standby.Remote}}
	if d.Archive.URI == "" {
		return options
	}
	if options["archiveURI"] = d.Archive.URI; d.Archive.Retention != 0 {
		options["archiveRetention"] = fmt.Sprintf("PT%dS", int64(d.Archive.Retention.Seconds()))
	}
	if len(d.Archive.Recipients) > 0 {
		options["archiveRecipients"] = d.Archive.Recipients
	}
	return options
}

// create runs the statements that make a database as it was, with options that say where its data comes from.
func (o *restoreOptions) create(
	ctx context.Context, out io.Writer, server session, d export.Database, options map[string]any,
) (shortfalls []string, _ error) {
	if o.dryRun {
		return nil, nil
	}
	if !o.ignorePlacement {
		policy, _ := json.Marshal(d.Policy) // plain data, whose keys are the names of the options
		if err := json.Unmarshal(policy, &options); err != nil {
			return nil, err
		}
	}
	o.addFlags(options, len(d.Policy.AllowedRegions) > 0, containsName(o.replace, d.Name))
	if d.Capture != "" {
		options["txLogEnrichment"] = d.Capture
	}
	if kept := d.ChangeRetention.Time; kept != 0 {
		options["cdcRetentionTime"] = fmt.Sprintf("PT%dS", int64(kept.Seconds()))
	}
	if kept := d.ChangeRetention.Bytes; kept != 0 {
		options["cdcRetentionSize"] = fmt.Sprint(kept)
	}
	_, follows := options["replicaConfig"]
	for _, statement := range o.statements(d, follows) {
		short, err := o.administer(ctx, out, server, statement+waitClause, map[string]any{"name": d.Name, "options": options})
		if shortfalls = append(shortfalls, short...); err != nil {
			return nil, err
		}
	}
	return shortfalls, nil
}

// addFlags adds to the options of a new database what the flags say of its regions and of a loss.
func (o *restoreOptions) addFlags(options map[string]any, hadRegions, replaces bool) {
	if len(o.regions) > 0 {
		options["allowedRegions"] = o.regions
	} else if o.ignorePlacement && hadRegions {
		options["allowedRegions"] = nil // or it would take those of its archive
	}
	if o.acceptLoss && replaces {
		options["acceptDataLoss"] = true
	}
}

func (o *restoreOptions) statements(d export.Database, follows bool) []string {
	if o.primaries >= 0 {
		d.Primaries = o.primaries
	}
	if o.secondaries >= 0 {
		d.Secondaries = o.secondaries
	}
	create := "CREATE"
	if containsName(o.replace, d.Name) {
		create = "CREATE OR REPLACE"
	}
	if follows {
		create += " REPLICA"
	}
	statements := []string{
		fmt.Sprintf("%s DATABASE $name TOPOLOGY %d PRIMARIES %d SECONDARIES OPTIONS $options", create, d.Primaries, d.Secondaries),
	}
	if d.Language != 0 {
		statements = append(statements, fmt.Sprintf("ALTER DATABASE $name SET DEFAULT LANGUAGE CYPHER %d", d.Language))
	}
	if d.ReadOnly && !follows {
		statements = append(statements, "ALTER DATABASE $name SET ACCESS READ ONLY")
	}
	if d.Offline {
		statements = append(statements, "STOP DATABASE $name")
	}
	return statements
}

func restoreSystem(ctx context.Context, server session, system *export.System, out io.Writer) error {
	body, err := system.Encode()
	if err != nil {
		return err
	}
	var reply struct{ Skipped []string }
	ctx, cancel := context.WithTimeout(ctx, objectstore.IdleTimeout)
	defer cancel()
	if err := server.Call(ctx, http.MethodPost, "db/system/restore", body, &reply); err != nil {
		return fmt.Errorf("restore system: %w", err)
	}
	for _, what := range reply.Skipped {
		_, _ = fmt.Fprintln(out, "skipped", what)
	}
	return nil
}
