package standby

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"graticule/catalog"
	"graticule/commit"
	"graticule/graphstore"
	"graticule/internal/history"
	"graticule/internal/objectstore"
	"graticule/node/internal/replica"
	"graticule/replication"
	"graticule/replication/archive"
	"graticule/replication/backup"
	"graticule/replication/consensus"
)

const (
	// surveyInterval is how often a follower that finds no new segment makes sure that there should be none.
	surveyInterval = 10 * time.Second
	// proposalsMax bounds the entries that wait for their quorum.
	proposalsMax = 4096
)

func (s *Service) storage() objectstore.Options {
	return objectstore.Options{IdleTimeout: 10 * time.Second, Host: s.Host}
}

var errQuiet = errors.New("the source has given no sign of life")

// follower mirrors an archive into the log of one primary, while that leads.
type follower struct {
	s      *Service
	d      *replica.Replica
	config catalog.Standby

	turn       chan struct{} // held by whoever uses the fields below
	archive    *archive.Archive
	last       archive.Mark
	nextSurvey time.Time
	source     archive.Status // as of the last survey
	ending     archive.Ending
	surveyed   time.Time
	sign       time.Time // of the status that heard accounts for
	baseAhead  time.Time // since when a base has been ahead of the segments

	mu       sync.Mutex
	current  time.Time // when the standby last had all that the archive had
	known    bool      // that has happened since it leads; otherwise current is when it began to
	archived uint64
	heard    time.Time // when the source last gave a sign of life; zero if it gives none
	quiet    bool      // that is too long ago
	err      error
}

