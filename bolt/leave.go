package bolt

import (
	"context"
	"math/rand/v2"
	"time"

	"graticule/status"
)

const (
	// leaveTime is over how long a server that stops sends its clients away.
	leaveTime = time.Second
	// inUse is how long ago the last message of a connection may be that is in use.
	inUse = time.Second
)

// Leave sends the clients to other servers, before Close. Each connection has its
// transactions refused from a moment of its own on: a driver takes all its connections
// from a server at the first refusal, and has that one transaction wait for a second.
// Were all refused at once, nobody would write meanwhile. Unless a connection is in use
// Leave returns at once.
func (s *Server) Leave(ctx context.Context) {
	now := time.Now()
	s.mu.Lock()
	s.left = now.Add(leaveTime)
	var used []*conn
	for c := range s.conns {
		c.leaveBy(s.left)
		if c.used(now) {
			used = append(used, c)
		}
	}
	s.mu.Unlock()
	for i, c := range used {
		moment := now.Add(leaveTime * time.Duration(i) / time.Duration(len(used)))
		c.leaves.Store(&moment)
	}
	if len(used) == 0 {
		return
	}
	wait := time.NewTimer(leaveTime)
	defer wait.Stop()
	select {
	case <-wait.C:
	case <-ctx.Done():
	}
}

// used tells whether the connection is in use.
func (c *conn) used(now time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.usedLocked(now)
}

func (c *conn) usedLocked(now time.Time) bool { return c.working || now.Sub(c.since) < inUse }

// leaveBy gives the connection any moment until end to leave, if the server does.
func (c *conn) leaveBy(end time.Time) {
	if left := time.Until(end); left > 0 {
		moment := end.Add(-rand.N(left))
		c.leaves.Store(&moment)
	}
}

// stay refuses a transaction that would begin after the connection's moment to leave.
func (c *conn) stay() error {
	if moment := c.leaves.Load(); moment == nil || time.Now().Before(*moment) {
		return c.dismissal()
	}
	return status.New(status.DatabaseUnavailable, "08N09", "This server is stopping. Nothing was done; run the transaction again, on another server.")
}

// retire asks the connection to end once nothing runs on it. A transaction that its
// client is busy with may come to its end.
func (c *conn) retire() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if now := time.Now(); c.idle || !c.usedLocked(now) {
		_ = c.net.SetReadDeadline(now)
	}
	c.retired = true
}

// outside tells whether the connection is outside of a transaction, where it may end.
func (c *conn) outside() bool {
	return c.state != stateStreaming && c.state != stateTxReady && c.state != stateTxStreaming
}
