package project

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/cypher/internal/match"
	"graticule/graph"
)

// Compiler compiles projections.
type Compiler struct {
	match.Compiler
	origins map[int]match.Origin // of slots that projections have filled
}

// Projection is a compiled RETURN or WITH.
type Projection struct {
	Names     []string
	Slots     []int
	values    []eval.Expr
	vectors   []eval.Vector // values for chunks; nil for those with aggregates
	keys      []int         // items without aggregates, by position
	Aggs      []*eval.Aggregate
	Groups    bool // aggregates, so rows are grouped
	Distinct  bool
	Order     []sortKey
	OrderText string // for plans
	Skip      eval.Expr
	Limit     eval.Expr
	where     eval.Expr
	Visible   int              // how many of names are columns; the others are keys of GROUP BY
	decisive  []int            // the slots that DISTINCT need compare
	before    *eval.Scope      // of the rows that come in
	wish      *match.OrderWish // its first key, where that is a property
	sorted    *match.Pattern   // that may give the rows in the order of that
	inOrder   *groupOrder      // of its groups; nil when their rows come in no order
	live      []int            // slots that may be read behind it
	Inexact   atomic.Bool      // its aggregates met values that are not to be aggregated in parts

	whereVector eval.Vector // where for chunks
	passes      []bool      // items that are variables as they were
}

type sortKey struct {
	value      eval.Expr
	descending bool
	many       eval.Vector // value for chunks before they are projected; nil when not all of the projection is known not to fail
	item       int         // of the projection, that has the value; -1: none
}

// Projection compiles p and makes its scope the current one.
func (c *Compiler) Projection(p *ast.Projection, n ast.Node, isWith bool) *Projection {
	before := c.Scope
	out := &Projection{Distinct: p.Distinct, before: before}
	after := eval.NewScope()
	type item struct {
		name string
		expr ast.Expr
		kind eval.VarKind
		slot int // of a variable passed on as it is, -1 otherwise
	}
	var items []item
	if p.Star {
		for _, name := range before.Names() {
			if c.projects(p, name) { // the item takes the place of what * stands for
				continue
			}
			items = append(items, item{name: name, slot: before.Slots[name], kind: before.Kinds[name]})
		}
		if len(items) == 0 && len(p.Items) == 0 && !isWith {
			c.Fail(n, "NoVariablesInScope", "RETURN * is not allowed when there are no variables in scope")
		}
	}
	for _, i := range p.Items {
		name := logical.Column(i, c.Source)
		v, isVar := i.Expr.(*ast.Variable)
		if isWith && i.Alias == nil && !isVar {
			c.Fail(i, "NoExpressionAlias", "Expression in WITH must be aliased (use AS)")
		}
		x := item{name: name, expr: i.Expr, slot: -1}
		if isVar {
			x.slot, x.kind = c.Lookup(v), before.Kinds[v.Name]
		}
		items = append(items, x)
	}
	out.Visible = len(items)
	for n, e := range hiddenKeys(p, c.Source) {
		items = append(items, item{name: " group " + strconv.Itoa(n), expr: e, slot: -1})
	}
	sure := true // no item can fail
	for at, i := range items {
		if slices.Contains(out.Names, i.name) {
			c.Fail(n, "ColumnNameConflict", "Multiple result columns with the same name are not supported")
		}
		var aggs []*eval.Aggregate
		c.Aggs = &aggs
		slot := i.slot
		var value eval.Expr
		var many eval.Vector
		if i.slot < 0 {
			value = c.Expr(i.expr)
			slot = c.Slot()
			if len(aggs) == 0 {
				many = c.Vector(i.expr, value)
			}
			sure = sure && c.Sure(i.expr) != nil
		} else {
			from := i.slot
			many = eval.VariableVector(from)
			value = func(_ *eval.Run, f eval.Frame) (graph.Value, error) { return f[from], nil }
		}
		c.Aggs = nil
		if len(aggs) == 0 {
			out.keys = append(out.keys, len(out.Names))
		}
		out.Aggs = append(out.Aggs, aggs...)
		out.Names, out.Slots, out.values = append(out.Names, i.name), append(out.Slots, slot), append(out.values, value)
		out.vectors, out.passes = append(out.vectors, many), append(out.passes, i.slot >= 0)
		if o, ok := c.originOf(i.expr); ok && i.slot < 0 {
			if c.origins == nil {
				c.origins = map[int]match.Origin{}
			}
			c.origins[slot] = o
		}
		if at < out.Visible {
			after.Slots[i.name], after.Kinds[i.name] = slot, i.kind
		}
	}
	out.decisive = c.decisive(p, out)
	after.Keep(before)
	out.Groups = len(out.Aggs) > 0 || p.GroupBy != nil
	// ORDER BY sees the projected names, and the ones before unless rows were merged.
	sorting := after.Clone()
	for name, slot := range before.Slots {
		if _, ok := sorting.Slots[name]; !ok {
			sorting.Slots[name], sorting.Kinds[name] = slot, before.Kinds[name]
		}
	}
	c.Scope = sorting
	saved := c.Projected
	c.Projected = map[string]int{}
	for _, i := range items {
		if _, isVar := i.expr.(*ast.Variable); i.expr == nil || isVar || strings.HasPrefix(i.name, " group ") {
			continue
		}
		same := true
		for n := range logical.Mentions(i.expr) {
			same = same && sorting.Slots[n] == before.Slots[n]
		}
		if same && !eval.WrittenOut(i.expr) && i.expr.At() != (ast.Span{}) {
			c.Projected[i.expr.At().Text(c.Source)] = after.Slots[i.name]
		}
	}
	for i, o := range p.OrderBy {
		if i > 0 {
			out.OrderText += ", "
		}
		out.OrderText += match.Directed(o.Expr.At().Text(c.Source), o.Descending)
		k := sortKey{value: c.sortValue(o, p, out), descending: o.Descending, item: c.sortedBy(o, p, out)}
		if out.Order == nil {
			from, ok := c.originOf(o.Expr)
			if k.item >= 0 { // which may be of a variable that has another meaning now
				from, ok = c.origins[out.Slots[k.item]]
			}
			if ok {
				out.wish = &match.OrderWish{Origin: from, Descending: o.Descending, Told: toldCount(p.Skip) && toldCount(p.Limit)}
			}
		}
		if sure && !out.Groups {
			k.many = c.sortVector(o, p, out, before)
		}
		out.Order = append(out.Order, k)
	}
	c.Scope = eval.NewScope()
	out.Skip, out.Limit = c.count(p.Skip), c.count(p.Limit)
	c.Scope = after
	if p.Where != nil {
		c.Scope = sorting
		if out.Groups || out.Distinct {
			c.Scope = after
		}
		out.where = c.Boolean(p.Where)
		out.whereVector = c.Vector(p.Where, out.where)
		c.Scope = after
	}
	c.Projected = saved
	out.live = liveSlots(out, sorting, after)
	return out
}

