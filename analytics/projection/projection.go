package projection

import (
	"fmt"
	"maps"
	"slices"

	"graticule/analytics"
	"graticule/graph"
)

const (
	// Any selects all labels or relationship types.
	Any = "*"
	// Unnamed is the label or type of what was projected without one.
	Unnamed = "__ALL__"
)

// Error is a mistake in what the user asked for.
type Error string

func (e Error) Error() string { return string(e) }

func invalid(format string, args ...any) error { return Error(fmt.Sprintf(format, args...)) }

// Projection is a graph in memory. Its nodes are numbered by their place in IDs.
type Projection struct {
	IDs           IDs
	Labels        map[string][]analytics.Node // ascending
	Properties    map[string]Property
	Relationships map[string]Relationships
	// Synthetic says that IDs were made up, so that they must not be taken for nodes of the database.
	Synthetic bool
}

// IDs are the database's ids of nodes, ascending.
type IDs []int64

// Find returns the number of the node with an id.
func (ids IDs) Find(id int64) (analytics.Node, bool) {
	at, found := slices.BinarySearch(ids, id)
	return analytics.Node(at), found
}

// Property is a property of nodes. Its column has an entry for every node of the projection.
type Property struct {
	Column   Column
	Labels   []string // whose nodes have it
	Default  graph.Value
	Computed bool // it does not come from the database
}

// Relationships are those of one type.
type Relationships struct {
	Graph      *analytics.Graph
	Properties []PropertySpec // of the columns of Graph
	Computed   bool
}

// Column returns the values of a property.
func (r Relationships) Column(name string) ([]float64, bool) {
	for i, p := range r.Properties {
		if p.Name == name {
			return r.Graph.Properties[i], true
		}
	}
	return nil, false
}

func newProjection() *Projection {
	return &Projection{
		Labels: map[string][]analytics.Node{}, Properties: map[string]Property{}, Relationships: map[string]Relationships{},
	}
}

// Numbered returns a synthetic projection of the nodes 0..n-1.
func Numbered(n int) *Projection {
	p, nodes := newProjection(), make([]analytics.Node, n)
	p.IDs, p.Labels[Unnamed], p.Synthetic = make(IDs, n), nodes, true
	for u := range n {
		p.IDs[u], nodes[u] = int64(u), analytics.Node(u)
	}
	return p
}

// Clone returns a projection whose maps may be changed.
func (p *Projection) Clone() *Projection {
	return &Projection{p.IDs, maps.Clone(p.Labels), maps.Clone(p.Properties), maps.Clone(p.Relationships), p.Synthetic}
}

// RelationshipCount counts the relationships of all types; an undirected one counts twice.
func (p *Projection) RelationshipCount() (n int) {
	for _, r := range p.Relationships {
		n += len(r.Graph.Targets)
	}
	return n
}

// Bytes returns the memory that the projection takes.
func (p *Projection) Bytes() int64 {
	n := int64(8 * cap(p.IDs))
	for _, nodes := range p.Labels {
		n += int64(4 * cap(nodes))
	}
	for _, property := range p.Properties {
		n += property.Column.Bytes()
	}
	for _, r := range p.Relationships {
		n += r.Graph.Bytes()
	}
	return n
}

// Nodes returns the nodes that have any of the labels, ascending. The caller must not change them.
func (p *Projection) Nodes(labels []string) []analytics.Node {
	if len(labels) == 1 {
		return p.Labels[labels[0]]
	}
	chosen := make([]bool, len(p.IDs))
	for _, label := range labels {
		for _, u := range p.Labels[label] {
			chosen[u] = true
		}
	}
	var nodes []analytics.Node
	for u, yes := range chosen {
		if yes {
			nodes = append(nodes, analytics.Node(u))
		}
	}
	return nodes
}
