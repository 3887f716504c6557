package transport

import (
	"encoding/binary"
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quic-go/quic-go"
)

// quic-go's congestion control is Reno, which at 80 ms and 1 % loss gives a connection 0.26 MB/s. So a striped stream
// sends what is large, or more than its connection can take, as chunks over the bulk connections to its peer (bulk.go).
// The stream itself carries the rest, and a marker in the place of each chunk (docs/format/transport.md).
const (
	// stripedKind, added to the kind in a stream's head, says that a token follows and both directions are striped.
	stripedKind Kind = 0x40

	segmentHeader = 2        // the length of what follows; 0 is the marker of a chunk
	chunkMax      = 32 << 10 // also the longest segment
	chunkMin      = 1 << 10  // less is not worth a stream of its own
	chunkHeader   = 8 + 8 + 2
	chunksAhead   = 512 // of the reader

	// largeWrite is the size from which a write leaves a shared connection, where it would delay other databases.
	largeWrite = 16 << 10
	// stripeRTTMin is the round trip below which one connection is fast in spite of loss.
	stripeRTTMin = 4 * time.Millisecond
)

var errBadSegment = errors.New("malformed segment on a striped stream")

// StripeTo sets to which servers new streams that carry graph data may be striped. They must support format level 4.
func (e *Endpoint) StripeTo(wanted func(server string) bool) { e.stripe.Store(&wanted) }

func (e *Endpoint) stripesTo(l *link, kind Kind) bool {
	wanted := e.stripe.Load()
	return wanted != nil && compressible(kind) && l.server != e.cfg.Server &&
		l.conn.ConnectionStats().MinRTT >= stripeRTTMin && (*wanted)(l.server)
}

// leavesConnection decides whether a piece of a write goes as a chunk. recent is what the stream has written within a
// round trip. A connection that has lost nothing finds the link's rate by itself. One that its congestion window limits
// carries somewhat less than that window in a round trip, because of headers and pacing.
func leavesConnection(piece, write, recent int, shared bool, stats quic.ConnectionStats) bool {
	limited := stats.PacketsLost > 0 && recent > max(int(stats.CongestionWindow)*3/4, largeWrite)
	return piece >= chunkMin && (limited || shared && write >= largeWrite)
}

// stripes is both directions of a striped stream. A read may be repeated after a timeout; a write may not.
type stripes struct {
	e      *Endpoint
	link   *link
	stream io.ReadWriter
	token  uint64
	closed chan struct{}

	// Owned by the writer.
	writeBy   deadline
	writeSize int // of the caller's write, before compression
	rate      recentBytes
	sent      uint64        // chunks
	credit    chan struct{} // one token for each chunk that may be sent; nil before the first
	unread    sync.WaitGroup

	// Owned by the reader.
	readBy deadline
	inbox  *inbox
	header []byte // what has arrived of it
	inline int    // bytes left of the segment
	due    bool   // a marker was read, and its chunk not yet taken
	chunk  []byte // taken and not yet read
}

func (e *Endpoint) newStripes(l *link, q io.ReadWriter, token uint64) *stripes {
	return &stripes{
		e: e, link: l, stream: q, token: token, closed: make(chan struct{}), inbox: e.inboxes.claim(inboxKey{l.server, token}),
		writeBy: deadline{changed: make(chan struct{}, 1)}, readBy: deadline{changed: make(chan struct{}, 1)},
		header: make([]byte, 0, segmentHeader),
	}
}

// close ends reads and writes. Chunks that were written are still delivered.
func (s *stripes) close() {
	close(s.closed)
	s.e.inboxes.drop(s.inbox)
}

func (s *stripes) Write(b []byte) (written int, err error) {
	for piece := range slices.Chunk(b, chunkMax) {
		stats := s.link.conn.ConnectionStats()
		recent := s.rate.add(len(piece), stats.SmoothedRTT, time.Now())
		if leavesConnection(len(piece), s.writeSize, recent, !s.link.dedicated, stats) && s.hasRoom() && s.e.bulkTo(s.link).open() {
			err = s.writeChunk(piece)
		} else {
			err = s.writeSegment(piece)
		}
		if err != nil {
			return written, err
		}
		written += len(piece)
	}
	return written, nil
}

// writeSegment copies only what is small, so that it shares a packet with its header.
func (s *stripes) writeSegment(data []byte) error {
	if len(data) < largeWrite {
		_, err := s.stream.Write(appendSegment(make([]byte, 0, segmentHeader+len(data)), data))
		return err
	}
	_, err := s.stream.Write(binary.BigEndian.AppendUint16(nil, uint16(len(data))))
	if err == nil {
		_, err = s.stream.Write(data)
	}
	return err
}

