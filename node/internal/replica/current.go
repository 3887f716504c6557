package replica

import (
	"context"
	"time"

	"graticule/commit"
	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/node/internal/observe"
	"graticule/node/internal/peer"
)

// Current waits until this copy has all that was committed before the call.
func (d *Replica) Current(ctx context.Context) (err error) {
	ctx, w := observe.StartWait(ctx, d.n.Traces, observe.ForLeader)
	defer func() { w.End(err) }()
	for began := time.Now(); ; d.forgetLeader() {
		index, err := d.askCurrent(ctx)
		if err == nil {
			return d.waitApplied(ctx, index)
		}
		if d.Life.Err() != nil {
			return failure.ErrReplicaClosed
		}
		if d.hopeless(ctx, began) {
			return failure.ErrNoLeader
		}
		if !local.Sleep(ctx, 50*time.Millisecond) {
			return context.Cause(ctx)
		}
	}
}

// waitApplied is Set.WaitApplied that ends when the replica is closed, after which it applies nothing.
func (d *Replica) waitApplied(ctx context.Context, index uint64) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(d.Life, func() { cancel(failure.ErrReplicaClosed) })()
	return d.n.WaitApplied(ctx, d.Store, index)
}

func (d *Replica) askCurrent(ctx context.Context) (index uint64, err error) {
	if d.LeadsHere() {
		return d.currentHere(ctx)
	}
	err = d.callLeader(ctx, peer.Request{Op: "current", Database: d.Def.ID}, &index)
	return index, err
}

// currentHere gives the index of the last change that was committed when the call
// began, as this leader knows it, and confirms that it leads.
func (d *Replica) currentHere(ctx context.Context) (uint64, error) {
	if !d.LeadsHere() {
		return 0, commit.ErrNotLeader
	}
	if err := d.Group.Linearize(ctx); err != nil {
		return 0, err
	}
	return d.Store.Changed(), nil
}
