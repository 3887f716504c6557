package consensus

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"graticule/replication"
)

var (
	// ErrNotLeader means that the proposal surely had no effect.
	ErrNotLeader = errors.New("this server does not lead the group")
	// ErrOutcomeUnknown means that the entry may or may not be committed.
	ErrOutcomeUnknown = errors.New("it is not known whether the entry was committed")
)

// Network dials other members of a group; the connection carries this group's raft traffic alone.
type Network interface {
	Dial(ctx context.Context, server string) (net.Conn, error)
}

// Config is what Open needs.
type Config struct {
	Group   string // id of the database
	Server  string // id of this server
	Log     *LogDB
	Dir     string // for snapshots
	Machine replication.StateMachine
	Network Network
	// Heartbeats carries those of this group with others; nil means that it sends its own.
	Heartbeats *Heartbeats
	RTT        time.Duration // longest measured round trip between members; 0 means a LAN
	// Distance measures RTT again, for the timeouts; nil means that it stays.
	Distance func() time.Duration
	Logger   *slog.Logger
	Ready    func() // called when this member has begun to lead and is ready to; may be nil
	Observe  Observer

	// Term asks another member for its current term, for Confirm; it may be nil
	// where nobody confirms.
	Term func(ctx context.Context, server string) (uint64, error)

	// AppliedAt asks another member for the index that its state machine has applied; 0 means unknown. With it a new
	// member that was fed before is not sent those entries again. It may be nil.
	AppliedAt func(ctx context.Context, server string) uint64

	// Abstain reports whether this member may have forgotten entries, and must therefore neither vote for a server nor
	// ask it for a vote. It may block for a round trip; nil means never.
	Abstain func(server string) bool
	// StillVoters reports whether the voters in this member's log are known, from elsewhere, to be the present ones. Only
	// then does an even number of them spare it from abstaining. nil means always.
	StillVoters func(voters []string) bool

	// Diverged, if set, is called when a leader has other entries in place of applied ones. The member refuses them, and
	// must be closed. Without it the process ends: see ErrOverruled.
	Diverged func()

	// Urgent exempts the elections of this group from the limit on those that a server holds at once.
	Urgent bool

	// Joining marks a new member whose state was loaded beforehand. Like an empty one it reports Copying until it votes.
	Joining bool

	// Level returns the cluster's format level; nil means 1. From level 2 on, interrupted snapshots resume and large
	// entries are stored in chunks.
	Level func() replication.FormatLevel
	// LogBytes is by how much the log grows between two snapshots, and the most that is kept behind one, unless a
	// snapshot copies more; 0 means 256 MiB.
	LogBytes int64
	// Retain names entries that something outside the group still needs: those after an index, while they take at most
	// so many bytes and the disk has room. Nil means none.
	Retain func() (after uint64, bytes int64)

	// Frees reports whether a command serves to free space. Such commands are accepted on a disk that is too full for
	// others. Nil means that none does.
	Frees func(data []byte) bool

	trailing uint64 // entries kept behind a snapshot; 0 means trailingLogs
}

// Stage is what a member does with an entry.
type Stage string

// The stages of an entry at each member.
const (
	Append Stage = "raft.append"      // write it durably
	Commit Stage = "raft.commit"      // from then until this member knows that a quorum has it
	Apply  Stage = "graphstore.apply" // change the state machine by it
)

// Observer hears of each traced entry and stage; nil means nobody listens. It must not block.
type Observer func(e replication.Entry, stage Stage, began, ended time.Time)

// Limits and sizes of a group.
const (
	trailingLogs = 100_000
	rpcsInFlight = 64
	commitTick   = 100 * time.Millisecond // followers that missed a notice hear of a commit after about twice this
)

