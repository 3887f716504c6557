package eval

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/cypher/internal/logical"
	"graticule/graph"
)

// lookupPays is the length from which on a list that is the same in all rows is
// looked up in rather than walked.
const lookupPays = 8

// lookupUses is how often a list that rows may change is walked before a table is made of it.
const lookupUses = 8

// in compiles x IN list. A list that no row changes (written out, a parameter, a
// range of these) is made once for a run, into a table. So is one that many rows share.
func (c *Compiler) in(e *ast.Binary, left, walked Expr) Expr {
	if !sameInAllRows(e.Right) {
		return c.inShared(e, left, walked)
	}
	list, id := c.Expr(e.Right), c.tables
	c.tables++
	return func(r *Run, f Frame) (graph.Value, error) {
		t, err := r.table(id, list, f)
		if err != nil {
			return graph.Null, err
		}
		if t == nil {
			return walked(r, f)
		}
		v, err := left(r, f)
		if err != nil {
			return graph.Null, err
		}
		return t.in(r, v)
	}
}

// inShared compiles x IN list for a list that a variable holds, or a map in one.
func (c *Compiler) inShared(e *ast.Binary, left, walked Expr) Expr {
	if !c.isShared(e.Right) {
		return walked
	}
	list, id := c.Expr(e.Right), c.tables
	c.tables++
	return func(r *Run, f Frame) (graph.Value, error) {
		v, err := left(r, f)
		if err != nil {
			return graph.Null, err
		}
		l, err := list(r, f)
		if err != nil {
			return graph.Null, err
		}
		if t := r.sharedTable(id, l, 1); t != nil {
			return t.in(r, v)
		}
		return r.operate(ast.OpIn, (*fn.Context).In, v, l)
	}
}

// isShared tells whether e may give the very same list for many rows. A node's property is read anew each time.
func (c *Compiler) isShared(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.Variable:
		return !IsEntity(c.Scope.Kinds[e.Name])
	case *ast.Property:
		return c.isShared(e.Subject)
	}
	return IsHeld(e)
}

// inSharedVector is inShared for chunks whose rows all have the same list.
func (c *Compiler) inSharedVector(e *ast.Binary, left Vector) Vector {
	if !c.isShared(e.Right) || len(c.Projected) > 0 {
		return nil
	}
	list, deps, id := c.Expr(e.Right), c.Deps(e.Right), c.tables
	c.tables++
	return func(r *Run, c *Chunk, out *graph.Column) error {
		if slices.ContainsFunc(c.Lanes, func(l Lane) bool { return deps[l.Slot] }) {
			return ErrByRow
		}
		l, err := list(r, c.F)
		if err != nil {
			return err
		}
		values := GetColumn()
		defer PutColumn(values)
		if err := left(r, c, values); err != nil {
			return err
		}
		t := r.sharedTable(id, l, c.N)
		out.Reset()
		for i := range c.N {
			var found graph.Value
			if t != nil {
				found, err = t.in(r, values.At(i))
			} else {
				found, err = r.operate(ast.OpIn, (*fn.Context).In, values.At(i), l)
			}
			if err != nil {
				return err
			}
			out.Append(found)
		}
		return nil
	}
}

// sharedTable notes uses of a list at one place of the statement, and returns its table once that pays.
func (r *Run) sharedTable(id int, list graph.Value, uses int) *valueTable {
	if len(list.AsListOrNil()) < lookupPays {
		return nil
	}
	for len(r.tables) <= id {
		r.tables = append(r.tables, nil)
	}
	if r.tables[id] == nil {
		r.tables[id] = &valueTable{}
	}
	t := r.tables[id]
	if t.candidate != list { // lists never change, so the same address means the same elements
		r.Shrink(t.held)
		*t = valueTable{candidate: list}
	}
	if t.uses < lookupUses && t.uses+uses >= lookupUses && (t.fill(r, list) != nil || r.Outgrown(t.held)) {
		r.Shrink(t.held) // without memory for a table the list is walked
		*t = valueTable{candidate: list, uses: lookupUses}
	}
	t.uses += uses
	return t.orNone()
}

func sameInAllRows(e ast.Expr) bool {
	if call, ok := e.(*ast.Call); ok && logical.FunctionName(call) == "range" {
		for _, a := range call.Args {
			if !sameInAllRows(a) {
				return false
			}
		}
		return true
	}
	_, parameter := e.(*ast.Parameter)
	return parameter || WrittenOut(e)
}

// valueTable is a list as tables of its integers, texts and entities.
type valueTable struct {
	ints     map[int64]struct{}
	texts    map[string]struct{}
	entities map[graph.Value]struct{} // by reference
	rest     []graph.Value            // elements that are none of these, nor null
	null     bool
	list     graph.Value
	held     int64 // bytes

	candidate graph.Value // the list that rows share at present
	uses      int         // of it
}

// table gives the table of a list; nil when the list is short, or is none.
func (r *Run) table(id int, list Expr, f Frame) (*valueTable, error) {
	for len(r.tables) <= id {
		r.tables = append(r.tables, nil)
	}
	if r.tables[id] != nil {
		return r.tables[id].orNone(), nil
	}
	v, err := list(r, f)
	if err != nil {
		return nil, err
	}
	t := &valueTable{}
	if v.Kind() == graph.KindList && len(v.AsList()) >= lookupPays {
		if err := t.fill(r, v); err != nil {
			return nil, err
		}
	}
	r.tables[id] = t
	return t.orNone(), nil
}

func (t *valueTable) orNone() *valueTable {
	if t.list.IsNull() {
		return nil
	}
	return t
}

func (t *valueTable) fill(r *Run, v graph.Value) error {
	t.ints, t.texts, t.list = map[int64]struct{}{}, map[string]struct{}{}, v
	for _, x := range v.AsList() {
		if err := r.Grow(EntryBytes); err != nil {
			return err
		}
		t.held += EntryBytes
		switch x.Kind() {
		case graph.KindNode, graph.KindRel:
			if t.entities == nil {
				t.entities = map[graph.Value]struct{}{}
			}
			t.entities[Reference(x)] = struct{}{}
		case graph.KindNull:
			t.null = true
		case graph.KindInt:
			t.ints[x.AsInt()] = struct{}{}
		case graph.KindString:
			t.texts[x.AsString()] = struct{}{}
		default:
			t.rest = append(t.rest, x)
		}
	}
	return nil
}

// in is v IN the list.
func (t *valueTable) in(r *Run, v graph.Value) (graph.Value, error) {
	found := false
	switch v.Kind() {
	case graph.KindInt:
		_, found = t.ints[v.AsInt()]
	case graph.KindString:
		_, found = t.texts[v.AsString()]
	case graph.KindNode, graph.KindRel:
		_, found = t.entities[Reference(v)]
	case graph.KindNull:
		return graph.Null, nil
	default:
		return r.Context.Interruptible(func() (graph.Value, error) { return r.Context.In(v, t.list) })
	}
	if found {
		return graph.True, nil
	}
	answer := graph.False
	if len(t.rest) > 0 {
		var err error
		answer, err = r.Context.Interruptible(func() (graph.Value, error) { return r.Context.In(v, graph.List(t.rest)) })
		if err != nil {
			return graph.Null, err
		}
	}
	if t.null && !answer.IsTrue() {
		return graph.Null, nil
	}
	return answer, nil
}

// IsHeld tells whether e only names a value that is already there: a variable, a parameter, or an entry of these.
func IsHeld(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.Variable, *ast.Parameter:
		return true
	case *ast.Property:
		return IsHeld(e.Subject)
	}
	return false
}
