package replica

import (
	"context"
	"fmt"

	"graticule/catalog"
	"graticule/node/internal/peer"
)

// quarantine has the reconciler close a replica that met an entry it cannot apply. It is called from within Apply.
func (n *Set) quarantine(def catalog.Database, cause error) {
	if _, known := n.stopped.LoadOrStore(def.ID, cause); !known {
		n.Log.Error("replica quarantined", "database", def.Name, "error", cause)
	}
	select {
	case n.quarantined <- struct{}{}:
	default:
	}
}

// keepQuarantined closes a stopped replica and tells whether it has to stay closed. Reopening it would load the whole
// store only to meet the same entry, so that waits for an administrator.
func (n *Set) keepQuarantined(def *catalog.Database) bool {
	cause, stopped := n.stopped.Load(def.ID)
	if !stopped {
		return false
	}
	n.closeCopy(def.ID)
	if def.Offline || def.Role(n.ID) == "" {
		n.stopped.Delete(def.ID)
		return false
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.unopened[def.ID] = fmt.Sprint(cause)
	return true
}

func (n *Set) opReopenReplica(_ context.Context, req peer.Request) (any, error) {
	n.stopped.Delete(req.Database)
	return true, nil
}
