package exec

import (
	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/cypher/internal/match"
	"graticule/graph"
	"graticule/status"
)

func setAll(r *eval.Run, entity graph.Value, props *graph.Map) error {
	for i := range props.Len() {
		k, v := props.At(i)
		if v.IsNull() {
			continue
		}
		if err := setProperty(r, entity, k, v); err != nil {
			return err
		}
	}
	return nil
}

// setProperty sets one property of a node or relationship; on null nothing happens.
func setProperty(r *eval.Run, entity graph.Value, key string, v graph.Value) error {
	if entity.IsNull() {
		return nil
	}
	if entity.Kind() != graph.KindNode && entity.Kind() != graph.KindRel {
		return status.New(status.ArgumentError, "50N42", "The expression should have been a node or a relationship, but got %s", fn.Inspect(entity))
	}
	k, known := r.KeyID(key)
	if !known {
		if v.IsNull() {
			return nil
		}
		var err error
		if k, err = r.Graph.EnsureKey(key); err != nil {
			return err
		}
	}
	v, err := fn.Storable(v)
	if err != nil {
		return err
	}
	if err := r.Keep(eval.PropBytes + 2*eval.Payload(v)); err != nil {
		return err
	}
	var set bool
	if entity.Kind() == graph.KindNode {
		set, err = r.Graph.SetNodeProperty(entity.NodeID(), k, v)
	} else {
		set, err = r.Graph.SetRelProperty(entity.RelID(), k, v)
	}
	if set || !v.IsNull() && isDeleted(r, entity) {
		executionOf(r).counters.PropertiesSet++
	}
	return err
}

// isDeleted tells whether the transaction deleted a node or a relationship.
func isDeleted(r *eval.Run, entity graph.Value) bool {
	if entity.Kind() == graph.KindNode {
		return r.Graph.NodeDeleted(entity.NodeID())
	}
	return r.Graph.RelDeleted(entity.RelID())
}

// setNull sets a property to null. Neo4j counts that when anything has ever had
// a property of this name, even if there is nothing to remove.
func setNull(r *eval.Run, entity graph.Value, key string) error {
	before := executionOf(r).counters.PropertiesSet
	if err := setProperty(r, entity, key, graph.Null); err != nil {
		return err
	}
	if _, known := r.KeyID(key); known && !entity.IsNull() && executionOf(r).counters.PropertiesSet == before {
		executionOf(r).counters.PropertiesSet++
	}
	return nil
}

// setItems compiles SET. Values of one clause are read as its items come.
func (c *compiler) setItems(items []ast.SetItem) func(r *eval.Run, f eval.Frame) error {
	var acts []func(r *eval.Run, f eval.Frame) error
	for n := 0; n < len(items); {
		same := n + 1
		for same < len(items) && ofOne(items[n], items[same]) {
			same++
		}
		if same > n+1 {
			acts = append(acts, c.setTogether(items[n:same]))
		} else {
			acts = append(acts, c.setItem(items[n]))
		}
		n = same
	}
	return func(r *eval.Run, f eval.Frame) error {
		for _, a := range acts {
			if err := a(r, f); err != nil {
				return err
			}
		}
		return nil
	}
}

// ofOne tells whether two items set properties of one variable.
func ofOne(a, b ast.SetItem) bool {
	x, ok := subjectOf(a).(*ast.Variable)
	y, also := subjectOf(b).(*ast.Variable)
	return ok && also && x.Name == y.Name
}

// subjectOf gives what an item sets one property of, nil if it does anything else.
func subjectOf(i ast.SetItem) ast.Expr {
	switch {
	case i.Property != nil:
		return i.Property.Subject
	case i.Dynamic != nil:
		return i.Dynamic.Subject
	}
	return nil
}

// setTogether compiles items that set properties of one entity: all values are
// those from before.
func (c *compiler) setTogether(items []ast.SetItem) func(r *eval.Run, f eval.Frame) error {
	subject := c.Expr(subjectOf(items[0]))
	values, keys := make([]assignment, len(items)), make([]func(*eval.Run, eval.Frame) (string, error), len(items))
	for i, item := range items {
		values[i], keys[i] = c.assignment(item), c.propertyKey(item)
	}
	return func(r *eval.Run, f eval.Frame) error {
		s, err := subject(r, f)
		if err != nil {
			return err
		}
		all := make([]struct {
			value graph.Value
			done  bool
		}, len(items))
		for i, v := range values {
			if s.IsNull() { // nothing is set, so nothing is computed
				break
			}
			if all[i].value, all[i].done, err = v(r, f, s); err != nil {
				return err
			}
		}
		for i := range items {
			key, err := keys[i](r, f)
			if err != nil {
				return err
			}
			switch {
			case all[i].done:
			case all[i].value.IsNull():
				err = setNull(r, s, key)
			default:
				err = setProperty(r, s, key, all[i].value)
			}
			if err != nil {
				return err
			}
		}
		return nil
	}
}

