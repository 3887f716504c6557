package propertyrule

import (
	"encoding/base64"
	"fmt"
	"slices"

	"graticule/catalog/privilege"
	"graticule/graph"
	"graticule/internal/packstream"
)

// Predicate reports whether a rule's condition is true, not false or null, of a property's value. It is safe for
// concurrent use.
type Predicate func(graph.Value) bool

// PredicateOf decodes a stored rule. It fails only for one that Compile did not make.
func PredicateOf(r privilege.Rule) (Predicate, error) {
	switch r.Operator {
	case "IS NULL":
		return graph.Value.IsNull, nil
	case "IS NOT NULL":
		return func(v graph.Value) bool { return !v.IsNull() }, nil
	}
	encoded, err := base64.StdEncoding.DecodeString(r.Value)
	d := packstream.Decoder{B: encoded, UTC: true, Servers: true}
	w := d.Value()
	if err != nil || d.Err != nil || w.IsNull() || isMembership(r.Operator) != (w.Kind() == graph.KindList) {
		return nil, fmt.Errorf("the rule on property %q has an invalid value", r.Property)
	}
	switch r.Operator {
	case "=":
		return equalTo(w), nil
	case "<>":
		equal := equalTo(w)
		return func(v graph.Value) bool { return !v.IsNull() && !equal(v) }, nil
	case "<", "<=":
		orEqual := r.Operator == "<="
		return func(v graph.Value) bool { return graph.Less(v, w, orEqual).IsTrue() }, nil
	case ">", ">=":
		orEqual := r.Operator == ">="
		return func(v graph.Value) bool { return graph.Less(w, v, orEqual).IsTrue() }, nil
	case "IN":
		return memberOf(w.AsList()), nil
	case "NOT IN":
		member, empty := memberOf(w.AsList()), len(w.AsList()) == 0
		unknown := slices.ContainsFunc(w.AsList(), graph.Value.IsNull)
		return func(v graph.Value) bool { return empty || !unknown && !v.IsNull() && !member(v) }, nil
	}
	return nil, fmt.Errorf("the rule on property %q has the unknown operator %q", r.Property, r.Operator)
}

func equalTo(w graph.Value) Predicate {
	if w.Kind() == graph.KindString {
		text := w.AsString()
		return func(v graph.Value) bool { return v.Kind() == graph.KindString && v.AsString() == text }
	}
	return func(v graph.Value) bool { return graph.Equal(v, w).IsTrue() }
}

// memberOf looks strings and integers up by hash, because lists of tenants or accounts can be long.
func memberOf(list []graph.Value) Predicate {
	texts, integers := map[string]bool{}, map[int64]bool{}
	var others []graph.Value
	for _, item := range list {
		switch whole := graph.AsWhole(item); whole.Kind() {
		case graph.KindString:
			texts[whole.AsString()] = true
		case graph.KindInt:
			integers[whole.AsInt()] = true
		default:
			others = append(others, item)
		}
	}
	return func(v graph.Value) bool {
		switch whole := graph.AsWhole(v); whole.Kind() {
		case graph.KindString:
			return texts[whole.AsString()]
		case graph.KindInt:
			return integers[whole.AsInt()]
		}
		return slices.ContainsFunc(others, func(item graph.Value) bool { return graph.Equal(v, item).IsTrue() })
	}
}
