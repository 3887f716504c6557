package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"
	"sync"
	"time"

	"graticule/catalog/export"
	"graticule/internal/objectstore"
	"graticule/replication/archive"
)

// findArchive returns the archive at --from-path, or that of system below it; nil if there is neither.
func (o *restoreOptions) findArchive(ctx context.Context) (*archive.Archive, error) {
	if o.fromBackups {
		return nil, nil
	}
	a, err := openArchive(ctx, objectstore.Options{}, o.from)
	if errors.Is(err, archive.ErrNoArchive) {
		a, err = openArchive(ctx, objectstore.Options{}, strings.TrimSuffix(o.from, "/")+"/"+systemDatabase)
	}
	if errors.Is(err, archive.ErrNoArchive) {
		return nil, nil
	}
	return a, err
}

// seedOptions returns the options that name a seed, and where its restore stops.
func (o *restoreOptions) seedOptions(from seed) (map[string]any, error) {
	uri, err := asURI(from.location)
	options := map[string]any{"seedURI": uri}
	if from.archive && o.point.Txn != 0 {
		options["seedRestoreUntil"] = o.point.Txn
	} else if from.archive && !o.point.Time.IsZero() {
		options["seedRestoreUntil"] = archive.FormatTime(o.point.Time)
	}
	if o.archiveURI != "" {
		options["archiveURI"] = o.archiveURI
	}
	return options, err
}

// restoreOne restores the archive of one database. One that it replaces keeps its topology and options.
func (o *restoreOptions) restoreOne(ctx context.Context, out io.Writer, server session, a *archive.Archive, names []string) error {
	name := strings.ToLower(cmp.Or(o.as, a.Database))
	if len(names) > 1 || len(names) == 1 && !strings.EqualFold(names[0], a.Database) {
		return fmt.Errorf("%s is the archive of database %s; --as restores it under another name", a, a.Database)
	}
	existing, err := o.checkConflicts(ctx, server, []export.Database{{Name: name}})
	if err != nil {
		return fmt.Errorf("%w, or restore beside it with --as", err)
	}
	c, bases, err := a.Plan(ctx, o.point)
	if err != nil {
		return err
	}
	_, _ = fmt.Fprintf(out, "%s: from %s until %s, beginning with the base at transaction %d\n", name, a, o.point, bases[0].Index)
	options, err := o.seedOptions(seed{location: a.String(), archive: true})
	if err != nil || o.dryRun {
		return err
	}
	parameters := map[string]any{"name": name, "options": options}
	replaces := containsName(existing, name)
	if replaces && (len(o.regions) > 0 || o.ignorePlacement) {
		return errors.New("a database that is replaced keeps its placement; change that by ALTER DATABASE")
	}
	if o.addFlags(options, len(c.Status.Settings.AllowedRegions) > 0, replaces); !replaces {
		topology := ""
		if o.primaries >= 0 || o.secondaries >= 0 {
			topology = fmt.Sprintf("TOPOLOGY %d PRIMARIES %d SECONDARIES ", max(o.primaries, 1), max(o.secondaries, 0))
		}
		short, err := o.administer(ctx, out, server, "CREATE DATABASE $name "+topology+"OPTIONS $options"+waitClause, parameters)
		return cmp.Or(err, o.verdict(short))
	}
	for key, count := range map[string]int{"primaries": o.primaries, "secondaries": o.secondaries} {
		if count >= 0 {
			options[key] = count
		}
	}
	short, err := o.administer(ctx, out, server, "CALL dbms.recreateDatabase($name, $options)", parameters)
	if err == nil {
		_, err = o.administer(ctx, out, server, "START DATABASE $name"+waitClause, parameters)
	}
	return cmp.Or(err, o.verdict(short))
}

const waitClause = " WAIT 86400 SECONDS"

// administer runs a command about the database $name, and prints its progress and notifications. It returns those
// that say that a restore has fallen short.
func (o *restoreOptions) administer(
	ctx context.Context, out io.Writer, server session, statement string, parameters map[string]any,
) (shortfalls []string, _ error) {
	name := fmt.Sprint(parameters["name"])
	watching, stop := context.WithCancel(ctx)
	var watcher sync.WaitGroup
	watcher.Go(func() { o.watch(watching, server, name) })
	// Cypher 5 reports the outcome of WAIT as one row per server.
	replicas, notes, err := server.SystemWithNotes(ctx, "CYPHER 5 "+statement, parameters)
	stop()
	watcher.Wait()
	if broken := new(url.Error); errors.As(err, &broken) {
		err = fmt.Errorf("%w; the server gave no answer, so look at database %s before repeating the command", err, name)
	}
	for _, note := range notes {
		_, _ = fmt.Fprintf(out, "%s: %s\n", name, note.Description)
		if strings.HasSuffix(note.Code, ".RestoreIncomplete") {
			shortfalls = append(shortfalls, note.Description)
		}
	}
	for _, r := range replicas {
		if r["success"] == false {
			return nil, fmt.Errorf("%s: %s", r.Text("address"), r.Text("message"))
		}
	}
	return shortfalls, err
}

func (o *restoreOptions) watch(ctx context.Context, server session, name string) {
	for o.progress > 0 {
		select {
		case <-ctx.Done():
			return
		case <-time.After(o.progress):
		}
		rows, _, _ := server.SystemWithNotes(ctx, "CALL dbms.archive.restores()", nil) // an older server has none to show
		for _, r := range rows {
			if strings.EqualFold(r.Text("database"), name) {
				_, _ = fmt.Fprintf(o.log, "%s: %s\n", name, r.Text("progress"))
			}
		}
	}
}
