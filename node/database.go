package node

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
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
	"graticule/replication"
	"graticule/replication/consensus"
	"graticule/replication/stream"
	"graticule/routing"
)

// database is this server's copy of one database.
type database struct {
	n     *Node
	def   catalog.Database
	role  string
	store *graphstore.Store
	group *consensus.Group // of a primary
	door  *commit.Door     // of a primary
	feed  *stream.Receiver // of a secondary
	halt  halt             // of its feed
	from  string           // id of the server that fed it last; the feed's own
	ids   *graphstore.LeasedIDs
	since time.Time       // when the copy was opened
	anew  bool            // it was damaged, and began with nothing
	life  context.Context // ends when the copy is closed
	stop  context.CancelFunc
	wg    sync.WaitGroup

	origin    [16]byte           // of this server's commits: its id
	contended lane               // auto-commit statements that met a conflict
	retries   contention.Retries // explicit transactions that failed with one
	writers   writers            // while this server leads
	marked    atomic.Pointer[mark]
	confirmed atomic.Pointer[time.Time] // the copy has had all that was committed then
	learned   atomic.Pointer[learnedLeader]
	suspected atomic.Pointer[learnedLeader]
	telling   sync.Mutex    // guards news
	news      chan struct{} // closes when somebody says who leads; nil when nobody waits

	optimismFailed atomic.Pointer[time.Time] // see pessimisticFor
}

// mark is the bookmark of a position.
type mark struct {
	position replication.Position
	text     string
}

// bookmark gives the bookmark of a position; that of the last one is kept, since
// all who read between two commits get the same.
func (d *database) bookmark(p replication.Position) string {
	if m := d.marked.Load(); m != nil && m.position == p {
		return m.text
	}
	m := &mark{p, routing.Mark(d.def.ID, p)}
	d.marked.Store(m)
	return m.text
}

// open gives this server's copy of a database by id, nil when it has none.
func (n *Node) open(id string) *database {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.databases[id]
}

// openDatabases starts the reconciler and waits for the copies wanted now.
func (n *Node) openDatabases(ctx context.Context, group *errgroup.Group, work context.Context) (func(), error) {
	for { // the default database is made once
		s, changed := n.catalog.State()
		if len(s.Databases) > 0 {
			break
		}
		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-changed:
		}
	}
	group.Go(func() error { n.tellBehind(work); return nil })
	group.Go(func() error { n.watchLeaders(work); return nil })
	group.Go(func() error { n.placeLeaders(work); return nil })
	placing, stop := context.WithCancel(work)
	done := make(chan struct{})
	s, changed := n.catalog.State()
	soon := n.reconcile(placing, s)
	group.Go(func() error {
		defer close(done)
		for {
			var again <-chan time.Time
			if soon {
				again = time.After(lookAgain)
			}
			select {
			case <-placing.Done():
				return nil
			case <-changed:
			case <-again:
			case <-n.quarantined:
			}
			s, changed = n.catalog.State()
			soon = n.reconcile(placing, s)
		}
	})
	return func() {
		stop()
		<-done // it would open again what is closed, and remove files that are in use
		n.closeDatabases()
	}, nil
}

// originOf gives the id of a server, a UUID, as its commits carry it.
func originOf(server string) (origin [16]byte, err error) {
	b, err := hex.DecodeString(strings.ReplaceAll(server, "-", ""))
	if err != nil || len(b) != len(origin) {
		return origin, fmt.Errorf("server id %q is no UUID", server)
	}
	return [16]byte(b), nil
}

