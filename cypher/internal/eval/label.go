package eval

import (
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/cypher/internal/logical"
	"graticule/graph"
	"graticule/status"
)

type LabelTest func(r *Run, f Frame, v graph.Value) (bool, error)

// LabelTest compiles a label or type expression into a test of one entity.
func (c *Compiler) LabelTest(l ast.LabelExpr) LabelTest {
	switch l := l.(type) {
	case *ast.LabelName:
		name := l.Name
		return func(r *Run, _ Frame, v graph.Value) (bool, error) { return r.hasLabel(v, name) }
	case *ast.LabelAny:
		return func(r *Run, _ Frame, v graph.Value) (bool, error) {
			if v.Kind() == graph.KindRel {
				return true, nil
			}
			n := r.Node(v.NodeID())
			return n != nil && len(n.Labels) > 0, nil
		}
	case *ast.LabelNot:
		inner := c.LabelTest(l.Operand)
		return func(r *Run, f Frame, v graph.Value) (bool, error) { ok, err := inner(r, f, v); return !ok, err }
	case *ast.LabelAnd:
		return c.labelTests(l.Operands, false)
	case *ast.LabelOr:
		return c.labelTests(l.Operands, true)
	case *ast.LabelDynamic:
		e, any := c.Expr(l.Expr), l.Any
		return func(r *Run, f Frame, v graph.Value) (bool, error) {
			names, err := LabelNames(r, f, e)
			if err != nil {
				return false, err
			}
			for _, n := range names {
				if ok, err := r.hasLabel(v, n); err != nil || ok == any {
					return ok, err
				}
			}
			return !any, nil
		}
	}
	c.Fail(l, "UnexpectedSyntax", "This label expression is not supported")
	return nil
}

func (c *Compiler) labelTests(ls []ast.LabelExpr, or bool) LabelTest {
	tests := make([]LabelTest, len(ls))
	for i, l := range ls {
		tests[i] = c.LabelTest(l)
	}
	return func(r *Run, f Frame, v graph.Value) (bool, error) {
		for _, t := range tests {
			if ok, err := t(r, f, v); err != nil || ok == or {
				return ok, err
			}
		}
		return !or, nil
	}
}

// LabelNames evaluates a dynamic label: a string or a list of strings.
func LabelNames(r *Run, f Frame, e Expr) ([]string, error) {
	v, err := e(r, f)
	if err != nil {
		return nil, err
	}
	vs := []graph.Value{v}
	if v.Kind() == graph.KindList {
		vs = v.AsList()
	}
	out := make([]string, len(vs))
	for i, x := range vs {
		if x.Kind() != graph.KindString {
			e := status.New(status.TypeError, "", "Expected node label to be a string or list of strings.")
			return nil, e.With("22G03", status.Because("22N01", "Expected the value %s to be of type STRING NOT NULL or LIST<STRING NOT NULL>, but was of type %v NOT NULL.", fn.ToText(x), x.Kind()))
		}
		if out[i] = x.AsString(); out[i] == "" || strings.ContainsRune(out[i], 0) {
			return nil, status.New(status.TokenNameError, "50N42",
				"'%s' is not a valid token name. Token names cannot be empty or contain any null-bytes.", out[i])
		}
	}
	return out, nil
}

// labelVector compiles a test of a variable's labels for chunks, so that the conditions around it can be.
func (c *Compiler) labelVector(e *ast.LabelPredicate) Vector {
	if _, ok := e.Operand.(*ast.Variable); !ok || logical.IsDynamic(e.Labels) {
		return nil
	}
	return RowByRow(c.Expr(e))
}
