package projection

import (
	"context"
	"errors"
	"runtime"
	"slices"

	"graticule/analytics"
	"graticule/graph"
)

// Source is one snapshot of a database, as far as the user may see it.
type Source interface {
	Label(name string) (graph.LabelID, bool)
	Type(name string) (graph.TypeID, bool)
	Key(name string) (graph.KeyID, bool)
	NodeCount(label graph.LabelID) int64
	RelCount(start graph.LabelID, typ graph.TypeID, end graph.LabelID) (n int64, exact bool)
	ScanNodes() graph.NodeCursor
	ScanLabel(label graph.LabelID) graph.NodeCursor
	ScanRels(typ graph.TypeID) graph.RelCursor
	NodeProperty(ids []graph.NodeID, key graph.KeyID, out []graph.Value) error
	RelProperty(ids []graph.RelID, key graph.KeyID, out []graph.Value) error
}

// readBatch is how many entities are read at once.
const readBatch = 4096

// Loader reads one projection.
type Loader struct {
	source Source
	spec   Spec
	labels map[string]graph.LabelID
	types  map[string]graph.TypeID
	counts map[string]int64 // of relationships, by type

	out    *Projection
	number []analytics.Node // by id less the first id
}

// NewLoader checks that the source knows the labels, types and property keys of spec.
func NewLoader(source Source, spec Spec) (*Loader, error) {
	l := &Loader{
		source: source, spec: spec, out: newProjection(), counts: map[string]int64{},
		labels: map[string]graph.LabelID{Any: graph.AnyLabel}, types: map[string]graph.TypeID{Any: graph.AnyType},
	}
	var found bool
	for _, n := range spec.Nodes {
		if n.Label != Any {
			if l.labels[n.Label], found = source.Label(n.Label); !found {
				return nil, invalid("Invalid node projection, one or more labels not found: '%s'", n.Label)
			}
		}
		if err := l.checkKeys("Node", n.Properties); err != nil {
			return nil, err
		}
	}
	for _, r := range spec.Relationships {
		if r.Type != Any {
			if l.types[r.Type], found = source.Type(r.Type); !found {
				return nil, invalid("Invalid relationship projection, one or more relationship types not found: '%s'", r.Type)
			}
		}
		if err := l.checkKeys("Relationship", r.Properties); err != nil {
			return nil, err
		}
		l.counts[r.Type], _ = source.RelCount(graph.AnyLabel, l.types[r.Type], graph.AnyLabel)
	}
	return l, nil
}

func (l *Loader) checkKeys(of string, properties []PropertySpec) error {
	for _, p := range properties {
		if _, found := l.source.Key(p.Key); !found && p.Key != Any && p.Default.IsNull() {
			return invalid("%s properties not found: '%s'", of, p.Key)
		}
	}
	return nil
}

// Estimate returns the size of the projection.
func (l *Loader) Estimate(workers int) Estimate {
	nodes := func(label string) int64 { return l.source.NodeCount(l.labels[label]) }
	return l.spec.Estimate(workers, nodes, func(typ string) int64 { return l.counts[typ] })
}

// Load reads the projection, within j.Run. It asks j.Reserve, which must be set, for what Estimate leaves out.
func (l *Loader) Load(ctx context.Context, j *analytics.Job) (*Projection, error) {
	total := int64(0)
	for _, r := range l.spec.Relationships {
		total += l.counts[r.Type]
	}
	j.Expect(int(total))
	if err := l.loadNodes(ctx, j); err != nil {
		return nil, err
	}
	for _, n := range l.spec.Nodes {
		for _, p := range n.Properties {
			if _, loaded := l.out.Properties[p.Name]; loaded {
				continue
			}
			if err := l.loadProperty(ctx, j, p); err != nil {
				return nil, err
			}
		}
	}
	for _, r := range l.spec.Relationships {
		r, err := r.resolved()
		if err != nil {
			return nil, err
		}
		edges, err := l.readEdges(ctx, j, r)
		if err != nil {
			return nil, err
		}
		if l.out.Relationships[r.Name], err = r.Build(j, len(l.out.IDs), edges); err != nil {
			return nil, err
		}
	}
	return l.out, nil
}

func (l *Loader) loadNodes(ctx context.Context, j *analytics.Job) (err error) {
	scanned := make([]IDs, len(l.spec.Nodes))
	for i, n := range l.spec.Nodes {
		if scanned[i], err = l.scan(ctx, n.Label); err != nil {
			return err
		}
	}
	ids := slices.Concat(scanned...)
	slices.Sort(ids)
	if ids = slices.Compact(ids); len(ids) >= int(analytics.None) {
		return errTooManyNodes
	}
	if l.out.IDs = ids; len(ids) > 0 {
		span := ids[len(ids)-1] - ids[0] + 1
		if err := j.Reserve(4 * span); err != nil {
			return err
		}
		l.number = slices.Repeat([]analytics.Node{analytics.None}, int(span))
	}
	for u, id := range ids {
		l.number[id-ids[0]] = analytics.Node(u)
	}
	for i, n := range l.spec.Nodes {
		nodes := make([]analytics.Node, len(scanned[i]))
		for k, id := range scanned[i] {
			nodes[k] = l.find(graph.NodeID(id))
		}
		l.out.Labels[n.Name] = nodes
	}
	return nil
}

