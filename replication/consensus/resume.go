package consensus

import (
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"graticule/internal/durable"
	"graticule/replication"
)

// ErrLogLost means that the log is damaged, or that the state machine has applied
// entries that it does not hold, or others than it holds: this member may have
// acknowledged what it no longer has, and must not vote.
var ErrLogLost = errors.New("part of this server's raft log is lost, so it must not vote, and a restart does not help: start it with an empty data folder, and it joins the others as a new server; where there are no others, restore a backup")

// ErrStateLost means that the state machine lacks entries which neither the log nor a sound snapshot has. Log and votes
// are intact: the member can be opened once its state was copied from another.
var ErrStateLost = errors.New("the store and its snapshot are both lost, and must be copied from another server")

// resumed are the snapshots as raft sees them. While raft starts, the durable
// state machine itself stands before them: raft would otherwise hand it all
// entries since the last snapshot once more, to be skipped, and would do so in
// its main loop at the first message of a leader, deaf to heartbeats and votes.
type resumed struct {
	raft.SnapshotStore
	state   *raft.SnapshotMeta // where the state machine is; nil when it has nothing that the log knows
	started atomic.Bool
}

// List gives the snapshots, the newest first.
func (r *resumed) List() ([]*raft.SnapshotMeta, error) {
	all, err := r.SnapshotStore.List()
	if err != nil || r.started.Load() || r.state == nil {
		return all, err
	}
	return append([]*raft.SnapshotMeta{r.state}, all...), nil
}

// fedUpTo names the index up to which a copy was fed before it became a member:
// its state is ahead of its log until that has been received too.
const fedUpTo = "FedUpTo"

// resume brings the state machine up to the newest snapshot, as it must be after
// a crash in the middle of an installation, and compares it with the log.
func resume(f *fsm, log *groupLog, snaps raft.SnapshotStore) (*resumed, error) {
	out := &resumed{SnapshotStore: snaps}
	metas, err := snaps.List()
	if err != nil {
		return nil, fmt.Errorf("list snapshots: %w", err)
	}
	newest := &raft.SnapshotMeta{}
	if len(metas) > 0 {
		newest = metas[0]
	}
	if !log.changesNothing(f.machine.Applied().Index, newest) {
		if err := restoreNewest(f, snaps, newest); err != nil {
			return nil, err
		}
	}
	for _, m := range metas {
		if err := log.discardBelow(m); err != nil {
			return nil, err
		}
	}
	at := f.machine.Applied()
	if err := log.whole(max(at.Index, newest.Index) + 1); err != nil {
		return nil, err
	}
	err = log.raiseTerm(newest.Term)
	switch {
	case err != nil && !errors.Is(err, errNotFound):
		return nil, err
	case at.Index <= newest.Index:
		return out, nil // the snapshot says it all
	case err != nil: // it never was a member, so it has promised nothing
		return out, log.SetUint64([]byte(fedUpTo), at.Index)
	}
	var e raft.Log
	switch err := log.getHeader(at.Index, &e); {
	case errors.Is(err, raft.ErrLogNotFound):
		if fed, err := log.GetUint64([]byte(fedUpTo)); err == nil && fed == at.Index {
			return out, nil // the log is still on its way
		}
		return nil, fmt.Errorf("%w: entry %d is applied and not in the log", ErrLogLost, at.Index)
	case err != nil:
		return nil, err
	case e.Term != at.Term:
		return nil, fmt.Errorf("%w: entry %d was applied in term %d and is of term %d in the log", ErrLogLost, at.Index, at.Term, e.Term)
	}
	conf, err := log.configuration(at.Index)
	switch {
	case err != nil:
		return nil, err
	case conf != nil && conf.Index > newest.ConfigurationIndex:
		out.state = stateMeta(at, raft.DecodeConfiguration(conf.Data), conf.Index)
	case newest.Index > 0:
		out.state = stateMeta(at, newest.Configuration, newest.ConfigurationIndex)
	default: // raft looks for the members in all of the log
		return out, log.whole(1)
	}
	return out, nil
}

// raiseTerm makes the stored term at least that of the newest snapshot and of the last entry. A deposed leader of 0.3.0
// or before can send either under an older term; see stillIn. It returns errNotFound if no term is stored.
func (g *groupLog) raiseTerm(ofSnapshot uint64) error {
	term, err := g.GetUint64([]byte("CurrentTerm"))
	if err != nil {
		return err
	}
	var last raft.Log
	if index, _ := g.LastIndex(); index > 0 {
		if err := g.getHeader(index, &last); err != nil {
			return err
		}
	}
	if seen := max(ofSnapshot, last.Term); seen > term {
		return g.SetUint64([]byte("CurrentTerm"), seen)
	}
	return nil
}

// restoreNewest brings the state machine up to a snapshot. Without a sound one the log may still reach back far enough.
func restoreNewest(f *fsm, snaps raft.SnapshotStore, newest *raft.SnapshotMeta) error {
	_, r, err := snaps.Open(newest.ID)
	if err == nil {
		err = errors.Join(f.restoreStored(r, newest), r.Close())
	}
	if durable.Damaged(err) {
		err = f.replay(newest, err)
	}
	if err != nil {
		return fmt.Errorf("restore the newest snapshot: %w", err)
	}
	return nil
}

