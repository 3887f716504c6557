package fragment

import (
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/status"
)

// Config describes the composite database and the library that a statement is cut for.
type Config struct {
	// Composite is its name. USE of it stays in the outer scope.
	Composite string
	// ProcedureNeedsGraph and FunctionNeedsGraph take lower-case names.
	ProcedureNeedsGraph, FunctionNeedsGraph func(name string) bool
}

// Statement is a statement with its fragments.
type Statement struct {
	// Whole is set if the statement begins with USE and has no outer scope. Its Body is the complete statement.
	Whole *Fragment
	// Parts holds the fragments of a query.
	Parts map[*ast.SingleQuery]*Fragment
	// Names are the graphs that are named directly.
	Names []string
}

// Fragment is a part of a statement that runs on one constituent.
type Fragment struct {
	Graph Reference
	// Body is its text without USE clauses and without an importing WITH.
	Body string
	// Importing is the WITH by which it imports, if it is a part of a CALL without a scope clause.
	Importing *ast.With
	// Directory is set if Body needs NamesParameter and PropertiesParameter.
	Directory bool
	// Skip and Limit are those that the outer scope applies to its rows as they come. They may be nil.
	Skip, Limit ast.Expr

	mentions map[string]bool
	star     bool
}

// Mentions reports whether the body may read a variable.
func (f *Fragment) Mentions(name string) bool { return f.mentions[name] }

// ProjectsAll reports whether the body may pass on variables that it does not mention.
func (f *Fragment) ProjectsAll() bool { return f.star }

// Cut finds the fragments of a statement that the binder has accepted. The error is a *status.Error.
func Cut(stmt *ast.Statement, cfg Config) (*Statement, error) {
	c := &cutter{stmt: stmt, cfg: cfg, out: &Statement{Parts: map[*ast.SingleQuery]*Fragment{}}}
	if stmt.Query == nil {
		c.command()
	} else if c.query(stmt.Query, nil); len(stmt.Query.Parts) == 1 && stmt.Query.Next == nil {
		if part := stmt.Query.Parts[0]; c.out.Parts[part] != nil {
			c.out.Whole = c.fragment(c.useOf(part), ast.Span{End: len(stmt.Source)}, func(v visitor) { v.part(part) })
		}
	}
	if c.err == nil && stmt.Profile && c.out.Whole == nil {
		c.err = noProfile()
	}
	if c.err != nil {
		return nil, c.err
	}
	return c.out, nil
}

type cutter struct {
	stmt *ast.Statement
	cfg  Config
	out  *Statement
	err  *status.Error // the first
}

func (c *cutter) refuse(at ast.Node, e *status.Error) {
	if c.err == nil {
		c.err = ast.Locate(e, c.stmt.Source, at.At().Start)
	}
}

func (c *cutter) command() {
	if use := c.stmt.Use; use != nil && !c.staysOutside(use) {
		c.out.Whole = c.fragment(use, ast.Span{End: len(c.stmt.Source)}, func(v visitor) { v.clause(use) })
		return
	}
	c.outerCommand(c.stmt.Command)
}

func (c *cutter) staysOutside(use *ast.Use) bool {
	name, direct := use.Graph.(*ast.Variable)
	return direct && strings.EqualFold(name.Name, c.cfg.Composite)
}

// caller is the CALL that a query is the body of.
type caller struct {
	clause *ast.CallSubquery
	after  []ast.Clause
}

func (c *cutter) query(q *ast.Query, call *caller) {
	for ; q != nil; q, call = q.Next, nil {
		for _, part := range q.Parts {
			if use := c.useOf(part); use != nil {
				c.out.Parts[part] = c.part(part, use, call)
			} else {
				c.outerPart(part)
			}
		}
	}
}

// useOf returns the USE that makes a part a fragment, or nil.
func (c *cutter) useOf(part *ast.SingleQuery) *ast.Use {
	clauses := part.Clauses
	if part.Braced != nil { // the parser moves the USE of "USE g { … }" into the braces
		if clauses = part.Braced.Parts[0].Clauses; len(clauses) == 0 || clauses[0].At().Start != part.Start {
			return nil
		}
	}
	for _, cl := range clauses[:min(2, len(clauses))] {
		if use, ok := cl.(*ast.Use); ok && !c.staysOutside(use) {
			return use
		}
	}
	return nil
}

