package exec

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/match"
	"graticule/graph"
	"graticule/status"
)

// creation makes entities of a pattern: nodes first, then relationships.
type creation struct {
	nodes []createNode
	rels  []createRel
	paths []match.PathBinding
}

type createNode struct {
	slot   int
	labels []func(r *eval.Run, f eval.Frame) ([]string, error)
	props  eval.Expr // a map; nil when none
	merged *mergedText
}

type createRel struct {
	slot, from, to int
	typ            func(r *eval.Run, f eval.Frame) ([]string, error)
	props          eval.Expr
	name           string         // for messages
	ends           map[int]string // names of the nodes by their slots
	merged         *mergedText
}

func (c *compiler) create(cl *ast.Create) stage {
	return rowwise(c.creation(cl.Pattern.Parts, false).run)
}

// creation compiles patterns of CREATE, or that of MERGE, into what must be made.
// Nodes bound before are used.
func (c *compiler) creation(parts []*ast.PathPattern, merging bool) *creation {
	out := &creation{}
	for _, part := range parts {
		fresh := c.reserve(part)
		var elements []any
		last, lastName := -1, ""
		var pending *createRel // waits for the node behind it
		var pendingType string
		var pendingDir graph.Direction
		for _, el := range part.Elements {
			switch el := el.(type) {
			case *ast.NodePattern:
				slot := c.createdNode(out, el, fresh, merging)
				if pending != nil {
					pending.from, pending.to = last, slot
					if pendingDir == graph.Incoming {
						pending.from, pending.to = slot, last
					}
					pending.ends = map[int]string{last: lastName, slot: nameOf(el)}
					if merging {
						pending.merged = mergedRel(pending.ends[pending.from], pendingType, pending.ends[pending.to])
					}
					out.rels = append(out.rels, *pending)
					elements = append(elements, &match.Rel{Slot: pending.slot})
					pending = nil
				}
				elements = append(elements, &match.Node{Slot: slot})
				last, lastName = slot, nameOf(el)
			case *ast.RelPattern:
				pending, pendingDir, pendingType = c.createdRel(el, fresh), el.Direction, labelsText(el.Types)
			default:
				c.Fail(el, "UnexpectedSyntax", "Quantified path patterns cannot be created")
			}
		}
		if part.Variable != nil {
			out.paths = append(out.paths, match.PathBinding{Slot: c.Bind(part.Variable.Value, eval.PathVar), Elements: elements})
		}
	}
	return out
}

// reserve gives a path's new names their slots, for the properties of MERGE may
// read what is made later, and tells which names those are.
func (c *compiler) reserve(path *ast.PathPattern) (fresh map[string]bool) {
	fresh = map[string]bool{}
	add := func(v *ast.Name, kind eval.VarKind) {
		if v == nil {
			return
		}
		if _, bound := c.Scope.Slots[v.Value]; !bound {
			c.Bind(v.Value, kind)
			fresh[v.Value] = true
		}
	}
	for _, el := range path.Elements {
		switch el := el.(type) {
		case *ast.NodePattern:
			add(el.Variable, eval.NodeVar)
		case *ast.RelPattern:
			add(el.Variable, eval.RelVar)
		}
	}
	return fresh
}

// slotOf gives the slot of the first mention of a fresh name, or of an unnamed element.
func (c *compiler) slotOf(v *ast.Name, fresh map[string]bool) int {
	if v == nil {
		return c.Slot()
	}
	delete(fresh, v.Value)
	return c.Scope.Slots[v.Value]
}

func (c *compiler) createdNode(out *creation, el *ast.NodePattern, fresh map[string]bool, merging bool) int {
	if v := el.Variable; v != nil && !fresh[v.Value] {
		return c.Scope.Slots[v.Value]
	}
	n := createNode{slot: c.slotOf(el.Variable, fresh), labels: c.createdLabels(el.Labels), props: c.createdProps(el.Properties)}
	if merging {
		n.merged = mergedNode(labelsText(el.Labels))
	}
	out.nodes = append(out.nodes, n)
	return n.slot
}

func nameOf(n *ast.NodePattern) string {
	if n.Variable == nil {
		return ""
	}
	return n.Variable.Value
}

