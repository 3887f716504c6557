package graph

// An entity that has left a constituent of a composite database carries its content and the id of its database. The
// number of the constituent is in the upper bits of its id, so that entities of different constituents differ.
const (
	constituentShift = 44
	storedIDMask     = 1<<constituentShift - 1
	virtualShift     = 32 // for virtual entities, whose ids must stay above standInBase
)

// DatabaseOr returns the id of the database of a node or relationship that has left a constituent, and otherwise own.
func (v Value) DatabaseOr(own string) string {
	switch {
	case !v.IsVirtual():
	case v.kind == KindNode && v.AsNode().Database != "":
		return v.AsNode().Database
	case v.kind == KindRel && v.AsRel().Database != "":
		return v.AsRel().Database
	}
	return own
}

// Constituent marks the entities that one database gives to a composite.
type Constituent struct {
	Number   uint64 // from 1, and unique within the composite
	Database string // id
}

// Export returns v with all its entities marked. They must have their content at hand, and are not changed.
func (c Constituent) Export(v Value) Value {
	if !HoldsEntity(v) {
		return v
	}
	switch v.kind {
	case KindNode:
		n := Node{ID: v.NodeID(), Properties: &Map{}}
		if v.AsNode() != nil {
			n = *v.AsNode()
		}
		n.ID, n.Database = NodeID(c.mark(uint64(n.ID))), c.Database
		return NodeOf(&n)
	case KindRel:
		r := Relationship{ID: v.RelID(), Properties: &Map{}}
		if v.AsRel() != nil {
			r = *v.AsRel()
		}
		r.ID, r.Database = RelID(c.mark(uint64(r.ID))), c.Database
		r.Start, r.End = NodeID(c.mark(uint64(r.Start))), NodeID(c.mark(uint64(r.End)))
		r.VirtualStart, r.VirtualEnd = c.exportEnd(r.VirtualStart), c.exportEnd(r.VirtualEnd)
		return RelOf(&r)
	case KindPath:
		p := &Path{Nodes: c.ExportAll(nil, v.AsPath().Nodes), Rels: c.ExportAll(nil, v.AsPath().Rels)}
		for i, rel := range p.Rels { // the path has the content of their ends
			r, start, end := rel.AsRel(), p.Nodes[i].AsNode(), p.Nodes[i+1].AsNode()
			if r.Start != start.ID {
				start, end = end, start
			}
			if r.Start == start.ID && r.End == end.ID {
				r.VirtualStart, r.VirtualEnd = start, end
			}
		}
		return PathOf(p)
	case KindList:
		return List(c.ExportAll(nil, v.AsList()))
	}
	m := NewMap(v.AsMap().Len())
	for i := range v.AsMap().Len() {
		key, item := v.AsMap().At(i)
		m.Put(key, c.Export(item))
	}
	return MapOf(m)
}

// ExportAll appends the exported values to dst.
func (c Constituent) ExportAll(dst, values []Value) []Value {
	for _, v := range values {
		dst = append(dst, c.Export(v))
	}
	return dst
}

func (c Constituent) mark(id uint64) uint64 {
	switch signed := int64(id); {
	case signed <= standInBase:
		return id - c.Number<<constituentShift
	case signed < 0: // each server counts its virtual entities from -1
		return id - c.Number<<virtualShift
	}
	return id | c.Number<<constituentShift
}

// exportEnd is Export for the virtual end of a relationship, which may be nil.
func (c Constituent) exportEnd(n *Node) *Node {
	if n == nil {
		return nil
	}
	return c.Export(NodeOf(n)).AsNode()
}

// HoldsEntity reports whether v is or contains a node, a relationship or a path.
func HoldsEntity(v Value) bool {
	switch v.kind {
	case KindNode, KindRel, KindPath:
		return true
	case KindList:
		for _, item := range v.AsList() {
			if HoldsEntity(item) {
				return true
			}
		}
	case KindMap:
		for i := range v.AsMap().Len() {
			if _, item := v.AsMap().At(i); HoldsEntity(item) {
				return true
			}
		}
	}
	return false
}
