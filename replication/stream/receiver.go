package stream

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync"
	"time"

	"graticule/internal/idle"
	"graticule/internal/room"
	"graticule/replication"
	"graticule/replication/internal/failures"
	"graticule/replication/internal/transfer"
)

// healthyAfter is how long a feed must have lasted for its end not to count as a repeated failure.
const healthyAfter = time.Minute

// Receiver keeps a secondary's state machine fed.
type Receiver struct {
	Machine replication.StateMachine
	Dial    func(ctx context.Context) (net.Conn, error) // to a primary
	Dir     string                                      // for checkpoints on their way
	Logger  *slog.Logger
	Applied Observer
	Room    *room.Watch // of the volume of the machine and of Dir; nil: there is always room
	// Level returns the cluster's format level; nil means 1. Interrupted checkpoints resume from level 2 on.
	Level func() replication.FormatLevel

	progress Progress
	copying  transfer.Tracker
	backlog  backlog

	machine sync.Mutex // held during Apply, Checkpoint and Restore
	stopped bool       // Run has returned, so the machine may be closed; guarded by machine

	// Owned by Run.
	target  uint64 // the index at which a store copy is complete; 0 until the source has said
	cleaned bool   // the staging folder is known to be gone
}

// Lag gives how far this copy is behind what it heard of.
func (r *Receiver) Lag() Lag { return r.progress.Lag() }

// Copying reports the store copy under way. One begins with an empty replica or with a checkpoint, and ends when the
// replica has what the source had committed as it began to send entries.
func (r *Receiver) Copying() replication.CopyProgress { return r.copying.Progress() }

// Run connects, and connects again, until ctx ends or the machine stops (replication.ErrStopped).
func (r *Receiver) Run(ctx context.Context) {
	defer func() {
		r.machine.Lock()
		defer r.machine.Unlock()
		r.stopped = true
	}()
	delay := retryMin
	var streak failures.Streak
	for ctx.Err() == nil {
		began := time.Now()
		err := r.follow(ctx)
		if ctx.Err() != nil || errors.Is(err, replication.ErrStopped) {
			return
		}
		if time.Since(began) > retryMax {
			delay = retryMin
		}
		if time.Since(began) > healthyAfter && !r.Copying().Active {
			streak = failures.Streak{}
		}
		switch repeated := streak.Add(time.Now()); {
		case errors.Is(err, replication.ErrNewer), errors.Is(err, ErrBadFrame):
			r.Logger.Error("feed ended", "error", err, "retry", delay)
		case repeated:
			r.Logger.Warn("replication keeps failing", "error", err, "failures", streak.Count)
		default:
			r.Logger.Debug("feed ended", "error", err, "retry", delay)
		}
		select {
		case <-ctx.Done():
		case <-time.After(delay):
		}
		delay = min(2*delay, retryMax)
	}
}

func (r *Receiver) staging() string { return filepath.Join(r.Dir, "incoming") }

// DiscardStaged removes the partial checkpoint that a Receiver with this Dir may have left.
func DiscardStaged(dir string) error { return os.RemoveAll((&Receiver{Dir: dir}).staging()) }

// Interrupted reports whether part of a checkpoint is staged, perhaps from before a restart.
func (r *Receiver) Interrupted() bool {
	files, _ := os.ReadDir(r.staging())
	return len(files) > 0
}

func (r *Receiver) follow(ctx context.Context) error {
	raw, err := r.Dial(ctx)
	if err != nil {
		return err
	}
	hangUp := func() { _ = raw.Close() }
	defer hangUp()
	defer context.AfterFunc(ctx, hangUp)()
	conn := idle.Conn{Conn: raw, Timeout: silenceMax}
	if err := r.subscribe(conn); err != nil {
		return fmt.Errorf("subscribe: %w", err)
	}
	in := bufio.NewReaderSize(conn, bufferSize)
	for {
		if err := r.receive(ctx, in); err != nil {
			return err
		}
		applied := r.Machine.Applied().Index
		r.progress.applied(applied)
		if err := writeFrame(conn, frameAck, binary.BigEndian.AppendUint64(nil, applied)); err != nil {
			return fmt.Errorf("acknowledge: %w", err)
		}
	}
}