// Group is this server's member of one raft group.
type Group struct {
	cfg       Config
	raft      *raft.Raft
	log       *groupLog
	snapshots raft.SnapshotStore // as raft sees them
	stored    *snapshotStore
	wire      *wire
	elector   *elector
	handing   handing
	transfers transfers
	fsm       *fsm
	followers followers
	early     early
	standing  standing
	ready     atomic.Uint64 // the term in which this leader's barrier was applied
	floor     atomic.Uint64 // the index applied then
	stop      chan struct{}
	busy      busy
	rest      rest
	crowded   atomic.Bool // see SetQuorumFull
	wg        sync.WaitGroup

	closing       context.CancelFunc // ends waits of the state machine
	confirmations confirmations
	outcomes      outcomes
	installer     installer
	compactor     compactor
	reloading     sync.Mutex         // held while raft's settings are changed
	resumedAt     uint64             // the index of the state that raft took for a snapshot at the start, or 0
	resumedFrom   *raft.SnapshotMeta // that state, or the snapshot that raft started with, or nil
}

// Open opens the group from what its log holds.
func Open(cfg Config) (_ *Group, err error) {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.trailing == 0 {
		cfg.trailing = trailingLogs
	}
	log, err := cfg.Log.group(cfg.Group)
	if err != nil {
		return nil, err
	}
	log.level, log.frees = cfg.Level, cfg.Frees
	ctx, cancel := context.WithCancel(context.Background())
	defer func() {
		if err != nil {
			cancel()
		}
	}()
	snaps, err := openSnapshots(ctx, cfg)
	if err != nil {
		return nil, err
	}
	quiet := libraryLog(cfg.Logger, cfg.Group)
	g := &Group{cfg: cfg, log: log, stored: snaps, stop: make(chan struct{}), closing: cancel}
	g.fsm = &fsm{ctx: ctx, machine: cfg.Machine, log: log, dir: cfg.Dir, seen: observed{report: cfg.Observe}, g: g}
	g.followers.g = g
	known, err := resume(g.fsm, log, snaps)
	if err != nil {
		return nil, fmt.Errorf("resume raft group %s: %w", cfg.Group, err)
	}
	if err := g.fsm.resumed.begin(log, cfg.Machine.Applied()); err != nil {
		return nil, fmt.Errorf("resume raft group %s: %w", cfg.Group, err)
	}
	if known.state != nil {
		g.resumedAt = known.state.Index
	}
	if all, _ := known.List(); len(all) > 0 {
		g.resumedFrom = all[0]
	}
	g.installer.g, g.installer.turn = g, make(chan struct{}, 1)
	g.installer.joining.Store(cfg.Joining || cfg.Machine.Applied().Index == 0)
	g.compactor.g, g.compactor.due = g, make(chan struct{}, 1)
	snaps.damaged = g.compactor.wake
	if err := g.compactor.resume(); err != nil {
		return nil, fmt.Errorf("resume raft group %s: %w", cfg.Group, err)
	}
	g.wire = newWire(cfg.Network, cfg.Server, quiet)
	g.wire.install, g.wire.level = g.installer.serve, cfg.Level
	rc := raft.DefaultConfig()
	rc.LocalID = raft.ServerID(cfg.Server)
	rc.Logger = quiet
	rc.HeartbeatTimeout = heartbeatTimeout(cfg.RTT)
	rc.ElectionTimeout = rc.HeartbeatTimeout
	rc.LeaderLeaseTimeout = leaseOf(cfg.RTT)
	rc.CommitTimeout = commitTick
	rc.MaxAppendEntries = entriesAtOnce(cfg.RTT)
	rc.BatchApplyCh = true
	rc.NoLegacyTelemetry = true
	rc.SnapshotThreshold, rc.TrailingLogs = math.MaxUint64, math.MaxUint64 // the compactor does both
	rc.NoSnapshotRestoreOnStart = true
	g.elector = newElector(g.wire, cfg)
	g.elector.rest, g.rest.end, g.rest.silent = &g.rest, g.endRest, time.NewTimer(silenceMax(cfg.RTT))
	g.wire.admit = func(m raft.RPC) bool {
		if q, ok := m.Command.(*raft.AppendEntriesRequest); ok {
			g.installer.sawAppend(q)
			log.skipCompacted(q)
		}
		defer admitNewVoter(g.elector.raft.Load(), m) // last: the elector needs the true id
		return g.elector.admit(m)
	}
	g.wire.amend = func(m raft.RPC, answer raft.RPCResponse) {
		g.standing.sawAnswer(g.elector.raft.Load(), m, answer)
		g.goBack(m, answer)
	}
	g.wire.follows = g.follows
	g.snapshots = known
	member, err := raft.NewRaft(rc, g.fsm, observedLog{log, g}, log, known, guardedTransport{g.elector, log, &g.followers})
	if err != nil {
		g.elector.stop()
		g.wire.Close()
		return nil, fmt.Errorf("start raft group %s: %w", cfg.Group, err)
	}
	g.raft = member
	known.started.Store(true)
	g.fsm.applied.Advance(cfg.Machine.Applied().Index)
	g.elector.raft.Store(g.raft)
	g.wg.Add(2)
	go g.watch()
	go g.watchLeader()
	g.wg.Go(func() { g.compactor.run(ctx) })
	if g.Alone() { // there is no leader whose silence it would have to wait for
		g.stand()
	}
	return g, nil
}

