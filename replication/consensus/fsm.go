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
	"graticule/replication/internal/transfer"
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

// Snapshot takes a checkpoint; Persist streams it.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.stuck != nil { // raft counts entries as applied that are not
		return nil, f.stuck
	}
	dir := filepath.Join(f.dir, "checkpoint")
	if err := os.RemoveAll(dir); err != nil {
		return nil, fmt.Errorf("clear checkpoint: %w", err)
	}
	if _, err := f.machine.Checkpoint(dir); err != nil {
		return nil, err
	}
	return &snapshot{dir: dir, compactor: &f.g.compactor, covered: f.g.compactor.appended.Load()}, nil
}

// Restore replaces the machine's state by the snapshot being installed, whose files are staged already.
func (f *fsm) Restore(io.ReadCloser) error {
	meta := f.g.installer.ready.Load()
	if meta == nil {
		return raft.ErrRaftShutdown
	}
	f.g.compactor.snapshotSize.Store(meta.Size)
	return f.restore(f.g.installer.staging(), meta)
}

// restoreArchive replaces the machine's state by a stored snapshot.
func (f *fsm) restoreArchive(rc io.ReadCloser, meta *raft.SnapshotMeta) error {
	defer rc.Close()
	dir := filepath.Join(f.dir, "incoming")
	if err := os.RemoveAll(dir); err != nil {
		return fmt.Errorf("clear incoming snapshot: %w", err)
	}
	if err := replication.Unpack(rc, dir); err != nil {
		return err
	}
	return f.restore(dir, meta)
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

type snapshot struct {
	dir       string
	compactor *compactor
	covered   int64 // bytes of log that it replaces
}

// Persist writes the checkpoint's files as one archive.
func (s *snapshot) Persist(sink raft.SnapshotSink) error {
	size, err := transfer.Size(s.dir)
	if err == nil {
		err = replication.Pack(sink, s.dir)
	}
	if err != nil {
		return errors.Join(err, sink.Cancel())
	}
	if err := sink.Close(); err != nil {
		return err
	}
	return s.compactor.snapshotted(size, s.covered)
}

// Release removes the checkpoint.
func (s *snapshot) Release() { _ = os.RemoveAll(s.dir) }
