package apoc

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"graticule/graph"
)

// jsonTree is apoc.paths.toJsonTree. Unlike apoc.convert.toTree it follows the direction of relationships, and a node
// has its children only where it is met first.
func jsonTree(c *call) ([][]graph.Value, error) {
	config, f := c.mapping("config"), c.Functions()
	paths := slices.Clone(c.arg("paths").AsListOrNil())
	if len(paths) == 0 {
		return oneRow(graph.MapOf(nil)), nil
	}
	if truth(config, "sortPaths", true) {
		slices.SortStableFunc(paths, func(a, b graph.Value) int { return cmp.Compare(len(b.AsPath().Rels), len(a.AsPath().Rels)) })
	}
	first, roots, followed := map[graph.NodeID]*branch{}, map[graph.NodeID]*branch{}, map[graph.RelID]bool{}
	begin := func(n graph.Value) *branch {
		if id := n.NodeID(); first[id] == nil {
			first[id] = &branch{node: n, next: map[string][]*branch{}}
			roots[id] = first[id]
		}
		return first[n.NodeID()]
	}
	for _, p := range paths {
		if len(p.AsPath().Rels) == 0 {
			begin(p.AsPath().Nodes[0])
		}
		for _, r := range p.AsPath().Rels {
			if f.Work(8); followed[r.RelID()] {
				continue
			}
			followed[r.RelID()] = true
			start, end := relEnds(f, r)
			typ, parent, child := relType(f, r), begin(start), &branch{node: end, rel: r, next: map[string][]*branch{}}
			if c.arg("lowerCaseRels").IsTrue() {
				typ = strings.ToLower(typ)
			}
			if parent.next[typ] = append(parent.next[typ], child); first[end.NodeID()] == nil {
				first[end.NodeID()] = child
			}
			if err := c.Keep(branchBytes); err != nil {
				return nil, err
			}
		}
	}
	var ordered []*branch
	for _, id := range slices.Sorted(maps.Keys(roots)) {
		ordered = append(ordered, roots[id])
	}
	return c.writeTrees(ordered)
}