// entriesAtOnce is how many entries a message may have. The library makes room for
// all of them in each message and at each commit, so that few are better where round
// trips are short. Where they are long many are needed, for a member that is behind
// gets one message for each round trip.
func entriesAtOnce(rtt time.Duration) int {
	if distant(rtt) {
		return 1024
	}
	return 256
}

// distant tells whether a round trip takes so long that a message more does not matter.
func distant(rtt time.Duration) bool { return rtt >= 20*time.Millisecond }

// HasState tells whether the group was bootstrapped or has received anything.
func (g *Group) HasState() bool {
	last, _ := g.log.LastIndex()
	return last > 0 || len(g.raft.GetConfiguration().Configuration().Servers) > 0
}

// Bootstrap founds the group with these voters; all founding members may call
// it with the same list.
func (g *Group) Bootstrap(servers []string) error { return g.bootstrap(servers, "") }

func (g *Group) bootstrap(servers []string, first string) error {
	if err := g.raft.BootstrapCluster(votersOf(servers)).Error(); err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
		return fmt.Errorf("bootstrap group: %w", err)
	}
	g.standFirst(servers, first)
	return nil
}

func votersOf(servers []string) (c raft.Configuration) {
	for _, s := range servers {
		c.Servers = append(c.Servers, raft.Server{ID: raft.ServerID(s), Address: raft.ServerAddress(s)})
	}
	return c
}

// ServeConn takes an incoming raft connection of this group.
func (g *Group) ServeConn(c net.Conn) { g.wire.serve(c) }

// watch makes a new leader ready: one barrier per term.
func (g *Group) watch() {
	defer g.wg.Done()
	for {
		select {
		case <-g.stop:
			return
		case leads := <-g.raft.LeaderCh():
			if g.endRest(); leads {
				g.becomeReady()
			}
		}
	}
}

// Term gives the current term.
func (g *Group) Term() uint64 { return g.raft.CurrentTerm() }

// Leader gives the id of the leader this member knows of.
func (g *Group) Leader() (string, bool) {
	_, id := g.raft.LeaderWithID()
	return string(id), id != ""
}

// IsLeader tells whether this member believes to lead.
func (g *Group) IsLeader() bool { return g.raft.State() == raft.Leader }

// LeaderReady gives the term this member leads in, once everything of earlier terms is applied here.
func (g *Group) LeaderReady() (uint64, bool) {
	if g.ready.Load() == 0 { // raft calls here before Open has it
		return 0, false
	}
	term := g.raft.CurrentTerm()
	return term, g.raft.State() == raft.Leader && g.ready.Load() == term
}

// TermFloor gives the index that was applied here when this leader became ready:
// everything of earlier terms is at or below it.
func (g *Group) TermFloor() uint64 { return g.floor.Load() }

