package rewrite

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/cypher/internal/logical"
)

// Cypher runs each clause for all rows before the next one. Operators run row by row, which shows only where one
// writes what another reads. Eager goes between these.

// eagerness places Eager in the pipelines of one statement.
type eagerness struct {
	Options
	outermost *ast.SingleQuery                    // the clauses of a statement that has one list of them
	feeds     map[*ast.SingleQuery]logical.Access // what the queries before NEXT read while a pipeline gets their rows
}

func newEagerness(st *logical.Statement, o Options) *eagerness {
	e := &eagerness{Options: o, feeds: map[*ast.SingleQuery]logical.Access{}}
	if len(st.Root.Branches) == 1 {
		e.outermost = st.Root.Branches[0].Syntax
	}
	e.noteFeeds(st, st.Root)
	return e
}

func (e *eagerness) noteFeeds(st *logical.Statement, q *logical.Query) {
	var reads logical.Access
	for ; q.Next != nil; q = q.Next {
		reads.Merge(st.QueryEffects(&logical.Query{Branches: q.Branches}).Reads)
		var soFar logical.Access
		soFar.Merge(reads)
		for _, p := range q.Next.Branches {
			e.feeds[p.Syntax] = soFar
		}
	}
}

func (e *eagerness) place(st *logical.Statement, p *logical.Pipeline) *logical.Pipeline {
	scopes := st.Scopes(p)
	var out []logical.Operator
	var running logical.Effects // of the operators since the last one that took all rows
	running.Reads.Merge(e.feeds[p.Syntax])
	wrote := false
	crossed := false // a search has followed a running update, so the next write may meet what another row updates
	for i, op := range p.Operators {
		for _, body := range logical.Bodies(op) {
			e.noteFeeds(st, body)
		}
		effects := st.EffectsOf(op, scopes[i], scopes[i+1])
		if x, ok := op.(*logical.Project); ok {
			if x.Returns && p.Top {
				effects.Reads.Merge(logical.ResultReads(x, scopes[i]))
			}
			if wrote && x.Limits() {
				draining := *x
				draining.Drains = true
				op = &draining
			}
		}
		apply, _ := op.(*logical.Apply)
		batches := apply != nil && apply.Transactions != nil
		if batches { // they run on other snapshots, but must not begin while the statement's own transaction writes
			effects = logical.Effects{}
		} else if apply != nil && e.Composite {
			if effects.Reads = logical.Everything(); logical.Writes(op) {
				effects.Writes = logical.Everything()
			}
		}
		crossed = running.Writes.Updates() && (crossed || searches(op))
		conflict := crossed && !effects.Writes.Empty() || running.Writes.Changes(effects.Reads) ||
			effects.Writes.Changes(running.Reads) && !deletesWhatItScans(p, i) ||
			(batches || effects.Writes.Unbounded()) && !running.Writes.Empty()
		if conflict || e.Stepwise && i > 0 {
			out, running, crossed = append(out, &logical.Eager{Span: op.At()}), logical.Effects{}, false
		}
		out, wrote = append(out, op), wrote || batches || logical.Writes(op)
		if logical.Blocks(op) {
			running = logical.Effects{Reads: readsWhileEmitting(st, op.(*logical.Project), scopes[i], scopes[i+1])}
		} else {
			running.Reads.Merge(effects.Reads)
			running.Writes.Merge(effects.Writes)
		}
		call, _ := op.(*logical.Call)
		if batches || call != nil && call.Procedure.Commits && p.Syntax == e.outermost {
			if rest := p.With(p.Operators[i+1:]); seesGraph(st, rest, op) {
				retries := rest.Writes() && !slices.ContainsFunc(rest.Operators, commitsItself)
				out, running = append(out, &logical.Eager{Span: op.At(), Renews: true, Retries: retries}), logical.Effects{}
			}
		}
	}
	return p.With(out)
}

// searches tells whether an operator finds entities of its own.
func searches(op logical.Operator) bool {
	switch op := op.(type) {
	case *logical.Match, *logical.Apply, *logical.Call:
		return true
	case *logical.Update:
		_, merges := op.Clause.(*ast.Merge)
		return merges
	case *logical.Foreach:
		return slices.ContainsFunc(op.Body.Operators, searches)
	}
	return false
}

