package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"graticule/catalog/export"
	"graticule/cmd/graticule/internal/httpclient"
	"graticule/internal/objectstore"
	"graticule/replication/archive"
)

// findArchive returns the archive at --from-path, or that of system below it; nil if there is neither.
func (o *restoreOptions) findArchive(ctx context.Context) (*archive.Archive, error) {
	a, err := openArchive(ctx, objectstore.Options{}, o.from)
	if errors.Is(err, archive.ErrNoArchive) {
		a, err = openArchive(ctx, objectstore.Options{}, strings.TrimSuffix(o.from, "/")+"/"+systemDatabase)
	}
	if errors.Is(err, archive.ErrNoArchive) {
		return nil, nil
	}
	return a, err
}

// archivedCluster returns the cluster as the archive of its system database describes it at --until.
func (o *restoreOptions) archivedCluster(ctx context.Context, a *archive.Archive) (*source, error) {
	if o.point.Txn != 0 {
		return nil, errors.New("each database has its own transaction ids: give --until a time, or name one database's archive")
	}
	base, content, err := readArchivedSystem(ctx, a, o.point, o.keys)
	if err != nil {
		return nil, err
	}
	system, err := export.Decode(content)
	if err != nil {
		return nil, err
	}
	s := &source{system: system, archived: true, seeds: map[string]string{
		systemDatabase: fmt.Sprintf("%s as of %s", a, archive.FormatTime(base.Time)),
	}}
	for _, d := range system.Databases {
		s.seeds[d.Name] = cmp.Or(d.Standby.PullURI, d.Archive.URI)
	}
	return s, nil
}

// seedOptions returns the options that name a seed, and where its restore stops.
func (o *restoreOptions) seedOptions(seed string, archived bool) (map[string]any, error) {
	uri, err := asURI(seed)
	options := map[string]any{"seedURI": uri}
	if archived && o.point.Txn != 0 {
		options["seedRestoreUntil"] = o.point.Txn
	} else if archived && !o.point.Time.IsZero() {
		options["seedRestoreUntil"] = archive.FormatTime(o.point.Time)
	}
	if o.archiveURI != "" {
		options["archiveURI"] = o.archiveURI
	}
	return options, err
}

// restoreOne restores the archive of one database. One that it replaces keeps its topology and options.
func (o *restoreOptions) restoreOne(ctx context.Context, out io.Writer, server *httpclient.Client, a *archive.Archive, names []string) error {
	name := strings.ToLower(cmp.Or(o.as, a.Database))
	if len(names) > 1 || len(names) == 1 && !strings.EqualFold(names[0], a.Database) {
		return fmt.Errorf("%s is the archive of database %s; --as restores it under another name", a, a.Database)
	}
	existing, err := o.checkConflicts(ctx, server, []export.Database{{Name: name}})
	if err != nil {
		return fmt.Errorf("%w, or restore beside it with --as", err)
	}
	_, bases, err := a.Plan(ctx, o.point)
	if err != nil {
		return err
	}
	_, _ = fmt.Fprintf(out, "%s: from %s until %s, beginning with the base at transaction %d\n", name, a, o.point, bases[0].Index)
	options, err := o.seedOptions(a.String(), true)
	if err != nil || o.dryRun {
		return err
	}
	parameters := map[string]any{"name": name, "options": options}
	if !containsName(existing, name) {
		topology := ""
		if o.primaries >= 0 || o.secondaries >= 0 {
			topology = fmt.Sprintf("TOPOLOGY %d PRIMARIES %d SECONDARIES ", max(o.primaries, 1), max(o.secondaries, 0))
		}
		return o.administer(ctx, out, server, "CREATE DATABASE $name "+topology+"OPTIONS $options"+waitClause, parameters)
	}
	for key, count := range map[string]int{"primaries": o.primaries, "secondaries": o.secondaries} {
		if count >= 0 {
			options[key] = count
		}
	}
	if err := o.administer(ctx, out, server, "CALL dbms.recreateDatabase($name, $options)", parameters); err != nil {
		return err
	}
	if o.archiveURI == "" {
		_, _ = fmt.Fprintf(out, "%s: it has a new history now, which needs a new archiveURI to be archived\n", name)
	}
	return o.administer(ctx, out, server, "START DATABASE $name"+waitClause, parameters)
}

const waitClause = " WAIT 86400 SECONDS"

// administer runs a command about the database $name, and tells of the restore that it may cause.
func (o *restoreOptions) administer(ctx context.Context, out io.Writer, server *httpclient.Client, statement string, parameters map[string]any) error {
	name := fmt.Sprint(parameters["name"])
	watching, stop := context.WithCancel(ctx)
	var watcher sync.WaitGroup
	watcher.Go(func() { o.watch(watching, server, name) })
	// Cypher 5 reports the outcome of WAIT as one row per server.
	replicas, notes, err := server.SystemWithNotes(ctx, "CYPHER 5 "+statement, parameters)
	stop()
	watcher.Wait()
	for _, note := range notes {
		if strings.HasSuffix(note.Code, ".DatabaseRestored") || strings.HasSuffix(note.Code, ".ArchiveBehind") {
			_, _ = fmt.Fprintf(out, "%s: %s\n", name, note.Description)
		}
	}
	for _, r := range replicas {
		if r["success"] == false {
			return fmt.Errorf("%s: %s", r.Text("address"), r.Text("message"))
		}
	}
	return err
}

func (o *restoreOptions) watch(ctx context.Context, server *httpclient.Client, name string) {
	for o.progress > 0 {
		select {
		case <-ctx.Done():
			return
		case <-time.After(o.progress):
		}
		rows, _ := server.System(ctx, "CALL dbms.archive.restores()", nil) // an older server has none to show
		for _, r := range rows {
			if strings.EqualFold(r.Text("database"), name) {
				_, _ = fmt.Fprintf(o.log, "%s: %s\n", name, r.Text("progress"))
			}
		}
	}
}
