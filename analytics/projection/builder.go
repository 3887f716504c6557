package projection

import (
	"maps"
	"math"
	"slices"

	"graticule/analytics"
	"graticule/graph"
)

// Builder collects a projection from nodes and relationships that come in any order.
type Builder struct {
	Synthetic bool // of the projection

	reserve func(bytes int64) error
	credit  int64 // reserved and not used yet

	number     map[int64]analytics.Node // in order of arrival
	labels     map[string][]analytics.Node
	properties map[string]*collectedProperty
	types      map[string]*collectedType
}

type collectedProperty struct {
	values []graph.Value
	labels map[string]bool
}

type collectedType struct {
	edges      analytics.Edges
	properties []PropertySpec
}

// NewBuilder returns a builder that asks reserve for the memory it needs as it grows.
func NewBuilder(reserve func(bytes int64) error) *Builder {
	return &Builder{
		reserve: reserve, number: map[int64]analytics.Node{}, labels: map[string][]analytics.Node{},
		properties: map[string]*collectedProperty{}, types: map[string]*collectedType{},
	}
}

// EstimateBuilder returns what a Builder reserves for one label and one directed type, with so many properties each.
func EstimateBuilder(nodes, nodeProperties, relationships, relationshipProperties int64) Estimate {
	return Estimate{
		Nodes: nodes, Relationships: relationships,
		Bytes: nodes*(20+8*nodeProperties) + relationships*(4+8*relationshipProperties),
		Peak:  nodes*(116+64*nodeProperties) + relationships*(18+26*relationshipProperties),
	}
}

func (b *Builder) use(bytes int) error {
	const step = 64 << 10
	if b.credit -= int64(bytes); b.credit >= 0 {
		return nil
	}
	need := step - b.credit
	b.credit = step
	return b.reserve(need)
}

// Find returns the number of a node that was added.
func (b *Builder) Find(id int64) (analytics.Node, bool) {
	u, found := b.number[id]
	return u, found
}

// AddNode adds a node that Find does not know, and returns its number. properties may be nil.
func (b *Builder) AddNode(id int64, labels []string, properties *graph.Map) (analytics.Node, error) {
	u := analytics.Node(len(b.number))
	if u == analytics.None-1 {
		return 0, errTooManyNodes
	}
	if b.number[id] = u; len(labels) == 0 {
		labels = []string{Unnamed}
	}
	for _, label := range labels {
		b.labels[label] = append(b.labels[label], u)
	}
	for i := range properties.Len() {
		name, v := properties.At(i)
		if v.IsNull() {
			continue
		}
		p := b.properties[name]
		if p == nil {
			p = &collectedProperty{labels: map[string]bool{}}
			b.properties[name] = p
		}
		gap := int(u) - len(p.values)
		if err := b.use(32*(gap+1) + 24*len(v.AsListOrNil())); err != nil {
			return 0, err
		}
		p.values = append(append(p.values, make([]graph.Value, gap)...), v)
		for _, label := range labels {
			p.labels[label] = true
		}
	}
	return u, b.use(96 + 12*len(labels))
}

// AddRelationship adds a relationship between nodes by their numbers. properties may be nil.
func (b *Builder) AddRelationship(source, target analytics.Node, typ string, properties *graph.Map) error {
	t := b.types[typ]
	if t == nil {
		t = &collectedType{}
		b.types[typ] = t
	}
	for _, name := range properties.Keys() {
		if slices.ContainsFunc(t.properties, func(p PropertySpec) bool { return p.Name == name }) {
			continue
		}
		if err := b.use(10 * len(t.edges.Sources)); err != nil {
			return err
		}
		t.properties = append(t.properties, PropertySpec{Name: name, Key: name})
		t.edges.Properties = append(t.edges.Properties, slices.Repeat([]float64{math.NaN()}, len(t.edges.Sources)))
	}
	for i, p := range t.properties {
		v, _ := properties.Get(p.Name)
		x, err := p.number(v)
		if err != nil {
			return err
		}
		t.edges.Properties[i] = append(t.edges.Properties[i], x)
	}
	t.edges.Add(source, target)
	return b.use(10 + 10*len(t.properties))
}

// Build makes the projection, within j.Run, and uses the builder up. undirected lists types, or Any.
func (b *Builder) Build(j *analytics.Job, undirected []string) (*Projection, error) {
	p, n := newProjection(), len(b.number)
	p.Synthetic = b.Synthetic
	p.IDs = slices.AppendSeq(make(IDs, 0, n), maps.Keys(b.number))
	slices.Sort(p.IDs)
	arrival := make([]analytics.Node, n)
	for u, id := range p.IDs {
		arrival[u] = b.number[id]
	}
	final := analytics.Places(n, arrival)
	for label, nodes := range b.labels {
		nodes = pick(final, nodes, 0)
		slices.Sort(nodes)
		p.Labels[label] = slices.Compact(nodes)
	}
	for name, collected := range b.properties {
		if err := b.use(32 * n); err != nil {
			return nil, err
		}
		column, err := newColumn(name, pick(collected.values, arrival, graph.Null), b.reserve)
		if err != nil {
			return nil, err
		}
		p.Properties[name] = Property{Column: column, Labels: slices.Sorted(maps.Keys(collected.labels))}
	}
	for name, t := range b.types {
		spec, listed := RelationshipSpec{Name: name, Properties: t.properties}, len(t.edges.Sources)
		if slices.Contains(undirected, name) || slices.Contains(undirected, Any) {
			spec.Orientation, listed = analytics.Undirected, 2*listed
		}
		if err := b.use(8*n + 2*listed*(4+8*len(t.properties))); err != nil {
			return nil, err
		}
		for i, u := range t.edges.Sources {
			t.edges.Sources[i], t.edges.Targets[i] = final[u], final[t.edges.Targets[i]]
		}
		r, err := spec.Build(j, n, t.edges)
		if err != nil {
			return nil, err
		}
		r.Computed = true
		p.Relationships[name] = r
	}
	return p, nil
}
