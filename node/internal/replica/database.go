package replica

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"graticule/catalog"
	"graticule/commit"
	"graticule/graphstore"
	"graticule/internal/durable"
	"graticule/internal/room"
	"graticule/node/internal/contention"
	"graticule/node/internal/failure"
	"graticule/node/internal/lifecycle"
	"graticule/node/internal/local"
	"graticule/node/internal/observe"
	"graticule/node/internal/peer"
	"graticule/node/internal/rejoin"
	"graticule/replication"
	"graticule/replication/consensus"
	"graticule/replication/stream"
	"graticule/routing"
)

// Replica is this server's copy of one database.
type Replica struct {
	n     *Set
	Def   catalog.Database
	role  string
	Store *graphstore.Store
	Group *consensus.Group // of a primary
	Door  *commit.Door     // of a primary
	Feed  *stream.Receiver // of a secondary
	halt  halt             // of its feed
	from  string           // id of the server that fed it last; the feed's own
	IDs   *graphstore.LeasedIDs
	since time.Time       // when the copy was opened
	anew  bool            // it was damaged, and began with nothing
	Life  context.Context // ends when the copy is closed
	stop  context.CancelFunc
	wg    sync.WaitGroup

	source    atomic.Pointer[local.Feed] // the latest feed
	upstream  atomic.Pointer[local.Feed] // the latest feed from a primary
	preloaded atomic.Bool                // see preload
	health    *health

	origin    [16]byte // of this server's commits: its id
	Writers   writers  // while this server leads
	marked    atomic.Pointer[mark]
	learned   atomic.Pointer[learnedLeader]
	announced atomic.Pointer[learnedLeader] // the last that a leader said of itself; it is never forgotten
	suspected atomic.Pointer[learnedLeader]
	telling   sync.Mutex    // guards news
	news      chan struct{} // closes when somebody says who leads; nil when nobody waits
}

// mark is the bookmark of a position.
type mark struct {
	position replication.Position
	text     string
}

// Bookmark gives the bookmark of a position; that of the last one is kept, since
// all who read between two commits get the same.
func (d *Replica) Bookmark(p replication.Position) string {
	if m := d.marked.Load(); m != nil && m.position == p {
		return m.text
	}
	m := &mark{p, routing.Mark(d.Def.ID, p)}
	d.marked.Store(m)
	return m.text
}

// Get gives this server's copy of a database by id, nil when it has none.
func (n *Set) Get(id string) *Replica {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.databases[id]
}

// Open starts the reconciler and waits for the copies wanted now.
func (n *Set) Open(ctx context.Context, group *errgroup.Group, work context.Context) (func(), error) {
	for { // the default database is made once
		s, changed := n.Catalog.State()
		if len(s.Databases) > 0 {
			break
		}
		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-changed:
		}
	}
	n.started = time.Now()
	n.Clock.AwaitCompared(ctx) // before any replica can stamp an entry
	group.Go(func() error { n.rejoin.Run(work, rejoining{n}); return nil })
	group.Go(func() error { n.tellBehind(work); return nil })
	group.Go(func() error { n.watchLeaders(work); return nil })
	group.Go(func() error { n.placeLeaders(work); return nil })
	group.Go(func() error { n.scrub(work); return nil })
	placing, stop := context.WithCancel(work)
	done := make(chan struct{})
	changed := n.reconciler.startAll(placing)
	n.reconciler.workers.Wait()
	group.Go(func() error {
		defer close(done)
		n.reconciler.run(placing, changed)
		return nil
	})
	return func() {
		stop()
		<-done // it would open again what is closed, and remove files that are in use
		n.refills.workers.Wait()
		n.closeDatabases()
	}, nil
}

