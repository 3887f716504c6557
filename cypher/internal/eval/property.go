package eval

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/graph"
	"graticule/graph/temporal"
)

func (c *Compiler) property(e *ast.Property) Expr {
	key := e.Key.Value
	if lit, ok := e.Subject.(*ast.Literal); ok && !lit.Value.IsNull() {
		c.Fail(e, "InvalidArgumentType", "Type mismatch: expected Map, Node, Relationship, Point, "+
			"Duration, Date, Time, LocalTime, LocalDateTime or DateTime but was %v", lit.Value.Kind())
	}
	subject, i := c.Expr(e.Subject), c.keys
	c.keys++
	return func(r *Run, f Frame) (graph.Value, error) {
		s, err := subject(r, f)
		if err != nil {
			return graph.Null, err
		}
		if s.Kind() == graph.KindNode && !s.IsVirtual() {
			k, ok := r.keyAt(i, key)
			return r.nodeProperty(s.NodeID(), k, ok)
		}
		return r.Property(s, key)
	}
}

// nodeProperty reads a property of a node; known=false when no entity has such a key.
func (r *Run) nodeProperty(id graph.NodeID, key graph.KeyID, known bool) (graph.Value, error) {
	if r.Graph.NodeDeleted(id) {
		return graph.Null, deletedError("node", uint64(id))
	}
	if !known {
		return graph.Null, nil
	}
	r.NodeArg[0] = id
	err := r.Graph.NodeProperty(r.NodeArg[:], key, r.valueArg[:])
	return r.valueArg[0], err
}

// Property reads subject.key.
func (r *Run) Property(s graph.Value, key string) (graph.Value, error) {
	if s.IsVirtual() && !s.IsOpaque() {
		m, err := r.Context.Properties(s)
		v, _ := m.Get(key)
		return v, err
	}
	switch s.Kind() {
	case graph.KindNull:
		return graph.Null, nil
	case graph.KindNode:
		k, ok := r.KeyID(key)
		return r.nodeProperty(s.NodeID(), k, ok)
	case graph.KindRel:
		k, ok := r.KeyID(key)
		if r.Graph.RelDeleted(s.RelID()) {
			return graph.Null, deletedError("relationship", uint64(s.RelID()))
		}
		if !ok {
			return graph.Null, nil
		}
		r.relArg[0] = s.RelID()
		err := r.Graph.RelProperty(r.relArg[:], k, r.valueArg[:])
		return r.valueArg[0], err
	case graph.KindMap:
		v, _ := s.AsMap().Get(key)
		return v, nil
	case graph.KindPoint:
		return fn.PointComponent(s.AsPoint(), key)
	}
	if v, ok := temporal.Component(s, key); ok {
		return v, nil
	}
	if s.Kind() >= graph.KindDate && s.Kind() <= graph.KindDuration {
		return graph.Null, fn.NoField(s, key)
	}
	return graph.Null, fn.NotOfType(s, "MAP", "Type mismatch: expected a map but was %s", fn.Inspect(s))
}

// NotANode is the error of a name that stands for no node where a pattern or an
// update needs one.
func NotANode(v graph.Value) error {
	return fn.NotOfType(v, "NODE", "Expected a Node, got: %s", fn.Inspect(v))
}

// propertyVector compiles subject.key for chunks.
func (c *Compiler) propertyVector(e *ast.Property) Vector {
	subject, slot, key := c.known(e.Subject), -1, e.Key.Value
	if subject == nil {
		return nil
	}
	if v, ok := e.Subject.(*ast.Variable); ok {
		slot = c.Scope.Slots[v.Name]
	}
	return func(r *Run, c *Chunk, out *graph.Column) error {
		switch l := c.Lane(slot); {
		case l == nil && slot >= 0:
			v, err := r.Property(c.F[slot], key)
			out.Reset()
			out.Repeat(v, c.N)
			return err
		case l != nil && l.Nodes != nil:
			return r.NodeColumn(l.Nodes, key, out)
		case l != nil && l.Values == nil:
			return r.relColumn(l.Rels, key, out)
		}
		subjects := GetColumn()
		defer PutColumn(subjects)
		if err := subject(r, c, subjects); err != nil {
			return err
		}
		out.Reset()
		for i := range c.N {
			v, err := r.Property(subjects.At(i), key)
			if err != nil {
				return err
			}
			out.Append(v)
		}
		return nil
	}
}

// relColumn fetches one property of many relationships.
func (r *Run) relColumn(rels []graph.RelID, key string, out *graph.Column) error {
	out.Reset()
	k, known := r.KeyID(key)
	if !known {
		out.Repeat(graph.Null, len(rels))
		return nil
	}
	var values [64]graph.Value
	for some := range slices.Chunk(rels, len(values)) {
		if err := r.Graph.RelProperty(some, k, values[:len(some)]); err != nil {
			return err
		}
		for _, v := range values[:len(some)] {
			out.Append(v)
		}
	}
	return nil
}
