package node

import (
	"context"
	"fmt"

	"graticule/catalog"
)

// quarantine has the reconciler close a replica that met an entry it cannot apply. It is called from within Apply.
func (n *Node) quarantine(def catalog.Database, cause error) {
	if _, known := n.stopped.LoadOrStore(def.ID, cause); !known {
		n.log.Error("replica quarantined", "database", def.Name, "error", cause)
	}
	select {
	case n.quarantined <- struct{}{}:
	default:
	}
}

// keepQuarantined closes a stopped replica and tells whether it has to stay closed. Reopening it would load the whole
// store only to meet the same entry, so that waits for an administrator.
func (n *Node) keepQuarantined(def *catalog.Database) bool {
	cause, stopped := n.stopped.Load(def.ID)
	if !stopped {
		return false
	}
	n.closeCopy(def.ID)
	if def.Offline || def.Role(n.id) == "" {
		n.stopped.Delete(def.ID)
		return false
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.unopened[def.ID] = fmt.Sprint(cause)
	return true
}

func (n *Node) opReopenReplica(_ context.Context, req request) (any, error) {
	n.stopped.Delete(req.Database)
	return true, nil
}
