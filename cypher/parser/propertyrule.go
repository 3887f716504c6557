package parser

import (
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/graph"
	"graticule/status"
)

// ruleFunctions may give the value of a property rule.
var ruleFunctions = []string{"date", "datetime", "localdatetime", "localtime", "time", "duration", "point"}

var oppositeOperators = map[string]string{
	"=": "<>", "<>": "=", "<": ">=", ">=": "<", ">": "<=", "<=": ">",
	"IN": "NOT IN", "IS NULL": "IS NOT NULL", "IS NOT NULL": "IS NULL",
}

// ruleParser parses and checks the pattern after FOR in a privilege.
type ruleParser struct {
	*parser
	rule      ast.PropertyRule
	variable  string
	predicate ast.Expr
}

func (p *parser) propertyRule(f phrase) *ast.PropertyRule {
	r := &ruleParser{parser: p}
	start := p.peek().start
	if p.isPunct("(") && p.punctAt(1, ")") && (p.punctAt(2, "-") || p.punctAt(2, "<")) {
		r.relationshipPattern()
	} else {
		r.element("(", ")")
	}
	if r.predicate == nil {
		p.needWord("WHERE")
		r.predicate = p.expr()
	}
	r.rule.Span = p.from(start)
	r.checkVariables(r.predicate)
	if f.action != "traverse" && f.action != "read" && f.action != "match" {
		action := strings.Replace(f.words, "PROPERTIES", "PROPERTY", 1)
		cause := status.Because("22N04",
			"Invalid input '%s' for property value access rules. Expected 'READ', 'TRAVERSE' or 'MATCH'.", action)
		p.failBecause(token{}, "", cause, "%s is not supported for property value access rules.", action)
	}
	r.analyze()
	return &r.rule
}

// relationshipPattern parses ()-[…]-(). A direction has no meaning.
func (r *ruleParser) relationshipPattern() {
	r.rule.Relationship = true
	r.need("(")
	r.need(")")
	r.punct("<")
	r.need("-")
	r.element("[", "]")
	r.need("-")
	r.punct(">")
	r.need("(")
	r.need(")")
}

// element parses a variable, names and a predicate between brackets; each is optional.
func (r *ruleParser) element(open, end string) {
	r.need(open)
	if r.isName() && (!r.isWord("WHERE") || r.punctAt(1, ":") || r.punctAt(1, end) || r.punctAt(1, "{")) {
		r.variable = r.name().Value
	}
	for more := r.punct(":"); more; more = r.punct("|") {
		r.rule.Names = append(r.rule.Names, r.token().Value)
	}
	switch {
	case r.word("WHERE"), r.isPunct("{"):
		r.predicate = r.expr()
	case r.isPunct(end):
	case r.rule.Names == nil:
		r.unexpected("':', 'WHERE', '" + end + "' or '{'")
	default:
		r.unexpected("'WHERE', '" + end + "', '{' or '|'")
	}
	r.need(end)
}

func (r *ruleParser) checkVariables(e ast.Expr) {
	if v, ok := e.(*ast.Variable); ok && v.Name != r.variable {
		r.failAt(v.Span, "UndefinedVariable", "Variable `%s` not defined", v.Name)
	}
	ast.Children(e, r.checkVariables)
}

func (r *ruleParser) refuse(at ast.Expr, cause *status.Error) {
	r.failUnder(token{start: at.At().Start}, ast.RuleError(status.SyntaxError, cause))
}

func (r *ruleParser) source() string { return r.predicate.At().Text(r.src) }

func (r *ruleParser) refuseAsNontrivial() { r.refuse(r.predicate, ast.NontrivialRule(r.source())) }

