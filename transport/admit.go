package transport

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/quic-go/quic-go"
)

// An exclusive endpoint talks to one process of each server at a time. A connection from another process waits while the
// connected one is asked for an answer. An answer proves that two run, and the newcomer is refused before it can take
// part in any Raft group. Without an answer the newcomer is a restart, and takes over.

// challengeRounds bounds the wait for a process whose packets arrive but whose answer does not.
const challengeRounds = 3

// resetProbeSize makes a packet larger than a stateless reset, which is never sent for a smaller one (RFC 9000, 10.3.3).
const resetProbeSize = 64

var errTooMany = errors.New("too many connections of one server")

// Exclusive has the endpoint refuse a second process of a server while the connected one answers. refused hears that
// the server at addr does that to this process. It must not block.
func (e *Endpoint) Exclusive(refused func(addr string)) { e.refused.Store(&refused) }

// noteRefusal passes on the error of a connection if it is such a refusal.
func (e *Endpoint) noteRefusal(conn *quic.Conn, err error) {
	if h := e.refused.Load(); h != nil && closedByPeer(err, codeDuplicate) {
		e.rejected.Store(new(time.Now()))
		(*h)(conn.RemoteAddr().String())
	}
}

// TurnedAway reports whether, within a period up to now, this process has dialled another one with its server's id, or
// has been refused by a peer in favour of one.
func (e *Endpoint) TurnedAway(within time.Duration) bool {
	at := e.rejected.Load()
	return at != nil && time.Since(*at) < within
}

// admit adds a new connection to the pool, or closes it and says why.
func (e *Endpoint) admit(ctx context.Context, l *link, addr string) error {
	// A dedicated connection does not tell its process, and may come from this one.
	if l.server == e.cfg.Server && l.process != e.process && (l.process != process{} || !l.dedicated) {
		_ = l.conn.CloseWithError(codeTwin, "same server id")
		return ErrSameID
	}
	for {
		rivals, ok := e.pool.add(l, addr, e.cfg.Limits.ConnsPerPeer, e.refused.Load() != nil)
		if ok {
			break
		}
		if len(rivals) == 0 {
			_ = l.conn.CloseWithError(codeTooMany, "too many connections")
			return errTooMany
		}
		rival := rivals[len(rivals)-1]
		if rival.remote() != l.remote() && e.answers(ctx, rival) { // two processes do not share an address
			_ = l.conn.CloseWithError(codeDuplicate, "connected from "+rival.remote())
			return fmt.Errorf("%w: %s runs at %s and at %s", ErrDuplicate, l.server, rival.remote(), l.remote())
		}
		if ctx.Err() != nil {
			_ = l.conn.CloseWithError(codeNone, "closing")
			return context.Cause(ctx)
		}
		for _, o := range rivals {
			if o.remote() == rival.remote() {
				e.retire(o, l)
			}
		}
	}
	for _, o := range e.pool.where(func(o *link) bool { return o.server != l.server && o.remote() == l.remote() }) {
		_ = o.conn.CloseWithError(codeNone, "another server has its address")
	}
	return nil
}

// retire closes a connection that successor has outlived. If the server has moved, its dedicated connections to the old
// address go too: no stateless reset will come from there.
func (e *Endpoint) retire(old, successor *link) {
	_ = old.conn.CloseWithError(codeNone, "outlived")
	if old.remote() == successor.remote() {
		e.probeDedicated(old)
		return
	}
	for _, o := range e.dedicatedBeside(old) {
		_ = o.conn.CloseWithError(codeNone, "outlived")
	}
}

// probeDedicated sends a packet on each dedicated connection beside a shared one that has ended. A restarted server
// answers with a reset, and a running one ignores it. A connection that only receives would otherwise wait for its timeout.
func (e *Endpoint) probeDedicated(ended *link) {
	for _, o := range e.dedicatedBeside(ended) {
		e.spawn(func() { _ = o.conn.SendDatagram(make([]byte, resetProbeSize)) }) // may wait for room
	}
}

func (e *Endpoint) dedicatedBeside(l *link) []*link {
	return e.pool.where(func(o *link) bool { return o.dedicated && o.server == l.server && o.remote() == l.remote() })
}

// answers reports whether the process at the other end of l answers a request made now.
func (e *Endpoint) answers(ctx context.Context, l *link) bool {
	for range challengeRounds {
		before := l.conn.ConnectionStats()
		round, cancel := context.WithTimeout(ctx, silenceMax+2*before.SmoothedRTT)
		err := roundTrip(round, l)
		cancel()
		if err == nil {
			return true
		}
		if l.conn.ConnectionStats().PacketsReceived == before.PacketsReceived {
			break
		}
	}
	return false
}

// roundTrip opens an empty stream and waits until the peer ends it. Releases without echoKind end an empty gossip
// stream without complaint.
func roundTrip(ctx context.Context, l *link) error {
	if l.process == (process{}) {
		return roundTripOf(ctx, l, Gossip)
	}
	return roundTripOf(ctx, l, echoKind)
}

func roundTripOf(ctx context.Context, l *link, kind Kind) error {
	q, err := l.conn.OpenStreamSync(ctx)
	if err != nil {
		return err
	}
	defer q.CancelRead(codeNone)
	defer context.AfterFunc(ctx, func() { q.CancelRead(codeAborted); q.CancelWrite(codeAborted) })()
	if _, err = q.Write([]byte{byte(kind), 0}); err == nil {
		_ = q.Close() // fails only if the stream was reset, which the read reports
		_, err = q.Read(make([]byte, 1))
	}
	if s, ok := errors.AsType[*quic.StreamError](err); err == io.EOF || ok && s.Remote {
		return nil
	}
	return err
}

// sleep waits for d, and reports whether ctx has lasted.
func sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}
