package commit

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"time"

	"graticule/graphstore"
	"graticule/internal/headroom"
	"graticule/internal/room"
	"graticule/replication"
	"graticule/replication/consensus"
	"graticule/telemetry"
)

// ErrNotLeader means that this server does not lead the database now; nothing was done.
var ErrNotLeader = errors.New("this server does not lead the database")

// ErrFenced means that a commit arrived after its outcome was settled as "not applied".
var ErrFenced = errors.New("the commit was given up before it arrived")

// ErrOutcomeUnknown means that the entry may or may not be in the log; Resolve finds out.
var ErrOutcomeUnknown = errors.New("the outcome of the commit is not known yet")

// fencedMax bounds the ids a leader remembers as given up within one term.
const fencedMax = 100_000

// Door is the leader's entrance of one database. Its mutex guards everything
// below it and orders proposals; it is never held while waiting.
type Door struct {
	group  *consensus.Group
	store  *graphstore.Store
	now    func() time.Time
	traces *telemetry.Telemetry // may be nil

	wall  func() time.Time
	level func() replication.FormatLevel // may be nil
	nonce uint32                         // names the epochs of this leader; no term outlasts a Door

	wantedCapture func() graphstore.CaptureSetting // may be nil

	mu       sync.Mutex
	term     uint64             // term the window belongs to
	window   *graphstore.Window // write footprints of this term
	mirrored bool               // the window is of a standby, whose commits do not pass here
	inFlight map[graphstore.CommitID]struct{}
	fenced   map[graphstore.CommitID]struct{}
	stamp    int64 // the time of the newest proposal

	pausedUntil  time.Time
	queue        queue
	lastProposal chan struct{} // closed when the newest proposal has its outcome

	proposedCapture uint64 // version of the newest proposed setting in which capture is on
}

// NewDoor makes the door of a database whose log is group and whose state is
// store; traces may be nil.
func NewDoor(group *consensus.Group, store *graphstore.Store, now func() time.Time, traces *telemetry.Telemetry) *Door {
	return &Door{group: group, store: store, now: now, wall: now, traces: traces, nonce: rand.Uint32()}
}

// Applied is where a commit landed.
type Applied struct {
	Position  replication.Position
	Duplicate bool // the same commit or token was applied before, at Position
}

// Commit validates c and replicates it. Errors: ErrNotLeader and
// graphstore.ErrConflict / ErrBaseTooOld / constraint errors mean it had no effect,
// as does room.ErrFull;
// ErrOutcomeUnknown means Resolve must find out. A span that ctx carries gets
// tx.validate and raft.propose as parts; the log entry carries the latter.
func (d *Door) Commit(ctx context.Context, c *graphstore.Commit) (Applied, error) {
	if err := c.Decodable(); err != nil {
		return Applied{}, err
	}
	if err := d.followCapture(ctx); err != nil {
		return Applied{}, err
	}
	p, err := d.admit(ctx, c)
	if err != nil {
		return Applied{}, err
	}
	applied, err := d.await(ctx, c, p)
	p.span.Number("graticule.index", int64(applied.Position.Index))
	p.span.End(err)
	return applied, err
}

// proposal is a commit on its way through the log.
type proposal struct {
	pending *consensus.Pending
	slot    *graphstore.Slot
	span    telemetry.Span
	done    chan struct{}
}

func (d *Door) admit(ctx context.Context, c *graphstore.Commit) (p proposal, err error) {
	const envelopeMax = 56
	entry := headroom.AllocateNow(envelopeMax + c.PayloadSize())[:0] // may collect garbage, so before the mutex
	_, validate := d.traces.Start(ctx, "tx.validate")
	d.mu.Lock()
	defer d.mu.Unlock()
	err = d.checkLocked(ctx, c)
	validate.End(err)
	if err != nil {
		return p, err
	}
	ctx, p.span = d.traces.Start(ctx, "raft.propose")
	env := d.Envelope(replication.KindChangeset, d.term, nil)
	env.Time = d.stampLocked(env.Time)
	env.TraceID, env.SpanID = telemetry.Carried(ctx)
	p.pending = d.group.Propose(c.AppendPayload(env.Append(entry)))
	d.inFlight[c.ID] = struct{}{}
	p.slot = d.window.Add(c)
	p.done = make(chan struct{})
	d.lastProposal = p.done
	d.queue.remove(func(t *ticket) bool { return t.claimedBy(c) })
	return p, nil
}

// stampLocked returns the time of a commit. It is later than that of every earlier one, even if this leader's clock is
// behind the last one's, so that a time names one place in the log.
func (d *Door) stampLocked(now int64) int64 {
	d.stamp = max(now, d.stamp+1, d.store.AppliedTime()+1)
	return d.stamp
}

