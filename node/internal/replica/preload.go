package replica

import (
	"context"
	"net"
	"slices"

	"graticule/catalog"
	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/region"
	"graticule/replication"
	"graticule/transport"
)

// Raft loads a new primary from the leader, wherever that is. If its own region has the data, the replica first loads
// over a feed from there, and is then reopened as a primary like a promoted secondary. Whatever goes wrong, it is
// reopened all the same and the leader sends what is missing.
const (
	rolePreloading  = "preloading"
	preloadAttempts = 3
)

// shouldPreload reports whether a primary with an empty store should begin with a feed.
func (n *Set) shouldPreload(ctx context.Context, def *catalog.Database) bool {
	if n.FormatLevel() < replication.Level2 || slices.Contains(def.Founders, n.ID) || n.Logs.Holds(def.ID) {
		return false
	}
	_, found := n.preloadSource(ctx, def)
	return found
}

// preloadSource returns a server of this region that can feed an empty replica, unless the leader is here too. All are
// asked, because the catalog no longer lists a primary that is being replaced.
func (n *Set) preloadSource(ctx context.Context, def *catalog.Database) (source region.Member, found bool) {
	topology := n.Members.Topology()
	for _, m := range topology.Alive() {
		if m.ID == n.ID || m.Region != n.Config.Region {
			continue
		}
		ask := func(op string, payload []byte, answer any) bool {
			ctx, cancel := context.WithTimeout(ctx, leadsTimeout)
			defer cancel()
			return n.Peers.Call(ctx, m.ID, peer.Request{Op: op, Database: def.ID, Payload: payload}, answer) == nil
		}
		var leader string
		var relay relayState
		var statuses map[string]Status
		switch {
		case !ask("leader", nil, &leader):
		case leader != "":
			if l, _ := topology.Member(leader); l.Region == n.Config.Region {
				return region.Member{}, false
			}
			if ask("status", nil, &statuses) && statuses[def.ID].Applied > 0 && !statuses[def.ID].Copying.Active {
				return m, true
			}
		case !found && ask("relay", []byte("0"), &relay) && relay == relayReady:
			source, found = m, true
		}
	}
	return source, found
}

// preload runs the feed until the replica has loaded or has no source left. The reconciler then reopens it.
func (d *Replica) preload(ctx context.Context) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	attempts := 0
	d.Feed.Dial = func(ctx context.Context) (net.Conn, error) {
		source, found := d.n.preloadSource(ctx, &d.Def)
		if attempts++; !found || attempts > preloadAttempts {
			stop()
			return nil, failure.ErrNoAnswer
		}
		d.n.Log.Info("a new primary loads from its region", "database", d.Def.Name, "server", source.Name)
		ctx, cancel := context.WithTimeout(ctx, peer.CallTimeout)
		defer cancel()
		return d.n.Network.DialDedicated(ctx, source.Cluster, source.ID, transport.Feed, []byte(d.Def.ID))
	}
	d.wg.Go(func() {
		for local.Sleep(ctx, relayCheck) {
			if d.Store.Applied().Index > 0 && !d.Feed.Copying().Active {
				stop()
			}
		}
	})
	d.Feed.Run(ctx)
	d.preloaded.Store(true)
	select {
	case d.n.preloaded <- struct{}{}:
	default: // a signal is pending
	}
}

// statusAt returns what another server reports of its replica; zero if it has none or does not answer.
func (d *Replica) statusAt(ctx context.Context, server string) Status {
	ctx, cancel := context.WithTimeout(ctx, local.StatusTimeout+d.n.Peers.WorstRTT())
	defer cancel()
	var all map[string]Status
	if d.n.Peers.Call(ctx, server, peer.Request{Op: "status"}, &all) != nil {
		return Status{}
	}
	return all[d.Def.ID]
}
