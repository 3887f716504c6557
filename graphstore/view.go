package graphstore

import "graticule/graph"

// Snapshot returns a value that is equal for transactions that read the same state, or nil if this one may write.
func (tx *Tx) Snapshot() any {
	if tx.cfg.Write {
		return nil
	}
	return tx.state
}

// NodeCreated reports whether this transaction created the node.
func (tx *Tx) NodeCreated(id graph.NodeID) bool { return tx.createdNodes.has(id) }

// RelCreated reports whether this transaction created the relationship.
func (tx *Tx) RelCreated(id graph.RelID) bool { return tx.createdRels.has(id) }
