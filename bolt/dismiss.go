package bolt

import (
	"context"
	"maps"
	"slices"
	"time"

	"graticule/status"
)

const dismissPoll = 20 * time.Millisecond

// errDismissed reaches drivers marked as idempotent, which lets them repeat even an auto-commit statement.
var errDismissed = status.New(status.DatabaseUnavailable, "08N09",
	"This server is stopping. Nothing was done; run the transaction again.")

// Dismiss moves clients that came through a load balancer, which must have stopped sending connections here. Each
// connection refuses one transaction and closes. Their turns are spread over a window, so that a driver's single retry
// does not meet a second refusal on another of its pooled connections. Dismiss returns when all have closed or ctx ends.
func (s *Server) Dismiss(ctx context.Context, window time.Duration) {
	s.mu.Lock()
	conns := slices.Collect(maps.Keys(s.conns))
	s.mu.Unlock()
	now := time.Now()
	for i, c := range conns {
		turn := now.Add(window * time.Duration(i) / time.Duration(len(conns)))
		c.dismissed.Store(&turn)
	}
	for {
		s.mu.Lock()
		conns = slices.DeleteFunc(conns, func(c *conn) bool { _, open := s.conns[c]; return !open })
		s.mu.Unlock()
		if len(conns) == 0 {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(dismissPoll):
		}
	}
}

// dismissal returns errDismissed once it is the connection's turn.
func (c *conn) dismissal() error {
	if turn := c.dismissed.Load(); turn == nil || time.Now().Before(*turn) {
		return nil
	}
	c.retire()
	return errDismissed
}

// leaveIfEvicted closes a connection, after its answer, that found no leader on a server which the load balancer has
// taken out. Behind one address a driver would otherwise retry on this same connection for as long as the fault lasts.
func (c *conn) leaveIfEvicted() {
	if evicted := c.server.cfg.Evicted; evicted != nil && evicted() {
		c.retire()
	}
}
