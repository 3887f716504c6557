package proxy

import (
	"context"
	"net"
	"sync"

	"graticule/status"
)

// streamsMax bounds the open transactions of one gateway to half the streams of a connection. Raft and commits need
// the rest.
const streamsMax = 2048

// Streams tracks the streams that an executor serves. The zero value refuses transactions until Start.
type Streams struct {
	mu        sync.Mutex
	accepting bool
	byGateway map[string]int
	life      context.Context
	end       context.CancelFunc
	running   sync.WaitGroup
}

// Start begins to accept transactions.
func (s *Streams) Start() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.accepting, s.byGateway = true, map[string]int{}
	s.life, s.end = context.WithCancel(context.Background())
}

// Drain refuses new transactions, lets open ones finish until ctx ends, and rolls back the rest. It follows Start.
func (s *Streams) Drain(ctx context.Context) {
	s.mu.Lock()
	s.accepting = false
	s.mu.Unlock()
	defer s.end()
	defer context.AfterFunc(ctx, s.end)()
	s.running.Wait()
}

// Serve is the package's Serve with admission control.
func (s *Streams) Serve(ctx context.Context, gateway string, conn net.Conn, backend Backend) error {
	if err := s.admit(gateway); err != nil {
		backend.Accept = func(context.Context, *Request) (Accepted, error) { return Accepted{}, err }
		return Serve(ctx, conn, backend)
	}
	defer s.leave(gateway)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.life, cancel)()
	return Serve(ctx, conn, backend)
}

func (s *Streams) admit(gateway string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case !s.accepting:
		return status.New(status.DatabaseUnavailable, "08N09",
			"The server that hosts the database is starting or stopping. Run the transaction again.")
	case s.byGateway[gateway] >= streamsMax:
		return status.New(status.DatabaseUnavailable, "08N09",
			"At most %d transactions can be routed from one server to another at a time. Try again later.", streamsMax)
	}
	s.byGateway[gateway]++
	s.running.Add(1)
	return nil
}

func (s *Streams) leave(gateway string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byGateway[gateway]--; s.byGateway[gateway] == 0 {
		delete(s.byGateway, gateway)
	}
	s.running.Done()
}
