package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"graticule/catalog/export"
	"graticule/internal/objectstore"
	"graticule/replication/archive"
	"graticule/replication/backup"
)

// source is a cluster to rebuild.
type source struct {
	system *export.System
	origin string          // of system
	seeds  map[string]seed // by database
	// skippable databases may be left out of a rebuild of everything, which then fails at its end. The value says why.
	skippable map[string]string
}

// seed is where one database comes from.
type seed struct {
	location string
	archive  bool
	taken    time.Time // of a backup
	doubt    error     // why it may not be the newest backup
	short    string    // why it may lack commits from before --until
	whole    bool      // the archive is silent only because its database was stopped
}

func (o *restoreOptions) backedUpCluster(ctx context.Context) (*source, error) {
	if o.point.Txn != 0 {
		return nil, fmt.Errorf("--until %q: expected a time such as 2026-03-01T12:00:00Z, since %s is no archive", o.until, o.from)
	}
	newest, err := o.newestBackups(ctx, true)
	if err != nil {
		return nil, err
	}
	from := &source{origin: newest[systemDatabase].location, seeds: newest, skippable: map[string]string{}}
	if from.origin == "" {
		return nil, fmt.Errorf("%s has no matching backup of system, which `graticule backup --all` writes; "+
			"a single file is restored by CREATE DATABASE with a seedURI", o.from)
	}
	if err := newest[systemDatabase].doubt; err != nil {
		return nil, err
	}
	file, err := objectstore.Open(ctx, from.origin)
	if from.system, err = readSystem(file, err, o.keys); err != nil {
		return nil, fmt.Errorf("%s: %w", from.origin, err)
	}
	for _, d := range from.system.Databases {
		if d.Offline {
			from.skippable[d.Name] = "it was stopped and has no backup"
		}
	}
	return from, nil
}

// newestBackups returns each database's newest backup up to --until. With byName, the very time in the name of a file
// selects it, whatever it holds.
func (o *restoreOptions) newestBackups(ctx context.Context, byName bool) (map[string]seed, error) {
	folder, err := objectstore.OpenFolder(ctx, o.from)
	if err != nil {
		return nil, err
	}
	files, err := listBackups(ctx, folder)
	newest := map[string]seed{}
	for _, f := range files {
		if dispute := f.dispute(); dispute != "" {
			_, _ = fmt.Fprintln(o.log, "warning:", dispute)
		}
		if _, found := newest[f.database]; found || o.until != "" && f.named.After(o.point.Time) {
			continue
		}
		s := seed{location: folder.Locate(f.name), taken: f.taken}
		if named := byName && f.named.Equal(o.point.Time); !named && o.passesUntil(ctx, s) {
			_, _ = fmt.Fprintf(o.log, "%s is ignored: it has commits from after %s\n", s.location, o.point)
			continue
		}
		other := func(g file) bool { return g.database == f.database && g.name != f.name }
		if o.until == "" && time.Until(f.taken) > clockSlack && slices.ContainsFunc(files, other) {
			s.doubt = fmt.Errorf("%s is dated in the future, so it may not be the newest backup: "+
				"give --until the present time to ignore it, or %s to use it", s.location, f.named.Format(time.RFC3339))
		}
		newest[f.database] = s
	}
	return newest, err
}

// passesUntil reports whether a backup is known to have commits after --until, although its name is not later. That has
// only whole seconds, and is by another clock.
func (o *restoreOptions) passesUntil(ctx context.Context, file seed) bool {
	if o.until == "" || o.point.Time.Sub(file.taken) > clockSlack {
		return false
	}
	meta, err := o.readMeta(ctx, file.location)
	if err != nil {
		_, _ = fmt.Fprintf(o.log, "warning: %s may have commits from after %s, but cannot be read here: %v\n",
			file.location, o.point, err)
	}
	return err == nil && meta.Time.After(o.point.Time)
}

