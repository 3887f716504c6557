package backup

import (
	"context"
	"fmt"
	"io"
	"iter"
	"slices"
	"time"

	"graticule/catalog/export"
	"graticule/internal/objectstore"
	"graticule/replication/archive"
)

// past is the states of the system database up to --until. It tells when a database was stopped and where it was
// archived before, which the last state does not.
type past struct {
	o       *restoreOptions
	archive *archive.Archive
	bases   []archive.Base      // newest first
	states  [][]export.Database // of the bases that have been read
}

// of yields the definitions of a database, newest first, each with the time at which it was archived. It ends where the
// database did not exist yet, or a base cannot be read.
func (p *past) of(ctx context.Context, d export.Database) iter.Seq2[time.Time, export.Database] {
	return func(yield func(time.Time, export.Database) bool) {
		for i := 0; i < len(p.bases) && (i < len(p.states) || p.readNext(ctx)); i++ {
			j := slices.IndexFunc(p.states[i], func(e export.Database) bool {
				return e.Name == d.Name && (e.ID == "" || e.ID == d.ID)
			})
			if j < 0 || !yield(p.bases[i].Time, p.states[i][j]) {
				return
			}
		}
	}
}

func (p *past) readNext(ctx context.Context) bool {
	content, err := readSystemBase(ctx, p.archive, p.bases[len(p.states)], p.o.keys)
	var system *export.System
	if err == nil {
		system, err = export.Decode(content)
	}
	if err != nil {
		_, _ = fmt.Fprintf(p.o.log, "warning: an earlier state of system cannot be read: %v\n", err)
		p.bases = p.bases[:len(p.states)]
		return false
	}
	p.states = append(p.states, system.Databases)
	return true
}

// stoppedSeed returns the archive of a stopped database as a seed, with what is known of the commits before the stop.
func (p *past) stoppedSeed(ctx context.Context, d export.Database, uri string) seed {
	s := seed{location: uri, archive: true}
	a, err := openArchive(ctx, objectstore.Options{}, uri)
	if err != nil { // the servers judge it like that of a running database
		return s
	}
	status, err := a.Status(ctx)
	if err != nil || status.Interval == 0 {
		return s
	}
	var stopped time.Time // at the latest
	dated := false
	for at, then := range p.of(ctx, d) {
		if dated = !then.Offline; dated {
			break
		}
		if stopped = at; !at.After(status.Time) {
			break
		}
	}
	if !reaches(status, statusStored(ctx, uri, a), stopped) {
		s.short = fmt.Sprintf("%s may lack commits from before %s: it was stopped by %s, and its archive is not known "+
			"to reach that", d.Name, p.o.point, archive.FormatTime(stopped))
		if !dated {
			s.short += "; the archive of system does not tell how much earlier it was stopped"
		}
		return s
	}
	// With a later commit the restore does not meet the silence, so a doubt has another cause.
	tail, _, err := a.Tail(ctx)
	s.whole = err == nil && time.Unix(0, tail.Time).Before(p.o.point.Time)
	return s
}

// reaches reports whether an archive was written until its database was stopped. An uploader stores its status once
// more after its last segment, but leaves the time in it, which may thus be one interval old. The time of storing is
// not enough alone: copying an archive renews it.
func reaches(status archive.Status, stored, stopped time.Time) bool {
	since := stopped.Add(-archive.ClockTolerance)
	return !status.Time.Before(since) || !stored.Before(since) && !status.Time.Before(since.Add(-status.Interval))
}

// statusStored returns when the storage received the status of an archive, or zero.
func statusStored(ctx context.Context, uri string, a *archive.Archive) time.Time {
	tree, err := objectstore.Options{}.OpenTree(ctx, uri)
	if err != nil {
		return time.Time{}
	}
	file, err := tree.Get(ctx, a.History+"/status")
	if err != nil {
		return time.Time{}
	}
	defer func() { _ = file.Close() }()
	return objectstore.Modified(file)
}

// newerArchive says that an archive which a database has left holds later commits than its backup, or is "".
func (p *past) newerArchive(ctx context.Context, d export.Database, file seed) string {
	id, last := d.ID, file.taken
	if meta, err := p.o.readMeta(ctx, file.location); err == nil {
		id, last = meta.ID, meta.Time
	}
	seen := map[string]bool{"": true}
	for at, then := range p.of(ctx, d) {
		if uri := then.Archive.URI; !seen[uri] {
			seen[uri] = true
			if end := lastCommit(ctx, uri, id, p.o.log); end.After(last) {
				return fmt.Sprintf("%s may lack commits: its backup is of %s, and its former archive has later ones, up to %s; "+
					"`graticule restore --from-path %s` restores those",
					d.Name, archive.FormatTime(file.taken), archive.FormatTime(end), uri)
			}
		}
		if at.Before(file.taken.Add(-clockSlack)) { // an archive that was left earlier is older
			break
		}
	}
	return ""
}

// lastCommit returns the time at which an archive ends; zero if it is of another database than id, or cannot be read.
func lastCommit(ctx context.Context, uri, id string, log io.Writer) time.Time {
	a, err := openArchive(ctx, objectstore.Options{}, uri)
	var tail archive.Header
	if err == nil && (id == "" || id == a.ID) {
		tail, _, err = a.Tail(ctx)
	}
	if err != nil {
		_, _ = fmt.Fprintf(log, "warning: %s may be newer than the backup, but cannot be read here: %v\n", uri, err)
	}
	if err != nil || tail.Time == 0 {
		return time.Time{}
	}
	return time.Unix(0, tail.Time)
}
