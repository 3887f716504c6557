package main

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
)

// element is a node or a relationship. Labels is sorted, and nil if there is none.
type element struct {
	Labels           []string
	Type, Start, End string
	Properties       params
}

// mirror is a second store: a graph by element id, which a snapshot fills and change events keep in step.
type mirror struct {
	elements map[string]element
	txn, seq int64 // of the last event
	applied  int64 // events since the snapshot
}

// readGraph returns all that a transaction sees.
func readGraph(run runner) (map[string]element, error) {
	rows, err := run(`MATCH (n) RETURN elementId(n) AS id, labels(n) AS l, '' AS t, '' AS a, '' AS b, properties(n) AS p
		UNION ALL MATCH (a)-[r]->(b)
		RETURN elementId(r) AS id, [] AS l, type(r) AS t, elementId(a) AS a, elementId(b) AS b, properties(r) AS p`, nil)
	elements := map[string]element{}
	for _, row := range rows {
		v := row.Values
		elements[v[0].(string)] = element{sortedTexts(v[1]), v[2].(string), v[3].(string), v[4].(string), v[5].(params)}
	}
	return elements, err
}

func sortedTexts(list any) (texts []string) {
	items, _ := list.([]any)
	for _, item := range items {
		texts = append(texts, item.(string))
	}
	slices.Sort(texts)
	return texts
}

// apply takes the next event of either capture mode. It fails unless the event follows the last one, and its old values
// are those of the mirror.
func (m *mirror) apply(txn, seq int64, event params) error {
	if (txn != m.txn || seq != m.seq+1) && (txn <= m.txn || seq != 0) {
		return fmt.Errorf("event %d/%d follows %d/%d", txn, seq, m.txn, m.seq)
	}
	m.txn, m.seq, m.applied = txn, seq, m.applied+1
	id, state := event["elementId"].(string), event["state"].(params)
	e, exists := m.elements[id]
	before, _ := state["before"].(params)
	after, _ := state["after"].(params)
	if exists != (before != nil) {
		return fmt.Errorf("event %d/%d has operation %v on %s; in the mirror: %v", txn, seq, event["operation"], id, exists)
	}
	if !exists {
		e = element{Properties: params{}}
	}
	if err := e.take(before); err != nil {
		return fmt.Errorf("event %d/%d on %s: %w", txn, seq, id, err)
	}
	if after == nil {
		if delete(m.elements, id); len(e.Labels)+len(e.Properties) > 0 {
			return fmt.Errorf("event %d/%d deletes %s without %v", txn, seq, id, e)
		}
		return nil
	}
	if event["eventType"] == "r" {
		e.Type = event["type"].(string)
		e.Start, e.End = event["start"].(params)["elementId"].(string), event["end"].(params)["elementId"].(string)
		if m.elements[e.Start].Properties == nil || m.elements[e.End].Properties == nil {
			return fmt.Errorf("event %d/%d on %s precedes one of its nodes", txn, seq, id)
		}
	}
	e.Labels = slices.Sorted(slices.Values(slices.Concat(e.Labels, sortedTexts(after["labels"]))))
	maps.Copy(e.Properties, after["properties"].(params))
	m.elements[id] = e
	return nil
}

// take removes the labels and properties of an event's old state.
func (e *element) take(before params) error {
	for _, label := range sortedTexts(before["labels"]) {
		i := slices.Index(e.Labels, label)
		if i < 0 {
			return fmt.Errorf("the mirror lacks its label %s", label)
		}
		e.Labels = slices.Delete(e.Labels, i, i+1)
	}
	properties, _ := before["properties"].(params)
	for key, old := range properties {
		if !reflect.DeepEqual(old, e.Properties[key]) {
			return fmt.Errorf("%s was %v, and is %v in the mirror", key, old, e.Properties[key])
		}
		delete(e.Properties, key)
	}
	return nil
}

// compare fails unless the mirror equals the source.
func (m *mirror) compare(source map[string]element) error {
	for id, want := range source {
		if got := m.elements[id]; !reflect.DeepEqual(got, want) {
			return fmt.Errorf("after event %d/%d, %s is %v in the mirror and %v in the source", m.txn, m.seq, id, got, want)
		}
	}
	if len(m.elements) != len(source) {
		return fmt.Errorf("after event %d/%d, the mirror has %d elements and the source %d", m.txn, m.seq, len(m.elements), len(source))
	}
	return nil
}
