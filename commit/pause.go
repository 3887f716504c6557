package commit

import (
	"context"
	"time"
)

// Pause has commits refused with ErrNotLeader for a time, and waits until those that were admitted have their outcome.
// Zero ends a pause.
func (d *Door) Pause(ctx context.Context, lease time.Duration) error {
	d.mu.Lock()
	d.pausedUntil = d.now().Add(lease)
	proposed := d.lastProposal
	d.mu.Unlock()
	if proposed == nil || lease <= 0 {
		return nil
	}
	select {
	case <-proposed:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
