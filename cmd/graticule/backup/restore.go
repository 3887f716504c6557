package backup

import (
	"context"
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
)

type restoreOptions struct {
	login                   httpclient.Flags
	from, to, until         string
	replace                 []string
	primaries, secondaries  int
	dryRun, ignorePlacement bool
}

// RestoreCommand returns `graticule restore`.
func RestoreCommand() *cobra.Command {
	var o restoreOptions
	cmd := &cobra.Command{
		Use:   "restore [DATABASE…]",
		Short: "Rebuild a cluster from the files of `backup --all`",
		Long: `Creates each database from its newest backup, with the topology it had, then restores system: users with
their passwords, roles, privileges and aliases, replacing those of the same name. With names, restores only those.

The servers read the backups themselves, so they need access to the bucket or folder too.`,
		Example: "  graticule restore --from-path s3://bucket/prod --to db1:7474 --replace neo4j",
		RunE: func(cmd *cobra.Command, databases []string) error {
			cmd.SilenceUsage = true
			return o.run(cmd.Context(), cmd.OutOrStdout(), databases)
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.from, "from-path", ".", "folder with the backups, s3://bucket/prefix or gs://bucket/prefix")
	f.StringVar(&o.to, "to", "localhost:7474", "HTTP address of a server of the new cluster (host:port, or a URL)")
	f.StringVar(&o.until, "until", "", "ignore backups taken after this time, such as 2026-03-01T12:00:00Z")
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
	newest, err := o.newestBackups(ctx)
	if err != nil {
		return err
	}
	system, err := readSystem(objectstore.Open(ctx, newest[systemDatabase]))
	if err != nil {
		return fmt.Errorf("%s: %w", newest[systemDatabase], err)
	}
	databases, err := selectDatabases(system, newest, names, out)
	if err != nil {
		return err
	}
	if err := o.checkConflicts(ctx, server, databases); err != nil {
		return err
	}
	for _, d := range databases {
		_, _ = fmt.Fprintf(out, "%s: from %s\n", d.Name, newest[d.Name])
		if o.dryRun {
			continue
		}
		if err := o.restoreDatabase(ctx, server, d, newest[d.Name]); err != nil {
			return fmt.Errorf("restore %s: %w", d.Name, err)
		}
	}
	if len(names) > 0 && !containsName(names, systemDatabase) {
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
	until, err := time.Parse(time.RFC3339, o.until)
	if err != nil && o.until != "" {
		return nil, fmt.Errorf("--until %q: expected a time such as 2026-03-01T12:00:00Z", o.until)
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
		if newest[f.database] == "" && (o.until == "" || !f.taken.After(until)) {
			newest[f.database] = folder.Locate(f.name)
		}
	}
	if newest[systemDatabase] == "" {
		return nil, fmt.Errorf("%s has no matching backup of system, which `graticule backup --all` writes; "+
			"a single file is restored by CREATE DATABASE with a seedURI", o.from)
	}
	return newest, nil
}

func selectDatabases(system *export.System, newest map[string]string, names []string, out io.Writer) ([]export.Database, error) {
	known := []string{systemDatabase}
	var selected []export.Database
	for _, d := range system.Databases {
		known = append(known, d.Name)
		switch {
		case len(names) > 0 && !containsName(names, d.Name):
		case newest[d.Name] != "":
			selected = append(selected, d)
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

// checkConflicts fails before anything is changed.
func (o *restoreOptions) checkConflicts(ctx context.Context, server *httpclient.Client, databases []export.Database) error {
	existing, err := server.WithIdleTimeout(objectstore.IdleTimeout).System(ctx, "SHOW DATABASES YIELD name", nil)
	if err != nil {
		return err
	}
	var conflicts []string
	for _, d := range databases {
		exists := slices.ContainsFunc(existing, func(r httpclient.Row) bool { return r.Text("name") == d.Name })
		if exists && !containsName(o.replace, d.Name) {
			conflicts = append(conflicts, d.Name)
		}
	}
	if len(conflicts) > 0 {
		return fmt.Errorf("some databases exist already; to discard their data, add --replace %s", strings.Join(conflicts, ","))
	}
	return nil
}

func (o *restoreOptions) restoreDatabase(ctx context.Context, server *httpclient.Client, d export.Database, seed string) error {
	if !objectstore.IsURI(seed) {
		path, err := filepath.Abs(seed)
		if err != nil {
			return err
		}
		seed = (&url.URL{Scheme: "file", Path: path}).String()
	}
	if o.ignorePlacement {
		d.Policy = catalog.Policy{}
	}
	options := struct {
		catalog.Policy        // its JSON keys are the names of the options
		Seed           string `json:"seedURI"`
	}{d.Policy, seed}
	parameters := map[string]any{"name": d.Name, "options": options}
	for _, statement := range o.statements(d) {
		// Cypher 5 reports the outcome of WAIT as one row per server.
		replicas, err := server.System(ctx, "CYPHER 5 "+statement+" WAIT 86400 SECONDS", parameters)
		if err != nil {
			return err
		}
		for _, r := range replicas {
			if r["success"] != true {
				return fmt.Errorf("%s: %s", r.Text("address"), r.Text("message"))
			}
		}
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
