package transport

import (
	"encoding/binary"
	"io"
	"sync"
	"time"

	"github.com/quic-go/quic-go"
)

// inboxes hold the chunks that have arrived for striped streams. A chunk is read off its connection at once, so a slow
// reader holds up no other stream; its sender is held up by the acknowledgement, which waits for the reader.
type inboxes struct {
	mu    sync.Mutex
	byKey map[inboxKey]*inbox
}

type inboxKey struct {
	server string
	token  uint64
}

// inbox holds the chunks of one stream. They may come before the stream's head does, or after the stream was closed.
type inbox struct {
	key     inboxKey
	claimed bool          // its stream has come; guarded by inboxes.mu
	changed chan struct{} // signals a new chunk, or the end
	dropped chan struct{}

	mu     sync.Mutex
	next   uint64 // the number of the chunk that the reader takes next
	chunks map[uint64]*chunk
}

type chunk struct {
	data  []byte
	taken chan struct{}
}

// find returns the inbox of a stream, which it makes if need be. The caller holds mu.
func (all *inboxes) find(key inboxKey) *inbox {
	if all.byKey[key] == nil {
		if all.byKey == nil {
			all.byKey = map[inboxKey]*inbox{}
		}
		all.byKey[key] = &inbox{key: key, changed: make(chan struct{}, 1), dropped: make(chan struct{})}
	}
	return all.byKey[key]
}

func (all *inboxes) claim(key inboxKey) *inbox {
	all.mu.Lock()
	defer all.mu.Unlock()
	in := all.find(key)
	in.claimed = true
	return in
}

func (all *inboxes) drop(in *inbox) {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.dropLocked(in)
}

func (all *inboxes) dropUnclaimed(in *inbox) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if !in.claimed {
		all.dropLocked(in)
	}
}

func (all *inboxes) dropLocked(in *inbox) {
	if all.byKey[in.key] == in {
		delete(all.byKey, in.key)
		close(in.dropped)
		signal(in.changed)
	}
}

// put stores a chunk, unless it is a repetition. It returns nil if the reader has it already, or may not have it yet.
func (all *inboxes) put(key inboxKey, number uint64, data []byte) (*inbox, *chunk) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.byKey[key] == nil && number >= chunksAhead {
		return nil, nil // of a stream that was closed
	}
	in := all.find(key)
	in.mu.Lock()
	defer in.mu.Unlock()
	if number < in.next || number >= in.next+chunksAhead {
		return nil, nil
	}
	if in.chunks[number] == nil {
		if in.chunks == nil {
			in.chunks = map[uint64]*chunk{}
		}
		in.chunks[number] = &chunk{data: data, taken: make(chan struct{})}
		signal(in.changed)
	}
	return in, in.chunks[number]
}

// take returns the next chunk, or nil if it has not arrived.
func (in *inbox) take() ([]byte, error) {
	select {
	case <-in.dropped:
		return nil, &quic.StreamError{ErrorCode: codeNone} // as a read after CancelRead gives
	default:
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	c := in.chunks[in.next]
	if c == nil {
		return nil, nil
	}
	delete(in.chunks, in.next)
	in.next++
	close(c.taken)
	return c.data, nil
}

// receiveChunk serves the stream of a chunk. Ending it tells the sender that the chunk is not needed any more.
func (e *Endpoint) receiveChunk(header []byte, s *stream) {
	s.onClose = nil // a bulk connection outlives its streams
	defer s.Close()
	size := 0
	if len(header) == chunkHeader {
		size = int(binary.BigEndian.Uint16(header[16:]))
	}
	if size == 0 || size > chunkMax {
		s.refuse(codeHead)
		return
	}
	data := make([]byte, size)
	if _, err := io.ReadFull(s, data); err != nil {
		s.refuse(codeAborted)
		return
	}
	key := inboxKey{s.link.server, binary.BigEndian.Uint64(header)}
	in, c := e.inboxes.put(key, binary.BigEndian.Uint64(header[8:]), data)
	if c == nil {
		return
	}
	unclaimed := time.NewTimer(2 * e.cfg.Limits.IdleTimeout) // by then the head has come, or its connection is lost
	defer unclaimed.Stop()
	for {
		select {
		case <-unclaimed.C:
			e.inboxes.dropUnclaimed(in)
			continue
		case <-c.taken:
		case <-in.dropped:
		case <-e.ctx.Done():
		}
		return
	}
}