// hasRoom reports whether the unread chunks of all streams of the connection are below its receive window. Chunks escape
// its flow control, and both ends hold them in memory. Without room a write stays on the stream, which does not.
func (s *stripes) hasRoom() bool {
	return s.link.chunks.Load() < int64(s.e.cfg.Limits.connectionWindow()/chunkMax)
}

func appendSegment(b, data []byte) []byte {
	return append(binary.BigEndian.AppendUint16(b, uint16(len(data))), data...)
}

// appendChunk appends all that the stream of a chunk carries.
func appendChunk(b []byte, token, number uint64, data []byte) []byte {
	b = binary.BigEndian.AppendUint64(append(b, byte(chunkKind), chunkHeader), token)
	return appendSegment(binary.BigEndian.AppendUint64(b, number), data)
}

// writeChunk returns once a connection has taken the chunk, so that a write lasts about as long as its sending.
func (s *stripes) writeChunk(data []byte) error {
	if s.credit == nil {
		s.credit = make(chan struct{}, min(chunksAhead, s.e.cfg.Limits.StreamWindow/chunkMax))
		for range cap(s.credit) {
			s.credit <- struct{}{}
		}
	}
	if err := s.await(s.credit, &s.writeBy); err != nil {
		return err
	}
	chunk := appendChunk(make([]byte, 0, 2+chunkHeader+len(data)), s.token, s.sent, data)
	s.sent++
	taken := make(chan struct{})
	s.unread.Add(1)
	s.link.chunks.Add(1)
	if !s.e.spawn(func() {
		defer s.unread.Done()
		defer s.link.chunks.Add(-1)
		s.e.deliverChunk(s.link, chunk, sync.OnceFunc(func() { close(taken) }))
		s.credit <- struct{}{}
	}) {
		s.unread.Done()
		return ErrClosed
	}
	if _, err := s.stream.Write(appendSegment(nil, nil)); err != nil {
		return err
	}
	return s.await(taken, &s.writeBy)
}

func (s *stripes) Read(b []byte) (int, error) {
	for s.inline == 0 && len(s.chunk) == 0 {
		if err := s.next(); err != nil {
			return 0, err
		}
	}
	if s.inline == 0 {
		n := copy(b, s.chunk)
		s.chunk = s.chunk[n:]
		return n, nil
	}
	n, err := s.stream.Read(b[:min(len(b), s.inline)])
	if s.inline -= n; err == io.EOF && s.inline > 0 {
		err = io.ErrUnexpectedEOF
	}
	return n, err
}

// next takes one step towards more data: it reads a header, or waits for the chunk of a marker.
func (s *stripes) next() (err error) {
	if s.due {
		if s.chunk, err = s.inbox.take(); s.chunk != nil || err != nil {
			s.due = err != nil
			return err
		}
		return s.await(s.inbox.changed, &s.readBy)
	}
	have := len(s.header)
	n, err := io.ReadFull(s.stream, s.header[have:segmentHeader])
	if s.header = s.header[:have+n]; err != nil {
		if have > 0 {
			return noEOF(err)
		}
		return err
	}
	size := int(binary.BigEndian.Uint16(s.header))
	if size > chunkMax {
		return errBadSegment
	}
	s.header, s.inline, s.due = s.header[:0], size, size == 0
	return nil
}

// await receives from ready, unless the stream, its connection or the deadline ends first.
func (s *stripes) await(ready <-chan struct{}, by *deadline) error {
	for {
		var late <-chan time.Time
		if at := by.at.Load(); at != nil && !at.IsZero() {
			late = time.After(time.Until(*at))
		}
		select {
		case <-ready:
			return nil
		case <-by.changed:
		case <-late:
			return os.ErrDeadlineExceeded
		case <-s.closed:
			return net.ErrClosed
		case <-s.link.conn.Context().Done():
			return s.link.cause()
		}
	}
}

// deadline is one that may change while somebody waits for it.
type deadline struct {
	at      atomic.Pointer[time.Time]
	changed chan struct{}
}

func (d *deadline) set(t time.Time) {
	d.at.Store(&t)
	signal(d.changed)
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// recentBytes counts bytes by period.
type recentBytes struct {
	since             time.Time
	current, previous int
}

// add counts n bytes, and returns the larger count of this period and the one before.
func (r *recentBytes) add(n int, period time.Duration, now time.Time) int {
	if age := now.Sub(r.since); age > 3*period {
		*r = recentBytes{since: now}
	} else if age > period {
		*r = recentBytes{since: now, previous: r.current}
	}
	r.current += n
	return max(r.current, r.previous)
}
