package trigger

import (
	"slices"
	"strings"

	"graticule/graph"
	"graticule/graphstore"
)

// The phases, by APOC's names.
const (
	before     = "before"
	after      = "after"
	afterAsync = "afterAsync"
	rollback   = "rollback"
)

// parameters builds APOC's description of a transaction's changes, as one phase sees them.
type parameters struct {
	phase   string
	changes []*graphstore.Change
	gone    map[graph.NodeID]*graphstore.Change // the nodes that the phase cannot find in the graph
}

func newParameters(phase string, changes []*graphstore.Change) parameters {
	p := parameters{phase: phase, changes: changes, gone: map[graph.NodeID]*graphstore.Change{}}
	for _, c := range changes {
		if present, _ := p.now(c); present == nil && !c.Relationship {
			p.gone[graph.NodeID(c.ID)] = c
		}
	}
	return p
}

// now returns the state that the phase finds in the graph, and the other one.
func (p parameters) now(c *graphstore.Change) (present, last *graphstore.EntityState) {
	if p.phase == rollback {
		return c.Before, c.After
	}
	return c.After, c.Before
}

// goneEnd returns the last content of a relationship's end, or nil if the node is in the graph.
func (p parameters) goneEnd(id graph.NodeID) *graph.Node {
	if c := p.gone[id]; c != nil {
		return p.entity(c).AsNode()
	}
	return nil
}

// side selects what a transaction has added, or what it has taken away.
type side bool

const (
	added   side = true
	removed side = false
)

// addTo puts into params those that a statement mentions. The entries of properties are several times as large as the
// changes themselves.
func (p parameters) addTo(params *graph.Map, statement string) {
	for _, d := range []struct {
		name          string
		build         func(relationships bool, s side) graph.Value
		relationships bool
		side          side
	}{
		{"createdNodes", p.entities, false, added},
		{"deletedNodes", p.entities, false, removed},
		{"createdRelationships", p.entities, true, added},
		{"deletedRelationships", p.entities, true, removed},
		{"assignedLabels", p.labels, false, added},
		{"removedLabels", p.labels, false, removed},
		{"assignedNodeProperties", p.properties, false, added},
		{"removedNodeProperties", p.properties, false, removed},
		{"assignedRelationshipProperties", p.properties, true, added},
		{"removedRelationshipProperties", p.properties, true, removed},
	} {
		if strings.Contains(statement, d.name) {
			params.Put(d.name, d.build(d.relationships, d.side))
		}
	}
}

var absent = &graphstore.EntityState{Properties: &graph.Map{}}

// states returns the state that has what the side is about, and the other one.
func (s side) states(c *graphstore.Change) (with, without *graphstore.EntityState) {
	with, without = c.After, c.Before
	if s == removed {
		with, without = without, with
	}
	if with == nil {
		with = absent
	}
	if without == nil {
		without = absent
	}
	return with, without
}

// entity returns a reference if the trigger can find the entity in the graph, and otherwise its last content. In
// afterAsync that is a virtual entity, with the element id of the deleted one.
func (p parameters) entity(c *graphstore.Change) graph.Value {
	present, last := p.now(c)
	id := c.ID
	if p.phase == afterAsync {
		id = uint64(graph.StandInID(graph.NodeID(id)))
	}
	deleted := p.phase != afterAsync
	switch {
	case present != nil && c.Relationship:
		return graph.RelRef(graph.RelID(c.ID))
	case present != nil:
		return graph.NodeRef(graph.NodeID(c.ID))
	case c.Relationship:
		return graph.RelOf(&graph.Relationship{
			ID: graph.RelID(id), Start: c.Start.ID, End: c.End.ID, Type: c.Type, Properties: last.Properties, Deleted: deleted,
			VirtualStart: p.goneEnd(c.Start.ID), VirtualEnd: p.goneEnd(c.End.ID),
		})
	}
	return graph.NodeOf(&graph.Node{ID: graph.NodeID(id), Labels: last.Labels, Properties: last.Properties, Deleted: deleted})
}

func (p parameters) entities(relationships bool, s side) graph.Value {
	var out []graph.Value
	for _, c := range p.changes {
		if _, without := s.states(c); c.Relationship == relationships && without == absent {
			out = append(out, p.entity(c))
		}
	}
	return graph.List(out)
}

// groups are lists by name, in the order in which the names came.
type groups struct {
	names []string
	lists map[string][]graph.Value
}

func (g *groups) add(name string, v graph.Value) {
	if g.lists == nil {
		g.lists = map[string][]graph.Value{}
	}
	if g.lists[name] == nil {
		g.names = append(g.names, name)
	}
	g.lists[name] = append(g.lists[name], v)
}

func (g *groups) value() graph.Value {
	m := graph.NewMap(len(g.names))
	for _, name := range g.names {
		m.Put(name, graph.List(g.lists[name]))
	}
	return graph.MapOf(m)
}

func (p parameters) labels(_ bool, s side) graph.Value {
	var out groups
	for _, c := range p.changes {
		with, without := s.states(c)
		for _, label := range with.Labels {
			if !slices.Contains(without.Labels, label) {
				out.add(label, p.entity(c))
			}
		}
	}
	return out.value()
}

func (p parameters) properties(relationships bool, s side) graph.Value {
	kind := "node"
	if relationships {
		kind = "relationship"
	}
	var out groups
	for _, c := range p.changes {
		with, without := s.states(c)
		for i := 0; c.Relationship == relationships && i < with.Properties.Len(); i++ {
			key, v := with.Properties.At(i)
			other, inBoth := without.Properties.Get(key)
			if inBoth && (s == removed || identical(v, other)) {
				continue
			}
			entry := graph.NewMap(4)
			entry.Put("key", graph.String(key))
			entry.Put(kind, p.entity(c))
			if s == added {
				entry.Put("old", other)
				entry.Put("new", v)
			} else {
				entry.Put("old", v)
			}
			out.add(key, graph.MapOf(entry))
		}
	}
	return out.value()
}

// identical tells 1 from 1.0, and takes NaN for itself.
func identical(a, b graph.Value) bool {
	if a.Kind() == graph.KindList && b.Kind() == graph.KindList {
		return slices.EqualFunc(a.AsList(), b.AsList(), identical)
	}
	return a.Kind() == b.Kind() && graph.Compare(a, b) == 0
}
