package logical

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
)

// Statement is the plan of one statement.
type Statement struct {
	Root *Query
	// Subqueries has the plan of each EXISTS, COUNT and COLLECT expression.
	Subqueries map[*ast.Subquery]*Query
	Source     string // that spans point into
	Library    Library
}

// Library describes what a statement may call. Names are in lower case.
type Library struct {
	Functions map[string]*fn.Function
	Procedure func(name string) Procedure
}

// Procedure is what planning knows of a procedure.
type Procedure struct {
	Writes  bool
	Commits bool // transactions of its own
}

// Query is the union of its branches. Next, if set, takes its rows.
type Query struct {
	Branches []*Pipeline
	Distinct bool
	Next     *Query
}

// Pipeline is operators that rows flow through, first to last.
type Pipeline struct {
	Operators []Operator
	Syntax    *ast.SingleQuery
	Scope     Scope // of the rows that enter
	Fed       bool  // it gets a table, behind NEXT, rather than one row
	AsSet     bool  // its consumer ignores duplicate rows
	Top       bool  // its rows go to the client
}

// With returns a copy of the pipeline with other operators.
func (p *Pipeline) With(operators []Operator) *Pipeline {
	out := *p
	out.Operators = operators
	return &out
}

// Operator is one step of a pipeline: a pointer to one of the types below.
type Operator interface {
	ast.Node
	operator()
}

type (
	// Match joins each row with the solutions of a join graph.
	Match struct {
		ast.Span
		Parts      []Part
		Where      []Condition
		Optional   bool
		Repeatable bool
		Hints      []ast.Hint
		Search     *ast.Search
		Demand     Demand
	}
	// Filter keeps the rows that meet all conditions, which it tests in order.
	Filter struct {
		ast.Span
		Where []Condition
	}
	// Project computes columns, and then groups, removes duplicates, sorts, skips, limits and filters as its
	// Projection says.
	Project struct {
		ast.Span
		ast.Projection
		Returns bool // its columns are the result of the pipeline
		Drains  bool // something before it writes, so its limit must not stop the input
	}
	// Unwind makes a row of each element of a list.
	Unwind struct{ *ast.Unwind }
	// LoadCSV makes a row of each record of a file.
	LoadCSV struct{ *ast.LoadCSV }
	// Call calls a procedure for each row.
	Call struct {
		*ast.CallProcedure
		Procedure Procedure
	}
	// Apply runs a subquery for each row.
	Apply struct {
		*ast.CallSubquery
		Body *Query
	}
	// Block is a query in braces.
	Block struct {
		ast.Span
		Body *Query
	}
	// Conditional runs, for each row, the first case whose condition holds.
	Conditional struct {
		ast.Span
		Cases []Case
	}
	// Update is CREATE, MERGE, SET, REMOVE or DELETE.
	Update struct{ ast.Clause }
	// Foreach runs updates for each element of a list.
	Foreach struct {
		*ast.Foreach
		Body *Pipeline
	}
	// Eager takes all rows before it gives the first.
	Eager struct {
		ast.Span
		Renews  bool // what follows sees the transactions that were committed before it
		Retries bool // with Renews: what follows writes, commits nothing, and may run again after a conflict
	}
	// Finish drops all rows.
	Finish struct{ ast.Span }
)

func (*Match) operator()       {}
func (*Filter) operator()      {}
func (*Project) operator()     {}
func (*Unwind) operator()      {}
func (*LoadCSV) operator()     {}
func (*Call) operator()        {}
func (*Apply) operator()       {}
func (*Block) operator()       {}
func (*Conditional) operator() {}
func (*Update) operator()      {}
func (*Foreach) operator()     {}
func (*Eager) operator()       {}
func (*Finish) operator()      {}

// Part is one path of a join graph. Relationships must differ only among parts of the same clause.
type Part struct {
	*ast.PathPattern
	Clause int
}

// Condition is one conjunct of a predicate.
type Condition struct {
	Expr ast.Expr
	// Tentative marks an early copy of a condition that may fail. A row on which it fails passes, and the original
	// decides on it later, if the row gets that far.
	Tentative bool
}

// Case is one branch of a Conditional. When is nil for ELSE.
type Case struct {
	When ast.Expr
	Body *Query
}

// Demand is what the operators behind a Match need of its rows. The zero value asks for everything.
type Demand struct {
	Variables Names // of the pattern, that are read later; nil: any
	Distinct  bool  // duplicate rows are merged later
	AsSet     bool  // duplicate rows reach a consumer that ignores them
	Partial   bool  // a limit may stop it early
	Weighted  bool  // one row with a weight may stand for its duplicates
}

