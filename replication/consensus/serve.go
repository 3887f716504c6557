package consensus

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"

	"github.com/hashicorp/raft"

	"graticule/internal/idle"
	"graticule/replication"
)

// serve takes an incoming connection and answers what comes on it until it ends.
func (w *wire) serve(c net.Conn) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed {
		_ = c.Close()
		return
	}
	w.served[c] = struct{}{}
	w.wg.Go(func() {
		err := w.answer(c)
		w.mu.Lock()
		delete(w.served, c)
		closed := w.closed
		w.mu.Unlock()
		_ = c.Close()
		if !closed && !errors.Is(err, io.EOF) {
			w.log.Error("a connection ended", "remote-address", c.RemoteAddr(), "error", err)
		}
	})
}

// answer hands each message of a connection to raft and writes what it answers.
func (w *wire) answer(c net.Conn) error {
	source := &struct{ io.Reader }{c} // a connection may be idle, but not within a snapshot
	in := bufio.NewReader(source)
	version, err := in.ReadByte()
	if err != nil {
		return err
	}
	if version > wireVersion {
		return fmt.Errorf("raft connection of version %d: %w", version, replication.ErrNewer)
	} else if version < wireVersion {
		return fmt.Errorf("%w: version %d", errBadFrame, version)
	}
	answers := make(chan raft.RPCResponse, 1) // raft answers each message once, and only what it has taken
	var out []byte
	for {
		kind, b, err := readFrame(in)
		if err != nil {
			return err
		}
		m := raft.RPC{RespChan: answers}
		if m.Command, err = readQuestion(kind, b); err != nil {
			return err
		}
		if q, ok := m.Command.(*raft.InstallSnapshotRequest); ok && w.install != nil {
			conn := idle.Conn{Conn: c, Timeout: answerMax}
			source.Reader = conn
			return w.answerSnapshot(conn, in, kind, q)
		} else if ok {
			m.Reader = io.LimitReader(in, q.Size)
		}
		a, err := w.handle(m, answers)
		if err != nil {
			return err
		}
		if out, err = appendAnswer(out[:0], kind, a); err != nil {
			return err
		}
		if _, err := c.Write(out); err != nil {
			return fmt.Errorf("answer a raft message: %w", err)
		}
	}
}

// answerSnapshot receives a snapshot, with which the connection ends.
func (w *wire) answerSnapshot(c net.Conn, in io.Reader, kind messageKind, q *raft.InstallSnapshotRequest) error {
	answer, failure := w.install(c, in, kind, q)
	if failure != nil {
		w.log.Error("failed to receive snapshot", "error", failure)
	}
	frame, err := appendAnswer(nil, kind, raft.RPCResponse{Response: answer, Error: failure})
	if err == nil {
		_, err = c.Write(frame)
	}
	return cmp.Or(err, io.EOF)
}

// handle has a message answered, by raft unless it is for many groups.
func (w *wire) handle(m raft.RPC, answers <-chan raft.RPCResponse) (a raft.RPCResponse, err error) {
	if w.reply != nil {
		return w.reply(m.Command), nil
	}
	q, ok := m.Command.(*raft.AppendEntriesRequest)
	heartbeat := ok && lastOf(q) == 0 && q.LeaderCommitIndex == 0 // admit may make others look like one
	if w.admit != nil && !w.admit(m) {
		return a, raft.ErrTransportShutdown
	}
	if heartbeat && w.follows != nil {
		return w.handleHeartbeat(q)
	}
	select {
	case w.in <- m:
	case <-w.done:
		return a, raft.ErrTransportShutdown
	}
	select {
	case a = <-answers:
		if w.amend != nil {
			w.amend(m, a)
		}
		return a, nil
	case <-w.done:
		return a, raft.ErrTransportShutdown
	}
}
