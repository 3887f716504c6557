package cdc

import (
	"math"
	"slices"

	"graticule/graph"
	"graticule/graphstore"
	"graticule/status"
)

// A selector matches the events that meet all its conditions. A nil or empty field is no condition.
type selector struct {
	kind string // "e", "n" or "r"

	authenticatedUser, executingUser *string
	txMetadata                       *graph.Map

	operation, relType *string
	changesTo          []string
	elementID          *string
	labels             []string
	key                *graph.Map
	start, end         *selector
}

const endpointKind = "endpoint"

var (
	entityFields   = []string{"select", "operation", "changesTo", "authenticatedUser", "executingUser", "txMetadata"}
	selectorFields = map[string][]string{
		"e":          entityFields,
		"n":          slices.Concat(entityFields, []string{"elementId", "labels", "key"}),
		"r":          slices.Concat(entityFields, []string{"elementId", "type", "key", "start", "end"}),
		endpointKind: {"select", "elementId", "labels", "key"},
	}
)

func badSelector(gql, format string, args ...any) error {
	return status.New(status.ProcedureCallFailed, gql, "Invalid selector for `db.cdc.query`: "+format+".", args...)
}

func parseSelectors(v graph.Value) ([]*selector, error) {
	if v.Kind() != graph.KindList && !v.IsNull() {
		return nil, badSelector("22N01", "the selectors must be a LIST<MAP>, not %s", v.Kind())
	}
	all := make([]*selector, len(v.AsListOrNil()))
	for i, item := range v.AsListOrNil() {
		var err error
		if all[i], err = parseSelector(item, false); err != nil {
			return nil, err
		}
	}
	return all, nil
}

func parseSelector(v graph.Value, endpoint bool) (*selector, error) {
	if v.Kind() != graph.KindMap {
		return nil, badSelector("22N01", "a selector must be a MAP, not %s", v.Kind())
	}
	m, s := v.AsMap(), &selector{}
	kind, _ := m.Get("select")
	if kind.Kind() == graph.KindString {
		s.kind = kind.AsString()
	}
	switch {
	case endpoint && !kind.IsNull() && s.kind != "n":
		return nil, badSelector("51N67", "'start' and 'end' take a node selector, whose 'select' is 'n'")
	case endpoint:
		s.kind = endpointKind
	case s.kind != "e" && s.kind != "n" && s.kind != "r":
		return nil, badSelector("51N67", "'select' must be 'e' for all entities, 'n' for nodes or 'r' for relationships")
	}
	for i := range m.Len() {
		field, value := m.At(i)
		if value.IsNull() {
			continue
		}
		if fields := selectorFields[s.kind]; !slices.Contains(fields, field) {
			return nil, badSelector("22N04", "it has no field '%.64s'; expected %s", field, status.Listed(fields, "'", "'", "or"))
		}
		if err := s.set(field, value); err != nil {
			return nil, err
		}
	}
	if s.operation != nil && !slices.Contains([]string{"c", "u", "d"}, *s.operation) {
		return nil, badSelector("22N04", "'operation' must be 'c', 'u' or 'd', not '%.64s'", *s.operation)
	}
	return s, nil
}

func (s *selector) set(field string, v graph.Value) (err error) {
	switch field {
	case "authenticatedUser":
		s.authenticatedUser, err = textField(field, v)
	case "executingUser":
		s.executingUser, err = textField(field, v)
	case "operation":
		s.operation, err = textField(field, v)
	case "type":
		s.relType, err = textField(field, v)
	case "elementId":
		s.elementID, err = textField(field, v)
	case "txMetadata":
		s.txMetadata, err = mapField(field, v)
	case "key":
		s.key, err = mapField(field, v)
	case "changesTo":
		s.changesTo, err = namesField(field, v)
	case "labels":
		s.labels, err = namesField(field, v)
	case "start":
		s.start, err = parseSelector(v, true)
	case "end":
		s.end, err = parseSelector(v, true)
	}
	return err
}