// decisive gives the slots whose values tell the rows of a DISTINCT apart: not
// those of properties of an entity that is a column itself.
func (c *Compiler) decisive(p *ast.Projection, out *Projection) []int {
	offset := out.Visible - len(p.Items)
	entities := map[string]bool{}
	for _, i := range p.Items {
		if v, ok := i.Expr.(*ast.Variable); ok && eval.IsEntity(c.Scope.Kinds[v.Name]) {
			entities[v.Name] = true
		}
	}
	slots := slices.Clone(out.Slots[:offset])
	for i, item := range p.Items {
		if x, ok := item.Expr.(*ast.Property); ok && !c.Writes {
			if v, ok := x.Subject.(*ast.Variable); ok && entities[v.Name] {
				continue
			}
		}
		slots = append(slots, out.Slots[offset+i])
	}
	return slots
}

// liveSlots gives the slots that may be read behind a projection: those of its
// scopes, and what it computes.
func liveSlots(p *Projection, scopes ...*eval.Scope) []int {
	live := map[int]bool{}
	for _, s := range scopes {
		for _, slot := range s.Slots {
			live[slot] = true
		}
	}
	for _, a := range p.Aggs {
		live[a.Slot] = true
	}
	for _, slot := range p.Slots {
		live[slot] = true
	}
	return slices.Sorted(maps.Keys(live))
}

// projects tells whether an item of p has a name.
func (c *Compiler) projects(p *ast.Projection, name string) bool {
	return slices.ContainsFunc(p.Items, func(i ast.ReturnItem) bool { return logical.Column(i, c.Source) == name })
}

// hiddenKeys gives the keys of GROUP BY that no item gives.
func hiddenKeys(p *ast.Projection, source string) (out []ast.Expr) {
	if p.GroupBy == nil {
		return nil
	}
	for _, k := range p.GroupBy.Keys {
		if !slices.ContainsFunc(p.Items, func(i ast.ReturnItem) bool {
			v, variable := k.(*ast.Variable)
			return i.Span.Text(source) == k.At().Text(source) || variable && i.Alias != nil && i.Alias.Value == v.Name
		}) {
			out = append(out, k)
		}
	}
	return out
}

// sortValue compiles one ORDER BY item; one that repeats a projected expression uses its value.
func (c *Compiler) sortValue(o ast.SortItem, p *ast.Projection, out *Projection) eval.Expr {
	if i := c.sortedItem(o, p, out); i >= 0 {
		slot := out.Slots[i]
		return func(_ *eval.Run, f eval.Frame) (graph.Value, error) { return f[slot], nil }
	}
	var aggs []*eval.Aggregate
	if out.Groups {
		c.Aggs = &aggs
	}
	v := c.Expr(o.Expr)
	c.Aggs = nil
	out.Aggs = append(out.Aggs, aggs...)
	return v
}

