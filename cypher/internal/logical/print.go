package logical

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
)

// String prints the plan with one operator on each line, in the order in which rows pass them.
func (st *Statement) String() string {
	p := &printer{st: st}
	p.query(st.Root, "")
	return p.String()
}

type printer struct {
	strings.Builder
	st *Statement
}

func (p *printer) line(indent, text string) { p.WriteString(indent + text + "\n") }

func (p *printer) query(q *Query, indent string) {
	for i, branch := range q.Branches {
		if i > 0 {
			p.line(indent, "Union"+when(!q.Distinct, " all"))
		}
		for _, op := range branch.Operators {
			p.line(indent, p.operator(op))
			for _, sub := range p.st.subqueriesOf(op) {
				p.line(indent+"  ", sub.Kind+":")
				p.query(p.st.Subqueries[sub], indent+"    ")
			}
			for k, body := range Bodies(op) {
				if k > 0 {
					p.line(indent, "Otherwise")
				}
				p.query(body, indent+"  ")
			}
		}
	}
	if q.Next != nil {
		p.line(indent, "Next")
		p.query(q.Next, indent)
	}
}

func when(condition bool, text string) string {
	if condition {
		return text
	}
	return ""
}

func joined[T any](list []T, separator string, text func(T) string) string {
	texts := make([]string, len(list))
	for i, x := range list {
		texts[i] = text(x)
	}
	return strings.Join(texts, separator)
}

func (p *printer) text(n ast.Node) string {
	return strings.Join(strings.Fields(n.At().Text(p.st.Source)), " ")
}

func (p *printer) operator(op Operator) string {
	switch op := op.(type) {
	case *Match:
		return p.match(op)
	case *Filter:
		return "Filter " + p.conditions(op.Where)
	case *Project:
		return p.project(op)
	case *Unwind:
		return "Unwind " + p.expression(op.List) + " AS " + op.Variable.Value
	case *Apply:
		return when(op.Optional, "Optional") + "Apply" + when(op.Transactions != nil, " in transactions")
	case *Block:
		return "Block"
	case *Conditional:
		return "Conditional " + joined(op.Cases, ", ", func(c Case) string { return cmp.Or(p.expression(c.When), "else") })
	case *Foreach:
		return "Foreach " + op.Variable.Value + " IN " + p.expression(op.List)
	case *Eager:
		return "Eager" + when(op.Renews, " renews") + when(op.Retries, " retries")
	}
	return p.text(op)
}

func (p *printer) match(m *Match) string {
	text := when(m.Optional, "Optional") + "Match "
	for i, part := range m.Parts {
		if i > 0 && part.Clause != m.Parts[i-1].Clause {
			text += "; "
		} else if i > 0 {
			text += ", "
		}
		text += p.text(part)
	}
	text += when(len(m.Where) > 0, " where "+p.conditions(m.Where))
	d := m.Demand
	needs := when(d.Variables != nil, " needs("+strings.Join(slices.Sorted(maps.Keys(d.Variables)), ", ")+")") +
		when(d.Distinct, " distinct") + when(d.AsSet, " set") + when(d.Partial, " partial") + when(d.Weighted, " weighted")
	return text + when(needs != "", " |"+needs)
}

func (p *printer) conditions(where []Condition) string {
	return joined(where, ", ", func(c Condition) string { return when(c.Tentative, "try ") + p.expression(c.Expr) })
}

func (p *printer) project(op *Project) string {
	items := joined(op.Items, ", ", func(i ast.ReturnItem) string {
		text, name := p.expression(i.Expr), Column(i, p.st.Source)
		return text + when(text != name, " AS "+strings.TrimSpace(name))
	})
	order := joined(op.OrderBy, ", ", func(k ast.SortItem) string { return p.expression(k.Expr) + when(k.Descending, " DESC") })
	return cmp.Or(when(op.Returns, "Return "), "Project ") + when(op.Distinct, "distinct ") +
		when(op.Star, "*"+when(items != "", ", ")) + items + when(order != "", " order by "+order) +
		when(op.Skip != nil, " skip "+p.expression(op.Skip)) + when(op.Limit != nil, " limit "+p.expression(op.Limit)) +
		when(op.Drains, " drains") + when(op.Where != nil, " where "+p.conditions(Conditions(op.Where)))
}

// expression prints the kinds of expressions that passes make, and the others as they were written.
func (p *printer) expression(e ast.Expr) string {
	switch e := e.(type) {
	case nil:
		return ""
	case *ast.Variable:
		return e.Name
	case *ast.Literal:
		return cmp.Or(p.text(e), fn.ToText(e.Value))
	case *ast.Property:
		return p.operand(e.Subject) + "." + e.Key.Value
	case *ast.Unary:
		return e.Op.String() + when(e.Op == ast.OpNot, " ") + p.operand(e.Operand)
	case *ast.Binary:
		return p.operand(e.Left) + " " + e.Op.String() + " " + p.operand(e.Right)
	case *ast.Comparison:
		text := p.operand(e.Operands[0])
		for i, op := range e.Ops {
			text += " " + op.String() + " " + p.operand(e.Operands[i+1])
		}
		return text
	case *ast.IsNull:
		return p.operand(e.Operand) + " IS " + when(e.Not, "NOT ") + "NULL"
	case *ast.Call:
		return e.Name.Value + "(" + when(e.Star, "*") + when(e.Distinct, "DISTINCT ") + joined(e.Args, ", ", p.expression) + ")"
	case *ast.Subquery:
		return e.Kind + "{}"
	}
	return p.text(e)
}

func (p *printer) operand(e ast.Expr) string {
	switch e.(type) {
	case *ast.Binary, *ast.Comparison:
		return "(" + p.expression(e) + ")"
	}
	return p.expression(e)
}