// await gives the outcome of a future. The library leaves futures without an
// answer that stand in its queues when it shuts down; these end here with
// raft.ErrRaftShutdown.
func (g *Group) await(ctx context.Context, f raft.Future) error {
	answer := make(chan error, 1)
	go func() { answer <- answerOf(f, g.stop) }()
	select {
	case err := <-answer:
		return err
	case <-g.stop:
		return raft.ErrRaftShutdown
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Barrier returns once everything proposed before is applied here.
func (g *Group) Barrier() error {
	if err := g.await(context.Background(), g.raft.Barrier(5*time.Second)); err != nil {
		return fmt.Errorf("%w: %v", ErrNotLeader, err)
	}
	return nil
}

// Silence is for how long this member has not heard from a leader; 0 while it leads.
func (g *Group) Silence() time.Duration {
	if g.IsLeader() {
		return 0
	}
	return time.Since(g.rest.lastContact(g.raft))
}

// StepDown hands leadership to another member, if this one has it.
func (g *Group) StepDown() error {
	if !g.IsLeader() {
		return nil
	}
	if err := g.transferToAny(); err != nil {
		return fmt.Errorf("hand leadership over: %w", err)
	}
	return nil
}

// StepDownTo hands leadership to one other member, if this one has it.
func (g *Group) StepDownTo(server string) error {
	if !g.IsLeader() {
		return nil
	}
	if err := g.transferTo(raft.ServerID(server)); err != nil {
		return fmt.Errorf("hand leadership over: %w", err)
	}
	return nil
}

// Committed gives the last index applied here, which is committed.
func (g *Group) Committed() uint64 { return g.fsm.applied.Index() }

// WaitCommitted blocks until an index is committed and applied here.
func (g *Group) WaitCommitted(ctx context.Context, index uint64) error {
	return g.fsm.applied.Wait(ctx, index)
}

// Use has no effect: every member is sent every entry at once.
//
// Deprecated: calls can be removed.
func (g *Group) Use() {}

// Entries reads committed entries from an index on, about maxBytes of them.
func (g *Group) Entries(from uint64, maxBytes int) ([]replication.Entry, error) {
	if first, _ := g.log.FirstIndex(); from < first || first == 0 {
		return nil, replication.ErrCompacted
	}
	var out []replication.Entry
	size := 0
	for i := from; i <= g.Committed() && size < maxBytes; i++ {
		var l raft.Log
		if err := g.log.GetLog(i, &l); err != nil {
			if errors.Is(err, raft.ErrLogNotFound) {
				return nil, replication.ErrCompacted
			}
			return nil, err
		}
		e := replication.Entry{Term: l.Term, Index: l.Index}
		if l.Type == raft.LogCommand {
			e.Data = l.Data
		}
		size += len(e.Data) + 32
		out = append(out, e)
	}
	return out, nil
}

// Checkpoint writes a copy of the state machine into dir. The log keeps the entries that follow it while dir exists.
func (g *Group) Checkpoint(dir string) (replication.Position, error) {
	g.fsm.mu.Lock()
	defer g.fsm.mu.Unlock()
	if g.fsm.ctx.Err() != nil { // the machine may be closed
		return replication.Position{}, raft.ErrRaftShutdown
	}
	at, err := g.cfg.Machine.Checkpoint(dir)
	if err == nil {
		g.compactor.hold(at.Index, func() bool { _, err := os.Stat(dir); return err == nil })
	}
	return at, err
}

// Close stops this member.
func (g *Group) Close() error {
	close(g.stop)
	g.closing()
	g.elector.stop()
	ended := g.raft.Shutdown()
	g.wire.halt() // raft waits for its senders, and these for members that may be cut off
	err := ended.Error()
	g.log.awaitDisk(^uint64(0))
	g.wire.Close()
	g.wg.Wait()
	g.fsm.mu.Lock() // waits for a checkpoint under way
	defer g.fsm.mu.Unlock()
	return err
}
