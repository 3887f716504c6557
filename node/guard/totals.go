package guard

import (
	"slices"

	"graticule/graph"
)

// countBatch is how many elements are looked at at once to count them.
const countBatch = 1024

// total returns what compute finds over all that is seen, once for each snapshot. key is of a type of its own.
func total[T any](r *reader, key any, compute func() (T, error)) (T, error) {
	if r.snapshot == nil {
		return compute()
	}
	if r.memo == nil {
		r.memo = r.memoOf(r.snapshot, true)
	}
	known, _ := r.memo.totals.Load(key)
	if v, ok := known.(T); ok {
		return v, nil
	}
	v, err := compute()
	if err == nil {
		r.memo.totals.Store(key, v)
	}
	return v, err
}

// Degree counts the relationships that are seen.
func (r *reader) Degree(ids []graph.NodeID, dir graph.Direction, types []graph.TypeID, out []int64) error {
	if r.rels.traverse.always {
		return r.below.Degree(ids, dir, types, out)
	}
	clear(out[:len(ids)])
	s := r.take()
	defer r.release(s)
	for req := (graph.ExpandRequest{Sources: ids, Direction: dir, Types: types, Limit: 4 * countBatch}); !req.Done(); {
		first, adj := req.Source, &s.adjacency
		if err := r.Expand(&req, adj); err != nil {
			return err
		}
		for i := range len(adj.Offset) - 1 {
			out[first+i] += int64(adj.Offset[i+1] - adj.Offset[i])
		}
	}
	return nil
}

// NodeCount counts the nodes that are seen.
func (r *reader) NodeCount(label graph.LabelID) int64 {
	if r.nodes.traverse.always {
		return r.below.NodeCount(label)
	}
	count, _ := total(r, label, func() (count int64, err error) { // the interface has no error to give
		c := r.ScanNodes
		if label != graph.AnyLabel {
			c = func() graph.NodeCursor { return r.ScanLabel(label) }
		}
		cursor, buf := c(), make([]graph.NodeID, countBatch)
		defer cursor.Close()
		for n := 1; n > 0 && err == nil; count += int64(n) {
			n, err = cursor.Next(buf)
		}
		return count, err
	})
	return count
}

type relShape struct {
	start, end graph.LabelID
	typ        graph.TypeID
}

// RelCount counts the relationships that are seen.
func (r *reader) RelCount(start graph.LabelID, typ graph.TypeID, end graph.LabelID) (int64, bool) {
	if r.rels.traverse.always && (start == graph.AnyLabel || end == graph.AnyLabel) {
		return r.below.RelCount(start, typ, end)
	}
	shape := relShape{start, end, typ}
	count, _ := total(r, shape, func() (int64, error) { return r.countRels(shape) })
	return count, true
}

func (r *reader) countRels(shape relShape) (count int64, _ error) {
	c, s := r.ScanRels(shape.typ), r.take()
	defer c.Close()
	defer r.release(s)
	ids, ends := resize(&s.rels, countBatch), resize(&s.ends, countBatch)
	for {
		n, err := c.Next(ids, ends)
		if err != nil || n == 0 {
			return count, err
		}
		nodes, starts, finishes := resize(&s.nodes, n), filled(&s.marks, n), filled(&s.has, n)
		if shape.start != graph.AnyLabel {
			for i := range nodes {
				nodes[i] = ends[i].Start
			}
			err = r.below.HasLabel(nodes, shape.start, starts)
		}
		if shape.end != graph.AnyLabel && err == nil {
			for i := range nodes {
				nodes[i] = ends[i].End
			}
			err = r.below.HasLabel(nodes, shape.end, finishes)
		}
		if err != nil {
			return count, err
		}
		for i := range n {
			if starts[i] && finishes[i] {
				count++
			}
		}
	}
}

// FixedNodes tells nothing where nodes may be hidden, or be missing from an index because their property is.
func (r *reader) FixedNodes(graph.LabelID) (int64, bool) { return 0, false }

// LabelNames gives the labels by which something is seen. Under rules that depends on the nodes.
func (r *reader) LabelNames() []string {
	return slices.DeleteFunc(slices.Clone(r.below.LabelNames()), func(name string) bool {
		if !r.hasRules() {
			return !r.nodes.traverse.mayHold(name)
		}
		label, _ := r.Label(name)
		c := r.ScanLabel(label)
		defer c.Close()
		n, _ := c.Next(make([]graph.NodeID, firstBatch))
		return n == 0
	})
}

// firstBatch is how many elements are looked at at once to find any.
const firstBatch = 64

// TypeNames gives the types by which something is seen. Under rules that depends on the relationships.
func (r *reader) TypeNames() []string {
	return slices.DeleteFunc(slices.Clone(r.below.TypeNames()), func(name string) bool {
		if may := r.relItself.mayHold(name); !may || !r.hasRules() {
			return !may
		}
		typ, _ := r.Type(name)
		c := r.ScanRels(typ)
		defer c.Close()
		n, _ := c.Next(make([]graph.RelID, firstBatch), make([]graph.RelEnds, firstBatch))
		return n == 0
	})
}

// SchemaNames gives those by which something could be seen.
func (r *reader) SchemaNames(relationship bool) []string {
	d := r.nodes.traverse
	if relationship {
		d = r.relItself
	}
	return slices.DeleteFunc(r.below.SchemaNames(relationship), func(name string) bool { return !d.mayHold(name) })
}
