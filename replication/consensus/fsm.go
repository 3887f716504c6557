package consensus

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"graticule/internal/waiter"
	"graticule/replication"
)

// fsm is raft's view of a state machine.
type fsm struct {
	ctx     context.Context // ends when the group closes
	mu      sync.Mutex      // Apply, Checkpoint and Restore of the machine
	stuck   error           // why an entry could not be applied before the group closed: none after it may be
	machine replication.StateMachine
	log     *groupLog
	dir     string
	applied waiter.Waiter
	resumed resumption
	seen    observed
	g       *Group
}

// Apply applies one entry.
func (f *fsm) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch applies a batch of raft, in one call of the machine unless it is large.
func (f *fsm) ApplyBatch(ls []*raft.Log) (out []any) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for len(out) < len(ls) && f.stuck == nil {
		part, err := f.log.withPayloads(ls[len(out):])
		if err != nil { // committed entries stay in the log until they are applied
			f.g.cfg.Log.cfg.OnFatal(fmt.Errorf("apply log entries of group %s: %w", f.g.cfg.Group, err))
			panic(err)
		}
		if len(part) == len(ls) {
			return f.apply(part)
		}
		out = append(out, f.apply(part)...)
	}
	return append(out, f.unapplied(make([]any, len(ls)-len(out)))...)
}

func (f *fsm) apply(ls []*raft.Log) []any {
	entries := make([]replication.Entry, len(ls))
	for i, l := range ls {
		entries[i] = replication.Entry{Term: l.Term, Index: l.Index}
		if l.Type == raft.LogCommand {
			entries[i].Data = l.Data
		}
	}
	out := make([]any, len(ls))
	f.log.awaitDisk(ls[len(ls)-1].Index)
	began := time.Now()
	var results []replication.Result
	err := f.g.cfg.Log.cfg.Room.Retry(f.ctx, func() (err error) { results, err = f.machine.Apply(entries); return err })
	if err != nil && f.ctx.Err() != nil || errors.Is(err, replication.ErrStopped) {
		f.stuck = err
		return f.unapplied(out)
	}
	if err != nil {
		err = fmt.Errorf("apply log entries of group %s: %w", f.g.cfg.Group, err)
		f.g.cfg.Log.cfg.OnFatal(err) // the copy is damaged: stop rather than go on
		panic(err)
	}
	f.seen.sawApply(entries, began)
	last := ls[len(ls)-1]
	f.applied.Advance(last.Index)
	f.resumed.saw(last.Term, last.Index)
	f.g.followers.committed(last)
	f.g.compactor.grow(ls)
	for i := range out {
		out[i] = results[i]
	}
	return out
}

// unapplied answers for entries that stay in the log until the next start: with
// an error instead of a result (Pending.Wait).
func (f *fsm) unapplied(out []any) []any {
	for i := range out {
		out[i] = fmt.Errorf("apply log entries: %w", f.stuck)
	}
	return out
}

// Snapshot takes a checkpoint; Persist stores it.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.stuck != nil { // raft counts entries as applied that are not
		return nil, f.stuck
	}
	if err := f.g.cfg.Log.cfg.Room.Spare(0); err != nil {
		return nil, err
	}
	scratch, err := os.MkdirTemp(f.dir, "checkpoint-")
	if err != nil {
		return nil, fmt.Errorf("make checkpoint folder: %w", err)
	}
	s := &snapshot{scratch: scratch, compactor: &f.g.compactor, covered: f.g.compactor.appended.Load()}
	if s.at, err = f.machine.Checkpoint(s.dir()); err != nil {
		s.Release()
		return nil, err
	}
	return s, nil
}

// Restore replaces the machine's state by the snapshot being installed, whose files are on disk already.
func (f *fsm) Restore(source io.ReadCloser) error {
	meta := f.g.installer.ready.Load()
	if meta == nil {
		return raft.ErrRaftShutdown
	}
	if wrapper, ok := source.(raft.ReadCloserWrapper); ok {
		source = wrapper.WrappedReadCloser()
	}
	r := source.(*snapshotReader)
	f.g.compactor.installed(r.snap)
	if r.snap.linked {
		return f.restoreStored(r, meta)
	}
	return f.restore(f.g.installer.staging(), meta)
}

// restoreStored replaces the machine's state by a stored snapshot.
func (f *fsm) restoreStored(source io.Reader, meta *raft.SnapshotMeta) error {
	dir := filepath.Join(f.dir, "incoming")
	err := os.RemoveAll(dir)
	if err != nil {
		return fmt.Errorf("clear incoming snapshot: %w", err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	r, own := source.(*snapshotReader)
	if own && r.snap.linked {
		err = cloneCheckpoint(r.snap.content(), dir)
	} else {
		err = replication.Unpack(source, dir)
	}
	if err == nil {
		err = f.restore(dir, meta)
	}
	if own {
		return r.failed(err)
	}
	return err
}

func (f *fsm) restore(dir string, meta *raft.SnapshotMeta) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.stuck != nil {
		return f.stuck
	}
	if f.machine.Applied().Index < meta.Index { // a promoted secondary may be ahead, and must not go back
		if err := f.machine.Restore(dir); err != nil {
			return err
		}
	}
	if err := f.log.discardBelow(meta); err != nil { // before Entries takes those for committed
		return err
	}
	at := f.machine.Applied()
	f.applied.Advance(at.Index)
	f.resumed.saw(max(at.Term, meta.Term), max(at.Index, meta.Index))
	if at.Index > meta.Index {
		return f.log.SetUint64([]byte(fedUpTo), at.Index)
	}
	return nil
}

// snapshot is a checkpoint on its way into the snapshot store.
type snapshot struct {
	scratch   string
	at        replication.Position
	compactor *compactor
	covered   int64 // bytes of log that it replaces
}

func (s *snapshot) dir() string { return filepath.Join(s.scratch, "files") }

// Persist stores the checkpoint and trims the log.
func (s *snapshot) Persist(sink raft.SnapshotSink) error {
	own := sink.(*snapshotSink)
	if err := own.save(s.dir()); err != nil {
		if machine, ok := s.compactor.g.cfg.Machine.(Suspicious); ok {
			machine.Suspect(err)
		}
		return err
	}
	return s.compactor.snapshotted(own.snap, s.at.Index, s.covered)
}

// Release removes what is left of the checkpoint.
func (s *snapshot) Release() { _ = os.RemoveAll(s.scratch) }
