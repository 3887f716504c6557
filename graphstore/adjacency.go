package graphstore

import (
	"slices"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
)

// --- adjacency ---

func dirs(d graph.Direction) []int {
	switch d {
	case graph.Outgoing:
		return []int{0}
	case graph.Incoming:
		return []int{1}
	}
	return []int{0, 1}
}

func (tx *Tx) readEdges(id graph.NodeID, dir int, types []graph.TypeID) {
	if len(types) == 0 {
		tx.fp.read(mix(fpEdges, uint64(id), anyOf, uint64(dir)))
	}
	for _, t := range types {
		tx.fp.read(mix(fpEdges, uint64(id), tx.typeHash(t), uint64(dir)))
	}
}

// Expand fills out with the relationships of req.Sources; see exec.Reader.
func (tx *Tx) Expand(req *graph.ExpandRequest, out *graph.Adjacency) error {
	tx.state.linked()
	out.Reset()
	ds := dirs(req.Direction)
	for ; req.Source < len(req.Sources); req.Source++ {
		id := req.Sources[req.Source]
		if rest := req.Sources[req.Source:]; req.Source%paged.PrefetchMax == 0 && scattered(rest) {
			for _, d := range ds {
				paged.Prefetch(&tx.state.edges.rows[d], rest)
			}
		}
		if tx.reading() {
			for _, d := range ds {
				tx.readEdges(id, d, req.Types)
			}
		}
		if !tx.lost(id) && !tx.expandNode(id, ds, req, out) {
			out.EndSource()
			return nil
		}
		req.Offset = 0
		out.EndSource()
	}
	return nil
}

// lost tells whether the transaction has deleted a node, whose edges stay until their relationships are deleted.
func (tx *Tx) lost(id graph.NodeID) bool { return !tx.deletedNodes.empty() && tx.NodeDeleted(id) }

// expandNode appends the edges of a node from req.Offset on. At the limit it moves req.Offset and returns false.
func (tx *Tx) expandNode(id graph.NodeID, ds []int, req *graph.ExpandRequest, out *graph.Adjacency) bool {
	edges, passed := &tx.state.edges, 0
	var g group
	for _, d := range ds {
		for rest := edges.groups(id, d); rest != ""; {
			if rest = g.cut(rest); !g.among(req.Types) {
				continue
			}
			for from := max(0, req.Offset-passed); from < g.count; {
				to := g.count
				if req.Limit > 0 {
					to = from + min(to-from, req.Limit-len(out.Rel))
				}
				if to == from {
					req.Offset = passed + from
					return false
				}
				edges.expand(groupKey{id, d, g.typ}, &g, from, to, d == 1 && len(ds) == 2, out)
				from = to
			}
			passed += g.count
		}
	}
	return true
}

// ExpandInto gives the relationships between from[i] and to[i], walking the end with fewer.
func (tx *Tx) ExpandInto(from, to []graph.NodeID, dir graph.Direction, types []graph.TypeID, out *graph.Adjacency) error {
	tx.state.unlinkDeleted()
	out.Reset()
	ds := dirs(dir)
	degrees := degreeReader{state: tx.state, types: types}
	for i := range from {
		if from[i] == to[i] && !tx.cfg.Write && !tx.reading() && degrees.word(from[i:])&1 == 0 {
			out.EndSource()
			continue
		}
		for _, d := range ds {
			if tx.reading() {
				tx.readPair(from[i], to[i], d, types)
			}
			if tx.lost(from[i]) || tx.lost(to[i]) || (d == 1 && len(ds) == 2 && from[i] == to[i]) {
				continue
			}
			tx.state.edges.between(from[i], to[i], d, types, func(id graph.RelID, t graph.TypeID) { out.Add(id, t, to[i], d == 0) })
			start, end := from[i], to[i]
			if d == 1 {
				start, end = end, start
			}
			tx.state.lateBetween(start, end, func(id graph.RelID, t graph.TypeID) {
				if len(types) == 0 || slices.Contains(types, t) {
					out.Add(id, t, to[i], d == 0)
				}
			})
		}
		out.EndSource()
	}
	return nil
}

func (tx *Tx) readPair(a, b graph.NodeID, dir int, types []graph.TypeID) {
	if dir == 1 {
		a, b = b, a
	}
	if len(types) == 0 {
		tx.fp.read(mix(fpPair, uint64(a), uint64(b), anyOf))
	}
	for _, t := range types {
		tx.fp.read(mix(fpPair, uint64(a), uint64(b), tx.typeHash(t)))
	}
}

// Degree counts the relationships of each node.
func (tx *Tx) Degree(ids []graph.NodeID, dir graph.Direction, types []graph.TypeID, out []int64) error {
	tx.state.linked()
	ds, counted := dirs(dir), types
	if slices.Contains(types, graph.AnyType) {
		counted = nil
	}
	clear(out[:len(ids)])
	for _, d := range ds {
		degrees := degreeReader{state: tx.state, dir: d, types: counted}
		degrees.add(ids, len(ds) == 2 && d == 0, out) // a loop counts once
		for i := 0; i < len(ids) && tx.reading(); i++ {
			tx.readEdges(ids[i], d, types)
		}
	}
	for i := 0; i < len(ids) && !tx.deletedNodes.empty(); i++ {
		if tx.lost(ids[i]) {
			out[i] = 0
		}
	}
	return nil
}

// NodeCount counts the nodes with a label, or all.
func (tx *Tx) NodeCount(label graph.LabelID) int64 {
	if label == graph.AnyLabel {
		if tx.reading() {
			tx.fp.read(mix(fpLabel, noLabel))
		}
		return int64(tx.state.nodes.Len())
	}
	if tx.reading() {
		tx.fp.read(mix(fpLabel, tx.labelHash(label)))
	}
	if s := tx.state.labelSet(label); s != nil {
		return s.n
	}
	return 0
}

// RelCount counts relationships; with a start or end label it is an estimate.
func (tx *Tx) RelCount(start graph.LabelID, typ graph.TypeID, end graph.LabelID) (int64, bool) {
	if tx.reading() {
		tx.fp.read(mix(fpType, tx.typeHash(typ)))
	}
	n := int64(tx.state.rels.Len())
	if typ != graph.AnyType {
		n = 0
		if s := tx.state.typeSet(typ); s != nil {
			n = s.n
		}
	}
	return n, start == graph.AnyLabel && end == graph.AnyLabel
}
