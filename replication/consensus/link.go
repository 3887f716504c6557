package consensus

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"os"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"graticule/internal/idle"
)

const (
	// answerMax is how long a member may take to answer, and a message to be sent.
	answerMax = 10 * time.Second
	// linkLook is how often a link looks whether that is over.
	linkLook = answerMax / 4
)

// link is a connection to another member, on which one sender asks questions and
// the answers come in their order.
//
// It is closed when answers are due and none has come for answerMax, or a little
// more. A deadline for each message would say the same, and cost each message a
// timer and a turn of the connection's own loop.
type link struct {
	to     raft.ServerAddress
	conn   net.Conn
	in     *bufio.Reader
	out    []byte      // of the last frame, for the next one; at first the version
	forget func() bool // ends the wait for the end of the wire
	closed atomic.Bool
	kept   time.Time   // when the wire last took it back; guarded by the wire
	late   atomic.Bool // closed because no answer came

	asked    atomic.Uint64 // questions
	answered atomic.Uint64 // answers to them
	sent     atomic.Uint64 // chunks of large messages that are on their way, which is a sign of life too
}

// newLink makes a link that is closed when life ends.
func newLink(life context.Context, to raft.ServerAddress, c net.Conn) *link {
	l := &link{to: to, conn: c, in: bufio.NewReader(c), out: []byte{wireVersion}}
	l.forget = context.AfterFunc(life, l.shut)
	l.lookAgain(0, 0)
	return l
}

// lookAgain closes the link at the fifth look that finds answers due and no sign
// of life since the first of them.
func (l *link) lookAgain(signs uint64, silent int) {
	time.AfterFunc(linkLook, func() {
		if l.closed.Load() {
			return
		}
		now := l.answered.Load() + l.sent.Load()
		switch {
		case now != signs || l.asked.Load() == l.answered.Load():
			l.lookAgain(now, 0)
		case silent < int(answerMax/linkLook):
			l.lookAgain(now, silent+1)
		default:
			l.late.Store(true)
			l.close()
		}
	})
}

func (l *link) close() {
	l.forget()
	l.shut()
}

func (l *link) shut() {
	if !l.closed.Swap(true) {
		_ = l.conn.Close()
	}
}

// lost closes the link after an error and says what happened.
func (l *link) lost(doing string, err error) error {
	l.close()
	if l.late.Load() {
		err = os.ErrDeadlineExceeded
	}
	return fmt.Errorf("%s %s: %w", doing, l.to, err)
}

// write sends a frame that was made in l.out.
func (l *link) write(frame []byte, splices ...splice) error {
	l.asked.Add(1)
	chunks := 0
	progress := func() { // the first chunk may only have reached a buffer
		if chunks++; chunks > 1 {
			l.sent.Add(1)
		}
	}
	at := 0
	for _, s := range splices {
		for _, part := range [][]byte{frame[at:s.at], s.data} {
			if _, err := idle.Write(l.conn, part, progress); err != nil {
				return l.lost("send a raft message to", err)
			}
		}
		at = s.at
	}
	if _, err := idle.Write(l.conn, frame[at:], progress); err != nil {
		return l.lost("send a raft message to", err)
	}
	if l.out = frame[:0]; cap(frame) > keptMax {
		l.out = nil
	}
	return nil
}

// read waits for the next answer. An error ends the link.
func (l *link) read(kind messageKind) ([]byte, error) {
	got, b, err := readFrame(l.in)
	if err == nil && got != kind {
		err = fmt.Errorf("%w: an answer of kind %d to a question of kind %d", errBadFrame, got, kind)
	}
	if err != nil {
		return nil, l.lost("read the answer of", err)
	}
	l.answered.Add(1)
	return b, nil
}

// exchange asks a question and waits for the answer.
func (l *link) exchange(kind messageKind, question, answer any) error {
	frame, splices, err := spliceQuestion(l.out, kind, question)
	if err != nil {
		return err
	}
	if err := l.write(frame, splices...); err != nil {
		return err
	}
	b, err := l.read(kind)
	if err != nil {
		return err
	}
	return readAnswer(b, answer)
}