// propertyKey compiles the name of the one property that an item sets.
func (c *compiler) propertyKey(i ast.SetItem) func(r *eval.Run, f eval.Frame) (string, error) {
	if i.Dynamic == nil {
		key := i.Property.Key.Value
		return func(*eval.Run, eval.Frame) (string, error) { return key, nil }
	}
	key := c.Expr(i.Dynamic.Index)
	return func(r *eval.Run, f eval.Frame) (string, error) {
		k, err := key(r, f)
		if err == nil && k.Kind() != graph.KindString {
			err = fn.TypeError("a property key must be a STRING, got %v", k.Kind())
		}
		if err != nil {
			return "", err
		}
		return k.AsString(), nil
	}
}

func (c *compiler) setItem(i ast.SetItem) func(r *eval.Run, f eval.Frame) error {
	switch {
	case i.Property != nil, i.Dynamic != nil:
		subject, value, key := c.Expr(subjectOf(i)), c.assignment(i), c.propertyKey(i)
		return func(r *eval.Run, f eval.Frame) error {
			s, err := subject(r, f)
			if err != nil {
				return err
			}
			k, err := key(r, f)
			if err != nil || s.IsNull() { // nothing is set, so nothing is computed
				return err
			}
			v, done, err := value(r, f, s)
			if done || err != nil {
				return err
			}
			return setProperty(r, s, k, v)
		}
	case i.Labels != nil:
		subject, labels := c.Expr(i.Variable), c.createdLabels(i.Labels)
		return func(r *eval.Run, f eval.Frame) error { return changeLabels(r, f, subject, labels, true) }
	}
	subject, value, add := c.Expr(i.Variable), c.Expr(i.Value), i.Add
	return func(r *eval.Run, f eval.Frame) error {
		s, err := subject(r, f)
		if err != nil || s.IsNull() {
			return err
		}
		props, err := mapValue(r, f, value)
		if err != nil {
			return err
		}
		if props == nil {
			return noMap("Expected Null() to be a map, but it was :`NO_VALUE`")
		}
		if !add && !isDeleted(r, s) {
			old, err := r.Context.Properties(s)
			if err != nil {
				return err
			}
			for _, k := range old.Keys() {
				if _, keep := props.Get(k); !keep {
					if err := setProperty(r, s, k, graph.Null); err != nil {
						return err
					}
				}
			}
		}
		for k := range props.Len() {
			key, v := props.At(k)
			if v.IsNull() {
				if err := setNull(r, s, key); err != nil {
					return err
				}
				continue
			}
			if err := setProperty(r, s, key, v); err != nil {
				return err
			}
		}
		return nil
	}
}

func changeLabels(r *eval.Run, f eval.Frame, subject eval.Expr, labels []func(*eval.Run, eval.Frame) ([]string, error), on bool) error {
	s, err := subject(r, f)
	if err != nil || s.IsNull() {
		return err
	}
	if s.Kind() != graph.KindNode {
		return eval.NotANode(s)
	}
	if r.Graph.NodeDeleted(s.NodeID()) {
		return status.New(status.EntityNotFound, "50N42", "Unable to load NODE %d.", s.NodeID())
	}
	for _, l := range labels {
		names, err := l(r, f)
		if err != nil {
			return err
		}
		for _, name := range names {
			if !on {
				id, known := r.Graph.Label(name)
				if !known {
					continue
				}
				if err := r.Keep(eval.PropBytes); err != nil {
					return err
				}
				changed, err := r.Graph.RemoveLabel(s.NodeID(), id)
				if err != nil {
					return err
				}
				if changed {
					executionOf(r).counters.LabelsRemoved++
				}
				continue
			}
			id, err := r.Graph.EnsureLabel(name)
			if err != nil {
				return err
			}
			if err := r.Keep(eval.PropBytes); err != nil {
				return err
			}
			changed, err := r.Graph.AddLabel(s.NodeID(), id)
			if err != nil {
				return err
			}
			if changed {
				executionOf(r).counters.LabelsAdded++
			}
		}
	}
	return nil
}

