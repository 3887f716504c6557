package guard

import (
	"slices"

	"graticule/graph"
)

// countBatch is how many elements are looked at at once to count them.
const countBatch = 1024

// Degree counts the relationships that are seen.
func (r *reader) Degree(ids []graph.NodeID, dir graph.Direction, types []graph.TypeID, out []int64) error {
	if r.rels.traverse.always {
		return r.below.Degree(ids, dir, types, out)
	}
	clear(out[:len(ids)])
	s := r.take()
	defer r.release(s)
	req, adj := &s.request, &s.adjacency
	for *req = (graph.ExpandRequest{Sources: ids, Direction: dir, Types: types, Limit: 4 * countBatch}); !req.Done(); {
		first := req.Source
		if err := r.below.Expand(req, adj); err != nil {
			return err
		}
		rows := len(adj.Offset) - 1
		done := r.addKnownDegrees(ids[first:first+rows], adj, out[first:])
		if done == rows {
			continue
		}
		if err := r.narrowAdjacency(ids[first:], adj); err != nil {
			return err
		}
		for i := done; i < rows; i++ {
			out[first+i] += int64(adj.Offset[i+1] - adj.Offset[i])
		}
	}
	return nil
}

// addKnownDegrees counts for as many leading sources as the verdicts on nodes settle, and returns their number.
func (r *reader) addKnownDegrees(sources []graph.NodeID, adj *graph.Adjacency, out []int64) int {
	if !r.relItself.always {
		return 0
	}
	t := r.known(r.nodes.traverse)
	for i, source := range sources {
		n, known := countVisible(t, adj.Neighbour[adj.Offset[i]:adj.Offset[i+1]])
		if !known || t.get(uint64(source)) != visible {
			return i
		}
		out[i] += n
	}
	return len(sources)
}

// NodeCount counts the nodes that are seen.
func (r *reader) NodeCount(label graph.LabelID) int64 {
	size := r.below.NodeCount(label)
	if r.nodes.traverse.always {
		return size
	}
	count, _ := total[int64]{ // the interface has no error to give
		key: label, size: size,
		compute: func(r *reader) (int64, error) { return r.countNodes(label) },
		update: func(count int64, d *diff) (int64, error) {
			before, err := d.before.countNodesAmong(d.nodes, label)
			if err != nil {
				return 0, err
			}
			after, err := d.after.countNodesAmong(d.nodes, label)
			return count - before + after, err
		},
	}.of(r)
	return count
}

func (r *reader) countNodes(label graph.LabelID) (count int64, err error) {
	scan := r.ScanNodes
	if label != graph.AnyLabel {
		scan = func() graph.NodeCursor { return r.ScanLabel(label) }
	}
	cursor, buf := scan(), make([]graph.NodeID, countBatch)
	defer cursor.Close()
	for n := 1; n > 0 && err == nil; count += int64(n) {
		n, err = cursor.Next(buf)
	}
	return count, err
}

func (r *reader) countNodesAmong(ids []graph.NodeID, label graph.LabelID) (count int64, err error) {
	marks := make([]bool, len(ids))
	if label == graph.AnyLabel {
		err = r.NodesExist(ids, marks)
	} else {
		err = r.HasLabel(ids, label, marks)
	}
	for _, marked := range marks {
		if marked {
			count++
		}
	}
	return count, err
}

// RelCount counts the relationships that are seen. With a label it is an estimate, as in the store.
func (r *reader) RelCount(start graph.LabelID, typ graph.TypeID, end graph.LabelID) (int64, bool) {
	size, exact := r.below.RelCount(start, typ, end)
	if r.rels.traverse.always {
		return size, exact
	}
	count, _ := total[int64]{
		key: typ, size: size,
		compute: func(r *reader) (int64, error) { return r.countRels(typ) },
		update: func(count int64, d *diff) (int64, error) {
			ids, err := d.affectedRels()
			if err != nil {
				return 0, err
			}
			before, err := d.before.countRelsAmong(ids, typ)
			if err != nil {
				return 0, err
			}
			after, err := d.after.countRelsAmong(ids, typ)
			return count - before + after, err
		},
	}.of(r)
	return count, start == graph.AnyLabel && end == graph.AnyLabel
}

func (r *reader) countRels(typ graph.TypeID) (count int64, err error) {
	cursor, ids, ends := r.ScanRels(typ), make([]graph.RelID, countBatch), make([]graph.RelEnds, countBatch)
	defer cursor.Close()
	for n := 1; n > 0 && err == nil; count += int64(n) {
		n, err = cursor.Next(ids, ends)
	}
	return count, err
}

func (r *reader) countRelsAmong(ids []graph.RelID, typ graph.TypeID) (count int64, _ error) {
	ends := make([]graph.RelEnds, len(ids))
	err := r.RelEnds(ids, ends)
	for _, e := range ends {
		if e.Exists && (typ == graph.AnyType || e.Type == typ) {
			count++
		}
	}
	return count, err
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
