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

// trees are the procedures that give paths as trees of maps.
func trees() []*exec.Procedure {
	return []*exec.Procedure{
		procedure("DEFAULT", "apoc.convert.toTree(paths :: LIST<PATH>, lowerCaseRels = true :: BOOLEAN, config = {} :: MAP) :: (value :: MAP)",
			"Gives paths as a map for each node where they begin, with what follows by the types of relationships.", toTree),
		typed(procedure("DEFAULT", "apoc.paths.toJsonTree(paths :: LIST<PATH>, lowerCaseRels = true :: BOOLEAN, config = {} :: MAP) :: (value :: MAP)",
			"Gives paths as trees of maps that follow the direction of their relationships.", jsonTree), "lowerCaseRels"),
	}
}

// branch is a node of a tree with the relationship that leads there.
type branch struct {
	node graph.Value
	rel  graph.Value
	next map[string][]*branch // by type
}

// branchBytes is what a branch and its map take, without the properties.
const branchBytes = 1024

// grow gives the branch behind a relationship, a new one when there is none yet.
func (b *branch) grow(typ string, rel, node graph.Value) (next *branch, isNew bool) {
	for _, n := range b.next[typ] {
		if n.rel.RelID() == rel.RelID() && n.node.NodeID() == node.NodeID() {
			return n, false
		}
	}
	next = &branch{node: node, rel: rel, next: map[string][]*branch{}}
	b.next[typ] = append(b.next[typ], next)
	return next, true
}

func toTree(c *call) ([][]graph.Value, error) {
	if c.arg("lowerCaseRels").IsNull() {
		return nil, missing("lowerCaseRels")
	}
	config, f := c.mapping("config"), c.Functions()
	var paths []*graph.Path
	for _, p := range c.arg("paths").AsListOrNil() {
		if !p.IsNull() {
			paths = append(paths, p.AsPath())
		}
	}
	if len(paths) == 0 {
		return [][]graph.Value{{graph.MapOf(&graph.Map{})}}, nil
	}
	if truth(config, "sortPaths", true) {
		slices.SortStableFunc(paths, func(a, b *graph.Path) int { return cmp.Compare(len(a.Rels), len(b.Rels)) })
	}
	var roots []*branch
	for _, p := range paths {
		start := p.Nodes[0]
		i := slices.IndexFunc(roots, func(b *branch) bool { return b.node.NodeID() == start.NodeID() })
		if i < 0 {
			i = len(roots)
			roots = append(roots, &branch{node: start, next: map[string][]*branch{}})
		}
		at := roots[i]
		for j, r := range p.Rels {
			typ := relType(f, r)
			if c.arg("lowerCaseRels").IsTrue() {
				typ = strings.ToLower(typ)
			}
			var isNew bool
			if at, isNew = at.grow(typ, r, p.Nodes[j+1]); isNew {
				if err := c.Keep(branchBytes); err != nil {
					return nil, err
				}
			}
		}
	}
	return c.writeTrees(roots)
}

func (c *call) writeTrees(roots []*branch) ([][]graph.Value, error) {
	config, t := c.mapping("config"), &treeWriter{f: c.Functions()}
	if m := option(config, "nodes"); m.Kind() == graph.KindMap {
		t.nodes = m.AsMap()
	}
	if m := option(config, "rels"); m.Kind() == graph.KindMap {
		t.rels = m.AsMap()
	}
	values := make([]graph.Value, len(roots))
	for i, r := range roots {
		m, err := t.write(r, "")
		if err != nil {
			return nil, err
		}
		values[i] = graph.MapOf(m)
	}
	return rowEach(values, nil)
}

// treeWriter makes maps of branches with the properties that a config names, by label and type.
type treeWriter struct {
	f           *fn.Context
	nodes, rels *graph.Map
}

// write gives the map of a branch to which a relationship leads whose type has a name.
func (t *treeWriter) write(b *branch, name string) (*graph.Map, error) {
	out := &graph.Map{}
	add := func(v graph.Value, id int64, prefix string, names []string, filters *graph.Map) error {
		out.Put(prefix+"_id", graph.Int(id))
		out.Put(prefix+"_elementId", graph.String(fn.ElementID(t.f.DatabaseID, v)))
		properties, err := t.f.Properties(v)
		if err != nil {
			return err
		}
		for i := range properties.Len() {
			if k, v := properties.At(i); listedKey(filters, names, k) {
				out.Put(prefix+k, v)
			}
		}
		return nil
	}
	labels := nodeLabels(t.f, b.node)
	out.Put("_type", graph.String(strings.Join(labels, ":")))
	if err := add(b.node, int64(b.node.NodeID()), "", labels, t.nodes); err != nil {
		return nil, err
	}
	if name != "" {
		if err := add(b.rel, int64(b.rel.RelID()), name+".", []string{name, relType(t.f, b.rel)}, t.rels); err != nil {
			return nil, err
		}
	}
	for _, typ := range slices.Sorted(maps.Keys(b.next)) {
		all := b.next[typ]
		next := make([]graph.Value, len(all))
		for i, n := range all {
			m, err := t.write(n, typ)
			if err != nil {
				return nil, err
			}
			next[i] = graph.MapOf(m)
		}
		out.Put(typ, graph.List(next))
	}
	return out, nil
}

// listedKey tells whether the list for one of the names has a key, or "-" and a key for
// those to leave out; without a list all stay.
func listedKey(filters *graph.Map, names []string, key string) bool {
	for _, name := range names {
		if wanted := texts(option(filters, name)); len(wanted) > 0 {
			if strings.HasPrefix(wanted[0], "-") {
				return !slices.Contains(wanted, "-"+key)
			}
			return slices.Contains(wanted, key)
		}
	}
	return true
}