// analyze fills in the property, the operator and the value.
func (r *ruleParser) analyze() {
	e, negated := r.predicate, false
	if not, ok := e.(*ast.Unary); ok && not.Op == ast.OpNot {
		e, negated = not.Operand, true
	}
	switch e := e.(type) {
	case *ast.Map:
		r.mapEntry(e)
	case *ast.Comparison:
		r.comparisonRule(e)
	case *ast.Binary:
		r.membership(e)
	case *ast.IsNull:
		r.rule.Property, r.rule.Operator = r.ownProperty(e.Operand), "IS NULL"
		negated = negated != e.Not
	default:
		r.refuseAsNontrivial()
	}
	if negated {
		r.rule.Operator = oppositeOperators[r.rule.Operator]
	}
}

// ownProperty returns the key of e, which must be a property of the pattern's element.
func (r *ruleParser) ownProperty(e ast.Expr) string {
	if p, ok := e.(*ast.Property); ok {
		if _, own := p.Subject.(*ast.Variable); own {
			r.checkToken(p.Key)
			return p.Key.Value
		}
	}
	r.refuseAsNontrivial()
	return ""
}

func (r *ruleParser) mapEntry(m *ast.Map) {
	switch {
	case len(m.Keys) > 1:
		r.refuse(m, status.Because("22NA2",
			"The expression: `%s` is not supported. Property rules can only contain one property.", r.source()))
	case len(m.Keys) == 0:
		r.refuseAsNontrivial()
	}
	r.checkToken(m.Keys[0])
	r.rule.Property, r.rule.Operator, r.rule.InMap = m.Keys[0].Value, "=", true
	r.scalarValue(m.Values[0])
}

func (r *ruleParser) comparisonRule(c *ast.Comparison) {
	operator := c.Ops[0].String()
	if len(c.Ops) > 1 || oppositeOperators[operator] == "" {
		r.refuseAsNontrivial()
	}
	left, right := c.Operands[0], c.Operands[1]
	if p, misplaced := right.(*ast.Property); misplaced {
		if l, ok := left.(*ast.Literal); ok && l.Value.IsNull() {
			r.refuse(l, ast.ComparedWithNull(operator, "NULL "+operator+" "+p.Key.Value))
		} else if ok && r.rule.Unusable(l.Value) != nil {
			r.refuse(l, r.rule.Unusable(l.Value))
		}
		r.refuse(p, status.Because("22NA1",
			"The property `%s` must appear on the left hand side of the `%s` operator.", p.Key.Value, operator))
	}
	r.rule.Property, r.rule.Operator = r.ownProperty(left), operator
	r.scalarValue(right)
}

func (r *ruleParser) scalarValue(e ast.Expr) {
	if l, ok := e.(*ast.Literal); ok && r.rule.Unusable(l.Value) != nil {
		r.refuse(l, r.rule.Unusable(l.Value))
	}
	if !isRuleScalar(e) {
		r.refuseAsNontrivial()
	}
	r.rule.Value = e
}

func (r *ruleParser) membership(b *ast.Binary) {
	if b.Op != ast.OpIn {
		r.refuseAsNontrivial()
	}
	r.rule.Property, r.rule.Operator, r.rule.Value = r.ownProperty(b.Left), "IN", b.Right
	switch list := b.Right.(type) {
	case *ast.Parameter:
	case *ast.List:
		if slices.ContainsFunc(list.Items, func(e ast.Expr) bool { return !isRuleScalar(e) }) {
			r.refuse(b, status.Because("22NAB", "The expression: `%s` is not supported. "+
				"All elements in a list must be literals of the same type for property-based access control.", r.source()))
		}
	default:
		r.refuseAsNontrivial()
	}
}

func isRuleScalar(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.Literal, *ast.Parameter:
		return true
	case *ast.Unary: // -Infinity is no literal, but a parameter can hold it and SHOW PRIVILEGES prints it
		l, ok := e.Operand.(*ast.Literal)
		return ok && e.Op == ast.OpNegate && l.Value.Kind() == graph.KindFloat
	case *ast.Call:
		return slices.Contains(ruleFunctions, strings.ToLower(e.Name.Value))
	}
	return false
}