// sortedItem gives the place of the item of a projection that has the text of a key of
// ORDER BY, -1 when none has. The name of a column stands for that column, not for the variable that it hides.
func (c *Compiler) sortedItem(o ast.SortItem, p *ast.Projection, out *Projection) int {
	if v, ok := o.Expr.(*ast.Variable); ok && slices.Contains(out.Names, v.Name) {
		return slices.Index(out.Names, v.Name)
	}
	text := o.Expr.At().Text(c.Source)
	i := slices.IndexFunc(p.Items, func(item ast.ReturnItem) bool { return text != "" && item.Span.Text(c.Source) == text })
	if i < 0 {
		return -1
	}
	return out.Visible - len(p.Items) + i
}

// sortedBy is sortedItem, or the place of the item that a key of ORDER BY names by its alias.
func (c *Compiler) sortedBy(o ast.SortItem, p *ast.Projection, out *Projection) int {
	if v, ok := o.Expr.(*ast.Variable); ok {
		return slices.Index(out.Names, v.Name)
	}
	return c.sortedItem(o, p, out)
}

// sortVector compiles a key of ORDER BY for chunks that are not projected yet: an
// item of the projection, or what the rows before tell. nil when it is none of these,
// or may fail.
func (c *Compiler) sortVector(o ast.SortItem, p *ast.Projection, out *Projection, before *eval.Scope) eval.Vector {
	if i := c.sortedItem(o, p, out); i >= 0 {
		return out.vectors[i]
	}
	for slot := range c.Deps(o.Expr) {
		i := slices.Index(out.Slots, slot)
		if _, alias := o.Expr.(*ast.Variable); alias && i >= 0 {
			return out.vectors[i]
		}
		if i >= 0 && before.Slots[out.Names[i]] != slot {
			return nil // what the projection computes
		}
	}
	if len(c.Projected) > 0 {
		return nil
	}
	return c.Sure(o.Expr)
}

// count compiles SKIP or LIMIT: a constant that is an INTEGER, not negative.
func (c *Compiler) count(e ast.Expr) eval.Expr {
	if e == nil {
		return nil
	}
	return c.Expr(e)
}

// toldCount tells whether SKIP or LIMIT is known before a row comes.
func toldCount(e ast.Expr) bool { return e == nil || match.KnownOf(e) != match.KnownLate }

// Stages builds the operators of the projection, last first. lazy tells that
// nothing upstream writes, so that LIMIT may stop it.
func (p *Projection) Stages(r *eval.Run, next eval.Sink, enough *eval.Enough, lazy bool) eval.Sink {
	if p.where != nil {
		next = &FilterSink{R: r, Test: p.where, Vector: p.whereVector, Next: next}
	}
	if p.Skip != nil || p.Limit != nil {
		next = &limitSink{r: r, skip: p.Skip, limit: p.Limit, next: next, enough: enough, lazy: lazy}
	}
	if len(p.Order) > 0 {
		sorted := p.ArrivesSorted(r)
		if !sorted || p.Limit != nil || r.Writes {
			s := &sortSink{r: r, keys: p.Order, limit: p.Limit, skip: p.Skip, live: p.live, next: next, enough: enough}
			if next = s; sorted {
				s.arriving = match.ArrivalOf(r, p.sorted.Wish)
			}
		}
	}
	if p.Distinct {
		next = &distinctSink{slots: p.decisive, live: p.live, seen: eval.Dedup{R: r}, next: next, enough: enough}
	}
	if p.GroupsInOrder(r) {
		return newOrderedGroupSink(r, p, next, enough)
	}
	if p.Groups {
		g := NewGroupSink(r, p, next, enough)
		if p.ArrivesSorted(r) {
			g.First = match.ArrivalOf(r, p.sorted.Wish)
		}
		return g
	}
	return &projectSink{r: r, p: p, next: next, scratch: make([]graph.Value, len(p.values))}
}

type projectSink struct {
	r       *eval.Run
	p       *Projection
	next    eval.Sink
	scratch []graph.Value
	columns []*graph.Column // of a chunk
	marked  []bool
	lanes   []eval.Lane
	chunk   eval.Chunk // of what is projected
}

func (s *projectSink) Push(f eval.Frame) error {
	for i, v := range s.p.values {
		x, err := v(s.r, f)
		if err != nil {
			return err
		}
		s.scratch[i] = x
	}
	for i, slot := range s.p.Slots {
		f[slot] = s.scratch[i]
	}
	return s.next.Push(f)
}

func (s *projectSink) Done() error {
	for _, c := range s.columns {
		eval.PutColumn(c)
	}
	s.columns = nil
	return s.next.Done()
}
