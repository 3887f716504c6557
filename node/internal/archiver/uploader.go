package archiver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"time"

	"graticule/catalog"
	"graticule/internal/history"
	"graticule/node/internal/local"
	"graticule/node/internal/wallclock"
	"graticule/replication"
	"graticule/replication/archive"
	"graticule/replication/backup"
)

const (
	// retryInterval is the pause after a failure.
	retryInterval = time.Second
	// endingEvery is at which of its looks for a fence an uploader also looks for an ending.
	endingEvery = 4
	// watchInterval is how often an uploader looks for what others have put into its archive.
	watchInterval = 5 * time.Second
	// aheadMax is how long a replica may take to reach what another one has archived.
	aheadMax = 10 * time.Second
	// lastSegmentMax is how long an uploader that is stopped may take for what it has not uploaded.
	lastSegmentMax = 2 * time.Second
)

// source is a replica as an uploader needs it.
type source interface {
	Applied() uint64
	History() history.History
	Definition() *catalog.Database
	// Current waits until the replica has all that was committed before the call.
	Current(ctx context.Context) error
	WaitApplied(ctx context.Context, index uint64) error
	// Entries returns about maxBytes of entries, or replication.ErrCompacted if no replica has the first any more.
	Entries(ctx context.Context, from uint64, maxBytes int) ([]replication.Entry, error)
	// Checkpoint copies the present state. For an archive's first base it may be an earlier one whose log is kept.
	Checkpoint(ctx context.Context, first bool) (*checkpoint, error)
	Hash(ctx context.Context) (archive.Hash, error)
}

// checkpoint is a state on its way into the archive.
type checkpoint struct {
	at      replication.Position
	time    time.Time
	write   func(io.Writer) error
	release func()
}

// uploader archives one database from one replica.
type uploader struct {
	config   catalog.Archive
	owner    archive.Owner
	source   source
	location location
	level    func() replication.FormatLevel
	fence    func(ctx context.Context, file string) // a promoted standby asks for no more commits
	log      *slog.Logger
	interval func() time.Duration // the least time between two segments that are not full
	clock    *wallclock.Clock
	// lostAfter is how far an earlier archive at this location went; 0 if there was none. A new beginning uploads the log
	// from there if it can, so that a standby of the lost one goes on.
	lostAfter uint64
	// afterFailure is set if another uploader has failed. Reading the archive then does not prove that it works.
	afterFailure bool

	// Set before upkeep starts.
	archive *archive.Archive
	to      backup.Recipients

	tail archive.Header // owned by run
	confirmer

	changed chan struct{} // signals a new report
	shipped chan struct{} // signals a new segment or checkpoint to upkeep

	mu        sync.Mutex
	report    Report
	logErr    error
	baseErr   error
	next      *checkpoint // that the log continues from, until upkeep takes it
	founding  bool
	logBytes  int64  // since the newest base
	wanted    uint64 // an index that someone waits for
	interrupt func() // ends the current rest
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default: // one is pending
	}
}

// update changes the guarded fields, and logs each new failure.
func (u *uploader) update(change func()) {
	u.mu.Lock()
	defer u.mu.Unlock()
	before := u.report.Error
	change()
	u.report.Error = ""
	if err := cmp.Or(u.logErr, u.baseErr); err != nil {
		u.report.Error = err.Error()
	}
	if before == "" && u.report.Error != "" {
		u.log.Warn("the archive cannot be written", "error", u.report.Error)
	} else if before != "" && u.report.Error == "" {
		u.log.Info("the archive is written again")
	}
	signal(u.changed)
}

func (u *uploader) snapshot() (r Report, founding bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.report, u.founding && u.report.Error == ""
}