// readsWhileEmitting returns what a projection that sorts or groups still reads after its last row has come.
func readsWhileEmitting(st *logical.Statement, p *logical.Project, before, after logical.Scope) (reads logical.Access) {
	if p.Where != nil {
		reads = st.ReadsOf(p.Where, p.TailScope(before, after))
	}
	for _, item := range p.Items {
		if !logical.IsAggregate(item.Expr) && ast.Any(item.Expr, logical.IsAggregate) {
			reads.Merge(st.ReadsOf(item.Expr, before))
		}
	}
	return reads
}

// deletesWhatItScans tells whether operator i deletes the node of a pattern that is a single node and is solved once,
// and whether nothing but that node was read. Each node is then found once, and is gone when the next is looked for.
func deletesWhatItScans(p *logical.Pipeline, i int) bool {
	m, matches := p.Operators[0].(*logical.Match)
	update, updates := p.Operators[i].(*logical.Update)
	if !matches || !updates || p.Fed || m.Search != nil || len(m.Parts) != 1 || len(m.Parts[0].Elements) != 1 {
		return false
	}
	node, _ := m.Parts[0].Elements[0].(*ast.NodePattern)
	deletion, _ := update.Clause.(*ast.Delete)
	if node == nil || node.Variable == nil || deletion == nil {
		return false
	}
	name := node.Variable.Value
	ok := !slices.ContainsFunc(deletion.Exprs, func(e ast.Expr) bool { return !logical.IsVariable(e, name) })
	for k, op := range p.Operators[:i] {
		if _, filters := op.(*logical.Filter); k > 0 && !filters {
			return false
		}
		logical.Expressions(op, func(e ast.Expr) {
			ok = ok && !ast.Any(e, logical.IsSearch)
			for other := range logical.Mentions(e) {
				v, _ := p.Scope.Lookup(other)
				ok = ok && (other == name || v.Kind == logical.Value || !ast.Any(e, readsProperty(other)))
			}
		})
	}
	return ok
}

// readsProperty returns a test for a property of a variable.
func readsProperty(variable string) func(ast.Expr) bool {
	return func(e ast.Expr) bool {
		p, ok := e.(*ast.Property)
		return ok && logical.IsVariable(p.Subject, variable)
	}
}

// commits tells whether a query commits transactions of its own.
func commits(q *logical.Query) bool {
	return q != nil && (commits(q.Next) || slices.ContainsFunc(q.Branches, func(p *logical.Pipeline) bool {
		return slices.ContainsFunc(p.Operators, func(op logical.Operator) bool {
			return commitsItself(op) || slices.ContainsFunc(logical.Bodies(op), commits)
		})
	}))
}

func commitsItself(op logical.Operator) bool {
	apply, _ := op.(*logical.Apply)
	call, _ := op.(*logical.Call)
	return apply != nil && apply.Transactions != nil || call != nil && call.Procedure.Commits
}

// seesGraph tells whether the operators behind one that commits may look at the graph or change it. Only what that one
// reports or yields is known to be no entity.
func seesGraph(st *logical.Statement, rest *logical.Pipeline, committer logical.Operator) bool {
	var reported logical.Scope
	if apply, ok := committer.(*logical.Apply); ok {
		reported = reported.Bind(apply.Transactions.Status, logical.Value)
	} else {
		reported = st.After(committer, reported)
	}
	looks := func(e ast.Expr) bool {
		switch e := e.(type) {
		case *ast.Variable:
			return !reported.Has(e.Name)
		case *ast.Call:
			f := st.Library.Functions[logical.FunctionName(e)]
			return f != nil && f.Reach > fn.Given
		}
		return logical.IsSearch(e)
	}
	return slices.ContainsFunc(rest.Operators, func(op logical.Operator) (sees bool) {
		switch op := op.(type) {
		case *logical.Project:
			sees = op.Star || len(op.OrderBy) > 0
		case *logical.Filter, *logical.Finish:
		default:
			return true
		}
		logical.Expressions(op, func(e ast.Expr) { sees = sees || ast.Any(e, looks) })
		return sees
	})
}