// Aggregates tells whether the projection groups its rows.
func (p *Project) Aggregates() bool {
	return p.GroupBy != nil ||
		slices.ContainsFunc(p.Items, func(i ast.ReturnItem) bool { return ast.Any(i.Expr, IsAggregate) })
}

// Limits tells whether the projection has SKIP or LIMIT.
func (p *Project) Limits() bool { return p.Skip != nil || p.Limit != nil }

// RowWise tells whether the projection makes one row of each row, in order, before it filters.
func (p *Project) RowWise() bool {
	return !p.Distinct && !p.Limits() && len(p.OrderBy) == 0 && !p.Aggregates()
}

// Column returns the name of an item's column.
func Column(i ast.ReturnItem, source string) string {
	if i.Alias != nil {
		return i.Alias.Value
	}
	if v, ok := i.Expr.(*ast.Variable); ok {
		return v.Name
	}
	return i.Text(source)
}

// Blocks tells whether an operator takes all its rows before it gives one.
func Blocks(op Operator) bool {
	p, projects := op.(*Project)
	_, eager := op.(*Eager)
	return eager || projects && (len(p.OrderBy) > 0 || p.Aggregates())
}

// KeepsOrder tells whether an operator gives rows in the order of those it got, and leaves the graph as it is.
func KeepsOrder(op Operator) bool {
	switch op := op.(type) {
	case *Match, *Filter, *Unwind:
		return true
	case *Project:
		return !Blocks(op)
	case *Apply:
		return op.Transactions == nil && !op.Body.Writes()
	}
	return false
}

// KeepsRows tells whether each row that enters an operator leads to one that leaves it.
func KeepsRows(op Operator) bool {
	switch op := op.(type) {
	case *Match:
		return op.Optional
	case *Apply:
		return op.Optional
	case *Project:
		return op.Where == nil && !op.Limits()
	case *Eager:
		return true
	}
	return false
}

// Writes tells whether the query may change the graph.
func (q *Query) Writes() bool {
	return q != nil && (slices.ContainsFunc(q.Branches, (*Pipeline).Writes) || q.Next.Writes())
}

// Writes tells whether the pipeline may change the graph.
func (p *Pipeline) Writes() bool { return slices.ContainsFunc(p.Operators, Writes) }

// Writes tells whether an operator may change the graph.
func Writes(op Operator) bool {
	switch op := op.(type) {
	case *Update, *Foreach:
		return true
	case *Call:
		return op.Procedure.Writes
	}
	return slices.ContainsFunc(Bodies(op), (*Query).Writes)
}

// Bodies returns the queries that an operator runs, without those in its expressions.
func Bodies(op Operator) (bodies []*Query) {
	switch op := op.(type) {
	case *Apply:
		return []*Query{op.Body}
	case *Block:
		return []*Query{op.Body}
	case *Foreach:
		return []*Query{{Branches: []*Pipeline{op.Body}}}
	case *Conditional:
		for _, c := range op.Cases {
			bodies = append(bodies, c.Body)
		}
	}
	return bodies
}

// Expressions calls visit for each expression of an operator, without those of its bodies.
func Expressions(op Operator, visit func(ast.Expr)) {
	conditions := func(where []Condition) {
		for _, c := range where {
			visit(c.Expr)
		}
	}
	switch op := op.(type) {
	case *Match:
		for _, part := range op.Parts {
			part.Expressions(visit)
		}
		conditions(op.Where)
		if op.Search != nil {
			ast.Expressions(&ast.Match{Search: op.Search}, visit)
		}
	case *Filter:
		conditions(op.Where)
	case *Project:
		op.Expressions(visit)
	case *Conditional:
		for _, c := range op.Cases {
			if c.When != nil {
				visit(c.When)
			}
		}
	default:
		ast.Expressions(clauseOf(op), visit)
	}
}

// clauseOf returns the clause that an operator carries out unchanged, or nil.
func clauseOf(op Operator) ast.Clause {
	switch op := op.(type) {
	case *Unwind:
		return op.Unwind
	case *LoadCSV:
		return op.LoadCSV
	case *Call:
		return op.CallProcedure
	case *Apply:
		return op.CallSubquery
	case *Update:
		return op.Clause
	case *Foreach:
		return op.Foreach
	}
	return nil
}