func textField(field string, v graph.Value) (*string, error) {
	if v.Kind() != graph.KindString {
		return nil, badSelector("22N01", "'%s' must be a STRING, not %s", field, v.Kind())
	}
	return new(v.AsString()), nil
}

func mapField(field string, v graph.Value) (*graph.Map, error) {
	if v.Kind() != graph.KindMap {
		return nil, badSelector("22N01", "'%s' must be a MAP, not %s", field, v.Kind())
	}
	return v.AsMap(), nil
}

func namesField(field string, v graph.Value) (names []string, _ error) {
	notText := func(item graph.Value) bool { return item.Kind() != graph.KindString }
	if v.Kind() != graph.KindList || slices.ContainsFunc(v.AsList(), notText) {
		return nil, badSelector("22N01", "'%s' must be a LIST<STRING>", field)
	}
	for _, item := range v.AsList() {
		names = append(names, item.AsString())
	}
	return names, nil
}

func is(want *string, got string) bool { return want == nil || *want == got }

// matchesCommit checks the conditions that are the same for all events of a commit.
func (s *selector) matchesCommit(d *Description) bool {
	return is(s.authenticatedUser, d.AuthenticatedUser) && is(s.executingUser, d.ExecutingUser) &&
		hasEntries(d.Metadata, s.txMetadata)
}

// matches checks the other conditions.
func (s *selector) matches(db Database, c *graphstore.Change) bool {
	labelled := func(e *graphstore.EntityState) bool { return e != nil && hasAll(e.Labels, s.labels) }
	return (s.kind == "e" || c.Relationship == (s.kind == "r")) && is(s.operation, operationOf(c)) && is(s.relType, c.Type) &&
		(labelled(c.Before) || labelled(c.After)) && s.identifies(db, c.Relationship, c.ID, c.Keys) &&
		s.start.matchesEnd(db, c.Start) && s.end.matchesEnd(db, c.End) &&
		!slices.ContainsFunc(s.changesTo, func(key string) bool { return !changed(c, key) })
}

func (s *selector) matchesEnd(db Database, e graphstore.Endpoint) bool {
	return s == nil || hasAll(e.Labels, s.labels) && s.identifies(db, false, uint64(e.ID), e.Keys)
}

func (s *selector) identifies(db Database, relationship bool, id uint64, keys []graphstore.EntityKey) bool {
	whole := func(k graphstore.EntityKey) bool { return k.Values.Len() == s.key.Len() && hasEntries(k.Values, s.key) }
	return (s.elementID == nil || *s.elementID == db.elementID(relationship, id)) &&
		(s.key.Len() == 0 || slices.ContainsFunc(keys, whole))
}

func hasAll(have, want []string) bool {
	return !slices.ContainsFunc(want, func(name string) bool { return !slices.Contains(have, name) })
}

func hasEntries(have, want *graph.Map) bool {
	for i := range want.Len() {
		key, value := want.At(i)
		if got, _ := have.Get(key); graph.Compare(got, value) != 0 {
			return false
		}
	}
	return true
}

func changed(c *graphstore.Change, key string) bool {
	value := func(e *graphstore.EntityState) (v graph.Value) {
		if e != nil {
			v, _ = e.Properties.Get(key)
		}
		return v
	}
	return !identical(value(c.Before), value(c.After))
}

// identical is stricter than equality, as the store is: 1 and 1.0 differ, so that both modes select the same events.
func identical(a, b graph.Value) bool {
	switch {
	case a.Kind() != b.Kind():
		return false
	case a.Kind() == graph.KindList:
		return slices.EqualFunc(a.AsList(), b.AsList(), identical)
	case a.Kind() == graph.KindFloat:
		return math.Float64bits(a.AsFloat()) == math.Float64bits(b.AsFloat())
	}
	return graph.Compare(a, b) == 0
}
