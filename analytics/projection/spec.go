package projection

import (
	"cmp"
	"math"
	"slices"

	"graticule/analytics"
	"graticule/graph"
)

// Spec says what Load reads.
type Spec struct {
	Nodes         []NodeSpec
	Relationships []RelationshipSpec
	// Validate makes a relationship to a node outside the projection an error. Otherwise it is left out.
	Validate bool
}

// NodeSpec projects the nodes of a label, or of Any, under a name.
type NodeSpec struct {
	Name, Label string
	Properties  []PropertySpec
}

// RelationshipSpec projects the relationships of a type, or of Any, under a name.
type RelationshipSpec struct {
	Name, Type  string
	Orientation analytics.Orientation
	Aggregation Aggregation // of properties that have none of their own
	Properties  []PropertySpec
}

// PropertySpec projects a property under a name. With Count, the key Any counts relationships.
type PropertySpec struct {
	Name, Key   string
	Default     graph.Value
	Aggregation Aggregation
}

// Aggregation says what becomes of parallel relationships.
type Aggregation uint8

// The aggregations. Default and Keep leave parallel relationships apart.
const (
	Default Aggregation = iota
	Keep
	Single
	Sum
	Min
	Max
	Count
)

// number returns what one relationship with the value v contributes.
func (p PropertySpec) number(v graph.Value) (float64, error) {
	switch {
	case p.Aggregation == Count && (p.Key == Any || !v.IsNull()):
		return 1, nil
	case v.IsNumber():
		return v.Number(), nil
	case !v.IsNull():
		return 0, invalid("Relationship property `%s` has a value of type %s. Only numbers can be projected.",
			p.Key, TypeName(v))
	case p.Default.IsNumber():
		return p.Default.Number(), nil
	case p.Aggregation == Sum, p.Aggregation == Count:
		return 0, nil
	case p.Aggregation == Min:
		return math.Inf(1), nil
	case p.Aggregation == Max:
		return math.Inf(-1), nil
	}
	return math.NaN(), nil
}

func (a Aggregation) combine(x, y float64) float64 {
	switch a {
	case Sum, Count:
		return x + y
	case Min:
		return min(x, y)
	case Max:
		return max(x, y)
	}
	return x
}

// resolved gives each property its aggregation, and the whole one that tells whether relationships are merged.
func (s RelationshipSpec) resolved() (RelationshipSpec, error) {
	s.Properties = slices.Clone(s.Properties)
	for i := range s.Properties {
		p := &s.Properties[i]
		p.Aggregation = cmp.Or(p.Aggregation, s.Aggregation, Keep)
		if (p.Aggregation == Keep) != (s.Properties[0].Aggregation == Keep) {
			return s, invalid("Conflicting relationship property aggregations of `%s`: aggregate all properties or none.", s.Name)
		}
		if p.Key == Any && p.Aggregation != Count {
			return s, invalid("The property `*` of `%s` needs the aggregation COUNT.", s.Name)
		}
	}
	if len(s.Properties) > 0 {
		s.Aggregation = s.Properties[0].Aggregation
	}
	return s, nil
}

// Build makes relationships among n nodes from edges that have a column for each of the properties.
func (s RelationshipSpec) Build(j *analytics.Job, n int, edges analytics.Edges) (Relationships, error) {
	s, err := s.resolved()
	if err != nil {
		return Relationships{}, err
	}
	g := analytics.Build(j, n, edges, s.Orientation)
	if s.Aggregation > Keep {
		var combine []func(x, y float64) float64
		for _, p := range s.Properties {
			combine = append(combine, p.Aggregation.combine)
		}
		g = g.MergeParallel(j, combine)
	}
	return Relationships{Graph: g, Properties: s.Properties}, nil
}

// Estimate is the size of a projection before it is loaded. The elements of lists are not included.
type Estimate struct {
	Nodes, Relationships int64
	Bytes                int64 // once it is loaded
	Peak                 int64 // while it is loaded
}

// Estimate computes the size from the number of nodes of each label and of relationships of each type.
func (s Spec) Estimate(workers int, nodes, relationships func(name string) int64) Estimate {
	var e Estimate
	properties := map[string]bool{}
	for _, n := range s.Nodes {
		e.Nodes += nodes(n.Label)
		for _, p := range n.Properties {
			properties[p.Name] = true
		}
	}
	labelled := e.Nodes
	e.Nodes = min(e.Nodes, nodes(Any))
	e.Bytes = 4*labelled + 8*e.Nodes*int64(1+len(properties)+len(s.Relationships))
	for _, r := range s.Relationships {
		read, width := relationships(r.Type), int64(4+8*len(r.Properties))
		listed := read
		if r.Orientation == analytics.Undirected {
			listed *= 2
		}
		e.Relationships += listed
		e.Bytes += listed * width
		e.Peak = max(e.Peak, read*(4+width)+listed*width) // the edge list and the first of two sorts
	}
	e.Peak += e.Bytes + 16*labelled + e.Nodes*int64(40+8*workers)
	return e
}
