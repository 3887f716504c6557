package replica

import (
	"context"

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

func (n *Set) opReopenReplica(_ context.Context, req peer.Request) (any, error) {
	n.stopped.Delete(req.Database)
	if n.isDiverged(req.Database) { // it stops again unless the others have come to its side
		return true, n.unmarkDiverged(req.Database)
	}
	return true, nil
}
