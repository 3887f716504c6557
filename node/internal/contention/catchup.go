package contention

import (
	"context"
	"time"

	"graticule/commit"
)

// catchUpTimeout is how long a reservation delays others while its replica catches up for the first time.
const catchUpTimeout = time.Second

// Remote is one reservation at a leader on another server, and the local replica.
type Remote struct {
	Reserve     func(context.Context) (commit.Grant, error)
	Release     func(context.Context)
	WaitApplied func(ctx context.Context, index uint64) error
}

// ReserveCaughtUp reserves, and waits until the replica has reached the grant's index. A replica that lags gives the
// reservation up and asks again once it has caught up. It does so only once, or a run of large commits could starve it.
func ReserveCaughtUp(ctx context.Context, r Remote) (commit.Grant, error) {
	grant, err := r.Reserve(ctx)
	if err != nil {
		return grant, err
	}
	brief, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	if err := r.WaitApplied(brief, grant.Index); err == nil || brief.Err() == nil || ctx.Err() != nil {
		return grant, err
	}
	r.Release(ctx)
	if err = r.WaitApplied(ctx, grant.Index); err == nil {
		grant, err = r.Reserve(ctx)
	}
	if err != nil {
		return grant, err
	}
	return grant, r.WaitApplied(ctx, grant.Index)
}
