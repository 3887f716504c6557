package stream

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"time"

	"graticule/replication"
	"graticule/replication/internal/transfer"
)

// sender is the source's end of one feed.
type sender struct {
	conn      net.Conn
	src       Source
	dir       string
	next      uint64             // the first index the subscriber lacks
	resumable bool               // the subscriber reads frameDelta
	have      transfer.Inventory // what it has of an interrupted checkpoint
}

// Serve feeds one subscriber until ctx or the connection ends. dir is for
// checkpoints on their way; progress follows what the subscriber acknowledges.
//
// Writes have no deadline: a subscriber may stop reading while it installs a checkpoint or waits for disk space, and
// the transport notices one that is gone.
func Serve(ctx context.Context, conn net.Conn, src Source, dir string, progress *Progress, shipped Observer) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s := &sender{conn: conn, src: src, dir: dir, have: transfer.Inventory{}}
	if err := s.readHello(); err != nil {
		return errors.Join(ErrBadFrame, err)
	}
	progress.applied(s.next - 1)
	progress.committed(src.Committed())
	go func() { // acknowledgements; the end of the connection ends the feed
		defer cancel()
		for {
			kind, body, err := readFrame(conn)
			if err != nil || kind != frameAck || len(body) != 8 {
				return
			}
			progress.applied(binary.BigEndian.Uint64(body))
		}
	}()
	err := s.mark() // tells a new replica how far it has to go
	for err == nil {
		err = s.step(ctx, progress, shipped)
	}
	return err
}

func (s *sender) readHello() error {
	for {
		kind, body, err := readFrame(s.conn)
		switch {
		case err != nil:
			return err
		case kind == frameInventory:
			s.resumable = true
			if err := s.have.Add(body); err != nil {
				return err
			}
		case kind == frameHello && len(body) == 8:
			s.next = binary.BigEndian.Uint64(body) + 1
			return nil
		default:
			return fmt.Errorf("frame of kind %d in place of a hello", kind)
		}
	}
}

// step sends the next entries, a checkpoint or a mark.
func (s *sender) step(ctx context.Context, progress *Progress, shipped Observer) error {
	committed := s.src.Committed()
	entries, err := s.src.Entries(s.next, batchBytes)
	switch compacted := errors.Is(err, replication.ErrCompacted); {
	case compacted && committed >= s.next:
		if err := s.sendCheckpoint(); err != nil {
			return fmt.Errorf("ship checkpoint: %w", err)
		}
		return s.mark()
	case err != nil && !compacted:
		return err
	case len(entries) > 0:
		began, last := time.Now(), entries[len(entries)-1].Index
		progress.committed(max(last, committed))
		if err := writeEntries(s.conn, entries); err != nil {
			return fmt.Errorf("ship entries: %w", err)
		}
		shipped.saw(entries, began)
		s.next, s.have = last+1, nil // entries make the subscriber discard a partial checkpoint
		return nil
	}
	wait, stop := context.WithTimeout(ctx, markInterval)
	defer stop()
	if err = s.src.WaitCommitted(wait, s.next); err != nil && ctx.Err() == nil {
		return s.mark()
	}
	return context.Cause(ctx)
}

func (s *sender) mark() error {
	body := binary.BigEndian.AppendUint64(nil, s.src.Committed())
	return writeFrame(s.conn, frameMark, binary.BigEndian.AppendUint64(body, uint64(time.Now().UnixNano())))
}

func (s *sender) sendCheckpoint() error {
	tmp, err := os.MkdirTemp(s.dir, "feed-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(tmp) }()
	dir := filepath.Join(tmp, "checkpoint")
	stop := transfer.KeepAlive(s.mark)
	at, err := s.src.Checkpoint(dir)
	stop()
	if err != nil {
		return err
	}
	send := s.sendArchive
	if s.resumable {
		send = s.sendDelta
	}
	if err := send(dir); err != nil {
		return err
	}
	s.next, s.have = at.Index+1, nil
	return writeFrame(s.conn, frameBytes, nil)
}

func (s *sender) sendArchive(dir string) error {
	if err := writeFrame(s.conn, frameCheckpoint, nil); err != nil {
		return err
	}
	w := bufio.NewWriterSize(frameWriter{s.conn}, bufferSize)
	if err := replication.Pack(w, dir); err != nil {
		return err
	}
	return w.Flush()
}

func (s *sender) sendDelta(dir string) error {
	size, err := transfer.Size(dir)
	if err != nil {
		return err
	}
	if err := writeFrame(s.conn, frameDelta, binary.BigEndian.AppendUint64(nil, uint64(size))); err != nil {
		return err
	}
	archive, stop := transfer.Archive(dir)
	defer stop()
	return transfer.Encode(frameWriter{s.conn}, archive, s.have)
}