func (n *Set) openDatabase(ctx context.Context, def catalog.Database, role string, preloaded bool) (*Replica, error) {
	origin, err := local.OriginOf(n.ID)
	if err != nil {
		return nil, err
	}
	dir := n.Path("databases", def.ID)
	if err := durable.Folder(dir); err != nil {
		return nil, fmt.Errorf("make database folder: %w", err)
	}
	health := &health{changed: make(chan struct{}, 1)}
	store, damaged, err := n.openStore(ctx, def, health)
	if err != nil {
		return nil, err
	}
	d := &Replica{n: n, anew: damaged, health: health, Def: def, role: role, Store: store, since: time.Now(), origin: origin}
	d.IDs = graphstore.NewLeasedIDs(d.lease)
	placing := ctx
	ctx, d.stop = context.WithCancel(ctx)
	d.Life = ctx
	if !preloaded && d.role == "primary" && store.Applied().Index == 0 && n.shouldPreload(ctx, &def) {
		d.role = rolePreloading
	}
	if d.role != "primary" {
		d.Feed = &stream.Receiver{Machine: store, Dir: dir, Logger: n.Log.With("database", def.Name), Level: n.FormatLevel, Dial: d.dialFeed, Applied: d.received, Room: n.Room}
		d.wg.Go(func() { d.tendDamage(ctx) })
		d.wg.Add(1)
		go func() {
			defer d.wg.Done()
			if d.role == rolePreloading {
				d.preload(ctx)
			} else {
				d.Feed.Run(ctx)
			}
		}()
		return d, nil
	}
	member := consensus.Config{Group: def.ID, Server: n.ID, Log: n.Logs, Dir: n.Path("databases", def.ID, "snapshots"), Machine: store, Network: n.Peers.RaftNetwork(def.ID), Heartbeats: n.Heartbeats, RTT: n.Peers.WorstRTT(), Distance: n.Peers.WorstRTT, Logger: n.Log.With("database", def.Name), Ready: func() { n.announceLead(def.ID) }, Observe: d.observe, Term: d.termOf, Level: n.FormatLevel, LogBytes: n.Config.RaftLogBytes}
	member.Joining, member.Frees = preloaded, graphstore.EntryFrees
	member.Diverged = func() { n.diverge(&def, health, store.History()) }
	member.Retain = n.Archiving.retain(def.ID)
	member.Abstain = func(server string) bool { return n.Generations.MustAbstain(ctx, def.ID, server) }
	member.StillVoters = func(voters []string) bool {
		if !n.Generations.CatalogCaughtUp() {
			return false
		}
		state, _ := n.Catalog.State()
		return lifecycle.Group{Voters: voters, Wanted: state.ByID(def.ID).Voters}.Settled()
	}
	member.AppliedAt = func(ctx context.Context, server string) uint64 { return d.statusAt(ctx, server).Applied }
	_ = stream.DiscardStaged(dir) // only wasted space; the next start tries again
	founds := slices.Contains(def.Founders, n.ID)
	if founds && def.Seeder == n.ID {
		err = n.foundSeeded(member, def.Founders)
	}
	if err == nil {
		d.Group, err = consensus.Open(member)
	}
	if errors.Is(err, consensus.ErrStateLost) {
		err = n.refill(placing, &def, member, err)
	}
	if err != nil {
		d.stop()
		return nil, errors.Join(err, store.Close())
	}
	if founds && def.Seeder == "" && !d.Group.HasState() {
		if err := d.Group.BootstrapLedBy(def.Founders, def.Founders[0]); err != nil {
			return nil, errors.Join(err, d.Group.Close(), store.Close())
		}
	}
	if damaged { // the store was restored by linking all tables of the snapshot, the vital ones too
		d.Group.RenewSnapshot()
	}
	d.Door = commit.NewDoor(d.Group, store, time.Now, n.Traces)
	d.Door.Stamp(n.Clock.Now, n.FormatLevel)
	own := store.History()
	d.wg.Go(func() { d.checkHistory(ctx, own, ctx.Done()) })
	d.Door.FollowCapture(d.wantedCapture)
	d.wg.Go(func() { d.tendDamage(ctx) })
	d.wg.Add(1)
	go func() {
		defer d.wg.Done()
		d.tendMembers(ctx)
	}()
	return d, nil
}

// resumeMax is for how long a primary that was started waits for a leader before it
// answers from what it has: reads go on where there is no majority.
const resumeMax = 5 * time.Second

