package projection

import (
	"maps"
	"slices"
	"strings"

	"graticule/analytics"
)

// Selection is a checked choice of labels, relationship types and a weight.
type Selection struct {
	Projection    *Projection
	Labels, Types []string // sorted
	Weight        string   // "" for none
}

// Select checks a choice, in which Any stands for all labels or types.
func (p *Projection) Select(labels, types []string, weight string) (s Selection, err error) {
	s = Selection{Projection: p, Weight: weight}
	if s.Labels, err = choose(p.Labels, labels, "nodeLabels", "labels"); err != nil {
		return s, err
	}
	if s.Types, err = choose(p.Relationships, types, "relationshipTypes", "relationship types"); err != nil {
		return s, err
	}
	lacking := slices.DeleteFunc(slices.Clone(s.Types), func(typ string) bool {
		_, found := p.Relationships[typ].Column(weight)
		return found
	})
	if weight != "" && len(lacking) > 0 {
		return s, invalid("Relationship weight property `%s` not found in relationship types %s.", weight, Quote(lacking))
	}
	return s, nil
}

func choose[T any](available map[string]T, wanted []string, key, what string) ([]string, error) {
	all := slices.Sorted(maps.Keys(available))
	if slices.Contains(wanted, Any) {
		return all, nil
	}
	for _, name := range wanted {
		if _, found := available[name]; !found {
			return nil, invalid("Could not find the specified `%s` of ['%s']. Available %s are %s.", key, name, what, Quote(all))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(wanted))), nil
}

// Quote lists names for a message.
func Quote(names []string) string {
	if len(names) == 0 {
		return "[]"
	}
	return "['" + strings.Join(names, "', '") + "']"
}

// Size returns upper bounds of the numbers of nodes and relationships.
func (s Selection) Size() (nodes, relationships int) {
	for _, label := range s.Labels {
		nodes += len(s.Projection.Labels[label])
	}
	for _, typ := range s.Types {
		relationships += len(s.Projection.Relationships[typ].Graph.Targets)
	}
	return min(nodes, len(s.Projection.IDs)), relationships
}

// Undirected tells whether all selected relationships are.
func (s Selection) Undirected() bool {
	return !slices.ContainsFunc(s.Types, func(t string) bool { return !s.Projection.Relationships[t].Graph.Undirected })
}

func (s Selection) allNodes() bool { return len(s.Labels) == len(s.Projection.Labels) }

// Copies returns how many copies of the selected relationships View makes.
func (s Selection) Copies() (n int) {
	if len(s.Types) != 1 {
		n++
	}
	if !s.allNodes() {
		n++
	}
	return n
}

// View is a selection as one graph, with its nodes numbered anew.
type View struct {
	Selection
	Graph *analytics.Graph
	IDs   IDs

	nodes []analytics.Node // their numbers in the projection, unless all are selected
}

// View builds the graph. That of one type and all labels shares the memory of the projection.
func (s Selection) View(j *analytics.Job) *View {
	p := s.Projection
	var graphs []*analytics.Graph
	for _, typ := range s.Types {
		g := *p.Relationships[typ].Graph
		g.Properties = nil
		if weights, found := p.Relationships[typ].Column(s.Weight); found {
			g.Properties = [][]float64{weights}
		}
		graphs = append(graphs, &g)
	}
	v := &View{Selection: s, Graph: analytics.Union(j, len(p.IDs), graphs...), IDs: p.IDs}
	if !s.allNodes() {
		v.nodes = p.Nodes(s.Labels)
		v.Graph, v.IDs = v.Graph.Induced(j, v.nodes, nil), pick(p.IDs, v.nodes, 0)
	}
	return v
}

// Column returns a property that all selected labels have, for the nodes of the view.
func (v *View) Column(name string) (Column, error) {
	property, found := v.Projection.Properties[name]
	if !found {
		return nil, invalid("Node property `%s` not found in graph with node properties: %s", name,
			Quote(slices.Sorted(maps.Keys(v.Projection.Properties))))
	}
	for _, label := range v.Labels {
		if !slices.Contains(property.Labels, label) {
			return nil, invalid("Node property `%s` is not projected for label `%s`, only for %s.", name, label,
				Quote(property.Labels))
		}
	}
	if v.allNodes() {
		return property.Column, nil
	}
	return property.Column.Pick(v.nodes), nil
}

// Widen turns a column for the nodes of the view into one for all nodes of the projection.
func (v *View) Widen(c Column) Column {
	if v.allNodes() {
		return c
	}
	return c.Pick(analytics.Places(len(v.Projection.IDs), v.nodes))
}

// Projected returns the number in the projection of a node of the view.
func (v *View) Projected(u analytics.Node) analytics.Node {
	if v.allNodes() {
		return u
	}
	return v.nodes[u]
}
