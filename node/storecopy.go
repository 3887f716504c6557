package node

import (
	"context"
	"time"

	"graticule/replication"
	"graticule/status"
)

const (
	// storeCopyWait is how long a transaction waits for a store copy. Small ones end within it; for others the client is
	// better off at another server.
	storeCopyWait = 3 * time.Second
	storeCopyPoll = 10 * time.Millisecond
)

// copying reports the store copy that this replica is loading, if any.
func (d *database) copying() replication.CopyProgress {
	if d.group != nil {
		return d.group.Copying()
	}
	return d.feed.Copying()
}

// loaded reports whether this replica has a state to serve reads from.
func (d *database) loaded() bool { return d.store.Applied().Index > 0 && !d.copying().Active }

// awaitLoaded refuses a transaction on a replica that is still loading. One that waits for its database's first state
// has as long as for a bookmark.
func (d *database) awaitLoaded(ctx context.Context) error {
	if d.loaded() {
		return nil
	}
	for began := time.Now(); !d.loaded(); {
		p, waited := d.copying(), time.Since(began)
		if p.Active && waited > storeCopyWait || waited > d.n.now().BookmarkTimeout || d.life.Err() != nil {
			return status.New(status.DatabaseUnavailable, "08N09",
				"Database '%s' is unavailable on this server: store copying, %v. Use another server, or try again later.",
				d.def.Name, p)
		}
		if !sleep(ctx, storeCopyPoll) {
			return context.Cause(ctx)
		}
	}
	return nil
}