// AwaitResumed waits until this copy has what it answered for before it was started.
func (d *Replica) AwaitResumed(ctx context.Context) error {
	if d.Group == nil {
		return nil
	}
	select {
	case <-d.Group.Resumed():
		return nil
	default:
	}
	_, w := observe.StartWait(ctx, d.n.Traces, observe.ForStart)
	defer w.End(nil)
	var enough <-chan time.Time
	if !d.anew {
		enough = time.After(time.Until(d.since.Add(resumeMax)))
	}
	select {
	case <-d.Group.Resumed():
	case <-enough:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	return nil
}

// termOf asks another primary for its term.
func (d *Replica) termOf(ctx context.Context, server string) (term uint64, err error) {
	err = d.n.Peers.Call(ctx, server, peer.Request{Op: "term", Database: d.Def.ID}, &term)
	return term, err
}

func (d *Replica) close() {
	d.stop()
	if d.Group != nil {
		if err := d.Group.Close(); err != nil {
			d.n.Log.Warn("close raft group", "database", d.Def.Name, "error", err)
		}
	}
	d.wg.Wait()
	if err := d.Store.Close(); err != nil {
		d.n.Log.Warn("close store", "database", d.Def.Name, "error", err)
	}
}

func (n *Set) closeDatabases() {
	n.mu.Lock()
	all := n.databases
	n.databases = map[string]*Replica{}
	n.mu.Unlock()
	for _, d := range all {
		d.close()
	}
}

// handOverPatience is how long a server that stops looks for others to lead; when
// a majority is gone there are none.
const handOverPatience = 2 * time.Second

// HandOver gives leadership away before the server stops.
func (n *Set) HandOver() {
	groups := n.groups()
	done := make(chan struct{})
	go func() {
		defer close(done)
		var wg sync.WaitGroup
		for _, g := range groups {
			if len(g.Members()) > 1 {
				wg.Go(func() {
					if err := g.StepDown(); err != nil {
						n.Log.Debug("hand leadership over", "error", err)
					}
				})
			}
		}
		wg.Wait()
	}()
	select {
	case <-done:
	case <-time.After(handOverPatience):
	}
}

// How long a commit, or a lease, looks for a leader: longer when it has to find
// out what became of it, since the client could not.
// A server that is cut off gives up earlier: its clients may reach a leader.
const (
	leaderPatience  = 10 * time.Second
	cutOffPatience  = 3 * time.Second
	outcomePatience = 20 * time.Second
)

// lease gets ids from the leader, wherever it is.
func (d *Replica) lease(ctx context.Context, nodes, rels uint32) (graphstore.Lease, error) {
	began := time.Now()
	for {
		lease, err := d.leaseOnce(ctx, graphstore.EncodeLease(nodes, rels))
		if err == nil || d.hopeless(ctx, began) || d.fullForGood(err, began) {
			return lease, err
		}
		d.forgetLeader()
		if !local.Sleep(ctx, 50*time.Millisecond) {
			return lease, context.Cause(ctx)
		}
	}
}

func (d *Replica) leaseOnce(ctx context.Context, size []byte) (lease graphstore.Lease, err error) {
	if d.Group != nil && d.Group.IsLeader() {
		return d.leaseHere(ctx, size)
	}
	err = d.callLeader(ctx, peer.Request{Op: "lease", Database: d.Def.ID, Payload: size}, &lease)
	return lease, err
}

// leaseHere leases ids at this server; size is what graphstore.EncodeLease gives.
func (d *Replica) leaseHere(ctx context.Context, size []byte) (graphstore.Lease, error) {
	if d.Door == nil {
		return graphstore.Lease{}, commit.ErrNotLeader
	}
	nodes, rels, err := graphstore.DecodeLease(size)
	if err != nil {
		return graphstore.Lease{}, err
	}
	return d.Door.Lease(ctx, nodes, rels)
}

// CommitTx brings c to the leader, settles unknown outcomes, and waits until
// this copy has applied it.
func (d *Replica) CommitTx(ctx context.Context, c *graphstore.Commit) (applied commit.Applied, err error) {
	defer d.n.Metrics.Committing(ctx, d.Def.Name)(&err)
	defer func() {
		if d.Life.Err() != nil && contention.CauseOf(err) == contention.Conflict {
			err = failure.ErrReplicaClosed
		}
	}()
	c.ID = graphstore.CommitID{Origin: d.origin, Sequence: d.n.CommitSequence.Next(d.Store.LastSequence(d.origin))}
	for began := time.Now(); ; d.forgetLeader() {
		applied, err = d.commitOnce(ctx, c)
		switch {
		case err == nil && applied.Duplicate && c.Token == "": // only the id matched, and that proves nothing
			return applied, fmt.Errorf("%w: its id was used before", commit.ErrOutcomeUnknown)
		case err == nil:
			return applied, d.AwaitOwn(ctx, applied.Position.Index)
		case errors.Is(err, commit.ErrOutcomeUnknown):
			if time.Since(began) > peer.CallTimeout { // a long upload must not use up the time for finding the outcome
				began = time.Now().Add(-peer.CallTimeout)
			}
			return d.settle(ctx, c.ID, began)
		case errors.Is(err, commit.ErrNotLeader) && d.sealedError() != nil:
			return applied, d.sealedError()
		case errors.Is(err, commit.ErrNotLeader), errors.Is(err, failure.ErrNoAnswer), errors.Is(err, failure.ErrNoLeader):
		case errors.Is(err, room.ErrFull) && !d.fullForGood(err, began): // another server may lead soon
		case contention.CauseOf(err) == contention.Conflict && d.heldBack(ctx):
			return applied, failure.ErrReplicaFull
		default:
			return applied, err
		}
		if d.hopeless(ctx, began) {
			return applied, failure.ErrNoLeader
		}
		if !local.Sleep(ctx, pause()) {
			return applied, context.Cause(ctx)
		}
	}
}

// pause is how long one who found no leader waits before looking again.
func pause() time.Duration { return time.Duration(20+rand.IntN(30)) * time.Millisecond }

// AwaitOwn waits until this copy has applied a commit, for those who read here
// again without the bookmark. The commit holds without it: a copy that has no room
// to follow, or that is closed because it moves away, does not hold back the answer, nor one that
// stays behind.
func (d *Replica) AwaitOwn(ctx context.Context, index uint64) error {
	if d.Store.Applied().Index >= index {
		return nil
	}
	ctx, stop := context.WithTimeoutCause(ctx, local.OwnPatience, errBehind)
	defer stop()
	err := d.waitApplied(ctx, index)
	if errors.Is(err, room.ErrFull) || errors.Is(err, failure.ErrReplicaClosed) || errors.Is(err, errBehind) {
		return nil
	}
	return err
}

// errBehind means that a copy has not applied a commit in that time.
var errBehind = errors.New("the copy of the database is behind")

// errClosed means that a copy was closed.
var errClosed = errors.New("the copy of the database is closed")

func (d *Replica) commitOnce(ctx context.Context, c *graphstore.Commit) (commit.Applied, error) {
	if d.Group != nil && d.Group.IsLeader() {
		if !d.n.rejoin.Allows(ctx, d.Def.ID) {
			return commit.Applied{}, commit.ErrNotLeader
		}
		return d.commitUnlessSealed(ctx, c)
	}
	leader := d.n.LeaderOf(ctx, d.Placement())
	if leader == d.n.ID && d.Life.Err() != nil { // it has been opened again
		return commit.Applied{}, failure.ErrReplicaClosed
	}
	if leader == "" || leader == d.n.ID {
		return commit.Applied{}, failure.ErrNoLeader
	}
	landed, stop := d.Store.Landing(c.ID)
	defer stop()
	type answer struct {
		applied commit.Applied
		err     error
	}
	answered := make(chan answer, 1)
	go func() { // it goes on when the commit is here first: called off, it would look like a leader that does not answer
		var a answer
		a.applied, a.err = d.commitThere(ctx, leader, c)
		answered <- a
	}()
	select {
	case a := <-answered:
		return a.applied, a.err
	case index := <-landed:
		applied := commit.Applied{Position: d.Store.Applied()}
		applied.Position.Index = index
		return applied, nil
	}
}

// commitThere brings c to the leader and waits for its answer.
func (d *Replica) commitThere(ctx context.Context, leader string, c *graphstore.Commit) (commit.Applied, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer d.WhileLeads(leader, cancel)()
	defer d.whileReached(ctx, leader, cancel)()
	applied, err := d.n.commitAt(ctx, leader, d.Def.ID, c)
	d.heard(leader, err)
	return applied, err
}

// Init prepares an empty set.
func (n *Set) Init() {
	n.databases, n.closing, n.unopened = map[string]*Replica{}, map[string]Status{}, map[string]string{}
	n.preloaded, n.wakeup = make(chan struct{}, 1), make(chan struct{}, 1)
	n.reconciler, n.obstacles = newReconciler(n), map[string]lifecycle.Obstacle{}
	n.rejoin = rejoin.New()
	n.roomed, n.quarantined = make(chan struct{}, 1), make(chan struct{}, 1)
}

// All returns the open replicas, in no order.
func (n *Set) All() []*Replica {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Collect(maps.Values(n.databases))
}

// FailedCount returns how many replicas belong on this server and cannot be opened.
func (n *Set) FailedCount() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.unopened)
}
