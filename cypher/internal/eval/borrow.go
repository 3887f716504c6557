package eval

import (
	"graticule/cypher/ast"
	"graticule/graph"
)

// listLender is a Graph that can decode a stored list into the caller's buffer. A Graph that wraps another to restrict
// it must not pass this on unchecked.
type listLender interface {
	BorrowNodeProperty(id graph.NodeID, key graph.KeyID, buffer *[]graph.Value) graph.Value
}

// borrowed returns value, the compiled e, for a consumer that walks a list and keeps at most its elements. A list that
// is a node's property is then valid only until the next evaluation, and costs no allocation.
func (c *Compiler) borrowed(e ast.Expr, value Expr) Expr {
	p, ok := e.(*ast.Property)
	if !ok || len(c.Projected) > 0 {
		return value
	}
	v, ok := p.Subject.(*ast.Variable)
	if !ok {
		return value
	}
	slot, ok := c.Scope.Slots[v.Name]
	if !ok {
		return value
	}
	name, site := p.Key.Value, c.keys
	c.keys++
	return func(r *Run, f Frame) (graph.Value, error) {
		lender, lends := r.Graph.(listLender)
		if !lends || f[slot].Kind() != graph.KindNode || f[slot].IsVirtual() {
			return value(r, f)
		}
		key, known := r.keyAt(site, name)
		if !known || r.Graph.NodeDeleted(f[slot].NodeID()) {
			return value(r, f)
		}
		if missing := site + 1 - len(r.lists); missing > 0 {
			r.lists = append(r.lists, make([][]graph.Value, missing)...)
		}
		return lender.BorrowNodeProperty(f[slot].NodeID(), key, &r.lists[site]), nil
	}
}
