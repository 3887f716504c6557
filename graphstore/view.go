package graphstore

import (
	"slices"

	"github.com/cespare/xxhash/v2"

	"graticule/graph"
	"graticule/graphstore/fulltext"
)

// Snapshot is a committed state of the graph. It can be compared, and holds the space of its pages while it is kept.
type Snapshot struct{ state *state }

// Precedes reports whether o follows from s by commits, with no restore in between.
func (s Snapshot) Precedes(o Snapshot) bool {
	return s.state.file == o.state.file && s.state.position.Index < o.state.position.Index
}

// Snapshot returns the state that the transaction began with.
func (tx *Tx) Snapshot() Snapshot { return Snapshot{tx.base} }

// ReadOnly reports whether the transaction cannot write.
func (tx *Tx) ReadOnly() bool { return !tx.cfg.Write }

// At returns a read-only transaction on another snapshot, which ends with this one. It returns nil if the store was
// restored or opened again between the two.
func (tx *Tx) At(s Snapshot) *Tx {
	if s.state.file != tx.base.file {
		return nil
	}
	return &Tx{store: tx.store, ctx: tx.ctx, base: s.state, state: s.state}
}

// Diff returns the nodes and the relationships that differ from those in a result of At, unless they exceed limit.
func (tx *Tx) Diff(other *Tx, limit int) (nodes []graph.NodeID, rels []graph.RelID, ok bool) {
	if nodes, ok = diffRows[graph.NodeID](&tx.state.nodes, &other.state.nodes, limit); ok {
		rels, ok = diffRows[graph.RelID](&tx.state.rels, &other.state.rels, limit-len(nodes))
	}
	return nodes, rels, ok
}

func diffRows[ID ~uint64](a, b *rowTable, limit int) (ids []ID, ok bool) {
	collect := func(id uint64) bool {
		ids = append(ids, ID(id))
		return len(ids) <= limit
	}
	a.Diff(&b.Table)(collect)
	a.long.Diff(&b.long)(collect)
	if len(ids) > limit {
		return nil, false
	}
	slices.Sort(ids)
	return slices.Compact(ids), true
}

// DependOnLabel makes the commit conflict with any change of which nodes have a label, as if they had been scanned.
func (tx *Tx) DependOnLabel(name string) { tx.readUnknown(fpLabel, xxhash.Sum64String(name)) }

// DependOnKey makes the commit conflict with any change of a property, on whichever node or relationship.
func (tx *Tx) DependOnKey(name string) {
	tx.readUnknown(fpKey, noLabel, xxhash.Sum64String(name))
	tx.readUnknown(fpKey, anyOf, xxhash.Sum64String(name))
}

// TextIndex returns a full-text index for reading its statistics, or nil unless it is online in this transaction.
func (tx *Tx) TextIndex(id graph.IndexID) *fulltext.Index {
	if x := tx.state.indexes[id]; x != nil {
		if t, ok := x.body.(*textSet); ok {
			return t.x
		}
	}
	return nil
}

// NodeCreated reports whether this transaction created the node.
func (tx *Tx) NodeCreated(id graph.NodeID) bool { return tx.createdNodes.has(id) }

// RelCreated reports whether this transaction created the relationship.
func (tx *Tx) RelCreated(id graph.RelID) bool { return tx.createdRels.has(id) }
