package apoc

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
)

// metaOfProcedures describe a part of the graph, or a virtual one.
func metaOfProcedures() []*exec.Procedure {
	const drawing = "config = {} :: MAP) :: (nodes :: LIST<NODE>, relationships :: LIST<RELATIONSHIP>)"
	return []*exec.Procedure{
		procedure("DEFAULT", "apoc.meta.data.of(graph :: ANY, config = {} :: MAP) :: "+metaDataColumns,
			"Is apoc.meta.data for the entities of a statement or of a graph map.", metaDataOf),
		procedure("DEFAULT", "apoc.meta.graph.of(graph = {} :: ANY, "+drawing,
			"Is apoc.meta.graph for the entities of a statement or of a graph map.", metaGraphOf),
		procedure("DEFAULT", "apoc.meta.graphSample("+drawing,
			"Draws the schema with a link from each label that a type leaves to each label that it reaches.",
			func(c *call) ([][]graph.Value, error) {
				n, err := c.links()
				return drawSchema(c.used(func(string) bool { return true }), c.labelCount, c.Graph.TypeNames(), n,
					func(l link) bool { return n[link{l.from, l.typ, ""}] > 0 && n[link{"", l.typ, l.to}] > 0 }), err
			}),
	}
}

// drawSchema returns a virtual node for each label, and a virtual relationship for each link that exists.
func drawSchema(labels []string, count func(string) graph.Value, types []string, n links, exists func(link) bool) [][]graph.Value {
	nodes, rels := make([]graph.Value, len(labels)), []graph.Value{}
	for i, name := range labels {
		nodes[i] = virtualNode([]string{name}, params("name", graph.String(name), "count", count(name)))
	}
	for _, t := range types {
		for i, from := range labels {
			for j := 0; j < len(labels) && n[link{from, t, ""}] > 0; j++ {
				if to := labels[j]; exists(link{from, t, to}) {
					rels = append(rels, virtualRel(nodes[i], t, params("type", graph.String(t), "out", graph.Int(n[link{from, t, ""}]),
						"in", graph.Int(n[link{"", t, to}]), "count", graph.Int(n[link{"", t, ""}])), nodes[j]))
				}
			}
		}
	}
	return oneRow(graph.List(nodes), graph.List(rels))
}

// givenGraph collects the entities of the argument `graph`.
func (c *call) givenGraph() (*entitySet, error) {
	switch v := c.arg("graph"); v.Kind() {
	case graph.KindString:
		s := &entitySet{c: c, withEnds: true}
		return s, c.eachRow(v.AsString(), nil, s.addRow)
	case graph.KindMap:
		if option(v.AsMap(), "nodes").IsNull() {
			return nil, illegal("Graph Map must contains `nodes` field and `relationships` optionally")
		}
		s := &entitySet{c: c}
		return s, cmp.Or(s.add(option(v.AsMap(), "nodes")), s.add(option(v.AsMap(), "relationships")))
	}
	return nil, illegal("Supported inputs are String, VirtualGraph, Map")
}

func metaGraphOf(c *call) ([][]graph.Value, error) {
	s, err := c.givenGraph()
	if err != nil {
		return nil, err
	}
	f, counts, types, n := c.Functions(), map[string]int64{}, map[string]bool{}, links{}
	for _, node := range s.nodes {
		for _, label := range nodeLabels(f, node) {
			f.Work(16)
			counts[label]++
		}
	}
	for _, r := range s.rels {
		f.Work(64)
		start, end := relEnds(f, r)
		types[relType(f, r)] = true
		n.add(nodeLabels(f, start), relType(f, r), nodeLabels(f, end), 1)
	}
	return drawSchema(slices.Sorted(maps.Keys(counts)), func(label string) graph.Value { return graph.Int(counts[label]) },
		slices.Sorted(maps.Keys(types)), n, func(l link) bool { return n[l] > 0 }), nil
}

// partSurvey is call.survey for some entities. As in APOC, a stored node is seen with all its relationships of the
// types that occur among them.
type partSurvey struct {
	c             *call
	types, labels map[string]*thing
	virtual       map[graph.NodeID][]graph.Value // relationships by their ends
}

