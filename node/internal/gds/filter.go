package gds

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"graticule/analytics"
	"graticule/analytics/projection"
	"graticule/cypher/ast"
	"graticule/cypher/parser"
	"graticule/graph"
)

// A filter is a Cypher predicate over a projected node n or relationship r. As in GDS there is no null: a missing
// integer is the smallest one, and a missing float fails every comparison.

// filterMax is the longest filter in bytes. It bounds the work per node between two checks for cancellation.
const filterMax = 64 << 10

// predicate tests a node by its number, or a relationship by its position within its type.
type predicate = func(int) bool

// filterCompiler turns a filter into a predicate. The predicate must not be used if err is set.
type filterCompiler struct {
	data       *projection.Projection
	parameters *graph.Map
	key        string // of the filter, for messages
	variable   string // "n" or "r"
	typ        string // of r
	source     string
	err        error
}

func nodeFilter(p *projection.Projection, text string, parameters *graph.Map) (predicate, error) {
	f := &filterCompiler{data: p, parameters: parameters, key: "nodeFilter", variable: "n"}
	test := f.condition(f.parse(text))
	return test, f.err
}

// relationshipFilter returns a predicate for each type.
func relationshipFilter(p *projection.Projection, text string, parameters *graph.Map) (map[string]predicate, error) {
	f := &filterCompiler{data: p, parameters: parameters, key: "relationshipFilter", variable: "r"}
	e, tests := f.parse(text), map[string]predicate{}
	for f.typ = range p.Relationships {
		tests[f.typ] = f.condition(e)
	}
	return tests, f.err
}

func (f *filterCompiler) fail(format string, args ...any) {
	f.err = cmp.Or(f.err, invalid("Invalid `"+f.key+"`: "+format, args...))
}

func (f *filterCompiler) parse(text string) ast.Expr {
	all := &ast.Literal{Value: graph.True}
	if strings.TrimSpace(text) == projection.Any {
		return all
	}
	if len(text) > filterMax {
		f.fail("it is longer than %d bytes.", filterMax)
		return all
	}
	f.source = "RETURN " + text
	s, err := parser.Parse(f.source, parser.Config{})
	if err != nil {
		f.fail("%v", err)
		return all
	}
	if q := s.Query; len(q.Parts) == 1 && len(q.Parts[0].Clauses) == 1 {
		r, ok := q.Parts[0].Clauses[0].(*ast.Return)
		if ok && len(r.Items) == 1 && r.OrderBy == nil && r.Skip == nil && r.Limit == nil {
			return r.Items[0].Expr
		}
	}
	f.fail("expected one condition, or '*'.")
	return all
}

func (f *filterCompiler) unsupported() {
	f.fail("`%.200s` may only have labels or types of `%s`, comparisons of its properties with numbers, "+
		"and AND, OR, XOR and NOT.", strings.TrimPrefix(f.source, "RETURN "), f.variable)
}

func (f *filterCompiler) checkSubject(e ast.Expr) {
	if v, ok := e.(*ast.Variable); !ok || v.Name != f.variable {
		f.fail("the only variable is `%s`.", f.variable)
	}
}

func always(result bool) predicate { return func(int) bool { return result } }

func connect(op ast.Op, a, b predicate) predicate {
	switch op {
	case ast.OpAnd:
		return func(i int) bool { return a(i) && b(i) }
	case ast.OpOr:
		return func(i int) bool { return a(i) || b(i) }
	}
	return func(i int) bool { return a(i) != b(i) }
}

func (f *filterCompiler) condition(e ast.Expr) predicate {
	switch e := e.(type) {
	case *ast.Literal:
		if e.Value.Kind() == graph.KindBool {
			return always(e.Value.AsBool())
		}
	case *ast.Unary:
		if e.Op == ast.OpNot {
			return connect(ast.OpXor, always(true), f.condition(e.Operand))
		}
	case *ast.Binary:
		if e.Op == ast.OpAnd || e.Op == ast.OpOr || e.Op == ast.OpXor {
			return connect(e.Op, f.condition(e.Left), f.condition(e.Right))
		}
	case *ast.LabelPredicate:
		f.checkSubject(e.Operand)
		return connect(ast.OpXor, always(e.Not), f.labels(e.Labels))
	case *ast.Comparison:
		test := always(true)
		for i, op := range e.Ops {
			test = connect(ast.OpAnd, test, f.compare(op, f.number(e.Operands[i]), f.number(e.Operands[i+1])))
		}
		return test
	}
	f.unsupported()
	return nil
}

