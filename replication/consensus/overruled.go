package consensus

import (
	"errors"
	"fmt"
	"math"

	"github.com/hashicorp/raft"

	"graticule/internal/history"
	"graticule/replication"
)

// ErrOverruled means that the other members have gone on without commits that this one
// has applied. That cannot be while disks keep what was synced: a member was started
// with an old copy of its data folder, and led, or voted for who leads.
var ErrOverruled = errors.New("the other servers have gone on without commits that this one has; one of them was probably started with an old copy of its data folder. Start this server again: it keeps its files aside, and takes what the others have")

// overruledFrom names the first entry that others have replaced.
const overruledFrom = "OverruledFrom"

// DeleteRange removes entries, a prefix or a suffix. A leader that has others in place of
// what is applied here is refused: see Config.Diverged.
func (l observedLog) DeleteRange(first, last uint64) error {
	begin, _ := l.FirstIndex()
	if floor := l.compacted(); first <= begin {
		l.mu.Lock()
		l.discarded = max(l.discarded, floor) // the log may be empty afterwards
		l.mu.Unlock()
	}
	if first <= begin || begin == 0 || first > l.g.cfg.Machine.Applied().Index {
		if err := l.groupLog.DeleteRange(first, last); err != nil {
			return err
		}
		return l.g.fsm.truncated()
	}
	if l.g.cfg.Diverged != nil {
		l.g.cfg.Diverged()
		return fmt.Errorf("entry %d: %w", first, history.ErrDiverged)
	}
	return l.g.cfg.Log.Overrule(l.g.cfg.Group, first)
}

// Overrules tells whether the log of this leader has another entry, or none, where a
// copy that follows it has applied one.
func (g *Group) Overrules(p replication.Position) (bool, error) {
	if _, ready := g.LeaderReady(); !ready {
		return false, ErrNotLeader
	}
	if p.Index > g.raft.LastIndex() {
		return true, nil
	}
	var e raft.Log
	err := g.log.getHeader(p.Index, &e)
	if errors.Is(err, raft.ErrLogNotFound) { // so old that it went into a snapshot
		return false, nil
	}
	return e.Term != p.Term, err
}

// Overrule takes note that the others have replaced what the state of a group has from an
// entry on, and ends the process.
func (l *LogDB) Overrule(group string, from uint64) error {
	g := &groupLog{l: l, prefix: groupPrefix(group)}
	err := fmt.Errorf("%w (group %s, from entry %d on)", ErrOverruled, group, from)
	if noted := g.SetUint64([]byte(overruledFrom), from); noted != nil {
		return errors.Join(err, noted)
	}
	l.cfg.OnFatal(err)
	return err
}

// Overruled gives the entry that Overrule took note of, 0 when there is none.
func (l *LogDB) Overruled(group string) (from uint64, err error) {
	from, err = (&groupLog{l: l, prefix: groupPrefix(group)}).GetUint64([]byte(overruledFrom))
	if errors.Is(err, errNotFound) {
		return 0, nil
	}
	return from, err
}

// BeganAnew says that the state of a group was set aside after Overrule.
func (l *LogDB) BeganAnew(group string) error {
	return (&groupLog{l: l, prefix: groupPrefix(group)}).SetUint64([]byte(overruledFrom), 0)
}

// Clear deletes all entries of a group that is closed. Its term and vote stay, so that it cannot vote twice in a term.
func (l *LogDB) Clear(group string) error {
	g, b := &groupLog{l: l, prefix: groupPrefix(group)}, l.db.NewBatch()
	err := errors.Join(b.DeleteRange(g.key(0), g.key(math.MaxUint64), nil), b.DeleteRange(g.member(0), g.member(math.MaxUint64), nil),
		b.Delete(g.stable([]byte(fedUpTo)), nil))
	if err != nil {
		return errors.Join(err, b.Close())
	}
	return g.commit(b)
}
