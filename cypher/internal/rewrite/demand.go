package rewrite

import (
	"maps"
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/logical"
)

// noteDemand tells each Match what the operators behind it need. A path that nobody reads is not built; where
// duplicates make no difference, each end of a variable-length relationship comes once; and where rows are only
// counted, they need not be enumerated.
func noteDemand(st *logical.Statement, p *logical.Pipeline) *logical.Pipeline {
	out := slices.Clone(p.Operators)
	d := logical.Demand{AsSet: p.AsSet}
	read := logical.Names{} // by the operators behind the one at hand; nil: anything
	firstWrite := slices.IndexFunc(p.Operators, logical.Writes)
	for i, op := range slices.Backward(p.Operators) {
		if m, ok := op.(*logical.Match); ok {
			noted := *m
			noted.Demand = d
			noted.Demand.Variables = readOf(m, read)
			noted.Demand.Weighted = d.Weighted && (firstWrite < 0 || i < firstWrite) // Eager keeps no weights
			out[i] = &noted
		}
		d, read = demandBefore(st, op, d), readBefore(op, read)
	}
	return p.With(out)
}

func readOf(m *logical.Match, read logical.Names) logical.Names {
	if read == nil {
		return nil
	}
	own := logical.Names{}
	own.AddOperator(m)
	maps.DeleteFunc(own, func(name string, _ bool) bool { return !read[name] })
	return own
}

// readBefore adds the variables that an operator reads to those that are read behind it.
func readBefore(op logical.Operator, read logical.Names) logical.Names {
	switch op := op.(type) {
	case *logical.Project:
		if !op.Star {
			read = logical.Names{}
		} else if op.Returns || op.Distinct || op.Aggregates() {
			return nil
		}
	case *logical.Apply:
		if op.ImportsAll() {
			return nil
		}
	}
	if read != nil {
		read.AddOperator(op)
	}
	return read
}

// demandBefore returns what is needed of the rows that enter an operator, given what is needed of those that leave it.
func demandBefore(st *logical.Statement, op logical.Operator, d logical.Demand) logical.Demand {
	volatile := false
	logical.Expressions(op, func(e ast.Expr) { volatile = volatile || st.Volatile(e) })
	switch op := op.(type) {
	case *logical.Project:
		if op.Aggregates() {
			d = aggregated(op, d)
		} else {
			d.Distinct, d.AsSet = op.Distinct || d.Distinct && !op.Limits(), d.AsSet && !op.Limits()
			d.Weighted = d.Weighted && op.RowWise()
		}
		d.Partial = len(op.OrderBy) == 0 && (d.Partial || op.Limit != nil)
	case *logical.Apply:
		volatile = volatile || !onlyReads(st, op)
		d.Weighted = false
	case *logical.Match, *logical.Filter, *logical.Unwind:
	default:
		volatile = true
	}
	if volatile {
		return logical.Demand{Partial: d.Partial}
	}
	return d
}

// aggregated returns what the aggregates of a projection need.
func aggregated(p *logical.Project, behind logical.Demand) logical.Demand {
	d := logical.Demand{Distinct: true, Weighted: true, Partial: behind.Partial}
	p.Expressions(func(e ast.Expr) {
		ast.Any(e, func(e ast.Expr) bool {
			if call, ok := e.(*ast.Call); ok && logical.IsAggregate(e) && !call.Distinct {
				name := logical.FunctionName(call)
				d.Distinct = d.Distinct && (name == "min" || name == "max")
				d.Weighted = d.Weighted && slices.Contains([]string{"count", "sum", "avg", "min", "max"}, name)
			}
			return false
		})
	})
	d.Weighted = d.Weighted && !d.Distinct
	return d
}
