package propertyrule

import (
	"encoding/base64"
	"slices"
	"strings"
	"sync"
	"time"

	"graticule/catalog/privilege"
	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/graph"
	"graticule/internal/packstream"
	"graticule/status"
)

var builtins = sync.OnceValue(fn.Builtins)

// Compile evaluates the value of a pattern, with now as the clock, and returns the rule and the segment of its privilege.
func Compile(r *ast.PropertyRule, params *graph.Map, now time.Time) (rule privilege.Rule, segment string, err error) {
	names := slices.Compact(slices.Sorted(slices.Values(r.Names)))
	rule = privilege.Rule{
		Relationship: r.Relationship, Names: strings.Join(names, privilege.NameSeparator),
		Property: r.Property, Operator: r.Operator,
	}
	var v graph.Value
	if r.Value != nil {
		e := evaluator{r, params, &fn.Context{Version: 5, Statement: now.UTC(), Transaction: now.UTC(), Zone: time.UTC}}
		if v, err = e.value(r.Value); err != nil {
			return rule, "", err
		}
		if cause := unusable(r, v); cause != nil {
			return rule, "", ast.RuleError(status.ArgumentError, cause)
		}
		encoding := packstream.Options{UTC: true, Servers: true}
		rule.Value = base64.StdEncoding.EncodeToString(encoding.Append(nil, v))
	}
	return rule, "FOR(" + pattern(r, names, v) + ")", nil
}

func isMembership(operator string) bool { return operator == "IN" || operator == "NOT IN" }

// unusable refuses what could not be written as a literal, so that SHOW PRIVILEGES AS COMMANDS can be run again.
func unusable(r *ast.PropertyRule, v graph.Value) *status.Error {
	if cause := r.Unusable(v); cause != nil {
		return cause
	}
	items := []graph.Value{v}
	if isMembership(r.Operator) {
		if v.Kind() != graph.KindList {
			return ast.NontrivialRule(r.Property + " IN " + fn.Inspect(v))
		}
		items = v.AsList()
	}
	for _, item := range items {
		switch {
		case item.IsNull():
		case r.Unusable(item) != nil:
			return r.Unusable(item)
		case !hasLiteral(item.Kind()):
			return ast.NontrivialRule(r.Property + " " + r.Operator + " " + fn.Inspect(v))
		}
	}
	return nil
}

// evaluator computes literals, parameters, and functions of those.
type evaluator struct {
	rule    *ast.PropertyRule
	params  *graph.Map
	context *fn.Context
}

func (e evaluator) value(x ast.Expr) (graph.Value, error) {
	switch x := x.(type) {
	case *ast.Literal:
		return x.Value, nil
	case *ast.Parameter:
		v, _ := e.params.Get(x.Name)
		return v, nil
	case *ast.Unary:
		if l, ok := x.Operand.(*ast.Literal); ok && x.Op == ast.OpNegate && l.Value.Kind() == graph.KindFloat {
			return graph.Float(-l.Value.AsFloat()), nil
		}
	case *ast.List:
		items, err := e.values(x.Items)
		return graph.List(items), err
	case *ast.Map:
		items, err := e.values(x.Values)
		m := graph.NewMap(len(items))
		for i, item := range items {
			m.Put(x.Keys[i].Value, item)
		}
		return graph.MapOf(m), err
	case *ast.Call:
		return e.call(x)
	}
	return graph.Null, e.nontrivial("…")
}

func (e evaluator) nontrivial(value string) error {
	return ast.RuleError(status.SyntaxError, ast.NontrivialRule(e.rule.Property+" "+e.rule.Operator+" "+value))
}

func (e evaluator) values(xs []ast.Expr) ([]graph.Value, error) {
	out := make([]graph.Value, len(xs))
	for i, x := range xs {
		var err error
		if out[i], err = e.value(x); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func (e evaluator) call(c *ast.Call) (graph.Value, error) {
	name := strings.ToLower(c.Name.Value)
	f, known := builtins()[name], false
	for _, constructor := range constructors {
		known = known || constructor == name
	}
	if !known || c.Distinct || c.Star || len(c.Args) < f.Min || len(c.Args) > f.Max {
		return graph.Null, e.nontrivial(c.Name.Value + "(…)")
	}
	args, err := e.values(c.Args)
	if err != nil || !f.TakesNull && slices.ContainsFunc(args, graph.Value.IsNull) {
		return graph.Null, err
	}
	return f.Eval(e.context, args)
}