// replay applies the log up to a snapshot that cannot be restored because of cause. Those entries are committed if the
// log has the snapshot's last one.
func (f *fsm) replay(to *raft.SnapshotMeta, cause error) error {
	var e raft.Log
	next := f.machine.Applied().Index + 1
	if first, _ := f.log.FirstIndex(); first > next || f.log.getHeader(to.Index, &e) != nil || e.Term != to.Term {
		return fmt.Errorf("%w: %w", ErrStateLost, cause)
	}
	var batch []replication.Entry
	for size := 0; next <= to.Index; next++ {
		if err := f.log.GetLog(next, &e); err != nil {
			return fmt.Errorf("%w: entry %d: %v", ErrLogLost, next, err)
		}
		switch e.Type { // as raft chooses what the state machine sees
		case raft.LogCommand:
			batch, size = append(batch, replication.Entry{Term: e.Term, Index: next, Data: e.Data}), size+len(e.Data)+entryOverhead
		case raft.LogConfiguration:
			batch = append(batch, replication.Entry{Term: e.Term, Index: next})
		}
		if size >= payloadsMax || next == to.Index {
			if _, err := f.machine.Apply(batch); err != nil {
				return err
			}
			batch, size = nil, 0
		}
	}
	return nil
}

// changesNothing tells whether a state at an index is that of a snapshot, or newer. A snapshot may end with entries that
// never reach the state machine.
func (g *groupLog) changesNothing(applied uint64, snapshot *raft.SnapshotMeta) bool {
	for i := snapshot.Index; i > applied; i-- {
		var e raft.Log
		if g.getHeader(i, &e) != nil || e.Type != raft.LogBarrier && e.Type != raft.LogNoop {
			return false
		}
		if i == snapshot.Index && (e.Term != snapshot.Term || e.Type == raft.LogNoop) { // see discardBelow
			return false
		}
	}
	return true
}

// whole gives an error unless the log goes on from an index, without holes, and has a
// term; the library would panic, or begin anew.
func (g *groupLog) whole(from uint64) error {
	first, _ := g.FirstIndex()
	last, _ := g.LastIndex()
	if last == 0 {
		return nil
	}
	if _, err := g.GetUint64([]byte("CurrentTerm")); errors.Is(err, errNotFound) {
		return fmt.Errorf("%w: it has entries and no term", ErrLogLost)
	}
	if first > from {
		return fmt.Errorf("%w: it begins with entry %d, and entry %d is to be applied next", ErrLogLost, first, from)
	}
	for i := from; i <= last; i++ {
		if err := g.GetLog(i, new(raft.Log)); err != nil {
			return fmt.Errorf("%w: entry %d: %v", ErrLogLost, i, err)
		}
	}
	return nil
}

// resumption is over once the state machine has applied what the log held when the
// group was opened, or an entry of a later term, whose leader had all of it that was
// committed. Before that it may lack commits that this member has answered for.
type resumption struct {
	term, index uint64        // of the log's last entry for the state machine
	over        bool          // guarded as the state machine is
	done        chan struct{} // nil until begin
}

func (r *resumption) saw(term, index uint64) {
	if r.done != nil && !r.over && (term > r.term || index >= r.index) {
		r.over = true
		close(r.done)
	}
}

// begin finds the last entry that a state machine at the position at is to apply.
func (r *resumption) begin(log *groupLog, at replication.Position) error {
	r.done = make(chan struct{})
	return r.aim(log, at)
}

func (r *resumption) aim(log *groupLog, at replication.Position) error {
	last, err := log.LastIndex()
	if err != nil {
		return err
	}
	for r.index = last; r.index > at.Index; r.index-- {
		var e raft.Log
		if err := log.getHeader(r.index, &e); errors.Is(err, raft.ErrLogNotFound) {
			break // before the log begins
		} else if err != nil {
			return err
		}
		if r.term = e.Term; e.Type == raft.LogCommand { // barriers do not come to the state machine
			return nil
		}
	}
	r.saw(r.term, r.index)
	return nil
}

// truncated looks for the last entry again when it was one of those that a leader has
// removed from the log: it never comes.
func (f *fsm) truncated() error {
	select {
	case <-f.resumed.done:
		return nil
	default:
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if last, err := f.log.LastIndex(); err != nil || f.resumed.over || f.resumed.index <= last {
		return err
	}
	return f.resumed.aim(f.log, f.machine.Applied())
}

// Resumed is closed once this member's state holds whatever it knew to be committed
// before it was opened. That takes a leader.
func (g *Group) Resumed() <-chan struct{} { return g.fsm.resumed.done }

func stateMeta(at replication.Position, c raft.Configuration, index uint64) *raft.SnapshotMeta {
	return &raft.SnapshotMeta{Version: raft.SnapshotVersionMax, ID: "state", Index: at.Index, Term: at.Term, Configuration: c, ConfigurationIndex: index}
}