const errTooManyNodes = Error("A projection holds at most 4,294,967,294 nodes.")

func (l *Loader) find(id graph.NodeID) analytics.Node {
	if len(l.number) > 0 {
		if at := uint64(id) - uint64(l.out.IDs[0]); at < uint64(len(l.number)) {
			return l.number[at]
		}
	}
	return analytics.None
}

func (l *Loader) scan(ctx context.Context, label string) (ids IDs, err error) {
	var cursor graph.NodeCursor
	if label == Any {
		cursor = l.source.ScanNodes()
	} else {
		cursor = l.source.ScanLabel(l.labels[label])
	}
	defer func() { err = errors.Join(err, cursor.Close()) }()
	for batch := make([]graph.NodeID, readBatch); ctx.Err() == nil; {
		n, err := cursor.Next(batch)
		if n == 0 || err != nil {
			return ids, err
		}
		for _, id := range batch[:n] {
			ids = append(ids, int64(id))
		}
	}
	return nil, context.Cause(ctx)
}

// loadProperty reads a property for all labels that have one of its name.
func (l *Loader) loadProperty(ctx context.Context, j *analytics.Job, p PropertySpec) (err error) {
	property := Property{Default: p.Default}
	for _, n := range l.spec.Nodes {
		for _, other := range n.Properties {
			if other.Name != p.Name {
				continue
			}
			if other.Key != p.Key || !slices.Equal(graph.AppendKey(nil, other.Default), graph.AppendKey(nil, p.Default)) {
				return invalid("Node property `%s` must have the same key and default value for all labels.", p.Name)
			}
			property.Labels = append(property.Labels, n.Name)
		}
	}
	values := make([]graph.Value, len(l.out.IDs))
	ids, read := make([]graph.NodeID, readBatch), make([]graph.Value, readBatch)
	key, stored := l.source.Key(p.Key)
	for nodes := range slices.Chunk(l.out.Nodes(property.Labels), readBatch) {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		for i, u := range nodes {
			ids[i] = graph.NodeID(l.out.IDs[u])
		}
		if stored {
			if err := l.source.NodeProperty(ids[:len(nodes)], key, read[:len(nodes)]); err != nil {
				return err
			}
		}
		for i, u := range nodes {
			if values[u] = read[i]; read[i].IsNull() {
				values[u] = p.Default
			}
		}
	}
	property.Column, err = newColumn(p.Name, values, j.Reserve)
	l.out.Properties[p.Name] = property
	return err
}

func (l *Loader) readEdges(ctx context.Context, j *analytics.Job, r RelationshipSpec) (e analytics.Edges, err error) {
	count := l.counts[r.Type]
	e.Sources, e.Targets = make([]analytics.Node, 0, count), make([]analytics.Node, 0, count)
	for range r.Properties {
		e.Properties = append(e.Properties, make([]float64, 0, count))
	}
	cursor := l.source.ScanRels(l.types[r.Type])
	defer func() { err = errors.Join(err, cursor.Close()) }()
	ids, ends, values := make([]graph.RelID, readBatch), make([]graph.RelEnds, readBatch), make([]graph.Value, readBatch)
	for ; ctx.Err() == nil; runtime.Gosched() {
		n, err := cursor.Next(ids, ends)
		if n == 0 || err != nil {
			return e, err
		}
		kept := ids[:0]
		for i, end := range ends[:n] {
			if u, v := l.find(end.Start), l.find(end.End); u != analytics.None && v != analytics.None {
				e.Add(u, v)
				kept = append(kept, ids[i])
			} else if l.spec.Validate {
				return e, Dangling(int64(end.Start), int64(end.End))
			}
		}
		for i, p := range r.Properties {
			if e.Properties[i], err = l.appendNumbers(e.Properties[i], p, kept, values[:len(kept)]); err != nil {
				return e, err
			}
		}
		j.Advance(n)
	}
	return e, context.Cause(ctx)
}

func (l *Loader) appendNumbers(out []float64, p PropertySpec, ids []graph.RelID, values []graph.Value) ([]float64, error) {
	if key, stored := l.source.Key(p.Key); !stored {
		clear(values)
	} else if err := l.source.RelProperty(ids, key, values); err != nil {
		return nil, err
	}
	for _, v := range values {
		x, err := p.number(v)
		if err != nil {
			return nil, err
		}
		out = append(out, x)
	}
	return out, nil
}

// Dangling returns the error of a relationship with an end outside the projection.
func Dangling(source, target int64) error {
	return invalid("The relationship from node %d to node %d has an end that is not projected. "+
		"Set `validateRelationships` to false to leave such relationships out.", source, target)
}