// run uploads until ctx ends.
func (u *uploader) run(ctx context.Context) {
	var helpers sync.WaitGroup
	defer func() {
		helpers.Wait()
		if u.next != nil {
			u.next.release()
		}
	}()
	startHelpers := sync.OnceFunc(func() {
		helpers.Go(func() { (&upkeep{uploader: u}).run(ctx) })
		helpers.Go(func() { u.watch(ctx) })
	})
	for failed := u.afterFailure; ctx.Err() == nil; failed = true {
		u.update(func() { u.report.Untried = true })
		err := u.resume(ctx, failed)
		if err == nil {
			startHelpers()
			err = u.ship(ctx)
		}
		if ctx.Err() != nil {
			return
		}
		if u.update(func() { u.logErr = err }); errors.Is(err, errDiverged) {
			<-ctx.Done() // once the log is trimmed, it would look like a gap
		}
		local.Sleep(ctx, retryInterval)
	}
}

var errDiverged = fmt.Errorf("%w: the cluster runs on older copies of its data folders; set a new archiveURI", archive.ErrOtherHistory)

func (u *uploader) open(ctx context.Context) error {
	a, err := u.location.open(ctx, u.archive != nil)
	if err != nil || u.archive != nil {
		return err
	}
	if u.to, err = backup.ParseRecipients(u.config.Recipients); err == nil {
		u.archive = a
	}
	return err
}

// resume finds where the archive ends, and makes sure that it ends in this database's log.
func (u *uploader) resume(ctx context.Context, failed bool) error {
	if err := u.open(ctx); err != nil {
		return err
	}
	if failed { // others stop when this one reports no error
		if err := u.archive.Probe(ctx); err != nil {
			return err
		}
	}
	status, err := u.readStatus(ctx)
	if err != nil {
		return err
	}
	if u.status.Head.Last > status.Head.Last { // segments are still to be confirmed
		status.Head = u.status.Head
	}
	u.status, u.due = status, time.Time{}
	tail, ok, err := u.archive.Tail(ctx)
	switch {
	case err != nil:
		return err
	case ok:
		if err = u.verify(ctx, tail.Last); err == nil {
			if u.advance(tail, 0); tail.Last.Digest != "" { // it is of a segment, not of a base or a gap
				u.status.Head = archive.Span{First: tail.Previous.Index + 1, Last: tail.Last.Index}
			}
		}
	case u.tail != archive.Header{} && u.tail.History == "": // its first base is still on the way
		u.advance(u.tail, 0)
	default:
		err = u.beginAnew(ctx, true)
	}
	return err
}

func (u *uploader) verify(ctx context.Context, last archive.Mark) error {
	wait, cancel := context.WithTimeout(ctx, aheadMax)
	defer cancel()
	if u.source.WaitApplied(wait, last.Index) != nil {
		return fmt.Errorf("%s reaches transaction %d and this replica only %d: if the cluster runs on older copies of its "+
			"data folders, set a new archiveURI", u.archive, last.Index, u.source.Applied())
	}
	if last.Term == 0 {
		return nil
	}
	entries, err := u.source.Entries(ctx, last.Index, 1)
	switch {
	case errors.Is(err, replication.ErrCompacted):
		return nil
	case err != nil:
		return err
	}
	if c := history.Compare(archive.MarkOf(entries[0]).History(), last.History()); c.Relation == history.Diverged {
		return u.diverged(c)
	}
	return nil
}

// beginAnew continues the log from a checkpoint, which upkeep uploads.
func (u *uploader) beginAnew(ctx context.Context, first bool) error {
	c, err := u.source.Checkpoint(ctx, first)
	if err != nil {
		return fmt.Errorf("take a base: %w", err)
	}
	gap := archive.Span{First: u.tail.Last.Index + 1, Last: c.at.Index}
	if !first {
		if err := u.archive.PutGap(ctx, gap); err != nil {
			c.release()
			return err
		}
		u.log.Error("the archive has a gap, because the log was trimmed before it could be uploaded; a new base follows",
			"first_txn", gap.First, "last_txn", gap.Last)
	}
	tail := archive.Header{Last: archive.Mark{Index: c.at.Index, Term: c.at.Term}, Time: c.time.UnixNano()}
	if first && u.lostAfter > 0 && u.lostAfter < c.at.Index {
		if _, err := u.source.Entries(ctx, u.lostAfter+1, 1); err == nil {
			tail = archive.Header{Last: archive.Mark{Index: u.lostAfter}}
		}
	}
	u.update(func() {
		c, u.next = u.next, c
		if u.founding, u.report.Restorable = first, false; !first {
			u.report.Gaps = append(u.report.Gaps[:len(u.report.Gaps):len(u.report.Gaps)], gap)
		}
	})
	if c != nil {
		c.release()
	}
	u.advance(tail, 0)
	signal(u.shipped)
	return nil
}