func metaDataOf(c *call) ([][]graph.Value, error) {
	given, err := c.givenGraph()
	if err != nil {
		return nil, err
	}
	f := c.Functions()
	s := &partSurvey{c: c, types: map[string]*thing{}, labels: map[string]*thing{}, virtual: map[graph.NodeID][]graph.Value{}}
	for _, r := range given.rels {
		if typ := relType(f, r); s.types[typ] == nil {
			s.types[typ] = &thing{name: typ, relationship: true, properties: map[string]*seenProperty{}}
		}
		if start, end := relEnds(f, r); r.IsVirtual() {
			for _, id := range slices.Compact([]graph.NodeID{start.NodeID(), end.NodeID()}) {
				s.virtual[id] = append(s.virtual[id], r)
			}
		}
	}
	sample := number(c.sample(), "sample", 0)
	for _, n := range given.nodes {
		for _, label := range nodeLabels(f, n) {
			if s.labels[label] == nil {
				s.labels[label] = &thing{name: label, properties: map[string]*seenProperty{}, ends: map[string]*ends{}}
			}
			if t := s.labels[label]; err == nil && t.count < sample {
				t.count++
				err = s.see(t, n)
			}
		}
	}
	byName := func(a, b *thing) int { return strings.Compare(a.name, b.name) }
	return c.metaRows(append(slices.SortedFunc(maps.Values(s.types), byName), slices.SortedFunc(maps.Values(s.labels), byName)...)), err
}

func (s *partSurvey) see(label *thing, n graph.Value) (err error) {
	f, rels := s.c.Functions(), slices.Clone(s.virtual[n.NodeID()])
	properties, _ := f.Properties(n) // never fails for a node
	label.see(properties)
	if !n.IsVirtual() {
		edges, err := (&hood{call: s.c, ways: []way{{dir: graph.Both}}}).of(n.NodeID())
		if err != nil {
			return err
		}
		for _, e := range edges {
			rels = append(rels, graph.RelRef(e.rel))
		}
	}
	out, in := map[string]int64{}, map[string]int64{}
	for _, r := range rels {
		f.Work(64)
		typ := relType(f, r)
		start, end := relEnds(f, r)
		if end.NodeID() == n.NodeID() {
			in[typ]++
		}
		if s.types[typ] == nil || start.NodeID() != n.NodeID() {
			continue
		}
		if properties, err = f.Properties(r); err != nil {
			return err
		}
		s.types[typ].see(properties)
		if out[typ]++; label.ends[typ] == nil {
			label.ends[typ] = &ends{}
		}
		label.ends[typ].labels = union(label.ends[typ].labels, nodeLabels(f, end))
	}
	for typ, leaving := range out {
		e := label.ends[typ]
		e.nodes, e.left, e.right, e.many = e.nodes+1, e.left+leaving, e.right+in[typ], e.many || leaving > 1
	}
	return nil
}

func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

func metaFunctions() []*fn.Function {
	return []*fn.Function{
		looking(fn.Whole, "apoc.meta.nodes.count(nodes = [] :: LIST<STRING>, config = {} :: MAP) :: INTEGER",
			"The sum of the nodes of each label; with `rels`, how many of them have such a relationship.", countNodes),
	}
}

func countNodes(v view, a []graph.Value) (graph.Value, error) {
	names := texts(a[0])
	if len(a[0].AsListOrNil()) == 0 {
		names = v.Graph.LabelNames()
	}
	var hops []hop
	for _, filter := range texts(option(mapOr(a[1]), "rels", "includeRels")) {
		hops = append(hops, filtered(strings.TrimSpace(filter))...)
	}
	total, counted := int64(0), map[graph.NodeID]bool{}
	for _, name := range names {
		label, known := v.Graph.Label(strings.TrimSpace(name))
		if known && hops == nil {
			total += v.Graph.NodeCount(label)
		}
		if !known || hops == nil {
			continue
		}
		err := v.eachRow("MATCH (n:"+quote(strings.TrimSpace(name))+") RETURN n", nil, func(row []graph.Value) error {
			for _, h := range hops {
				if has, err := v.has(row[0].NodeID(), h); has || err != nil {
					counted[row[0].NodeID()] = true
					return cmp.Or(err, v.Keep(ringBytes))
				}
			}
			return nil
		})
		if err != nil {
			return graph.Null, err
		}
	}
	return graph.Int(total + int64(len(counted))), nil
}
