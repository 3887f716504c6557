package eval

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/cypher/internal/logical"
	"graticule/status"
)

// Scope maps the names visible at one point of the query to slots.
type Scope struct {
	Slots map[string]int
	Kinds map[string]VarKind
	// Outer are the names of an enclosing query, which no projection drops.
	Outer  map[string]bool
	Listed bool // * stands for outer names too
}

// Enclose makes all names of s those of an enclosing query.
func (s *Scope) Enclose() {
	s.Outer = map[string]bool{}
	for name := range s.Slots {
		s.Outer[name] = true
	}
}

// Keep takes over the names of the enclosing query from before.
func (s *Scope) Keep(before *Scope) {
	s.Outer, s.Listed = map[string]bool{}, before.Listed
	for name := range before.Outer {
		if slot, hidden := s.Slots[name]; !hidden || slot == before.Slots[name] {
			s.Slots[name], s.Kinds[name], s.Outer[name] = before.Slots[name], before.Kinds[name], true
		}
	}
}

// VarKind is what is known of a variable at compile time.
type VarKind uint8

const (
	AnyVar VarKind = iota
	NodeVar
	RelVar
	RelListVar
	PathVar
)

func NewScope() *Scope { return &Scope{Slots: map[string]int{}, Kinds: map[string]VarKind{}} }

func (s *Scope) Clone() *Scope {
	c := NewScope()
	for k, v := range s.Slots {
		c.Slots[k] = v
	}
	for k, v := range s.Kinds {
		c.Kinds[k] = v
	}
	c.Outer, c.Listed = s.Outer, s.Listed
	return c
}

func (s *Scope) Names() []string {
	out := make([]string, 0, len(s.Slots))
	for k := range s.Slots {
		if !s.Outer[k] || s.Listed {
			out = append(out, k)
		}
	}
	slices.Sort(out)
	return out
}

// Compiler turns an ast into a plan. Errors are panicked as failure and
// recovered in Compile.
type Compiler struct {
	Plan          *logical.Statement
	Source        string
	Searching     func(ast.Expr) Expr // compiles a pattern or a subquery within an expression
	Version       int                 // of the language
	Functions     map[string]*fn.Function
	Width         int // slots used so far
	Writes        bool
	Scope         *Scope
	Calls         []CallSite
	Aggs          *[]*Aggregate // not nil inside a projection that may aggregate
	Params        map[string]bool
	tables        int            // of lists that no row changes
	keys          int            // properties that are read by name
	Serial        bool           // there is what goes by the order of rows
	operands      int            // within each other, being compiled for many rows
	Projected     map[string]int // texts of expressions a projection has computed, with their slots; for its ORDER BY and WHERE
	UserFunctions []string       // called so far
}

type Failure struct{ Err *status.Error }

func (c *Compiler) Fail(n ast.Node, detail, format string, args ...any) {
	c.FailWith(n, detail, status.New(status.SyntaxError, "50N42", format, args...))
}

// FailBecause is fail with the GQL cause of a syntax error.
func (c *Compiler) FailBecause(n ast.Node, detail string, cause *status.Error, format string, args ...any) {
	c.FailWith(n, detail, status.New(status.SyntaxError, "", format, args...).With("42001", cause))
}

func (c *Compiler) FailWith(n ast.Node, detail string, e *status.Error) {
	e.Detail = detail
	panic(Failure{ast.Locate(e, c.Source, n.At().Start)})
}

// Slot makes a fresh slot without a name.
func (c *Compiler) Slot() int {
	c.Width++
	return c.Width - 1
}

// Bind gives name a fresh slot in the current scope.
func (c *Compiler) Bind(name string, kind VarKind) int {
	s := c.Slot()
	c.Scope.Slots[name] = s
	c.Scope.Kinds[name] = kind
	return s
}

func (c *Compiler) Lookup(v *ast.Variable) int {
	s, ok := c.Scope.Slots[v.Name]
	if !ok {
		c.Fail(v, "UndefinedVariable", "Variable `%s` not defined", v.Name)
	}
	return s
}

// Inner runs f in a scope that sees the current one and is dropped afterwards.
func (c *Compiler) Inner(f func()) {
	saved := c.Scope
	c.Scope = saved.Clone()
	defer func() { c.Scope = saved }()
	f()
}

func IsEntity(k VarKind) bool { return k == NodeVar || k == RelVar }
