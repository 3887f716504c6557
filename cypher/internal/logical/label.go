package logical

import (
	"slices"

	"graticule/cypher/ast"
)

// IsDynamic tells whether a label expression computes a label.
func IsDynamic(l ast.LabelExpr) bool {
	switch l := l.(type) {
	case *ast.LabelDynamic:
		return true
	case *ast.LabelNot:
		return IsDynamic(l.Operand)
	case *ast.LabelAnd:
		return slices.ContainsFunc(l.Operands, IsDynamic)
	case *ast.LabelOr:
		return slices.ContainsFunc(l.Operands, IsDynamic)
	}
	return false
}

// RequiredLabels gives the names that every match of l has.
func RequiredLabels(l ast.LabelExpr) []string {
	switch l := l.(type) {
	case *ast.LabelName:
		return []string{l.Name}
	case *ast.LabelAnd:
		var out []string
		for _, o := range l.Operands {
			out = append(out, RequiredLabels(o)...)
		}
		return out
	}
	return nil
}

// PossibleLabels gives labels of which whatever fits l has one, nil when there are none.
func PossibleLabels(l ast.LabelExpr) (out []string) {
	switch l := l.(type) {
	case *ast.LabelName:
		return []string{l.Name}
	case *ast.LabelOr:
		for _, o := range l.Operands {
			names := PossibleLabels(o)
			if names == nil {
				return nil
			}
			out = append(out, names...)
		}
	case *ast.LabelAnd:
		for _, o := range l.Operands {
			if names := PossibleLabels(o); names != nil && (out == nil || len(names) < len(out)) {
				out = names
			}
		}
	}
	return out
}

// TypeList gives the names of a plain a|b|c list of types, ok=false for anything else.
func TypeList(l ast.LabelExpr) ([]string, bool) {
	switch l := l.(type) {
	case *ast.LabelName:
		return []string{l.Name}, true
	case *ast.LabelOr:
		var out []string
		for _, o := range l.Operands {
			n, ok := o.(*ast.LabelName)
			if !ok {
				return nil, false
			}
			out = append(out, n.Name)
		}
		return out, true
	}
	return nil, false
}

// HasDynamicLabels tells whether a pattern computes a label or a type.
func HasDynamicLabels(p *ast.PathPattern) bool {
	return slices.ContainsFunc(p.Elements, func(el ast.PatternElement) bool {
		switch el := el.(type) {
		case *ast.NodePattern:
			return IsDynamic(el.Labels)
		case *ast.RelPattern:
			return IsDynamic(el.Types)
		case *ast.QuantifiedPath:
			return HasDynamicLabels(el.Path)
		}
		return false
	})
}
