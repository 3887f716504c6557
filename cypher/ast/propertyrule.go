package ast

import (
	"math"

	"graticule/graph"
	"graticule/status"
)

// PropertyRule is the FOR pattern of a privilege. A NOT is resolved into the opposite operator.
type PropertyRule struct {
	Span
	Relationship bool
	Names        []string // labels or types, of which an element needs one; none means all elements
	Property     string
	Operator     string // =, <>, <, <=, >, >=, IN, NOT IN, IS NULL or IS NOT NULL
	Value        Expr   // nil with IS [NOT] NULL
	InMap        bool   // written as {property: value}
}

// Unusable returns the GQL cause of refusing to compare the property with v, or nil.
func (r *PropertyRule) Unusable(v graph.Value) *status.Error {
	switch {
	case v.Kind() == graph.KindFloat && math.IsNaN(v.AsFloat()):
		return status.Because("22NA3", "`NaN` is not supported for property-based access control.")
	case !v.IsNull():
		return nil
	case r.InMap:
		return status.Because("22NB0", alwaysNull+" Use `WHERE` syntax in combination with `IS NULL` instead.",
			"{"+r.Property+":NULL}")
	}
	return ComparedWithNull(r.Operator, r.Property+" "+r.Operator+" NULL")
}

const alwaysNull = "The property value access rule pattern `%s` always evaluates to `NULL`."

// ComparedWithNull is the GQL cause of refusing a predicate with an operand that is null.
func ComparedWithNull(operator, predicate string) *status.Error {
	switch operator {
	case "=":
		return status.Because("22NA5", alwaysNull+" Use `IS NULL` instead.", predicate)
	case "<>":
		return status.Because("22NA6", alwaysNull+" Use `IS NOT NULL` instead.", predicate)
	}
	return status.Because("22NA4", alwaysNull, predicate)
}

// NontrivialRule is the GQL cause of refusing an expression that no rule can hold.
func NontrivialRule(expression string) *status.Error {
	return status.Because("22NA7", "The expression: `%s` is not supported. "+
		"Only single, literal-based predicate expressions are allowed for property-based access control.", expression)
}

// RuleError is the error of a property rule, with a Neo4j status code.
func RuleError(code string, cause *status.Error) *status.Error {
	const text = "Failed to administer property rule."
	return status.New(code, "", text+" %s", cause.Explanation).With("22NA0", cause).Explained(text)
}
