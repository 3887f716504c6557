package consensus

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"graticule/internal/idle"
	"graticule/replication"
	"graticule/replication/internal/transfer"
)

// installSpeedMin is the slowest that a member at format level 1, which sends no keep-alives, is expected to install a
// snapshot, in bytes a second.
const installSpeedMin = 256 << 10

// BulkNetwork is a Network that can give a snapshot a connection of its own, whose congestion and flow control do not
// hold up entries and heartbeats.
type BulkNetwork interface {
	DialBulk(ctx context.Context, server string) (net.Conn, error)
}

// InstallSnapshot sends a snapshot, unless raft could not continue from it.
//
// The entries that follow a snapshot must name its last term. Raft finds that in the log or in what it takes for its
// latest snapshot, which after a restart is the state machine (resumed). With neither it would send the same snapshot
// forever, so a new one is taken first.
func (t guardedTransport) InstallSnapshot(
	id raft.ServerID, to raft.ServerAddress, q *raft.InstallSnapshotRequest, a *raft.InstallSnapshotResponse, r io.Reader,
) error {
	if err := t.stillIn(q.Term); err != nil {
		return err
	}
	if q.LastLogIndex < t.followers.g.resumedAt && q.LastLogIndex <= t.log.compacted() {
		err := t.followers.g.compactor.snapshot(context.Background())
		return errors.Join(errors.New("the snapshot predates a restart and is being replaced"), err)
	}
	var sent atomic.Bool
	begin := sync.OnceFunc(func() { // not for a member that is away or refuses
		t.followers.g.compactor.hold(q.LastLogIndex, func() bool { return !sent.Load() })
	})
	err := t.elector.InstallSnapshot(id, to, q, a, watchedReader{r, begin})
	sent.Store(true)
	if err != nil {
		t.awaitBack(id, q.Term) // each attempt reads the whole snapshot for its checksum
	}
	return err
}

// watchedReader calls reading before each Read.
type watchedReader struct {
	io.Reader
	reading func()
}

func (r watchedReader) Read(p []byte) (int, error) { r.reading(); return r.Reader.Read(p) }

// InstallSnapshot sends a snapshot on a connection that ends with it.
func (w *wire) InstallSnapshot(
	_ raft.ServerID, to raft.ServerAddress, q *raft.InstallSnapshotRequest, a *raft.InstallSnapshotResponse, r io.Reader,
) error {
	dial := w.network.Dial
	if bulk, ok := w.network.(BulkNetwork); ok {
		dial = bulk.DialBulk
	}
	ctx, cancel := context.WithTimeout(w.life, answerMax)
	defer cancel()
	raw, err := dial(ctx, string(to))
	if err != nil {
		return err
	}
	hangUp := func() { _ = raw.Close() }
	defer hangUp()
	defer context.AfterFunc(w.life, hangUp)()
	kind := messageSnapshot
	if w.level != nil && w.level() >= replication.Level2 {
		kind = messageSnapshotOffer
	}
	if err := sendSnapshot(idle.Conn{Conn: raw, Timeout: answerMax}, kind, q, a, r); err != nil {
		return fmt.Errorf("send a snapshot to %s: %w", to, err)
	}
	return nil
}

func sendSnapshot(
	conn idle.Conn, kind messageKind, q *raft.InstallSnapshotRequest, a *raft.InstallSnapshotResponse, archive io.Reader,
) error {
	frame, err := appendQuestion([]byte{wireVersion}, kind, q)
	if err == nil {
		_, err = conn.Write(frame)
	}
	if err == nil && kind == messageSnapshot {
		_, err = io.Copy(conn, archive)
		conn.Timeout += time.Duration(q.Size/installSpeedMin) * time.Second
	}
	in, have := bufio.NewReader(conn), transfer.Inventory{}
	for err == nil {
		var got messageKind
		switch got, frame, err = readFrame(in); {
		case err != nil, got == messageKeepAlive:
		case got == kind:
			return readAnswer(frame, a)
		case got == messageInventory && len(frame) > 0:
			err = have.Add(frame)
		case got == messageInventory:
			err = transfer.Encode(conn, archive, have)
		default:
			err = fmt.Errorf("%w: an answer of kind %d to a snapshot", errBadFrame, got)
		}
	}
	return err
}

// writeRawFrame writes a frame whose body has no fields.
func writeRawFrame(w io.Writer, kind messageKind, body []byte) error {
	frame := append(binary.BigEndian.AppendUint32(nil, uint32(1+len(body))), byte(kind))
	_, err := w.Write(append(frame, body...))
	return err
}
