package exec

import (
	"cmp"
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/match"
	"graticule/graph"
	"graticule/status"
)

// mergedText tells in messages of a node or relationship that MERGE makes: what it
// is, and what its pattern has before and behind the properties.
type mergedText struct{ what, before, after string }

// null is the error of a property that is null.
func (t *mergedText) null(key string) error {
	x := status.New(status.SemanticError, "50N42", "Cannot merge the following %s because of null property value for '%s': %s {%s: null}%s", t.what, key, t.before, key, t.after)
	x.Detail = "MergeReadOwnWrites"
	return x
}

// refuseNull gives an error when a property is null, unless t is nil, as it is for CREATE.
func (t *mergedText) refuseNull(props *graph.Map) error {
	if t == nil {
		return nil
	}
	for i := range props.Len() {
		if key, v := props.At(i); v.IsNull() {
			return t.null(key)
		}
	}
	return nil
}

// mergeCheck is a property that is known before MERGE looks for the pattern.
type mergeCheck struct {
	property match.PropEquals
	text     *mergedText
}

// check fails when the property is null.
func (m mergeCheck) check(r *eval.Run, f eval.Frame) error {
	v, err := m.property.Value(r, f)
	if err != nil || !v.IsNull() {
		return err
	}
	return m.text.null(m.property.Key)
}

// mergeChecks gives the properties of a pattern of MERGE that are known before it is
// looked for. The others are looked at when they are set.
func mergeChecks(p *match.Pattern) []mergeCheck {
	var out []mergeCheck
	add := func(known []match.PropEquals, text *mergedText) {
		for _, e := range known {
			out = append(out, mergeCheck{e, text})
		}
	}
	for _, n := range p.Nodes {
		add(n.Props, mergedNode(labelsText(n.Labels)))
	}
	for _, x := range p.Rels {
		types := ""
		if len(x.Types) == 1 {
			types = ":" + x.Types[0]
		}
		from, to := x.From, x.To
		if x.Direction == graph.Incoming {
			from, to = to, from
		}
		add(x.Props, mergedRel(from.Name, types, to.Name))
	}
	return out
}

func mergedNode(labels string) *mergedText { return &mergedText{"node", "(" + labels, ")"} }

func mergedRel(from, types, to string) *mergedText {
	return &mergedText{"relationship", "(" + from + ")-[" + types, "]->(" + to + ")"}
}

func labelsText(l ast.LabelExpr) string {
	switch l := l.(type) {
	case *ast.LabelName:
		return ":" + l.Name
	case *ast.LabelAnd:
		s := ""
		for _, o := range l.Operands {
			s += labelsText(o)
		}
		return s
	}
	return ""
}

// checkUnmet gives an error if several uniqueness constraints hold for a node that MERGE
// has not found, and those together name no single node: one with some of its
// properties is there, and another one, or none, has the rest.
func checkUnmet(n *match.Node, r *eval.Run, f eval.Frame) error {
	if n.Bound || len(n.Props)+len(n.Must) < 3 {
		return nil
	}
	var first []graph.NodeID
	seen := false
	for _, idx := range r.Indexes() {
		if idx.Constraint == "" || idx.Relationship || !slices.Contains(n.Must, idx.Labels[0]) {
			continue
		}
		found, covered, err := nodesHaving(n, r, f, idx)
		if err != nil {
			return err
		}
		if covered && seen && !slices.Equal(first, found) {
			name := cmp.Or(n.Name, "  UNNAMED0")
			return status.New(status.ConstraintValidationFailed, "", "Merge did not find a matching node %s and can not create a new node due to conflicts with existing unique nodes", name).
				With("22G03", status.Because("22N41", "The 'MERGE' clause did not find a matching node `%s` and cannot create a new node due to conflicts with existing uniqueness constraints.", name))
		}
		if covered {
			first, seen = found, true
		}
	}
	return nil
}

// nodesHaving gives the nodes with the values that n has for the properties of an index;
// covered tells whether it has one for each.
func nodesHaving(n *match.Node, r *eval.Run, f eval.Frame, idx graph.Index) (found []graph.NodeID, covered bool, err error) {
	label, ok := r.Graph.Label(idx.Labels[0])
	if !ok {
		return nil, false, nil
	}
	keys, values := make([]graph.KeyID, len(idx.Properties)), make([]graph.Value, len(idx.Properties))
	for i, name := range idx.Properties {
		at := slices.IndexFunc(n.Props, func(p match.PropEquals) bool { return p.Key == name })
		if at < 0 {
			return nil, false, nil
		}
		if keys[i], ok = r.Graph.Key(name); !ok {
			return nil, true, nil
		}
		if values[i], err = n.Props[at].Value(r, f); err != nil {
			return nil, false, err
		}
	}
	found, err = r.Graph.FindNodes([]graph.LabelID{label}, keys, values, nil)
	return found, true, err
}

// relationshipName gives the name of the first relationship of a path as messages have it.
func relationshipName(path *ast.PathPattern) string {
	for _, el := range path.Elements {
		if r, ok := el.(*ast.RelPattern); ok && r.Variable != nil {
			return r.Variable.Value
		}
	}
	return "  UNNAMED0"
}
