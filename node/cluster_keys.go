package node

import (
	"context"
	"os"
	"slices"
	"sync"
	"sync/atomic"

	"graticule/node/internal/clusterkey"
	"graticule/node/internal/peer"
	"graticule/replication"
)

// openKeys chooses the keys of the cluster port, unless it has certificates from files.
func (n *Node) openKeys() error {
	if n.cfg.Identity.Certificate != "" {
		return nil
	}
	_, err := os.Stat(n.local.Path("membership.json"))
	cfg := clusterkey.Config{
		File: n.local.Path("cluster-key"), Secret: n.cfg.Secret, AcceptedSecret: n.cfg.AcceptedSecret,
		Existing: err == nil || n.cfg.MaxFormatLevel == 1, // servers of level 1 know only the built-in key
		Seeds:    n.cfg.Seeds, Host: n.local.Host, Logger: n.local.Log,
	}
	if !n.cfg.NoAuth && n.cfg.Password != "neo4j" {
		cfg.Password = n.cfg.Password
	}
	n.keys, err = clusterkey.Open(cfg)
	return err
}

// attachKeys lets the keys consult the catalog and gossip, which are open now.
func (n *Node) attachKeys() {
	if n.keys != nil {
		n.keys.Attach(clusterkey.Cluster{
			Addresses: n.memberAddresses,
			Upgraded:  func() bool { return n.local.FormatLevel() >= replication.Level2 },
		})
	}
}

// memberAddresses returns the cluster addresses of the registered servers, and of those another server has admitted.
func (n *Node) memberAddresses() []string {
	state, _ := n.local.Catalog.State()
	var out []string
	for _, s := range state.Servers {
		out = append(out, s.Cluster)
	}
	for _, m := range n.local.Members.Topology().Alive() {
		if !slices.Contains(state.DroppedServers, m.ID) && !slices.Contains(out, m.Cluster) {
			out = append(out, m.Cluster)
		}
	}
	return out
}

// settleKeys has a server that has just joined accept the built-in key only if the cluster does.
func (n *Node) settleKeys(ctx context.Context) error {
	if n.keys == nil || !n.keys.Undecided() {
		return nil
	}
	var used atomic.Bool
	var wg sync.WaitGroup
	for _, m := range n.local.Members.Topology().Alive() {
		wg.Go(func() { // an older server does not know the operation, but dialing it has decided the matter
			var yes bool
			if m.ID != n.local.ID && n.peers.Call(ctx, m.ID, peer.Request{Op: "built-in-key"}, &yes) == nil && yes {
				used.Store(true)
			}
		})
	}
	wg.Wait()
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return n.keys.Decide(used.Load())
}

func (n *Node) opAcceptsBuiltInKey(context.Context, peer.Request) (any, error) {
	return n.keys != nil && n.keys.AcceptsBuiltIn(), nil
}