func (f *follower) takeTurn(ctx context.Context) (release func(), _ error) {
	select {
	case f.turn <- struct{}{}:
		return func() { <-f.turn }, nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// pull applies all that the archive has now. The caller has the turn.
func (f *follower) pull(ctx context.Context) error {
	began := time.Now()
	err := f.pullOnce(ctx)
	if err != nil && !errors.Is(err, errQuiet) && !errors.Is(err, archive.ErrEnded) { // those may last, and are no failure here
		f.nextSurvey = time.Time{}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if errors.Is(err, consensus.ErrNotLeader) || errors.Is(err, commit.ErrNotLeader) || ctx.Err() != nil {
		return err
	}
	if err != nil && f.err == nil {
		f.s.Log.Warn("a standby cannot follow its archive", "database", f.d.Def.Name, "archive", f.config.PullURI, "error", err)
	}
	if f.err = err; err == nil {
		f.current, f.known = began, true
	}
	return err
}

func (f *follower) pullOnce(ctx context.Context) error {
	own := f.d.Store.SourceHistory()
	if own.Index != f.last.Index || own.Digest != 0 { // below format level 4 only memory has more than the index
		f.last = archive.MarkAt(own)
	}
	surveyed := f.surveyed
	c, err := f.list(ctx)
	if err != nil {
		return err
	}
	f.mu.Lock()
	f.archived = max(f.archived, c.End())
	f.mu.Unlock()
	if relation := history.Compare(own, f.source.History); relation.Relation == history.Diverged {
		return fmt.Errorf("%w: %s; create the standby anew", history.ErrDiverged, relation.Describe("the standby", "the source"))
	}
	chain, end := c.Chain(f.last.Index)
	if len(chain) > 0 {
		keys, err := backup.ReadIdentities(f.s.IdentityFile)
		if err != nil {
			return err
		}
		for batch, err := range f.archive.Read(ctx, chain, f.last, keys) {
			if err == nil {
				err = batch.Needs(f.s.FormatLevel())
			}
			if err == nil {
				err = f.mirror(ctx, batch.Entries)
			}
			if err != nil {
				return err
			}
		}
	}
	f.noteLife(c, len(chain) > 0, surveyed)
	if f.surveyed != surveyed && f.fallsShort(c, end) {
		b, _ := c.BreakAfter(end)
		return fmt.Errorf("%w; unless the files come back, create the standby anew", f.archive.Explain(b))
	}
	if err := f.ending.Err(); err != nil && len(chain) > 0 && f.surveyed.Equal(surveyed) {
		f.nextSurvey = time.Time{} // the source may have come back
	} else if err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.quiet {
		return fmt.Errorf("%w for %s: it is down or stopped, cannot write the archive, or has left it",
			errQuiet, time.Since(f.heard).Round(time.Second))
	}
	return nil
}

// fallsShort reports whether a log that reaches end will not be continued to what the archive has beyond it.
func (f *follower) fallsShort(c *archive.Contents, end uint64) bool {
	if end >= c.End() {
		f.baseAhead = time.Time{}
		return false
	}
	if f.baseAhead.IsZero() {
		f.baseAhead = time.Now()
	}
	// A base may be an interval ahead of the segments, but not of those that the source has confirmed.
	log := archive.Contents{Segments: c.Segments, Gaps: c.Gaps, Head: c.Head}
	return end < max(log.End(), c.Status.History.Index) || time.Since(f.baseAhead) > max(surveyInterval/2, 2*c.Status.Interval)
}

// noteLife dates the source's last sign of life: a new status, or new segments. since is the survey before.
func (f *follower) noteLife(c *archive.Contents, advanced bool, since time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.source.Interval == 0 { // a source before format level 4 gives none
		f.heard, f.quiet = time.Time{}, false
		return
	}
	if advanced || f.heard.IsZero() || !c.Status.Time.IsZero() && !c.Status.Time.Equal(f.sign) {
		f.sign = f.source.Time
		// The source's clock only tells how long ago within what this one has not watched.
		newest := max(f.source.Time.UnixNano(), f.d.Store.Mode().Source.Time)
		age := max(f.s.Clock.Now().Sub(time.Unix(0, newest)), 0)
		if !f.heard.IsZero() {
			age = min(age, time.Since(since), time.Since(f.heard))
		}
		f.heard = time.Now().Add(-age)
	}
	f.quiet = f.source.Overdue(time.Since(f.heard) - surveyInterval)
}

// list takes one request, unless a survey is due.
func (f *follower) list(ctx context.Context) (*archive.Contents, error) {
	if time.Now().Before(f.nextSurvey) {
		segments, err := f.archive.Segments(ctx, f.last.Index)
		c := &archive.Contents{Segments: segments}
		if _, end := c.Chain(f.last.Index); err != nil || end >= c.End() {
			return c, err
		}
	}
	if f.archive == nil {
		tree, err := f.s.storage().OpenTree(ctx, f.config.PullURI)
		if err != nil {
			return nil, err
		}
		if f.archive, err = archive.OpenAs(ctx, tree, f.config.History); err != nil {
			return nil, err
		}
	} else if err := f.archive.Verify(ctx); err != nil {
		return nil, err
	}
	f.nextSurvey = time.Now().Add(surveyInterval)
	c, err := f.archive.List(ctx, f.last.Index)
	if err == nil {
		f.source, f.ending, f.surveyed = c.Status, c.Ending, time.Now()
	}
	return c, err
}

func (f *follower) mirror(ctx context.Context, entries []replication.Entry) error {
	if err := f.d.FollowCapture(ctx); err != nil { // as the door does before a commit
		return err
	}
	for len(entries) > 0 {
		part := entries[:min(len(entries), proposalsMax)]
		entries = entries[len(part):]
		term, leads := f.d.Group.LeaderReady()
		if !leads {
			return commit.ErrNotLeader
		}
		if err := continues(f.d.Store.SourceHistory(), part); err != nil {
			return err
		}
		var pending *consensus.Pending
		after := f.last.Index
		for _, e := range part {
			pending = f.d.Group.Propose(graphstore.AppendMirror(f.envelope(term, len(e.Data)), after, e))
			after = e.Index
		}
		// The last one applies only if all before it have. A result of its own is the one it had at the source.
		if _, _, err := pending.Wait(ctx); err != nil {
			return fmt.Errorf("replicate transaction %d: %w", after, err)
		}
		if f.d.Store.Mode().Source.Index != after {
			return commit.ErrNotLeader
		}
		f.last = archive.MarkOf(part[len(part)-1])
	}
	return nil
}

// continues returns the error with which each replica would refuse the entries.
func continues(h history.History, entries []replication.Entry) (err error) {
	for _, e := range entries {
		if h, err = h.Next(e); err != nil {
			return fmt.Errorf("%w; create the standby anew", err)
		}
	}
	return nil
}

// envelope begins a mirror entry, with room for a payload.
func (f *follower) envelope(term uint64, size int) []byte {
	const headers = 64
	env := f.d.Door.Envelope(replication.KindMirror, term, nil)
	return env.Append(make([]byte, 0, headers+size))
}

func (f *follower) status() Status {
	source := f.d.Store.Mode().Source
	f.mu.Lock()
	defer f.mu.Unlock()
	s := Status{Position: positionOf(source), Archived: max(f.archived, source.Index), Lag: time.Since(f.current)}
	if behind := f.err != nil || s.Archived > s.Txn; behind && !f.known && !s.Time.IsZero() {
		s.Lag = max(s.Lag, f.s.Clock.Now().Sub(s.Time)) // a restart or an election must not hide an old lag
	}
	if f.quiet {
		s.Lag = max(s.Lag, time.Since(f.heard))
	}
	if f.err != nil {
		s.Error = f.err.Error()
	} else if !f.d.Store.Mode().Mirroring {
		s.Error = "its promotion was interrupted: call dbms.promoteReplicaDatabase again"
	}
	return s
}
