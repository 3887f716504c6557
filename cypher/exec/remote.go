package exec

import (
	"maps"
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/fragment"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/graph"
	"graticule/status"
)

// cutting is the compiler's state in the outer scope of a statement on a composite database.
type cutting struct {
	*fragment.Statement
	callers map[*ast.SingleQuery]*eval.Scope // around the CALL that a part belongs to
	remotes []*remote                        // that enclosing operators may start ahead
}

// remote is a fragment as an operator. One invocation of it is one row that reaches it or, if it is fed, all of them.
type remote struct {
	*fragment.Fragment
	shape           fragment.Shape
	single, batched string
	graph           *GraphSelector
	imports, table  []int // slots of shape.Imports and shape.Table
	results         []int
	needs           int // the slots below this one decide an invocation
	writes          bool
	guarded         bool      // some rows of an enclosing CALL may not reach it, and must not make it fail
	skip, limit     eval.Expr // may be nil
}

// branch compiles one branch of a union.
func (c *compiler) branch(p *logical.Pipeline) *chain {
	cut := c.cutting
	if cut == nil {
		return c.pipeline(p)
	}
	if f := cut.Parts[p.Syntax]; f != nil {
		return c.remote(p, f)
	}
	before := len(cut.remotes)
	ch := c.pipeline(p)
	if ch.conditional { // a case that is not taken must not reach its constituent
		cut.remotes = cut.remotes[:before]
	}
	return ch
}

func (c *compiler) remote(p *logical.Pipeline, f *fragment.Fragment) *chain {
	cut, caller := c.cutting, c.cutting.callers[p.Syntax]
	x := &remote{Fragment: f, shape: fragment.Shape{Version: c.Version}}

	own := c.Scope
	for _, name := range slices.Sorted(maps.Keys(own.Slots)) {
		switch column := caller == nil && !own.Outer[name]; {
		case column && (f.Mentions(name) || f.ProjectsAll()):
			x.shape.Table, x.table = append(x.shape.Table, name), append(x.table, own.Slots[name])
		case !column && f.Mentions(name):
			x.shape.Imports, x.imports = append(x.shape.Imports, name), append(x.imports, own.Slots[name])
			x.needs = max(x.needs, own.Slots[name]+1)
		}
	}
	x.shape.Fed = p.Fed || len(x.table) > 0
	c.selectGraph(x, caller)

	// The constituent compiles the body again. This finds its errors, columns and parameters.
	c.cutting, c.Scope = nil, own
	body := c.pipeline(p)
	c.cutting = cut
	x.writes = p.Writes()
	x.shape.Columns = body.columns
	for range body.columns {
		x.results = append(x.results, c.Slot())
	}
	x.single, x.batched = f.Single(x.shape), f.Batched(x.shape)

	ch := &chain{columns: body.columns, slots: x.results, returns: body.returns}
	c.add(ch, "Fragment", p.Syntax, func(r *eval.Run, next eval.Sink, enough *eval.Enough) eval.Sink {
		if x.shape.Fed {
			return &fedSink{r: r, x: x, next: next, enough: enough}
		}
		return &flatSink{r: r, next: next, f: x.invoke}
	}).remote = x
	if !x.shape.Fed {
		cut.remotes = append(cut.remotes, x)
	}
	return ch
}

// selectGraph compiles USE, which also sees the variables around its CALL that are not imported.
func (c *compiler) selectGraph(x *remote, caller *eval.Scope) {
	if caller != nil {
		c.Scope = caller
	}
	c.Scope = c.Scope.Clone()
	x.graph = c.graphSelector(x.Graph)
	names := logical.Mentions(x.Graph.Key)
	for name := range names {
		if slot, ok := c.Scope.Slots[name]; ok {
			x.needs = max(x.needs, slot+1)
		}
	}
	if x.Limit != nil {
		x.limit = c.Expr(x.Limit)
	}
	if x.Skip != nil {
		x.skip = c.Expr(x.Skip)
	}
}

// expected returns how many rows the outer scope will probably take, or -1 for all.
func (x *remote) expected(r *eval.Run, f eval.Frame) int64 {
	if x.limit == nil || r.Writes {
		return -1
	}
	total := int64(0)
	for _, e := range []eval.Expr{x.skip, x.limit} {
		if e == nil {
			continue
		}
		n, err := r.Count("LIMIT", e, f)
		if err != nil || n > 1<<40 {
			return -1
		}
		total += n
	}
	return max(total, 1)
}

// invoke runs the fragment for one row, unless that was started ahead.
func (x *remote) invoke(r *eval.Run, f eval.Frame, emit func() error) error {
	if executionOf(r).ahead[x] == nil {
		ahead := startAhead(r, []*remote{x}, []eval.Frame{f})
		defer ahead.close()
		ahead.at(0)
	}
	call := executionOf(r).ahead[x]
	delete(executionOf(r).ahead, x)
	return call.each(r, x, f, emit)
}

