package rejoin

import (
	"context"
	"errors"
	"sync"
	"time"
)

const (
	// Patience bounds the wait for servers that do not answer. They may be gone for good, and databases that have a
	// quorum must then go on without them.
	Patience = 4 * time.Second
	// interval is the pause before a server that was not reached is asked again.
	interval = 20 * time.Millisecond
)

// ErrRefused means that a server was reached and cannot say: it is of an earlier release, or does not know this one.
var ErrRefused = errors.New("the server does not name dropped databases")

// Answer is what a server knows about the databases of the asking one.
type Answer struct {
	Dropped []string `json:"dropped,omitempty"` // ids
	Current bool     `json:"current,omitempty"` // its catalog is that of a leader of system, so no other knows more
}

// Server is what a Check needs from the server it belongs to.
type Server interface {
	// Peers returns the ids of the other servers in the local catalog.
	Peers() []string
	// Current reports whether the local catalog is that of a leader of system.
	Current() bool
	// Ask asks a peer about the databases that are stored here.
	Ask(ctx context.Context, peer string) (Answer, error)
}

// Check is the comparison of one start.
type Check struct {
	done    chan struct{}
	dropped sync.Map // ids
}

// New returns a check that holds commits back until it has run.
func New() *Check { return &Check{done: make(chan struct{})} }

// Allows waits for the check, and reports whether a database may commit.
func (c *Check) Allows(ctx context.Context, database string) bool {
	select {
	case <-c.done: // first, because asking a context for its channel may allocate
	default:
		select {
		case <-c.done:
		case <-ctx.Done():
			return false
		}
	}
	_, gone := c.dropped.Load(database)
	return !gone
}

// Run asks until one catalog is known to be current, all peers have answered, or Patience has passed.
func (c *Check) Run(ctx context.Context, server Server) {
	ctx, finish := context.WithTimeout(ctx, Patience)
	defer finish()
	var asking sync.WaitGroup
	for _, peer := range server.Peers() {
		asking.Go(func() {
			if c.ask(ctx, server, peer) {
				finish()
			}
		})
	}
	go func() {
		asking.Wait()
		finish()
	}()
	for !server.Current() && pause(ctx) {
	}
	close(c.done)
	finish()
	asking.Wait()
}

// ask repeats the question until the peer answers, and reports whether that answer settles the check.
func (c *Check) ask(ctx context.Context, server Server, peer string) bool {
	for {
		answer, err := server.Ask(ctx, peer)
		if err == nil {
			for _, id := range answer.Dropped {
				c.dropped.Store(id, nil)
			}
			return answer.Current
		}
		if errors.Is(err, ErrRefused) || !pause(ctx) {
			return false
		}
	}
}

func pause(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(interval):
		return true
	}
}
