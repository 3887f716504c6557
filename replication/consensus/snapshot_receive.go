package consensus

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"graticule/replication"
	"graticule/replication/internal/transfer"
)

// installSpace is how many times its size a snapshot may take until it is installed: staged, stored, and as pages.
const installSpace = 3

// installer receives snapshots. Raft would read one inside its main loop, deaf to heartbeats and votes, and start over
// after each broken connection. So the files are staged on disk first, and raft gets them when they are complete.
type installer struct {
	g       *Group
	turn    chan struct{} // held while the staging folder is in use
	latest  atomic.Pointer[net.Conn]
	ready   atomic.Pointer[raft.SnapshotMeta] // what is staged, while raft installs it
	cleaned atomic.Bool                       // the staging folder is known to be gone
	joining atomic.Bool                       // this member began empty and has not caught up yet
	target  atomic.Uint64                     // what was committed when it began to join
	copying transfer.Tracker
}

// Copying reports the store copy under way: a snapshot being received, or the log of a member that began empty and has
// no vote yet.
func (g *Group) Copying() replication.CopyProgress {
	i := &g.installer
	applied, target := g.Committed(), max(i.target.Load(), 1)
	// An old part of the log may name this server as a voter of that time.
	if i.joining.Load() && g.raft.LastIndex() >= i.target.Load() && slices.Contains(g.Voters(), g.cfg.Server) {
		i.joining.Store(false)
	}
	p := i.copying.Progress()
	if !p.Active && i.joining.Load() && applied > 0 {
		percent := int(min(100, 100*applied/target))
		return replication.CopyProgress{Active: true, Bytes: g.compactor.appended.Load(), Percent: percent}
	}
	return p
}

// sawAppend notes the commit index of the leader's first append, which is aimed at the end of its log.
func (i *installer) sawAppend(q *raft.AppendEntriesRequest) {
	if i.joining.Load() {
		i.target.CompareAndSwap(0, q.LeaderCommitIndex)
	}
}

func (i *installer) staging() string { return filepath.Join(i.g.cfg.Dir, "staging") }

// serve receives the snapshot that q announces on conn, and returns the answer.
func (i *installer) serve(conn net.Conn, in io.Reader, kind messageKind, q *raft.InstallSnapshotRequest) (any, error) {
	if kind == messageSnapshot { // its sender listens only when it has sent everything
		in = io.LimitReader(in, q.Size)
	}
	answer := i.unneeded(q)
	if answer == nil {
		if previous := i.latest.Swap(&conn); previous != nil {
			_ = (*previous).Close() // its sender has given up, or was deposed
		}
		stop := keepAlive(conn, kind)
		i.turn <- struct{}{}
		stop()
		defer func() { <-i.turn }()
		answer = i.unneeded(q)
	}
	if answer != nil {
		if kind == messageSnapshot {
			_, _ = io.Copy(io.Discard, in)
		}
		return answer, nil
	}
	if kind == messageSnapshotOffer && i.g.cfg.Machine.Applied().Index >= q.LastLogIndex {
		defer keepAlive(conn, kind)()
		return i.installOwn(q)
	}
	if err := i.stage(conn, in, kind, q.Size); err != nil {
		return nil, err
	}
	defer keepAlive(conn, kind)()
	return i.install(q, i.staging())
}

func keepAlive(conn net.Conn, kind messageKind) (stop func()) {
	if kind != messageSnapshotOffer {
		return func() {}
	}
	return transfer.KeepAlive(func() error { return writeRawFrame(conn, messageKeepAlive, nil) })
}

// unneeded answers a snapshot of a deposed leader, or one that this member has passed: raft would install that too, and
// move backwards. It returns nil for any other.
func (i *installer) unneeded(q *raft.InstallSnapshotRequest) *raft.InstallSnapshotResponse {
	if term := i.g.Term(); q.Term < term || q.LastLogIndex <= i.g.raft.AppliedIndex() {
		return &raft.InstallSnapshotResponse{Term: term, Success: q.Term >= term}
	}
	return nil
}

func (i *installer) stage(conn net.Conn, in io.Reader, kind messageKind, size int64) error {
	// A full member takes a snapshot that is small, as it is after the others have deleted much: its state then shrinks.
	room := i.g.Room
	if disk := i.g.cfg.Log.cfg.Room; room() != nil && disk.Spare(installSpace*size) == nil {
		room = func() error { return disk.Spare(0) }
	}
	if err := room(); err != nil {
		return err
	}
	i.cleaned.Store(false)
	i.copying.Begin(size)
	progress := func(n int) error { i.copying.Add(n); return room() }
	if kind == messageSnapshot {
		return transfer.Unpack(in, i.staging(), progress) // install checks the size, should it end between two files
	}
	send := func(batch []byte) error { return writeRawFrame(conn, messageInventory, batch) }
	if err := transfer.List(i.staging(), send); err != nil {
		return err
	}
	if err := send(nil); err != nil {
		return err
	}
	return transfer.Decode(in, i.staging(), progress)
}

// installOwn spares a promoted secondary the transfer: its own state, which is newer, stands in for the snapshot.
// Entries that it has applied already are skipped when they come.
func (i *installer) installOwn(q *raft.InstallSnapshotRequest) (any, error) {
	dir := filepath.Join(i.g.cfg.Dir, "own") // never the staging folder: these files are linked to the live store
	if err := os.RemoveAll(dir); err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	if _, err := i.g.Checkpoint(dir); err != nil {
		return nil, err
	}
	files, err := listFiles(dir)
	if err != nil {
		return nil, err
	}
	q.Size = archiveSize(files)
	return i.install(q, dir)
}

// install hands the files in dir to raft, which stores them as a snapshot and calls fsm.Restore.
func (i *installer) install(q *raft.InstallSnapshotRequest, dir string) (any, error) {
	if answer := i.unneeded(q); answer != nil {
		return answer, nil
	}
	files, err := listFiles(dir)
	if err != nil {
		return nil, err
	}
	if size := archiveSize(files); size != q.Size {
		return nil, fmt.Errorf("%w: %d of %d bytes", transfer.ErrMalformed, size, q.Size)
	}
	stored, archive := *q, io.NopCloser(strings.NewReader(""))
	if i.g.stored.links() { // raft copies nothing, and the snapshot takes the folder over
		stored.Size = 0
		i.g.stored.staged.Store(&dir)
		defer i.g.stored.staged.Store(nil)
	} else {
		archive = packed(dir)
	}
	defer func() { _ = archive.Close() }()
	i.ready.Store(&raft.SnapshotMeta{
		Index: q.LastLogIndex, Term: q.LastLogTerm, ConfigurationIndex: q.ConfigurationIndex, Size: q.Size,
	})
	defer i.ready.Store(nil)
	defer i.g.busy.writing(q.Size)()
	answers := make(chan raft.RPCResponse, 1)
	a, err := i.g.wire.handle(raft.RPC{Command: &stored, Reader: archive, RespChan: answers}, answers)
	if r, ok := a.Response.(*raft.InstallSnapshotResponse); ok && r.Success {
		i.g.cfg.Logger.Info("installed a snapshot", "index", q.LastLogIndex, "bytes", q.Size)
		i.copying.End()
	}
	return a.Response, errors.Join(err, a.Error)
}

// appended discards an interrupted snapshot once a leader's log turns out to reach back far enough.
func (i *installer) appended() {
	if i.cleaned.Load() {
		return
	}
	select {
	case i.turn <- struct{}{}:
		i.cleaned.Store(true)
		i.copying.End()
		_ = os.RemoveAll(i.staging()) // the next transfer removes what is left
		<-i.turn
	default:
	}
}