// archivedCluster returns the cluster as the archive of its system database describes it at --until. A database comes
// from its archive, or else from its newest backup at --from-path.
func (o *restoreOptions) archivedCluster(ctx context.Context, a *archive.Archive, out io.Writer) (*source, error) {
	if o.point.Txn != 0 {
		return nil, errors.New("each database has its own transaction ids: give --until a time, or name one database's archive")
	}
	base, content, err := readArchivedSystem(ctx, a, o.point, o.keys)
	if err != nil {
		return nil, err
	}
	from := &source{origin: fmt.Sprintf("%s as of %s", a, archive.FormatTime(base.Time)), skippable: map[string]string{}}
	if from.system, err = export.Decode(content); err != nil {
		return nil, err
	}
	if from.seeds, err = o.newestBackups(ctx, false); err != nil {
		return nil, err
	}
	bases, err := a.Bases(ctx)
	if err != nil {
		return nil, err
	}
	bases = slices.DeleteFunc(bases, func(b archive.Base) bool { return b.Index >= base.Index })
	slices.Reverse(bases)
	earlier := &past{o, a, slices.Insert(bases, 0, base), [][]export.Database{from.system.Databases}}
	for _, d := range from.system.Databases {
		uri, why := cmp.Or(d.Standby.PullURI, d.Archive.URI), "it was not archived"
		if uri != "" {
			why = o.checkArchive(ctx, d, uri)
		}
		file, backedUp := from.seeds[d.Name]
		switch {
		case why == "" && backedUp && d.Standby.PullURI == "" && o.overtakes(ctx, file, uri):
			_, _ = fmt.Fprintf(out, "%s: its backup is used, because %s ends before it\n", d.Name, uri)
			if o.until != "" {
				file.short = fmt.Sprintf("%s may lack commits from before %s: its archive ends earlier, and its backup is of %s",
					d.Name, o.point, archive.FormatTime(file.taken))
				from.seeds[d.Name] = file
			}
		case why == "" && d.Offline && o.until != "":
			from.seeds[d.Name] = earlier.stoppedSeed(ctx, d, uri)
		case why == "":
			from.seeds[d.Name] = seed{location: uri, archive: true}
		case backedUp && o.ofAnotherHistory(ctx, d, file.location):
			delete(from.seeds, d.Name)
			from.skippable[d.Name] = fmt.Sprintf("%s, and %s is from before it was replaced or recreated", why, file.location)
		case backedUp:
			_, _ = fmt.Fprintf(out, "%s: its backup is used, because %s; it lacks what was committed after %s\n",
				d.Name, why, archive.FormatTime(file.taken))
			file.short = earlier.newerArchive(ctx, d, file)
			from.seeds[d.Name] = file
		default:
			from.skippable[d.Name] = why
		}
	}
	return from, nil
}

// ofAnotherHistory reports whether a backup is known to be of an earlier database with this name. One that cannot be
// read from here is left to the servers.
func (o *restoreOptions) ofAnotherHistory(ctx context.Context, d export.Database, location string) bool {
	meta, err := o.readMeta(ctx, location)
	return err == nil && d.ID != "" && d.ID != meta.ID
}

func (o *restoreOptions) readMeta(ctx context.Context, location string) (backup.Meta, error) {
	file, err := objectstore.Open(ctx, location)
	if err != nil {
		return backup.Meta{}, err
	}
	defer func() { _ = file.Close() }()
	plain, err := o.keys.Decrypt(file)
	if err != nil {
		return backup.Meta{}, err
	}
	return backup.ReadMeta(plain)
}

// checkArchive returns notCurrent for the archive at a URI. One that cannot be read from here is left to the servers.
func (o *restoreOptions) checkArchive(ctx context.Context, d export.Database, uri string) string {
	a, err := openArchive(ctx, objectstore.Options{}, uri)
	if err != nil || d.Standby.PullURI != "" {
		return ""
	}
	ending, _ := a.Ending(ctx) // likewise
	return notCurrent(d, a.Owner, ending, o.point)
}

// overtakes reports whether a backup has commits that are later than all of an archive, and none after --until. A source
// that cannot write its archive, after an outage or on older data folders, leaves no word of that there.
func (o *restoreOptions) overtakes(ctx context.Context, file seed, uri string) bool {
	a, err := openArchive(ctx, objectstore.Options{}, uri)
	if err != nil {
		return false
	}
	if status, err := a.Status(ctx); err != nil || status.Time.After(file.taken) {
		return false
	}
	tail, _, err := a.Tail(ctx)
	if err != nil || time.Unix(0, tail.Time).After(file.taken.Add(clockSlack)) {
		return false
	}
	meta, err := o.readMeta(ctx, file.location)
	if err != nil {
		_, _ = fmt.Fprintf(o.log, "warning: %s may be newer than %s, but cannot be read here: %v\n", file.location, uri, err)
		return false
	}
	return meta.ID == a.ID && meta.Time.After(time.Unix(0, tail.Time)) && (o.until == "" || !meta.Time.After(o.point.Time))
}