// arguments returns the values of slots, which must mean the same on another graph.
func (x *remote) arguments(dst []graph.Value, f eval.Frame, slots []int, names []string, to string) ([]graph.Value, error) {
	for i, slot := range slots {
		if kind := entityIn(f[slot]); kind != "" {
			return nil, status.New(status.TypeError, "22N16",
				"Importing %s values in remote subqueries is currently not supported. Import a property or the element "+
					"id of `%s` instead.", kind, names[i]).
				Explained("Importing entity values to a graph with a USE clause is not supported. Attempted to import `" +
					names[i] + "` to `" + to + "`.")
		}
		dst = append(dst, f[slot])
	}
	return dst, nil
}

// entityIn names the kind of the first entity in a value, or returns "".
func entityIn(v graph.Value) string {
	switch v.Kind() {
	case graph.KindNode:
		return "node"
	case graph.KindRel:
		return "relationship"
	case graph.KindPath:
		return "path"
	case graph.KindList:
		for _, item := range v.AsList() {
			if kind := entityIn(item); kind != "" {
				return kind
			}
		}
	case graph.KindMap:
		for i := range v.AsMap().Len() {
			_, item := v.AsMap().At(i)
			if kind := entityIn(item); kind != "" {
				return kind
			}
		}
	}
	return ""
}

// start sends invocations to a constituent. Each is a list as fragment.Batched describes it.
func (x *remote) start(r *eval.Run, to string, invocations []graph.Value, expected int64) *fragmentStream {
	call := FragmentCall{Graph: to, Text: x.single, Directory: x.Directory, Writes: x.writes, Expected: expected}
	s := &fragmentStream{indexed: len(invocations) > 1 || len(x.imports) > 0}
	switch {
	case s.indexed:
		call.Text, call.Rows = x.batched, graph.List(invocations)
	case x.shape.Fed:
		call.Rows = invocations[0].AsList()[1]
	}
	s.rows, s.err = constituentsOf(r).Start(call)
	return s
}

// fedSink runs a fragment behind NEXT. Each constituent gets all the rows that select it as one table.
type fedSink struct {
	r      *eval.Run
	x      *remote
	next   eval.Sink
	enough *eval.Enough

	graphs []string
	tables map[string][]graph.Value
	held   int64
}

func (s *fedSink) Push(f eval.Frame) error {
	to, err := s.x.graph.resolve(s.r, f)
	if err != nil {
		return err
	}
	row, err := s.x.arguments(nil, f, s.x.table, s.x.shape.Table, to)
	if err != nil {
		return err
	}
	size := SizeOf(row)
	if err := s.r.Grow(size); err != nil {
		return err
	}
	s.held += size
	if s.tables == nil {
		s.tables = map[string][]graph.Value{}
	}
	if s.tables[to] == nil {
		s.graphs = append(s.graphs, to)
	}
	s.tables[to] = append(s.tables[to], graph.List(row))
	return nil
}

func (s *fedSink) Done() error {
	defer func() { s.r.Shrink(s.held) }()
	if err := s.run(); err != nil && err != error(s.enough) {
		return err
	}
	return s.next.Done()
}

func (s *fedSink) run() error {
	r, x, f := s.r, s.x, slices.Clone(s.r.Base)
	if len(s.graphs) == 0 { // an aggregation has a row even so, if the graph does not depend on the table
		if to, err := x.graph.resolve(r, f); err == nil {
			s.graphs = []string{to}
		}
	}
	streams := make([]*fragmentStream, len(s.graphs))
	for i, to := range s.graphs {
		args, err := x.arguments([]graph.Value{graph.Int(0)}, f, x.imports, x.shape.Imports, to)
		if err != nil {
			return err
		}
		streams[i] = x.start(r, to, []graph.Value{graph.List(append(args, graph.List(s.tables[to])))}, -1)
		defer streams[i].close()
	}
	for _, stream := range streams {
		if err := (&invocation{stream: stream}).each(r, x, f, func() error { return s.next.Push(f) }); err != nil {
			return err
		}
	}
	return nil
}

// describe says where the fragment runs, and what is sent there.
func (x *remote) describe(r *eval.Run) string {
	names := constituentsOf(r).Names()
	if !ast.Any(x.Graph.Key, isVariable) {
		if to, err := x.graph.resolve(r, make(eval.Frame, r.Width)); err == nil {
			names = []string{to}
		}
	}
	places := make([]string, len(names))
	for i, name := range names {
		places[i] = constituentsOf(r).Locate(name)
	}
	return "USE " + x.Graph.Text + " [" + strings.Join(places, ", ") + "] " + strings.TrimSpace(x.Body)
}

func isVariable(e ast.Expr) bool {
	_, ok := e.(*ast.Variable)
	return ok
}