func (c *compiler) createdLabels(l ast.LabelExpr) []func(*eval.Run, eval.Frame) ([]string, error) {
	switch l := l.(type) {
	case nil:
		return nil
	case *ast.LabelName:
		names := []string{l.Name}
		return []func(*eval.Run, eval.Frame) ([]string, error){func(*eval.Run, eval.Frame) ([]string, error) { return names, nil }}
	case *ast.LabelDynamic:
		e := c.Expr(l.Expr)
		return []func(*eval.Run, eval.Frame) ([]string, error){func(r *eval.Run, f eval.Frame) ([]string, error) { return eval.LabelNames(r, f, e) }}
	case *ast.LabelAnd:
		var out []func(*eval.Run, eval.Frame) ([]string, error)
		for _, o := range l.Operands {
			out = append(out, c.createdLabels(o)...)
		}
		return out
	}
	c.Fail(l, "UnexpectedSyntax", "Label expressions in patterns are not allowed in a CREATE clause, but only in a MATCH clause and in expressions")
	return nil
}

func (c *compiler) createdProps(e ast.Expr) eval.Expr {
	if e == nil {
		return nil
	}
	return c.Expr(e)
}

func (c *compiler) createdRel(el *ast.RelPattern, fresh map[string]bool) *createRel {
	rel := &createRel{typ: c.createdLabels(el.Types)[0], // there is one (package bind)
		props: c.createdProps(el.Properties), name: "  UNNAMED0"}
	if el.Variable != nil {
		rel.name = el.Variable.Value
	}
	rel.slot = c.slotOf(el.Variable, fresh)
	return rel
}

func (cr *creation) run(r *eval.Run, f eval.Frame) error {
	for _, n := range cr.nodes {
		if err := makeNode(r, f, n); err != nil {
			return err
		}
	}
	for _, x := range cr.rels {
		if err := makeRel(r, f, x); err != nil {
			return err
		}
	}
	for _, p := range cr.paths {
		if err := p.Build()(r, func(eval.Frame) error { return nil })(f); err != nil {
			return err
		}
	}
	return nil
}

func makeNode(r *eval.Run, f eval.Frame, n createNode) error {
	var labels []graph.LabelID
	for _, l := range n.labels {
		names, err := l(r, f)
		if err != nil {
			return err
		}
		for _, name := range names {
			id, err := r.Graph.EnsureLabel(name)
			if err != nil {
				return err
			}
			if !slices.Contains(labels, id) {
				labels = append(labels, id)
			}
		}
	}
	var props *graph.Map
	if n.props != nil { // before the node is there, so that it cannot see itself
		var err error
		if props, err = mapValue(r, f, n.props); err != nil {
			return err
		}
		if props == nil {
			return noMap("Parameter provided for node creation is not a Map, instead got NO_VALUE")
		}
		if err := n.merged.refuseNull(props); err != nil {
			return err
		}
	}
	if err := r.Keep(eval.NodeBytes); err != nil {
		return err
	}
	id, err := r.Graph.CreateNode(labels)
	if err != nil {
		return err
	}
	executionOf(r).counters.NodesCreated++
	executionOf(r).counters.LabelsAdded += int64(len(labels))
	f[n.slot] = graph.NodeRef(id)
	return setAll(r, f[n.slot], props)
}

func makeRel(r *eval.Run, f eval.Frame, x createRel) error {
	names, err := x.typ(r, f)
	if err != nil {
		return err
	}
	for _, s := range []int{x.from, x.to} {
		if f[s].Kind() != graph.KindNode {
			return notAnEnd(r, f[s], x.name, x.ends[s])
		}
		if f[s].IsVirtual() {
			return status.New(status.EntityNotFound, "50N42", "A stored relationship cannot end at a virtual node. Use apoc.create.vRelationship.")
		}
	}
	var props *graph.Map
	if x.props != nil {
		if props, err = mapValue(r, f, x.props); err != nil {
			return err
		}
		if props == nil {
			return noMap("Parameter provided for node creation is not a Map, instead got NO_VALUE")
		}
		if err := x.merged.refuseNull(props); err != nil {
			return err
		}
	}
	t, err := r.Graph.EnsureType(names[0])
	if err != nil {
		return err
	}
	if err := r.Keep(eval.RelBytes); err != nil {
		return err
	}
	id, err := r.Graph.CreateRel(t, f[x.from].NodeID(), f[x.to].NodeID())
	if err != nil {
		return err
	}
	executionOf(r).counters.RelsCreated++
	f[x.slot] = graph.RelRef(id)
	return setAll(r, f[x.slot], props)
}

// mapValue evaluates e to the properties of a map, node or relationship; nil for null.
func mapValue(r *eval.Run, f eval.Frame, e eval.Expr) (*graph.Map, error) {
	v, err := e(r, f)
	if err != nil || v.IsNull() {
		return nil, err
	}
	return r.Context.Properties(v)
}
