package projection

import (
	"slices"

	"graticule/analytics"
)

// Subgraph returns a projection of the nodes, which are ascending, with all their labels and properties. It has the
// types that are keys of keep, and of each the relationships whose position passes its test; a nil test passes all.
// Labels and types that end up empty are left out.
func (p *Projection) Subgraph(j *analytics.Job, nodes []analytics.Node, keep map[string]func(int) bool) *Projection {
	out, place := newProjection(), analytics.Places(len(p.IDs), nodes)
	out.IDs, out.Synthetic = pick(p.IDs, nodes, 0), p.Synthetic
	for label, members := range p.Labels {
		members = slices.DeleteFunc(pick(place, members, 0), func(u analytics.Node) bool { return u == analytics.None })
		if len(members) > 0 {
			out.Labels[label] = slices.Clone(members)
		}
	}
	for name, x := range p.Properties {
		x.Labels = slices.DeleteFunc(slices.Clone(x.Labels), func(label string) bool { return out.Labels[label] == nil })
		if len(x.Labels) > 0 {
			x.Column = x.Column.Pick(nodes)
			out.Properties[name] = x
		}
	}
	for typ, test := range keep {
		r := p.Relationships[typ]
		if r.Graph = r.Graph.Induced(j, nodes, test); len(r.Graph.Targets) > 0 {
			out.Relationships[typ] = r
		}
	}
	return out
}

// AddLabel gives nodes, which are ascending, a label. The label counts as having every property.
func (p *Projection) AddLabel(label string, nodes []analytics.Node) {
	nodes = slices.Concat(p.Labels[label], nodes)
	slices.Sort(nodes)
	p.Labels[label] = slices.Compact(nodes)
	for name, x := range p.Properties {
		if !slices.Contains(x.Labels, label) {
			x.Labels = append(slices.Clip(x.Labels), label)
			p.Properties[name] = x
		}
	}
}

// LabelSets returns for each node of the view the first node that has the same labels.
func (v *View) LabelSets() []analytics.Node {
	set, sets := make([]int, len(v.Projection.IDs)), 0
	for _, members := range v.Projection.Labels {
		extended := map[int]int{}
		for _, u := range members {
			if extended[set[u]] == 0 {
				sets++
				extended[set[u]] = sets
			}
			set[u] = extended[set[u]]
		}
	}
	out, first := make([]analytics.Node, len(v.IDs)), slices.Repeat([]analytics.Node{analytics.None}, sets+1)
	for u := range analytics.Node(len(out)) {
		s := set[v.Projected(u)]
		first[s] = min(first[s], u)
		out[u] = first[s]
	}
	return out
}