func (n *Node) openDatabase(ctx context.Context, def catalog.Database) (*database, error) {
	origin, err := originOf(n.id)
	if err != nil {
		return nil, err
	}
	dir := n.path("databases", def.ID)
	if err := durable.Folder(dir); err != nil {
		return nil, fmt.Errorf("make database folder: %w", err)
	}
	cfg := graphstore.Config{Dir: n.path("databases", def.ID, "store"), Incarnation: def.Incarnation, Room: n.room, Buffer: n.storeBuffer(), Logger: n.log}
	cfg.Strict, cfg.OnStopped = true, func(cause error) { n.quarantine(def, cause) }
	overruled, err := n.setAside(def.ID, cfg.Dir)
	if err != nil {
		return nil, err
	}
	store, err := graphstore.Open(cfg)
	damaged := overruled || errors.Is(err, graphstore.ErrDamaged)
	if stopped, given := n.givenUp.LoadAndDelete(def.ID); given && err != nil {
		damaged = true
	} else if cause, ok := stopped.(error); ok {
		damaged, err = true, errors.Join(cause, store.Close())
	}
	if damaged && err != nil { // the log and its snapshots, or the primaries, have all of it
		kept := cfg.Dir + ".damaged"
		n.log.Error("a copy is damaged and is made anew; its files are kept for you to look at and remove", "database", def.Name, "files", kept, "error", err)
		if err = errors.Join(os.RemoveAll(kept), os.Rename(cfg.Dir, kept)); err == nil {
			store, err = graphstore.Open(cfg)
		}
	}
	if err != nil {
		return nil, err
	}
	d := &database{n: n, anew: damaged, def: def, role: def.Role(n.id), store: store, since: time.Now(), origin: origin}
	if d.role == "" { // it was a primary, and leaves when the others have taken over
		d.role = "primary"
	}
	d.ids = graphstore.NewLeasedIDs(d.lease)
	ctx, d.stop = context.WithCancel(ctx)
	d.life = ctx
	if d.role == "secondary" {
		d.feed = &stream.Receiver{Machine: store, Dir: dir, Logger: n.log.With("database", def.Name), Level: n.formatLevel, Dial: d.dialFeed, Applied: d.received, Room: n.room}
		d.wg.Add(1)
		go func() {
			defer d.wg.Done()
			d.feed.Run(ctx)
		}()
		return d, nil
	}
	member := consensus.Config{Group: def.ID, Server: n.id, Log: n.logs, Dir: n.path("databases", def.ID, "snapshots"), Machine: store, Network: groupNetwork{n, def.ID}, Heartbeats: n.heartbeats, RTT: n.worstRTT(), Distance: n.worstRTT, Logger: n.log.With("database", def.Name), Ready: func() { n.announceLead(def.ID) }, Observe: d.observe, Term: d.termOf, Level: n.formatLevel, LogBytes: n.cfg.RaftLogBytes}
	founds := slices.Contains(def.Founders, n.id)
	if founds && def.Seeder == n.id {
		err = n.foundSeeded(member, def.Founders)
	}
	if err == nil {
		d.group, err = consensus.Open(member)
	}
	if err != nil {
		return nil, errors.Join(err, store.Close())
	}
	if founds && def.Seeder == "" && !d.group.HasState() {
		if err := d.group.Bootstrap(def.Founders); err != nil {
			return nil, errors.Join(err, d.group.Close(), store.Close())
		}
	}
	d.door = commit.NewDoor(d.group, store, time.Now, n.traces)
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

// awaitResumed waits until this copy has what it answered for before it was started.
func (d *database) awaitResumed(ctx context.Context) error {
	if d.group == nil {
		return nil
	}
	select {
	case <-d.group.Resumed():
		return nil
	default:
	}
	_, w := d.n.waits(ctx, forStart)
	defer w.End(nil)
	var enough <-chan time.Time
	if !d.anew {
		enough = time.After(time.Until(d.since.Add(resumeMax)))
	}
	select {
	case <-d.group.Resumed():
	case <-enough:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	return nil
}

// termOf asks another primary for its term.
func (d *database) termOf(ctx context.Context, server string) (term uint64, err error) {
	err = d.n.call(ctx, server, request{Op: "term", Database: d.def.ID}, &term)
	return term, err
}

func (d *database) close() {
	d.stop()
	if d.group != nil {
		if err := d.group.Close(); err != nil {
			d.n.log.Warn("close raft group", "database", d.def.Name, "error", err)
		}
	}
	d.wg.Wait()
	if err := d.store.Close(); err != nil {
		d.n.log.Warn("close store", "database", d.def.Name, "error", err)
	}
}

func (n *Node) closeDatabases() {
	n.mu.Lock()
	all := n.databases
	n.databases = map[string]*database{}
	n.mu.Unlock()
	for _, d := range all {
		d.close()
	}
}

// handOverPatience is how long a server that stops looks for others to lead; when
// a majority is gone there are none.
const handOverPatience = 2 * time.Second

// handOver gives leadership away before the server stops.
func (n *Node) handOver() {
	groups := n.groups()
	done := make(chan struct{})
	go func() {
		defer close(done)
		var wg sync.WaitGroup
		for _, g := range groups {
			if len(g.Members()) > 1 {
				wg.Go(func() {
					if err := g.StepDown(); err != nil {
						n.log.Debug("hand leadership over", "error", err)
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
func (d *database) lease(ctx context.Context, nodes, rels uint32) (graphstore.Lease, error) {
	began := time.Now()
	for {
		lease, err := d.leaseOnce(ctx, graphstore.EncodeLease(nodes, rels))
		if err == nil || d.hopeless(ctx, began) || d.fullForGood(err, began) {
			return lease, err
		}
		d.forgetLeader()
		if !sleep(ctx, 50*time.Millisecond) {
			return lease, context.Cause(ctx)
		}
	}
}

func (d *database) leaseOnce(ctx context.Context, size []byte) (lease graphstore.Lease, err error) {
	if d.group != nil && d.group.IsLeader() {
		return d.leaseHere(ctx, size)
	}
	leader := d.n.leaderOf(ctx, &d.def)
	if leader == "" {
		return lease, commit.ErrNotLeader
	}
	err = d.n.call(ctx, leader, request{Op: "lease", Database: d.def.ID, Payload: size}, &lease)
	return lease, err
}

// leaseHere leases ids at this server; size is what graphstore.EncodeLease gives.
func (d *database) leaseHere(ctx context.Context, size []byte) (graphstore.Lease, error) {
	if d.door == nil {
		return graphstore.Lease{}, commit.ErrNotLeader
	}
	nodes, rels, err := graphstore.DecodeLease(size)
	if err != nil {
		return graphstore.Lease{}, err
	}
	return d.door.Lease(ctx, nodes, rels)
}

// errNoLeader means that no leader was found in time; nothing was done.
var errNoLeader = errors.New("no leader of the database was found")

// commitTx brings c to the leader, settles unknown outcomes, and waits until
// this copy has applied it.
func (d *database) commitTx(ctx context.Context, c *graphstore.Commit) (applied commit.Applied, err error) {
	defer d.n.metrics.committing(d.def.Name)(&err)
	c.ID = graphstore.CommitID{Origin: d.origin, Sequence: d.n.commit.Add(1)}
	for began := time.Now(); ; d.forgetLeader() {
		applied, err = d.commitOnce(ctx, c)
		switch {
		case err == nil:
			return applied, d.awaitOwn(ctx, applied.Position.Index)
		case errors.Is(err, commit.ErrOutcomeUnknown):
			if time.Since(began) > callTimeout { // a long upload must not use up the time for finding the outcome
				began = time.Now().Add(-callTimeout)
			}
			return d.settle(ctx, c.ID, began)
		case errors.Is(err, commit.ErrNotLeader), errors.Is(err, errNoAnswer), errors.Is(err, errNoLeader):
		case errors.Is(err, room.ErrFull) && !d.fullForGood(err, began): // another server may lead soon
		default:
			return applied, err
		}
		if d.hopeless(ctx, began) {
			return applied, errNoLeader
		}
		if !sleep(ctx, pause()) {
			return applied, context.Cause(ctx)
		}
	}
}

// pause is how long one who found no leader waits before looking again.
func pause() time.Duration { return time.Duration(20+rand.IntN(30)) * time.Millisecond }

// awaitOwn waits until this copy has applied a commit, for those who read here
// again without the bookmark. The commit holds without it: a copy that has no room
// to follow, or that is closed because it moves away, does not hold back the answer, nor one that
// stays behind.
func (d *database) awaitOwn(ctx context.Context, index uint64) error {
	if d.store.Applied().Index >= index {
		return nil
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(d.life, func() { cancel(errClosed) })()
	ctx, stop := context.WithTimeoutCause(ctx, ownPatience, errBehind)
	defer stop()
	err := d.n.follow(ctx, d.store, index)
	if errors.Is(err, room.ErrFull) || errors.Is(err, errClosed) || errors.Is(err, errBehind) {
		return nil
	}
	return err
}

// ownPatience is how long the answer to a commit waits for this copy to have it.
const ownPatience = 10 * time.Second

// errBehind means that a copy has not applied a commit in that time.
var errBehind = errors.New("the copy of the database is behind")

// errClosed means that a copy was closed.
var errClosed = errors.New("the copy of the database is closed")

func (d *database) commitOnce(ctx context.Context, c *graphstore.Commit) (commit.Applied, error) {
	if d.group != nil && d.group.IsLeader() {
		return d.door.Commit(ctx, c)
	}
	leader := d.n.leaderOf(ctx, &d.def)
	if leader == "" || leader == d.n.id {
		return commit.Applied{}, errNoLeader
	}
	landed, stop := d.store.Landing(c.ID)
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
		applied := commit.Applied{Position: d.store.Applied()}
		applied.Position.Index = index
		return applied, nil
	}
}

// commitThere brings c to the leader and waits for its answer.
func (d *database) commitThere(ctx context.Context, leader string, c *graphstore.Commit) (commit.Applied, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer d.whileLeads(leader, cancel)()
	defer d.whileReached(ctx, leader, cancel)()
	applied, err := d.n.commitAt(ctx, leader, d.def.ID, c)
	d.heard(leader, err)
	return applied, err
}

// worstRTT is the longest emulated or measured round trip to any other server.
func (n *Node) worstRTT() time.Duration {
	var worst time.Duration
	for _, e := range n.cfg.Emulate {
		worst = max(worst, e.RTT)
	}
	for _, m := range n.members.Topology().Alive() {
		if d, ok := n.network.RTT(m.ID); ok {
			worst = max(worst, d)
		}
	}
	return worst
}
