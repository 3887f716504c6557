package exec

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/cypher/internal/logical"
	"graticule/status"
)

// scope maps the names visible at one point of the query to slots.
type scope struct {
	slots map[string]int
	kinds map[string]varKind
	// outer are the names of an enclosing query, which no projection drops.
	outer  map[string]bool
	listed bool // * stands for outer names too
}

// enclose makes all names of s those of an enclosing query.
func (s *scope) enclose() {
	s.outer = map[string]bool{}
	for name := range s.slots {
		s.outer[name] = true
	}
}

// keep takes over the names of the enclosing query from before.
func (s *scope) keep(before *scope) {
	s.outer, s.listed = map[string]bool{}, before.listed
	for name := range before.outer {
		if slot, hidden := s.slots[name]; !hidden || slot == before.slots[name] {
			s.slots[name], s.kinds[name], s.outer[name] = before.slots[name], before.kinds[name], true
		}
	}
}

// varKind is what is known of a variable at compile time.
type varKind uint8

const (
	anyVar varKind = iota
	nodeVar
	relVar
	relListVar
	pathVar
)

func newScope() *scope { return &scope{slots: map[string]int{}, kinds: map[string]varKind{}} }

func (s *scope) clone() *scope {
	c := newScope()
	for k, v := range s.slots {
		c.slots[k] = v
	}
	for k, v := range s.kinds {
		c.kinds[k] = v
	}
	c.outer, c.listed = s.outer, s.listed
	return c
}

func (s *scope) names() []string {
	out := make([]string, 0, len(s.slots))
	for k := range s.slots {
		if !s.outer[k] || s.listed {
			out = append(out, k)
		}
	}
	slices.Sort(out)
	return out
}

// compiler turns an ast into a plan. Errors are panicked as failure and
// recovered in Compile.
type compiler struct {
	plan      *logical.Statement
	source    string
	version   int // of the language
	functions map[string]*fn.Function
	procs     Procedures
	prepare   func(text string) (*Plan, error)
	width     int // slots used so far
	writes    bool
	reads     bool
	written   logical.Access // by the whole statement
	constant  bool           // the statement writes, but nothing that the operator at hand reads
	manages   bool
	scope     *scope
	calls     []Call
	aggs      *[]*aggregate // not nil inside a projection that may aggregate
	noAgg     string        // why aggregates are not allowed here
	params    map[string]bool
	patterns  int            // compiled so far
	tables    int            // of lists that no row changes
	keys      int            // properties that are read by name
	origins   map[int]origin // of slots that projections have filled
	alone     bool           // there is a CALL … IN TRANSACTIONS
	batches   bool           // there is a procedure that commits transactions of its own
	serial    bool           // there is what goes by the order of rows
	stepwise  bool           // see Library
	operands  int            // within each other, being compiled for many rows
	// repeatable: the MATCH at hand allows a relationship more than once.
	repeatable bool
	projected  map[string]int // texts of expressions a projection has computed, with their slots; for its ORDER BY and WHERE

	userFunctions []string // called so far

	lists  int              // of IN, whose lengths plans depend on
	labels map[int][]string // that earlier patterns asked of the nodes in slots

	batchClauses int      // IN TRANSACTIONS compiled so far
	cutting      *cutting // nil unless in the outer scope of a composite database
}

type failure struct{ err *status.Error }

func (c *compiler) fail(n ast.Node, detail, format string, args ...any) {
	c.failWith(n, detail, status.New(status.SyntaxError, "50N42", format, args...))
}

// failBecause is fail with the GQL cause of a syntax error.
func (c *compiler) failBecause(n ast.Node, detail string, cause *status.Error, format string, args ...any) {
	c.failWith(n, detail, status.New(status.SyntaxError, "", format, args...).With("42001", cause))
}

func (c *compiler) failWith(n ast.Node, detail string, e *status.Error) {
	e.Detail = detail
	panic(failure{ast.Locate(e, c.source, n.At().Start)})
}

// slot makes a fresh slot without a name.
func (c *compiler) slot() int {
	c.width++
	return c.width - 1
}

// bind gives name a fresh slot in the current scope.
func (c *compiler) bind(name string, kind varKind) int {
	s := c.slot()
	c.scope.slots[name] = s
	c.scope.kinds[name] = kind
	return s
}

func (c *compiler) lookup(v *ast.Variable) int {
	s, ok := c.scope.slots[v.Name]
	if !ok {
		c.fail(v, "UndefinedVariable", "Variable `%s` not defined", v.Name)
	}
	return s
}

// inner runs f in a scope that sees the current one and is dropped afterwards.
func (c *compiler) inner(f func()) {
	saved := c.scope
	c.scope = saved.clone()
	defer func() { c.scope = saved }()
	f()
}

// newCompiler returns a compiler for the expressions of a plan and for its queries.
func newCompiler(plan *logical.Statement, version int, lib Library) *compiler {
	return &compiler{
		plan: plan, source: plan.Source, version: version, functions: lib.Functions, procs: lib.Procedures,
		prepare: lib.Prepare, stepwise: lib.Stepwise, scope: newScope(), params: map[string]bool{},
	}
}
