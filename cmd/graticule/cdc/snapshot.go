package cdc

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

const (
	constraintQuery = "SHOW CONSTRAINTS YIELD id, type, entityType, labelsOrTypes, properties " +
		"RETURN type, entityType = 'RELATIONSHIP', labelsOrTypes[0], properties ORDER BY id"
	nodeColumns = "elementId(n), labels(n), properties(n)"
	relColumns  = "elementId(r), type(r), properties(r), " +
		"elementId(a), labels(a), [k IN $keys | a[k]], elementId(b), labels(b), [k IN $keys | b[k]]"
)

// printSnapshot prints what the transaction sees as creations without a position, numbered from 0.
func (f *follower) printSnapshot(ctx context.Context, tx neo4j.ExplicitTransaction) error {
	for _, s := range f.selected {
		if err := checkForSnapshot(s, "select", "labels", "type", "start", "end"); err != nil {
			return err
		}
	}
	// The server checks the rest of the selectors, and the privilege to follow the snapshot.
	const check = "CALL db.cdc.query('', $selectors) YIELD id RETURN id"
	if err := eachRow(ctx, tx, check, map[string]any{"selectors": f.selected}, func([]any) error { return nil }); err != nil {
		return err
	}
	keys, err := readKeys(ctx, tx)
	if err != nil {
		return fmt.Errorf("read the key constraints: %w", err)
	}
	metadata, seq := map[string]any{"snapshot": true}, int64(-1)
	created := func(event, after map[string]any) error {
		event["operation"], event["state"] = "c", map[string]any{"before": nil, "after": after}
		if len(f.selected) > 0 && !slices.ContainsFunc(f.selected, func(s any) bool { return selects(s, event) }) {
			return nil
		}
		seq++
		return f.print(nil, nil, seq, metadata, event)
	}
	nodes := statement{clauses: nodeMatch(f.selected), columns: nodeColumns}
	err = f.eachExactRow(ctx, tx, nodes, func(row []any) error {
		properties, _ := row[2].(map[string]any)
		event := keys.node(row[0], row[1], properties)
		event["eventType"] = "n"
		return created(event, map[string]any{"labels": row[1], "properties": properties})
	})
	if err != nil || len(f.selected) > 0 && len(selecting(f.selected, "r")) == 0 {
		return err
	}
	names := keys.nodeProperties()
	end := func(row []any) map[string]any {
		properties := map[string]any{}
		for i, value := range list(row[2]) {
			properties[names[i].(string)] = value
		}
		return keys.node(row[0], row[1], properties)
	}
	relationships := statement{"MATCH (a)-[r]->(b)", relColumns, map[string]any{"keys": names}}
	return f.eachExactRow(ctx, tx, relationships, func(row []any) error {
		properties, _ := row[2].(map[string]any)
		return created(map[string]any{
			"eventType": "r", "elementId": row[0], "type": row[1], "keys": keys.of(true, row[1], properties),
			"start": end(row[3:6]), "end": end(row[6:9]),
		}, map[string]any{"properties": properties})
	})
}

// selecting returns the selectors that can match entities of a kind, "n" or "r".
func selecting(selectors []any, kind string) (found []map[string]any) {
	for _, s := range selectors {
		if m, _ := s.(map[string]any); m["select"] == kind || m["select"] == "e" {
			found = append(found, m)
		}
	}
	return found
}

// nodeMatch returns a clause that finds at least the selected nodes, by their labels if all selectors name some.
func nodeMatch(selectors []any) string {
	var alternatives []string
	for _, s := range selecting(selectors, "n") {
		label := fmt.Sprint(append(list(s["labels"]), "")[0])
		if label == "" || strings.ContainsAny(label, "`\\\x00") {
			return "MATCH (n)"
		}
		alternatives = append(alternatives, "`"+label+"`")
	}
	if alternatives == nil {
		return "MATCH (n)"
	}
	return "MATCH (n:" + strings.Join(alternatives, "|") + ")"
}

func list(v any) []any {
	items, _ := v.([]any)
	return items
}

// checkForSnapshot refuses a selector with conditions that a snapshot cannot apply.
func checkForSnapshot(selector any, fields ...string) error {
	m, ok := selector.(map[string]any)
	if !ok {
		return errors.New("--selectors: want a JSON list of objects")
	}
	for field, value := range m {
		if !slices.Contains(fields, field) {
			return fmt.Errorf("--selectors: a snapshot can be selected by labels and type, not by %q", field)
		}
		if field == "start" || field == "end" {
			if err := checkForSnapshot(value, "select", "labels"); err != nil {
				return err
			}
		}
	}
	return nil
}

// selects reports whether a selector that checkForSnapshot accepts matches an event, or an end of one.
func selects(selector, event any) bool {
	s, _ := selector.(map[string]any)
	e, _ := event.(map[string]any)
	lacks := func(label any) bool { return !slices.Contains(list(e["labels"]), label) }
	return s == nil || (s["select"] == "e" || e["eventType"] == nil || s["select"] == e["eventType"]) &&
		(s["type"] == nil || s["type"] == e["type"]) && !slices.ContainsFunc(list(s["labels"]), lacks) &&
		selects(s["start"], e["start"]) && selects(s["end"], e["end"])
}

type constraint struct {
	kind         string
	relationship bool
	label        any
	properties   []any
}

// keyConstraints are those that events list under keys.
type keyConstraints []constraint

func readKeys(ctx context.Context, tx neo4j.ExplicitTransaction) (keys keyConstraints, _ error) {
	var all []constraint
	err := eachRow(ctx, tx, constraintQuery, nil, func(row []any) error {
		all = append(all, constraint{fmt.Sprint(row[0]), row[1] == true, row[2], list(row[3])})
		return nil
	})
	for _, c := range all {
		optional := func(property any) bool {
			return !slices.ContainsFunc(all, func(o constraint) bool {
				return strings.HasSuffix(o.kind, "PROPERTY_EXISTENCE") && o.relationship == c.relationship && o.label == c.label &&
					slices.Contains(o.properties, property)
			})
		}
		if strings.HasSuffix(c.kind, "_KEY") || strings.HasSuffix(c.kind, "UNIQUENESS") && !slices.ContainsFunc(c.properties, optional) {
			keys = append(keys, c)
		}
	}
	return keys, err
}

func (keys keyConstraints) nodeProperties() []any {
	names := []any{}
	for _, c := range keys {
		if !c.relationship {
			names = append(names, c.properties...)
		}
	}
	return names
}

// of returns the keys of an entity under one label or type.
func (keys keyConstraints) of(relationship bool, label any, properties map[string]any) []any {
	found := []any{}
	for _, c := range keys {
		if c.relationship == relationship && c.label == label {
			key := map[string]any{}
			for _, name := range c.properties {
				key[name.(string)] = properties[name.(string)]
			}
			found = append(found, key)
		}
	}
	return found
}

func (keys keyConstraints) node(elementID, labels any, properties map[string]any) map[string]any {
	byLabel := map[string]any{}
	for _, label := range list(labels) {
		if found := keys.of(false, label, properties); len(found) > 0 {
			byLabel[label.(string)] = found
		}
	}
	return map[string]any{"elementId": elementID, "labels": labels, "keys": byLabel}
}