// notCurrent says why an archive does not hold what a database had at a point, or "".
func notCurrent(d export.Database, owner archive.Owner, ending archive.Ending, point archive.Until) string {
	switch ended := ending.Err(); {
	case ended != nil && (point.Time.IsZero() || point.Time.After(ending.Time)):
		return fmt.Sprintf("%s is not current: %v", d.Archive.URI, ended)
	case d.ID != "" && d.ID != owner.ID:
		return d.Archive.URI + " is no longer written: it holds the history from before the database was replaced or recreated"
	}
	return ""
}

// selectDatabases returns the databases to restore, and what to say of those that are left out.
func selectDatabases(from *source, names []string) (selected []export.Database, skipped []string, _ error) {
	known := []string{systemDatabase}
	for _, d := range from.system.Databases {
		known = append(known, d.Name)
		switch why := from.skippable[d.Name]; {
		case len(names) > 0 && !containsName(names, d.Name):
		case from.seeds[d.Name].doubt != nil:
			return nil, nil, from.seeds[d.Name].doubt
		case from.seeds[d.Name].location != "":
			selected = append(selected, d)
		case why != "" && len(names) == 0:
			skipped = append(skipped, fmt.Sprintf("skipped database %s: %s", d.Name, why))
		case why != "":
			return nil, nil, fmt.Errorf("database %s has no backup, and %s", d.Name, why)
		default:
			return nil, nil, fmt.Errorf("database %s has no backup; name the others, and system, to go on without it", d.Name)
		}
	}
	for _, name := range names {
		if !containsName(known, name) {
			return nil, nil, fmt.Errorf("the cluster had no database %s; it had %s", name, strings.Join(known, ", "))
		}
	}
	return selected, skipped, nil
}

// rebuild restores all that it can, and then fails if that was less than it was asked for.
func (o *restoreOptions) rebuild(ctx context.Context, out io.Writer, server session, from *source, names []string) error {
	databases, skipped, err := selectDatabases(from, names)
	if err != nil {
		return err
	}
	if _, err := o.checkConflicts(ctx, server, databases); err != nil {
		return err
	}
	for _, line := range skipped {
		_, _ = fmt.Fprintln(out, line)
	}
	shortfalls := skipped
	for _, d := range databases {
		short, err := o.restoreDatabase(ctx, out, server, d, from.seeds[d.Name])
		if err != nil {
			return fmt.Errorf("restore %s: %w", d.Name, err)
		}
		if shortfalls = append(shortfalls, short...); from.seeds[d.Name].short != "" {
			shortfalls = append(shortfalls, from.seeds[d.Name].short)
		}
	}
	if len(names) > 0 && !containsName(names, systemDatabase) {
		for _, d := range databases {
			if len(d.Triggers) > 0 {
				_, _ = fmt.Fprintf(out, "%s: it lacks its triggers until system is restored too\n", d.Name)
			}
		}
		return o.verdict(shortfalls)
	}
	// Last, because aliases need their targets and the password in use may be replaced.
	_, _ = fmt.Fprintf(out, "system: %d users, %d roles and %d aliases from %s\n",
		len(from.system.Users), len(from.system.Roles), len(from.system.Aliases), from.origin)
	if !o.dryRun {
		if err := restoreSystem(ctx, server, from.system, out); err != nil {
			return err
		}
	}
	return o.verdict(shortfalls)
}

// verdict returns the error of a restore that has done the rest of its work.
func (o *restoreOptions) verdict(shortfalls []string) error {
	if len(shortfalls) == 0 || o.acceptLoss {
		return nil
	}
	return fmt.Errorf("the restore is incomplete, which --accept-data-loss would accept:\n  %s", strings.Join(shortfalls, "\n  "))
}
