package backup

import (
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
	as, archiveURI          string
	identityFile            string
	progress                time.Duration

	point archive.Until
	keys  backup.Identities
	log   io.Writer
}

// source is a cluster to rebuild.
type source struct {
	system   *export.System
	seeds    map[string]string // by database
	archived bool              // the seeds are archives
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
		from, err = o.archivedCluster(ctx, a)
	default:
		from, err = o.backedUpCluster(ctx)
	}
	if err != nil {
		return err
	}
	return o.rebuild(ctx, out, server, from, names)
}

func (o *restoreOptions) backedUpCluster(ctx context.Context) (*source, error) {
	newest, err := o.newestBackups(ctx)
	if err != nil {
		return nil, err
	}
	file, err := objectstore.Open(ctx, newest[systemDatabase])
	system, err := readSystem(file, err, o.keys)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", newest[systemDatabase], err)
	}
	return &source{system: system, seeds: newest}, nil
}

func (o *restoreOptions) rebuild(ctx context.Context, out io.Writer, server *httpclient.Client, from *source, names []string) error {
	system, newest := from.system, from.seeds
	databases, err := selectDatabases(from, names, out)
	if err != nil {
		return err
	}
	if _, err := o.checkConflicts(ctx, server, databases); err != nil {
		return err
	}
	for _, d := range databases {
		_, _ = fmt.Fprintf(out, "%s: from %s\n", d.Name, newest[d.Name])
		if o.dryRun {
			continue
		}
		if err := o.restoreDatabase(ctx, out, server, d, from); err != nil {
			return fmt.Errorf("restore %s: %w", d.Name, err)
		}
	}
	if len(names) > 0 && !containsName(names, systemDatabase) {
		for _, d := range databases {
			if len(d.Triggers) > 0 {
				_, _ = fmt.Fprintf(out, "%s: it lacks its triggers until system is restored too\n", d.Name)
			}
		}
		return nil
	}
	// Last, because aliases need their targets and the password in use may be replaced.
	_, _ = fmt.Fprintf(out, "system: %d users, %d roles and %d aliases from %s\n",
		len(system.Users), len(system.Roles), len(system.Aliases), newest[systemDatabase])
	if o.dryRun {
		return nil
	}
	return restoreSystem(ctx, server, system, out)
}

func containsName(names []string, name string) bool {
	return slices.ContainsFunc(names, func(n string) bool { return strings.EqualFold(n, name) })
}

// newestBackups returns the location of each database's newest backup.
func (o *restoreOptions) newestBackups(ctx context.Context) (map[string]string, error) {
	if o.point.Txn != 0 {
		return nil, fmt.Errorf("--until %q: expected a time such as 2026-03-01T12:00:00Z, since %s is no archive", o.until, o.from)
	}
	folder, err := objectstore.OpenFolder(ctx, o.from)
	if err != nil {
		return nil, err
	}
	files, err := listBackups(ctx, folder)
	if err != nil {
		return nil, err
	}
	newest := map[string]string{}
	for _, f := range files {
		if newest[f.database] == "" && (o.until == "" || !f.taken.After(o.point.Time)) {
			newest[f.database] = folder.Locate(f.name)
		}
	}
	if newest[systemDatabase] == "" {
		return nil, fmt.Errorf("%s has no matching backup of system, which `graticule backup --all` writes; "+
			"a single file is restored by CREATE DATABASE with a seedURI", o.from)
	}
	return newest, nil
}

func selectDatabases(from *source, names []string, out io.Writer) ([]export.Database, error) {
	system, newest := from.system, from.seeds
	known := []string{systemDatabase}
	var selected []export.Database
	for _, d := range system.Databases {
		known = append(known, d.Name)
		switch {
		case len(names) > 0 && !containsName(names, d.Name):
		case newest[d.Name] != "":
			selected = append(selected, d)
		case from.archived && len(names) == 0:
			_, _ = fmt.Fprintf(out, "skipped database %s: it was not archived\n", d.Name)
		case d.Offline && len(names) == 0:
			_, _ = fmt.Fprintf(out, "skipped database %s: it was stopped and has no backup\n", d.Name)
		default:
			return nil, fmt.Errorf("database %s has no backup; name the others, and system, to go on without it", d.Name)
		}
	}
	for _, name := range names {
		if !containsName(known, name) {
			return nil, fmt.Errorf("the cluster had no database %s; it had %s", name, strings.Join(known, ", "))
		}
	}
	return selected, nil
}

// checkConflicts fails before anything is changed. It returns the databases that will be replaced.
func (o *restoreOptions) checkConflicts(ctx context.Context, server *httpclient.Client, databases []export.Database) (replaced []string, _ error) {
	existing, err := server.WithIdleTimeout(objectstore.IdleTimeout).System(ctx, "SHOW DATABASES YIELD name", nil)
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

func (o *restoreOptions) restoreDatabase(ctx context.Context, out io.Writer, server *httpclient.Client, d export.Database, from *source) error {
	options, err := o.seedOptions(from.seeds[d.Name], from.archived)
	if err != nil {
		return err
	}
	if !o.ignorePlacement {
		policy, _ := json.Marshal(d.Policy) // plain data, whose keys are the names of the options
		if err := json.Unmarshal(policy, &options); err != nil {
			return err
		}
	}
	if d.Capture != "" {
		options["txLogEnrichment"] = d.Capture
	}
	if kept := d.ChangeRetention.Time; kept != 0 {
		options["cdcRetentionTime"] = fmt.Sprintf("PT%dS", int64(kept.Seconds()))
	}
	if kept := d.ChangeRetention.Bytes; kept != 0 {
		options["cdcRetentionSize"] = fmt.Sprint(kept)
	}
	for _, statement := range o.statements(d) {
		if err := o.administer(ctx, out, server, statement+waitClause, map[string]any{"name": d.Name, "options": options}); err != nil {
			return err
		}
	}
	if d.Archive.URI != "" {
		_, _ = fmt.Fprintf(out, "%s: it has a new history now, which needs a new archiveURI to be archived\n", d.Name)
	}
	return nil
}

func (o *restoreOptions) statements(d export.Database) []string {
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
	statements := []string{
		fmt.Sprintf("%s DATABASE $name TOPOLOGY %d PRIMARIES %d SECONDARIES OPTIONS $options", create, d.Primaries, d.Secondaries),
	}
	if d.Language != 0 {
		statements = append(statements, fmt.Sprintf("ALTER DATABASE $name SET DEFAULT LANGUAGE CYPHER %d", d.Language))
	}
	if d.ReadOnly {
		statements = append(statements, "ALTER DATABASE $name SET ACCESS READ ONLY")
	}
	if d.Offline {
		statements = append(statements, "STOP DATABASE $name")
	}
	return statements
}

func restoreSystem(ctx context.Context, server *httpclient.Client, system *export.System, out io.Writer) error {
	body, err := system.Encode()
	if err != nil {
		return err
	}
	var reply struct{ Skipped []string }
	server = server.WithIdleTimeout(objectstore.IdleTimeout)
	if err := server.Call(ctx, http.MethodPost, "db/system/restore", body, &reply); err != nil {
		return fmt.Errorf("restore system: %w", err)
	}
	for _, what := range reply.Skipped {
		_, _ = fmt.Fprintln(out, "skipped", what)
	}
	return nil
}
