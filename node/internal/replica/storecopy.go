package replica

import (
	"context"
	"time"

	"graticule/node/internal/local"
	"graticule/replication"
	"graticule/status"
)

const (
	// storeCopyWait is how long a transaction waits for a store copy. Small ones end within it; for others the client is
	// better off at another server.
	storeCopyWait = 3 * time.Second
	storeCopyPoll = 10 * time.Millisecond
)

// Copying reports the store copy that this replica is loading, if any.
func (d *Replica) Copying() replication.CopyProgress {
	if d.Group != nil {
		return d.Group.Copying()
	}
	p := d.Feed.Copying()
	if !p.Active && d.role == rolePreloading && d.Store.Applied().Index > 0 { // it is about to be reopened
		return replication.CopyProgress{Active: true, Percent: 100}
	}
	return p
}

// loaded reports whether this replica has a state to serve reads from.
func (d *Replica) loaded() bool { return d.Store.Applied().Index > 0 && !d.Copying().Active }

// AwaitLoaded refuses a transaction on a replica that is still loading. One that waits for its database's first state
// has as long as for a bookmark.
func (d *Replica) AwaitLoaded(ctx context.Context) error {
	if d.Withheld() {
		return d.withheldError()
	}
	if d.loaded() {
		return nil
	}
	for began := time.Now(); !d.loaded(); {
		p, waited := d.Copying(), time.Since(began)
		if p.Active && waited > storeCopyWait || waited > d.n.Dynamic().BookmarkTimeout || d.Life.Err() != nil {
			return status.New(status.DatabaseUnavailable, "08N09",
				"Database '%s' is unavailable on this server: store copying, %v. Use another server, or try again later.",
				d.Def.Name, p)
		}
		if !local.Sleep(ctx, storeCopyPoll) {
			return context.Cause(ctx)
		}
	}
	return nil
}
