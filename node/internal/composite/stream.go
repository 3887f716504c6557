package composite

import (
	"fmt"
	"sync"

	"graticule/cypher/exec"
	"graticule/cypher/fragment"
	"graticule/graph"
	"graticule/node/internal/admission"
	"graticule/node/internal/proxy"
	"graticule/status"
)

// bufferBytes is how far a stream fetches ahead of its reader.
const bufferBytes = 256 << 10

// stream runs one exec.FragmentCall on a goroutine of its own, the pump, and buffers its rows for the statement.
//
// The pump holds the child's turn while it fetches. From another server it fetches all rows with one request, and a full
// buffer holds that server back. If someone else needs the child then, the pump asks the server to pause and takes what
// is under way, so that two results of one constituent cannot block each other.
type stream struct {
	host  *host
	child *child
	call  exec.FragmentCall

	taken      [][]graph.Value // belongs to the reader
	takenBytes int64

	mu      sync.Mutex
	changed sync.Cond
	memory  exec.Account // counts taken and buffer
	buffer  [][]graph.Value
	bytes   int64 // of buffer
	starved bool  // the reader waits
	closed  bool  // the reader has left
	ended   bool  // the pump has
	err     error
}

func (h *host) startStream(c *child, call exec.FragmentCall) *stream {
	s := &stream{host: h, child: c, call: call}
	s.changed.L, s.memory.Pool, s.memory.Limit = &s.mu, h.scope.Memory.Pool, h.scope.Memory.Limit
	params := h.parameters(call.Text, call.Directory)
	if !call.Rows.IsNull() {
		params.Put(fragment.RowsParameter, call.Rows)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.streams == nil {
		c.streams = map[*stream]bool{}
	}
	c.streams[s] = true
	c.pumps.Go(func() { s.end(s.pump(params)) })
	return s
}

func (s *stream) acquire() {
	s.child.acquire()
	s.child.holder.Store(s)
}

func (s *stream) pump(params *graph.Map) (err error) {
	c := s.child
	s.acquire()
	defer func() {
		if r := recover(); r != nil { // as on a connection's goroutine, a fault must not end the server
			err = c.failed(status.New(status.UnknownError, "50N00", "A fault of the server ended this statement: %s.", fmt.Sprint(r)))
		}
		c.release()
	}()
	if s.abandoned() {
		return nil
	}
	limit := s.call.Expected
	rows, err := c.run(s.call.Text, params, limit)
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close(c.ctx) }()
	s.host.ledger.add(c.tx.Snapshot(), false)
	for steps, fetched := (proxy.Steps{}), int64(0); ; limit = -1 {
		if rows.Pause == nil {
			limit = steps.Next(s.call.Expected - fetched)
		}
		more, err := rows.Fetch(c.ctx, limit, func(row []graph.Value) error {
			size := exec.SizeOf(row)
			steps.Add(size)
			fetched++
			return s.add(row, size, rows.Pause)
		})
		if err != nil {
			return c.failed(err)
		}
		if !more {
			sum := rows.Summary()
			s.host.counters.add(sum.Counters)
			s.host.warnings.add(sum.Notifications)
			return nil
		}
		c.release()
		s.awaitDemand(fetched == s.call.Expected)
		if s.acquire(); c.err != nil || s.abandoned() && !s.call.Writes {
			return c.err
		}
	}
}

// add buffers a row. pause is nil if the pump fetches in steps, and then waits between those.
func (s *stream) add(row []graph.Value, size int64, pause func()) error {
	row = s.child.entities.ExportAll(make([]graph.Value, 0, len(row)), row)
	s.mu.Lock()
	defer s.mu.Unlock()
	for pause != nil && s.bytes >= bufferBytes && !s.closed && s.child.waiting.Load() == 0 {
		s.changed.Wait()
	}
	if pause != nil && (s.closed || s.bytes >= bufferBytes) {
		pause()
	}
	if s.closed {
		return nil
	}
	if err := s.memory.Take(size); err != nil {
		return err
	}
	s.buffer, s.bytes = append(s.buffer, row), s.bytes+size
	if s.starved {
		s.starved = false
		s.changed.Broadcast()
	}
	return nil
}

// awaitDemand waits until there is room or, if the reader should have enough, until it asks for more.
func (s *stream) awaitDemand(enough bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for !s.closed && (s.bytes >= bufferBytes || enough && !s.starved) {
		s.changed.Wait()
	}
}

func (s *stream) abandoned() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.closed
}

func (s *stream) wake() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.changed.Broadcast()
}

func (s *stream) end(err error) {
	s.child.mu.Lock()
	delete(s.child.streams, s)
	s.child.mu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended, s.err = true, err
	s.changed.Broadcast()
}

// Next implements exec.FragmentRows.
func (s *stream) Next() ([]graph.Value, error) {
	if len(s.taken) == 0 {
		if err := s.take(); len(s.taken) == 0 {
			return nil, err
		}
	}
	row := s.taken[0]
	s.taken = s.taken[1:]
	return row, nil
}

// take waits for rows and takes all there are. The error is that which follows them.
func (s *stream) take() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if ticket, ok := s.host.statement.Scheduler.(*admission.Ticket); ok && len(s.buffer) == 0 && !s.ended {
		ticket.Pause() // the fragment may need the slot of the outer scope
	}
	for len(s.buffer) == 0 && !s.ended && !s.closed {
		s.starved = true
		s.changed.Broadcast()
		s.changed.Wait()
	}
	if s.closed {
		return status.Ended(status.Terminated, "The transaction has ended.")
	}
	s.memory.Give(s.takenBytes)
	s.taken, s.takenBytes, s.buffer, s.bytes = s.buffer, s.bytes, nil, 0
	s.changed.Broadcast()
	return s.err
}

// Close implements exec.FragmentRows. It does not wait for the pump.
func (s *stream) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed, s.buffer = true, nil
	s.memory.Close()
	s.changed.Broadcast()
}
