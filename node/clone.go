package node

import (
	"context"
	"errors"
	"fmt"
	"os"

	"graticule/catalog"
	"graticule/node/internal/local"
)

// isNewClone reports whether the data folder is a copy that has yet to become a cluster of its own.
func (n *Node) isNewClone() bool {
	state, _ := n.local.Catalog.State()
	return state.ClusterAs(n.cfg.CloneName) != state.Cluster
}

// forgetOriginal removes the addresses that gossip remembers, if they may be those of the cluster that this folder was
// copied from. A server at a new address may be such a copy, and finds its own cluster by its seeds.
func (n *Node) forgetOriginal() (func(), error) {
	state, _ := n.local.Catalog.State()
	if state.CloneName != "" && n.cfg.CloneName == "" {
		return nil, fmt.Errorf("this folder belongs to a clone: set dbms.cluster.clone_name=%s", state.CloneName)
	}
	self := state.Servers[n.local.ID]
	moved := self != nil && self.Cluster != n.cfg.Cluster.Advertised && len(n.cfg.Seeds) > 0
	if !moved && !n.isNewClone() {
		return nil, nil
	}
	if n.isNewClone() { // its folders may have been copied at different times
		n.local.Generations.Reset()
	}
	n.local.Log.Info("the cluster is looked for at dbms.cluster.endpoints only", "clone", n.isNewClone(), "moved", moved)
	if err := os.Remove(n.local.Path("gossip")); err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("remove the remembered addresses: %w", err)
	}
	return nil, nil
}

// renameClone records the id of a clone in its catalog.
func (n *Node) renameClone(ctx context.Context) {
	if n.cfg.CloneName == "" {
		return
	}
	for told := ""; local.Sleep(ctx, local.LookAgain); {
		if !n.local.Ready.Load() {
			continue
		}
		if !n.isNewClone() {
			return
		}
		err := n.system.Change(ctx, catalog.Command{Clone: n.cfg.CloneName})
		if err != nil && err.Error() != told && ctx.Err() == nil {
			told = err.Error()
			n.local.Log.Warn("the clone's id is not recorded yet", "error", err)
		}
	}
}
