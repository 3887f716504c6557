package admin

import (
	"context"
	"slices"
	"sync"
	"time"

	"graticule/catalog"
	"graticule/node/internal/local"
)

// replacedTimeout bounds the wait for a server that is silent and not yet known to be down.
const replacedTimeout = 2 * time.Second

// announceReplaced waits until the live servers know of a database that the change at index has replaced. Until then
// they would take a write that follows the command to the old database, and delete it with that.
func (d *Draft) announceReplaced(ctx context.Context, n *Service, index uint64) {
	replaced := func(old *catalog.Database) bool {
		now := d.state.Find(old.Name)
		return now != nil && now.ID != old.ID
	}
	if len(d.state.Dropped) == len(d.before.Dropped) || !slices.ContainsFunc(d.before.Sorted(), replaced) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, replacedTimeout)
	defer cancel()
	var asked sync.WaitGroup
	for id := range d.state.Servers {
		asked.Go(func() {
			for n.lacks(ctx, id, index) && local.Sleep(ctx, spreadPause) {
			}
		})
	}
	asked.Wait()
}
