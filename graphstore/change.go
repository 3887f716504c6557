package graphstore

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
)

// EndOfCommit is the sequence number of the position behind all changes of a commit.
const EndOfCommit = math.MaxUint32

// ChangePosition is a place in the stream of changes. The same place has the same position on every replica.
type ChangePosition struct {
	Index uint64 // of the commit in the log
	Seq   uint32 // of a change within the commit, from 0
	Time  int64  // of the commit in Unix nanoseconds; it tells apart the histories of a cluster and of its clone
}

// Before reports whether p precedes q.
func (p ChangePosition) Before(q ChangePosition) bool {
	return cmp.Or(cmp.Compare(p.Index, q.Index), cmp.Compare(p.Seq, q.Seq)) < 0
}

func (p ChangePosition) append(dst []byte) []byte {
	return binary.AppendVarint(binary.AppendUvarint(binary.AppendUvarint(dst, p.Index), uint64(p.Seq)), p.Time)
}

func (r *reader) changePosition() ChangePosition {
	return ChangePosition{Index: r.uvarint(), Seq: uint32(r.uvarint()), Time: r.varint()}
}

// Change is the net effect of one commit on one node or relationship.
type Change struct {
	Relationship bool
	ID           uint64
	// Before is nil for a creation, and After for a deletion. An update in CaptureDiff has all labels in both, and only
	// the properties that differ.
	Before, After *EntityState
	Keys          []EntityKey // as they were before, unless it is a creation

	// Of a relationship. The ends are as after the commit, unless it is a deletion.
	Type       string
	Start, End Endpoint
}

// EntityState is a node or relationship on one side of a Change.
type EntityState struct {
	Labels     []string
	Properties *graph.Map
}

// EntityKey holds the values that identify an entity under one key constraint.
type EntityKey struct {
	Label  string // or type
	Values *graph.Map
}

// Endpoint is a node at an end of a changed relationship.
type Endpoint struct {
	ID     graph.NodeID
	Labels []string
	Keys   []EntityKey
}

type entityRows struct{ nodes, rels rowTable }

// A delta is two versions of the graph, and at least the ids in which they differ.
type delta struct {
	before, after entityRows
	nodes         idList[graph.NodeID]
	rels          idList[graph.RelID]
}

// rowChange is a Change as rows.
type rowChange struct {
	rel           bool
	id            uint64
	before, after row
}

// changes yields the entities that differ, in an order in which another store can apply them one by one: deleted
// relationships and nodes, updated and created nodes, updated and created relationships. It may panic with a Fault.
func (d *delta) changes(yield func(rowChange) bool) {
	nodes := func(was, is bool) bool {
		return yieldRows(false, d.nodes, &d.before.nodes, &d.after.nodes, was, is, yield)
	}
	rels := func(was, is bool) bool { return yieldRows(true, d.rels, &d.before.rels, &d.after.rels, was, is, yield) }
	d.nodes.sorted()
	d.rels.sorted()
	_ = rels(true, false) && nodes(true, false) &&
		nodes(true, true) && nodes(false, true) &&
		rels(true, true) && rels(false, true)
}

// yieldRows yields the changed rows that exist before and after as was and is say.
func yieldRows[ID ~uint64](rel bool, ids []ID, before, after *rowTable, was, is bool, yield func(rowChange) bool) bool {
	for _, id := range ids {
		if before.Has(uint64(id)) != was || after.Has(uint64(id)) != is {
			continue
		}
		c := rowChange{rel: rel, id: uint64(id), before: before.get(uint64(id)), after: after.get(uint64(id))}
		if c.before != c.after && !yield(c) {
			return false
		}
	}
	return true
}

// EachChange calls visit with the net changes of the transaction so far, in CaptureFull and in the order of a captured
// commit. visit may keep them, and may write: it is not told of those writes.
func (tx *Tx) EachChange(visit func(*Change) error) (err error) {
	defer paged.Catch(&err)
	if !tx.dataWritten {
		return nil
	}
	d := delta{
		before: entityRows{tx.base.nodes, tx.base.rels}, after: tx.state.forkRows(),
		nodes: slices.AppendSeq(slices.Clone(tx.changedNodes), tx.deletedNodes.all),
		rels:  slices.AppendSeq(slices.Clone(tx.changedRels), tx.deletedRels.all),
	}
	e := eventEncoder{delta: &d, mode: CaptureFull, keys: tx.state.keyConstraints(tx.state.schema)}
	for c := range d.changes {
		change, err := tx.state.decodeEvent(e.append(nil, c))
		if err == nil {
			err = visit(change)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
