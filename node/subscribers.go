package node

import (
	"context"
	"time"

	"graticule/node/internal/local"
	"graticule/transport"
)

// placementLag is how long a refusal waits for the catalog: a subscriber may learn of its role before its source.
const placementLag = time.Second

// mayFeed decides by the source's catalog, since the subscriber's may be older than its removal. The region is the one
// that the subscriber announces now, which the catalog learns later.
func (n *Node) mayFeed(server, database string) bool {
	state, _ := n.local.Catalog.State()
	def := state.ByID(database)
	if def.Role(server) == "" {
		return false
	}
	m, known := n.local.Members.Topology().Member(server)
	return known && def.Policy.Allows(m.Region) || len(def.Policy.AllowedRegions) == 0
}

// awaitMayFeed waits until mayFeed gives the wanted answer, and reports whether it did before ctx ended.
func (n *Node) awaitMayFeed(ctx context.Context, server, database string, want bool) bool {
	for {
		_, placed := n.local.Catalog.State()
		moved := n.local.Members.Topology().Changed()
		if n.mayFeed(server, database) == want {
			return true
		}
		select {
		case <-placed:
		case <-moved:
		case <-ctx.Done():
			return false
		}
	}
}

// whilePlaced serves the feed of a user database only to a subscriber that may hold it, and for as long as it may.
func (n *Node) whilePlaced(serve transport.Handler) transport.Handler {
	return func(ctx context.Context, header []byte, c transport.Conn) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		if database := string(header); database != local.SystemGroup {
			soon, stop := context.WithTimeout(ctx, placementLag)
			defer stop()
			if !n.awaitMayFeed(soon, c.Peer(), database, true) {
				n.local.Log.Debug("refused a feed to a server without a replica", "database", database, "server", c.Peer())
				c.Reset()
				_ = c.Close()
				return
			}
			go func() {
				n.awaitMayFeed(ctx, c.Peer(), database, false)
				cancel()
			}()
		}
		serve(ctx, header, c)
	}
}
