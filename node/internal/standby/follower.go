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

// follower mirrors an archive into the log of one primary, while that leads.
type follower struct {
	s      *Service
	d      *replica.Replica
	config catalog.Standby

	turn       chan struct{} // held by whoever uses the fields below
	archive    *archive.Archive
	last       archive.Mark
	nextSurvey time.Time

	mu       sync.Mutex
	current  time.Time // when the standby last had all that the archive had
	known    bool      // that has happened since it leads; otherwise current is when it began to
	archived uint64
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
	if err != nil {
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
	if at := f.d.Store.Mode().Source.Index; at != f.last.Index {
		f.last = archive.Mark{Index: at}
	}
	c, err := f.list(ctx)
	if err != nil {
		return err
	}
	f.mu.Lock()
	f.archived = max(f.archived, c.End())
	f.mu.Unlock()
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
	// A base may be a moment ahead of the segments. If retention has deleted those, the head is ahead too.
	if c.Bases = nil; end < c.End() {
		b, _ := c.BreakAfter(end)
		return fmt.Errorf("%w; unless the files come back, create the standby anew", f.archive.Explain(b))
	}
	if err := c.Ending.Err(); err != nil {
		return fmt.Errorf("%w; promote the standby, or create it anew from another archive", err)
	}
	return nil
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
	return f.archive.List(ctx, f.last.Index)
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
		var pending *consensus.Pending
		after := f.last.Index
		for _, e := range part {
			pending = f.d.Group.Propose(graphstore.AppendMirror(envelope(term, len(e.Data)), after, e))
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

// envelope begins a mirror entry, with room for a payload.
func envelope(term uint64, size int) []byte {
	const headers = 64
	env := replication.Envelope{Kind: replication.KindMirror, Term: term, Time: time.Now().UnixNano()}
	return env.Append(make([]byte, 0, headers+size))
}

func (f *follower) status() Status {
	source := f.d.Store.Mode().Source
	f.mu.Lock()
	defer f.mu.Unlock()
	s := Status{Position: positionOf(source), Archived: max(f.archived, source.Index), Lag: time.Since(f.current)}
	if behind := f.err != nil || s.Archived > s.Txn; behind && !f.known && !s.Time.IsZero() {
		s.Lag = max(s.Lag, time.Since(s.Time)) // a restart or an election must not hide an old lag
	}
	if f.err != nil {
		s.Error = f.err.Error()
	} else if !f.d.Store.Mode().Mirroring {
		s.Error = "its promotion was interrupted: call dbms.promoteReplicaDatabase again"
	}
	return s
}