func (c *compiler) remove(cl *ast.Remove) func(r *eval.Run, f eval.Frame) error {
	null := &ast.Literal{Value: graph.Null}
	var acts []func(r *eval.Run, f eval.Frame) error
	for _, i := range cl.Items {
		if i.Labels != nil {
			subject, labels := c.Expr(i.Variable), c.createdLabels(i.Labels)
			acts = append(acts, func(r *eval.Run, f eval.Frame) error { return changeLabels(r, f, subject, labels, false) })
			continue
		}
		acts = append(acts, c.setItem(ast.SetItem{Span: i.Span, Property: i.Property, Dynamic: i.Dynamic, Value: null}))
	}
	return func(r *eval.Run, f eval.Frame) error {
		for _, a := range acts {
			if err := a(r, f); err != nil {
				return err
			}
		}
		return nil
	}
}

func (c *compiler) foreach(cl *logical.Foreach) func(r *eval.Run, f eval.Frame) error {
	elements := c.ElementsOf(cl.List)
	var slot int
	var ch *chain
	c.Inner(func() {
		slot = c.Bind(cl.Variable.Value, eval.AnyVar)
		ch = c.pipeline(cl.Body)
	})
	return func(r *eval.Run, f eval.Frame) error {
		l, err := elements(r, f)
		if err != nil {
			return err
		}
		for i := range l.N {
			if err := r.Check(); err != nil {
				return err
			}
			row := append(eval.Frame(nil), f...)
			row[slot] = l.At(i)
			enough := &eval.Enough{}
			if err := eval.Drive(ch.build(r, callbackSink(func(eval.Frame) error { return nil }), enough), func(push func(eval.Frame) error) error { return push(row) }, enough); err != nil {
				return err
			}
		}
		return nil
	}
}

// merge finds the pattern or creates it as a whole.
func (c *compiler) merge(cl *ast.Merge) stage {
	c.reads = true
	before := c.Scope.Clone()
	// The creation has a scope of its own; the pattern's slots take over what it made.
	made := before.Clone()
	c.Scope = made
	create := c.creation([]*ast.PathPattern{cl.Path}, true)
	c.Scope = before.Clone()
	p := c.OnePath(cl.Path, nil)
	var take [][2]int
	for name, slot := range c.Scope.Slots {
		if _, old := before.Slots[name]; !old {
			take = append(take, [2]int{made.Slots[name], slot})
		}
	}
	var needed []*match.Node // bound nodes must not be null
	for _, n := range p.Nodes {
		if n.Bound {
			needed = append(needed, n)
		}
	}
	checks := mergeChecks(p)
	onCreate, onMatch := c.setItems(cl.OnCreate), c.setItems(cl.OnMatch)
	return flat(func(r *eval.Run, f eval.Frame, emit func() error) error {
		for _, n := range needed {
			if v := f[n.Slot]; v.Kind() != graph.KindNode {
				return notAnEnd(r, v, relationshipName(cl.Path), n.Name)
			}
		}
		for _, e := range checks {
			if err := e.check(r, f); err != nil {
				return err
			}
		}
		// Matches are collected first: ON MATCH must not change what is still being read.
		var rows []eval.Frame
		err := p.On(r, f, func(f eval.Frame) error { rows = append(rows, append(eval.Frame(nil), f...)); return nil })
		if err != nil {
			return err
		}
		for _, row := range rows {
			copy(f, row)
			if err := onMatch(r, f); err != nil {
				return err
			}
			if err := emit(); err != nil {
				return err
			}
		}
		if len(rows) > 0 {
			return nil
		}
		for _, n := range p.Nodes {
			if err := checkUnmet(n, r, f); err != nil {
				return err
			}
		}
		for _, t := range take {
			f[t[0]] = graph.Null // what another row has made; properties may read it before it is made
		}
		if err := create.run(r, f); err != nil {
			return err
		}
		for _, t := range take {
			f[t[1]] = f[t[0]]
		}
		if err := onCreate(r, f); err != nil {
			return err
		}
		return emit()
	})
}