func (d *Door) checkLocked(ctx context.Context, c *graphstore.Commit) error {
	if err := d.enterTermLocked(); err != nil {
		return err
	}
	if err := d.holdLocked(ctx, c); err != nil { // first: it releases the mutex
		return err
	}
	if d.mirrored || !d.store.Mode().Writable() { // the sender tries again: the log may be about to open
		return ErrNotLeader
	}
	if !d.pausedUntil.IsZero() && d.now().Before(d.pausedUntil) {
		return ErrNotLeader
	}
	if _, fenced := d.fenced[c.ID]; fenced {
		return ErrFenced
	}
	if d.store.WouldForget(c.ID) { // its sender has not seen its own newer commits; a rerun gets a higher id
		return graphstore.ErrBaseTooOld
	}
	if !c.Described() && d.capturesLocked() {
		return ErrUndescribed
	}
	if err := d.group.RoomFor(c.PayloadSize(), c.Frees); err != nil {
		return d.refusal(err)
	}
	return d.window.Check(c)
}

// refusal returns the error for a proposal that found no room: ErrNotLeader if another leader will take it.
func (d *Door) refusal(full error) error {
	if errors.Is(d.group.Refusal(full), consensus.ErrNotLeader) {
		return ErrNotLeader
	}
	return full
}

// enterTermLocked makes the window of the current term. A fresh window knows
// nothing of writes of earlier terms, so it refuses bases below the last of them.
// A leader is ready when it has applied all of them, and every write of its own
// term passes here, except those that a standby mirrors: its window is made anew until one follows the promotion.
func (d *Door) enterTermLocked() error {
	term, ready := d.group.LeaderReady()
	if !ready {
		return ErrNotLeader
	}
	entered := term != d.term || d.window == nil
	if entered || d.mirrored {
		d.mirrored = d.store.Mode().Mirroring // first: once it is false, Changed covers all mirrored commits
		d.window = graphstore.NewWindow(d.store.Changed())
	}
	if entered {
		d.term = term
		d.queue.remove(func(*ticket) bool { return true })
		d.inFlight = map[graphstore.CommitID]struct{}{}
		d.fenced = map[graphstore.CommitID]struct{}{}
	}
	return nil
}

func (d *Door) await(ctx context.Context, c *graphstore.Commit, p proposal) (Applied, error) {
	result, index, err := p.pending.Wait(context.WithoutCancel(ctx)) // the window must learn where it went
	d.mu.Lock()
	delete(d.inFlight, c.ID)
	if err == nil {
		p.slot.Applied(index)
	}
	d.mu.Unlock()
	close(p.done)
	switch {
	case errors.Is(err, consensus.ErrNotLeader):
		return Applied{}, ErrNotLeader
	case errors.Is(err, room.ErrFull):
		return Applied{}, d.refusal(err)
	case err != nil:
		return Applied{}, errors.Join(ErrOutcomeUnknown, err)
	case errors.Is(result.Err, graphstore.ErrSealed):
		return Applied{}, ErrNotLeader
	case result.Err != nil:
		return Applied{}, result.Err
	}
	out := Applied{Position: d.store.Applied()}
	out.Position.Index = index
	if info, ok := result.Value.(graphstore.AppliedInfo); ok && info.Duplicate {
		out.Position.Index, out.Duplicate = info.Index, true
	}
	return out, nil
}

// InFlight counts the commits that are in the log and have no outcome yet.
func (d *Door) InFlight() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.inFlight)
}

// Resolve settles a commit whose outcome its sender does not know, behind a
// barrier of this leader's own term: the index when it is in the log; 0 when it
// is not, and then it is fenced, so that it can never arrive later.
func (d *Door) Resolve(id graphstore.CommitID) (uint64, error) {
	if err := d.group.Barrier(); err != nil {
		return 0, ErrNotLeader
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.enterTermLocked(); err != nil {
		return 0, err
	}
	if index, ok := d.store.CommitApplied(id); ok {
		return index, nil
	}
	if _, pending := d.inFlight[id]; pending {
		return 0, ErrOutcomeUnknown
	}
	if len(d.fenced) >= fencedMax {
		clear(d.fenced)
	}
	d.fenced[id] = struct{}{}
	return 0, nil
}

// Lease leases node and relationship ids.
func (d *Door) Lease(ctx context.Context, nodes, rels uint32) (graphstore.Lease, error) {
	term, ready := d.group.LeaderReady()
	if !ready {
		return graphstore.Lease{}, ErrNotLeader
	}
	env := d.Envelope(replication.KindLease, term, graphstore.EncodeLease(nodes, rels))
	r, _, err := d.group.Propose(env.Append(nil)).Wait(ctx)
	if errors.Is(err, room.ErrFull) {
		return graphstore.Lease{}, d.refusal(err)
	}
	if err != nil {
		return graphstore.Lease{}, ErrNotLeader // ids of an entry that did get in are lost, which is harmless
	}
	if r.Err != nil {
		return graphstore.Lease{}, r.Err
	}
	return r.Value.(graphstore.Lease), nil
}
