package local

import (
	"context"
	"time"
)

// OwnPatience is how long the answer to a commit waits for this copy to have it.
const OwnPatience = 10 * time.Second

// LookAgain is how often a server looks whether copies that are to leave may go.
const LookAgain = time.Second

// ElectionPatience is how long a routing table waits for a leader to be elected.
const ElectionPatience = 8 * time.Second

// StatusTimeout is how long SHOW waits for another server.
const StatusTimeout = time.Second

// Sleep waits, and tells whether ctx still lives.
func Sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-t.C:
		return true
	}
}

// DutyInterval is how often the leader of the system database looks whether
// something is to be done that no change of the catalog would tell it.
const DutyInterval = 100 * time.Millisecond

// DefaultPatience is how long the default database waits for all the servers of
// its topology; then it takes what is there, and self-healing adds the rest.
const DefaultPatience = 8 * time.Second