func (f *filterCompiler) labels(e ast.LabelExpr) predicate {
	op, operands := ast.OpOr, []ast.LabelExpr(nil)
	switch e := e.(type) {
	case *ast.LabelName:
		return f.label(e.Name)
	case *ast.LabelNot:
		return connect(ast.OpXor, always(true), f.labels(e.Operand))
	case *ast.LabelOr:
		operands = e.Operands
	case *ast.LabelAnd:
		if operands = e.Operands; f.variable == "n" || !e.Colons { // GDS reads r:A:B as either type
			op = ast.OpAnd
		}
	default:
		f.unsupported()
	}
	test := always(op == ast.OpAnd)
	for _, operand := range operands {
		test = connect(op, test, f.labels(operand))
	}
	return test
}

func (f *filterCompiler) label(name string) predicate {
	if f.variable == "r" {
		_, err := relationshipsOf(f.data, name)
		f.err = cmp.Or(f.err, err)
		return always(name == f.typ)
	}
	members, found := f.data.Labels[name]
	if !found {
		f.fail("unknown label `%s`. The graph has %s.", name, projection.Quote(slices.Sorted(maps.Keys(f.data.Labels))))
	}
	return func(u int) bool {
		_, found := slices.BinarySearch(members, analytics.Node(u))
		return found
	}
}

// outcomes has the result of each comparison for less, equal and greater.
var outcomes = map[ast.Op][3]bool{
	ast.OpLess: {true, false, false}, ast.OpLessEqual: {true, true, false},
	ast.OpEqual: {false, true, false}, ast.OpNotEqual: {true, false, true},
	ast.OpGreater: {false, false, true}, ast.OpGreaterEqual: {false, true, true},
}

// operand gives an integer or a float for a node or relationship.
type operand func(int) graph.Value

func (f *filterCompiler) compare(op ast.Op, left, right operand) predicate {
	outcome, known := outcomes[op]
	if !known {
		f.unsupported()
	}
	return func(i int) bool {
		a, b := left(i), right(i)
		if a.Kind() == graph.KindInt && b.Kind() == graph.KindInt {
			return outcome[1+cmp.Compare(a.AsInt(), b.AsInt())]
		}
		x, y := a.Number(), b.Number()
		return !math.IsNaN(x) && !math.IsNaN(y) && outcome[1+cmp.Compare(x, y)]
	}
}

func (f *filterCompiler) number(e ast.Expr) operand {
	var constant graph.Value
	switch e := e.(type) {
	case *ast.Literal:
		constant = e.Value
	case *ast.Parameter:
		if constant, _ = f.parameters.Get(e.Name); !constant.IsNumber() {
			f.fail("`parameters` has no number named `%s`.", e.Name)
		}
	case *ast.Property:
		if f.checkSubject(e.Subject); f.variable == "r" {
			return f.relationshipProperty(e.Key.Value)
		}
		return f.nodeProperty(e.Key.Value)
	case *ast.Call:
		if f.variable == "n" && strings.EqualFold(e.Name.Value, "degree") {
			return f.degree(e.Args)
		}
	}
	if !constant.IsNumber() {
		f.unsupported()
	}
	return func(int) graph.Value { return constant }
}

func (f *filterCompiler) nodeProperty(name string) operand {
	switch column := f.data.Properties[name].Column.(type) {
	case projection.Ints, projection.Floats:
		return func(u int) graph.Value { return column.Value(analytics.Node(u)) }
	case nil:
		f.fail("unknown property `%s`. The graph has %s.", name,
			projection.Quote(slices.Sorted(maps.Keys(f.data.Properties))))
	default:
		f.fail("property `%s` must be a number but is of type %s.", name, column.Type())
	}
	return nil
}

func (f *filterCompiler) relationshipProperty(name string) operand {
	if values, found := f.data.Relationships[f.typ].Column(name); found {
		return func(i int) graph.Value { return graph.Float(values[i]) }
	}
	_, err := typesHaving(f.data, []string{projection.Any}, []string{name})
	f.err = cmp.Or(f.err, err)
	return func(int) graph.Value { return graph.Float(math.NaN()) }
}

// degree counts the relationships of the named types, or of all.
func (f *filterCompiler) degree(args []ast.Expr) operand {
	var types []projection.Relationships
	if len(args) == 0 {
		types = slices.Collect(maps.Values(f.data.Relationships))
	}
	for _, arg := range args {
		name, ok := arg.(*ast.Literal)
		if !ok || name.Value.Kind() != graph.KindString {
			f.fail("degree() takes relationship types as strings.")
			return nil
		}
		r, err := relationshipsOf(f.data, name.Value.AsString())
		types, f.err = append(types, r), cmp.Or(f.err, err)
	}
	return func(u int) graph.Value {
		sum := 0
		for _, r := range types {
			sum += r.Graph.Degree(analytics.Node(u))
		}
		return graph.Int(int64(sum))
	}
}