func (r *Receiver) subscribe(w io.Writer) error {
	r.target = 0
	if r.Level != nil && r.Level() >= replication.Level2 {
		send := func(batch []byte) error { return writeFrame(w, frameInventory, batch) }
		if err := errors.Join(send(nil), transfer.List(r.staging(), send)); err != nil {
			return err
		}
	}
	return writeFrame(w, frameHello, binary.BigEndian.AppendUint64(nil, r.Machine.Applied().Index))
}

// receive handles the next frame.
func (r *Receiver) receive(ctx context.Context, in io.Reader) error {
	kind, body, err := readFrame(in)
	if err != nil {
		return fmt.Errorf("read feed: %w", err)
	}
	switch kind {
	case frameEntries:
		err = r.apply(ctx, body)
	case frameMark:
		err = r.mark(body)
	case frameCheckpoint:
		return r.restore(ctx, in, 0, transfer.Unpack)
	case frameDelta:
		if len(body) != 8 {
			return ErrBadFrame
		}
		return r.restore(ctx, in, int64(binary.BigEndian.Uint64(body)), transfer.Decode)
	default:
		return fmt.Errorf("frame of kind %d: %w", kind, replication.ErrNewer)
	}
	if r.Machine.Applied().Index >= r.target {
		r.copying.End()
	}
	return err
}

func (r *Receiver) mark(body []byte) error {
	if len(body) != 16 {
		return ErrBadFrame
	}
	committed := binary.BigEndian.Uint64(body)
	r.progress.committed(committed)
	r.backlog.add(nil) // ages it
	if r.target == 0 {
		r.target = committed
	}
	if committed > 0 && r.Machine.Applied().Index == 0 && !r.Copying().Active {
		r.copying.Begin(0)
	}
	return nil
}

func (r *Receiver) apply(ctx context.Context, body []byte) error {
	entries, err := decodeEntries(body)
	if err != nil || len(entries) == 0 {
		return err
	}
	if !r.cleaned { // this source's log reaches back far enough
		r.cleaned = os.RemoveAll(r.staging()) == nil
	}
	last := entries[len(entries)-1].Index
	r.progress.committed(last)
	if err := r.Room.Await(ctx); err != nil { // the sender waits meanwhile
		return err
	}
	r.backlog.add(entries) // first: the applied index wakes the relay
	r.machine.Lock()
	defer r.machine.Unlock()
	began := time.Now()
	if _, err := r.Machine.Apply(entries); err != nil {
		return err
	}
	r.Applied.saw(entries, began)
	r.copying.Replayed(len(body), last, r.target)
	return nil
}

// restore receives a checkpoint of size bytes (0: unknown) and replaces the machine's state with it.
func (r *Receiver) restore(
	ctx context.Context, in io.Reader, size int64, decode func(io.Reader, string, func(int) error) error,
) error {
	r.copying.Begin(size)
	r.target, r.cleaned = 0, false
	body := &frameReader{r: in}
	err := decode(body, r.staging(), func(n int) error {
		r.copying.Add(n)
		r.progress.committed(0) // a sign of life
		return r.Room.Await(ctx)
	})
	if err != nil {
		return err
	}
	if _, err := io.Copy(io.Discard, body); err != nil {
		return fmt.Errorf("read the rest of the checkpoint: %w", err)
	}
	r.machine.Lock()
	defer r.machine.Unlock()
	if err := r.Machine.Restore(r.staging()); err != nil {
		return err
	}
	r.Logger.Info("installed a checkpoint", "index", r.Machine.Applied().Index, "bytes", r.Copying().Bytes)
	return nil
}