func (c *cutter) part(part *ast.SingleQuery, use *ast.Use, call *caller) *Fragment {
	if part.Braced != nil {
		return c.fragment(use, part.Braced.Span, func(v visitor) { v.part(part) })
	}
	imports := call != nil && !call.clause.Scoped
	head, with := 1, (*ast.With)(nil) // how many clauses are left out
	if part.Clauses[0] != ast.Clause(use) {
		if head, with = 2, importing(part.Clauses[0]); with == nil {
			c.refuse(use, misplacedUse())
		}
	} else if imports && len(part.Clauses) > 1 {
		if with = importing(part.Clauses[1]); with != nil {
			head = 2
		}
	}
	body := ast.Span{Start: part.Clauses[head-1].At().End, End: part.End}
	f := c.fragment(use, body, func(v visitor) { v.clauses(part.Clauses[head:]) })
	if imports {
		f.Importing = with
	}
	if call != nil && call.clause.Query.Next == nil {
		f.Skip, f.Limit = firstLimit(call.after)
	}
	return f
}

// importing returns a clause if it is a WITH that only lists variables.
func importing(cl ast.Clause) *ast.With {
	w, ok := cl.(*ast.With)
	if !ok || w.Distinct || w.Where != nil || w.OrderBy != nil || w.Skip != nil || w.Limit != nil {
		return nil
	}
	for _, item := range w.Items {
		if v, ok := item.Expr.(*ast.Variable); !ok || item.Alias != nil && item.Alias.Value != v.Name {
			return nil
		}
	}
	return w
}

// firstLimit finds a LIMIT that only projections precede. It tells how many rows to ask for at first, so it need not
// be exact.
func firstLimit(clauses []ast.Clause) (skip, limit ast.Expr) {
	for _, cl := range clauses {
		var p ast.Projection
		switch cl := cl.(type) {
		case *ast.With:
			p = cl.Projection
		case *ast.Return:
			p = cl.Projection
		case *ast.OrderByClause:
			p = ast.Projection{OrderBy: cl.OrderBy, Skip: cl.Skip, Limit: cl.Limit}
		case *ast.Let:
		default:
			return nil, nil
		}
		calls := slices.ContainsFunc(p.Items, func(i ast.ReturnItem) bool { return ast.Any(i.Expr, isAggregate) })
		switch {
		case p.Distinct || p.OrderBy != nil || p.GroupBy != nil || calls:
			return nil, nil
		case p.Limit != nil:
			return p.Skip, p.Limit
		case p.Where != nil || p.Skip != nil:
			return nil, nil
		}
	}
	return nil, nil
}

// fragment describes the text in span, whose syntax walk visits.
func (c *cutter) fragment(use *ast.Use, span ast.Span, walk func(visitor)) *Fragment {
	f := &Fragment{Graph: c.reference(use), mentions: map[string]bool{}}
	if f.Graph.Lookup == Direct && !slices.Contains(c.out.Names, f.Graph.Name) {
		c.out.Names = append(c.out.Names, f.Graph.Name)
	}
	text := editor{source: c.stmt.Source, span: span}
	mention := func(name string) { f.mentions[name] = true }
	walk(visitor{
		element: mention,
		clause: func(cl ast.Clause) bool {
			switch cl := cl.(type) {
			case *ast.Use:
				if inner := c.reference(cl); !f.Graph.same(inner) {
					c.refuse(cl, nestedUse(f.Graph, inner))
				}
				text.blank(cl.Span)
				return false
			case *ast.With:
				f.star = f.star || cl.Star
			case *ast.Return:
				f.star = f.star || cl.Star
			}
			return true
		},
		expr: func(e ast.Expr) bool {
			switch e := e.(type) {
			case *ast.Variable:
				mention(e.Name)
			case *ast.Call:
				f.Directory = text.graphFunction(e) || f.Directory
			}
			return true
		},
	})
	f.Body = text.String()
	return f
}