func (u *uploader) advance(tail archive.Header, bytes int64) {
	u.tail = tail
	u.update(func() {
		u.logErr, u.logBytes = nil, u.logBytes+bytes
		confirmed := min(u.report.confirmed(), tail.Last.Index)
		u.report.Started, u.report.Archived, u.report.Unconfirmed = true, tail.Last.Index, tail.Last.Index-confirmed
		if tail.Time != 0 {
			u.report.Until = time.Unix(0, tail.Time).UTC()
		}
	})
}

// ship uploads segments until it fails or ctx ends.
func (u *uploader) ship(ctx context.Context) error {
	// An upload may outlast ctx a little, so that stopping a database or a server leaves no commit behind.
	work, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(lastSegmentMax, cancel) })()
	for next := time.Now(); ; {
		u.rest(ctx, next)
		stopping, hurried, before := ctx.Err() != nil, u.hurried(), u.tail.Last.Index
		confirming := stopping || hurried || !time.Now().Before(u.due)
		if confirming && !stopping {
			u.sample(ctx)
		}
		began := time.Now()
		full, err := u.shipSegment(work)
		if err == nil && confirming && (!full || !hurried) {
			err = u.confirm(work)
		}
		if r, _ := u.snapshot(); err == nil && r.Untried {
			u.update(func() { u.report.Untried = false })
		}
		switch {
		case stopping && (!full || err != nil):
			return ctx.Err()
		case errors.Is(err, replication.ErrCompacted):
			if err := u.beginAnew(ctx, false); err != nil {
				return err
			}
		case err != nil:
			return err
		case !full && u.tail.Last.Index > before:
			next = began.Add(u.interval())
		}
	}
}

// shipSegment uploads what is applied, and reports whether that did not fit.
func (u *uploader) shipSegment(ctx context.Context) (full bool, _ error) {
	var entries []replication.Entry
	next, applied, size := u.tail.Last.Index+1, u.source.Applied(), 0
	for next <= applied && size < archive.SegmentBytes {
		more, err := u.source.Entries(ctx, next, archive.SegmentBytes-size)
		if err != nil && len(entries) == 0 {
			return false, err
		} else if err != nil {
			break
		}
		for _, e := range more {
			size += len(e.Data) + entryOverhead
		}
		entries, next = append(entries, more...), next+uint64(len(more))
	}
	if len(entries) == 0 {
		return false, nil
	}
	u.tail.Level = u.level()
	tail, segment, err := u.archive.PutSegment(ctx, u.tail, entries, u.to)
	if err != nil {
		return false, err
	}
	if u.inFolder() { // the mount point of one that is gone takes writes all the same
		if err := u.location.verify(ctx, u.archive); err != nil {
			return false, err
		}
	}
	u.status.Head = segment.Span
	u.advance(tail, segment.Size)
	signal(u.shipped)
	return next <= applied, nil
}

// entryOverhead is what an entry takes in memory beside its data.
const entryOverhead = 48

// watch ignores errors, and tries again: ship reports an outage.
func (u *uploader) watch(ctx context.Context) {
	for round := 0; ; round++ {
		if fenced, _ := u.archive.Fenced(ctx); fenced {
			u.fence(ctx, u.archive.FenceFile())
		}
		if round%endingEvery == 0 {
			u.location.keep(ctx, u.archive)
		}
		if !local.Sleep(ctx, watchInterval) {
			return
		}
	}
}
