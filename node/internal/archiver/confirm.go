package archiver

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"graticule/catalog"
	"graticule/internal/history"
	"graticule/node/internal/local"
	"graticule/replication"
	"graticule/replication/archive"
)

// A segment is one request. All else is done once per statusInterval, or when someone waits: the uploader makes sure that
// the location is still its own, and writes the status. That confirms the segments so far, since their loss would now
// be noticed, and tells a standby that the source is alive.

const (
	statusInterval = 10 * time.Second
	// rewriteMin is the least time between two writes of one name, which is all that Cloud Storage allows.
	rewriteMin = 1100 * time.Millisecond
	// readIndexTimeout bounds the question to the leader. Without its answer the status keeps its time.
	readIndexTimeout = 2 * time.Second
)

// confirmer is that part of an uploader. It is owned by run.
type confirmer struct {
	status  archive.Status // as it is to be written
	head    archive.Span   // that the archive is known to name
	due     time.Time
	written time.Time

	// The state of the source at a time, which the status takes once the log has reached it.
	sampled history.History
	time    time.Time
}

// SettingsOf returns the properties of a database that its archive records.
func SettingsOf(def *catalog.Database) archive.Settings {
	return archive.Settings{
		Recipients: def.Archive.Recipients, Retention: def.Archive.Retention, AllowedRegions: def.Policy.AllowedRegions,
		Capture: def.Capture.Mode, CaptureTime: def.Capture.Retention.Time, CaptureBytes: def.Capture.Retention.Bytes,
		Triggers: len(def.Triggers),
	}
}

// hurry has the log uploaded and confirmed up to an index, without the usual pauses.
func (u *uploader) hurry(index uint64) {
	u.mu.Lock()
	defer u.mu.Unlock()
	defer signal(u.shipped)
	if u.wanted = max(u.wanted, index); u.interrupt != nil {
		u.interrupt()
	}
}

// hurried reports whether someone waits for entries that this replica has and that are not confirmed.
func (u *uploader) hurried() bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.wanted > u.report.confirmed() && u.source.Applied() >= u.wanted
}

// rest waits until a segment is due, which is not before a time, or a status is, or someone waits.
func (u *uploader) rest(ctx context.Context, notBefore time.Time) {
	for ctx.Err() == nil && time.Now().Before(u.due) {
		applied, until := u.source.Applied(), u.due
		pending := applied > u.tail.Last.Index
		if pending && notBefore.Before(until) {
			until = notBefore
		}
		wait, cancel := context.WithDeadline(ctx, until)
		u.mu.Lock()
		u.interrupt = cancel
		awaited := u.wanted > applied
		u.mu.Unlock()
		done := u.hurried() || pending && !time.Now().Before(notBefore)
		switch {
		case done:
		case pending && !awaited:
			<-wait.Done()
		default:
			_ = u.source.WaitApplied(wait, applied+1) // it fails only with the context
		}
		if cancel(); done {
			return
		}
	}
}

// sample notes how far the source is now.
func (u *uploader) sample(ctx context.Context) {
	if !u.time.IsZero() || u.level() < replication.Level4 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, readIndexTimeout)
	defer cancel()
	if now := u.clock.Now(); u.source.Current(ctx) == nil {
		u.sampled, u.time = u.source.History(), now.UTC()
	}
}

// readStatus returns the archive's status, or errDiverged if that is of another history than the replica's.
func (u *uploader) readStatus(ctx context.Context) (archive.Status, error) {
	found, err := u.archive.Status(ctx)
	if errors.Is(err, archive.ErrDamaged) { // the next one replaces it
		return found, nil
	}
	if c := history.Compare(u.source.History(), found.History); err == nil && c.Relation == history.Diverged {
		err = u.diverged(c)
	}
	return found, err
}

func (u *uploader) diverged(c history.Comparison) error {
	return fmt.Errorf("%s: %w (%s)", u.archive, errDiverged, c.Describe("the database", "the archive"))
}

// inFolder reports whether the archive is in a file system, where requests are free and have no quota.
func (u *uploader) inFolder() bool { return strings.HasPrefix(u.config.URI, "file:") }

// confirm writes the status, or below format level 4 the head.
func (u *uploader) confirm(ctx context.Context) error {
	if !u.inFolder() && !local.Sleep(ctx, rewriteMin-time.Since(u.written)) {
		return ctx.Err()
	}
	// A bucket that was emptied takes writes all the same.
	err := u.location.verify(ctx, u.archive)
	switch {
	case err != nil:
	case u.level() >= replication.Level4:
		err = u.writeStatus(ctx)
	case u.status.Head != u.head:
		err = u.archive.PutHead(ctx, u.status.Head)
	}
	if u.written = time.Now(); err != nil {
		return err
	}
	u.head, u.due = u.status.Head, u.written.Add(max(statusInterval, u.interval()))
	u.update(func() { u.report.Unconfirmed = 0 })
	return nil
}

func (u *uploader) writeStatus(ctx context.Context) error {
	if _, err := u.readStatus(ctx); err != nil {
		return err
	}
	if !u.time.IsZero() && u.sampled.Index <= u.tail.Last.Index {
		u.status.Time, u.status.History, u.time = u.time, u.sampled, time.Time{}
	}
	def := u.source.Definition()
	if now := u.clock.Now(); now.UnixNano() > def.Created { // otherwise it is this clock that is wrong
		u.status = u.status.NoteClock(u.tail, now)
	}
	if u.status.Interval = max(statusInterval, u.interval()); def.Archive.URI == u.config.URI {
		u.status.Settings = SettingsOf(def)
	}
	return u.archive.PutStatus(ctx, u.status)
}
