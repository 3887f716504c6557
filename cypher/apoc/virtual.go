package apoc

import (
	"slices"
	"sync/atomic"

	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
	"graticule/status"
)

// entityBytes is the memory of an entity in a set or of a virtual one, beside its properties.
const entityBytes = 160

// virtualIDs counts the virtual entities of the process, so that those of different statements differ in a client.
var virtualIDs atomic.Int64

func nextVirtualID() uint64 { return uint64(-virtualIDs.Add(1)) }

func virtualNode(labels []string, properties *graph.Map) graph.Value {
	return graph.NodeOf(&graph.Node{ID: graph.NodeID(nextVirtualID()), Labels: uniqueNames(labels), Properties: properties})
}

func virtualRel(start graph.Value, typ string, properties *graph.Map, end graph.Value) graph.Value {
	r := &graph.Relationship{ID: graph.RelID(nextVirtualID()), Start: start.NodeID(), End: end.NodeID(), Type: typ, Properties: properties}
	if start.IsVirtual() {
		r.VirtualStart = start.AsNode()
	}
	if end.IsVirtual() {
		r.VirtualEnd = end.AsNode()
	}
	return graph.RelOf(r)
}

// standIn returns a virtual node with the labels and the element id of a node.
func standIn(c *fn.Context, node graph.Value, properties *graph.Map) graph.Value {
	id := node.NodeID()
	if !node.IsVirtual() {
		id = graph.StandInID(id)
	}
	return graph.NodeOf(&graph.Node{ID: id, Labels: nodeLabels(c, node), Properties: properties})
}

func uniqueNames(names []string) (out []string) {
	seen := make(map[string]bool, len(names))
	for _, name := range names {
		if !seen[name] {
			seen[name], out = true, append(out, name)
		}
	}
	return out
}

// nodeLabels, relType and relEnds read stored, deleted and virtual entities alike. The caller may change the labels.
func nodeLabels(c *fn.Context, node graph.Value) []string {
	if node.IsVirtual() || node.AsNode() != nil && node.AsNode().Deleted {
		return slices.Clone(node.AsNode().Labels)
	}
	labels, _ := c.Entities.Labels(node.NodeID())
	return texts(labels)
}

// describesDeleted reports whether rel carries the content of a deleted relationship, as in a trigger's parameters.
func describesDeleted(rel graph.Value) bool {
	return rel.AsRel() != nil && rel.AsRel().Deleted && rel.AsRel().Type != ""
}

func relType(c *fn.Context, rel graph.Value) string {
	if rel.IsVirtual() || describesDeleted(rel) {
		return rel.AsRel().Type
	}
	return c.Entities.RelationshipType(rel.RelID())
}

// relEnds returns the ends of a relationship. In the outer scope of a composite database it ends the statement if their
// content is not at hand, because they would pass for nodes without labels and properties.
func relEnds(c *fn.Context, rel graph.Value) (start, end graph.Value) {
	if r := rel.AsRel(); r != nil && r.Database != "" && (r.VirtualStart == nil || r.VirtualEnd == nil) {
		panic(status.New(status.UnsupportedOperation, "42NA1", "Graph access operations are not supported on composite "+
			"databases. The nodes of a relationship are only known within its USE: call the function there, or return a path."))
	}
	return relEndIdentities(c, rel)
}

// relEndIdentities is relEnds for callers that need only the ids.
func relEndIdentities(c *fn.Context, rel graph.Value) (start, end graph.Value) {
	if rel.IsVirtual() || describesDeleted(rel) {
		return rel.AsRel().Endpoints()
	}
	from, to, _ := c.Entities.Ends(rel.RelID())
	return graph.NodeRef(from), graph.NodeRef(to)
}

// filteredMap returns a copy of the entries that keep picks.
func filteredMap(m *graph.Map, keep func(key string, v graph.Value) bool) *graph.Map {
	out := graph.NewMap(m.Len())
	for i := range m.Len() {
		if key, v := m.At(i); keep(key, v) {
			out.Put(key, v)
		}
	}
	return out
}

func withoutNulls(m *graph.Map) *graph.Map {
	return filteredMap(m, func(_ string, v graph.Value) bool { return !v.IsNull() })
}

func virtualFunctions() []*fn.Function {
	return []*fn.Function{
		ofNulls("apoc.create.vNode(labels :: LIST<STRING>, props! = {} :: MAP) :: NODE", "A node that is not stored.",
			func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
				return virtualNode(texts(a[0]), a[1].AsMap()), nil
			}),
		ofNulls("apoc.create.vRelationship(from! :: NODE, relType! :: STRING, props! :: MAP, to! :: NODE) :: RELATIONSHIP",
			"A relationship that is not stored.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
				return virtualRel(a[0], a[1].AsString(), a[2].AsMap(), a[3]), nil
			}),
		function("apoc.create.virtual.fromNode(node! :: NODE, propertyNames! :: LIST<STRING>) :: NODE",
			"A virtual node that stands for a node, with some of its properties.", func(c *fn.Context, a []graph.Value) (graph.Value, error) {
				properties, err := c.Properties(a[0])
				names := texts(a[1])
				return standIn(c, a[0], filteredMap(properties, func(key string, _ graph.Value) bool { return slices.Contains(names, key) })), err
			}),
	}
}

func virtualProcedures() []*exec.Procedure {
	return []*exec.Procedure{
		typed(procedure("DEFAULT", "apoc.create.vNode(labels :: LIST<STRING>, props :: MAP) :: (node :: NODE)",
			"Returns a node that is not stored.", func(c *call) ([][]graph.Value, error) {
				return oneRow(virtualNode(c.names("labels"), c.mapping("props"))), nil
			}), "props"),
		typed(procedure("DEFAULT", "apoc.create.vNodes(labels :: LIST<STRING>, props :: LIST<MAP>) :: (node :: NODE)",
			"Returns a node that is not stored for each map.", func(c *call) (rows [][]graph.Value, err error) {
				for _, properties := range c.arg("props").AsList() {
					if err := c.Keep(entityBytes); err != nil {
						return nil, err
					}
					rows = append(rows, []graph.Value{virtualNode(c.names("labels"), mapOr(properties))})
				}
				return rows, nil
			}), "props"),
		typed(procedure("DEFAULT", "apoc.create.vRelationship(from :: NODE, relType :: STRING, props :: MAP, to :: NODE) :: (rel :: RELATIONSHIP)",
			"Returns a relationship that is not stored.", func(c *call) ([][]graph.Value, error) {
				return oneRow(virtualRel(c.arg("from"), c.text("relType"), c.mapping("props"), c.arg("to"))), nil
			}), "from", "relType", "props", "to"),
		typed(procedure("DEFAULT", "apoc.create.virtualPath(labelsN :: LIST<STRING>, n :: MAP, arelType :: STRING, props :: MAP, "+
			"labelsM :: LIST<STRING>, m :: MAP) :: (from :: NODE, rel :: RELATIONSHIP, to :: NODE)",
			"Returns two nodes and a relationship that are not stored.", func(c *call) ([][]graph.Value, error) {
				from, to := virtualNode(c.names("labelsN"), c.mapping("n")), virtualNode(c.names("labelsM"), c.mapping("m"))
				return oneRow(from, virtualRel(from, c.text("arelType"), c.mapping("props"), to), to), nil
			}), "n", "arelType", "props", "m"),
		typed(procedure("DEFAULT", "apoc.create.clonePathToVirtual(path :: PATH) :: (path :: PATH)",
			"Returns a virtual copy of a path.", func(c *call) ([][]graph.Value, error) {
				return rowEach(c.virtualPaths([]graph.Value{c.arg("path")}))
			}), "path"),
		typed(procedure("DEFAULT", "apoc.create.clonePathsToVirtual(paths :: LIST<PATH>) :: (path :: PATH)",
			"Returns virtual copies of paths, which share what the paths share.", func(c *call) ([][]graph.Value, error) {
				return rowEach(c.virtualPaths(c.arg("paths").AsList()))
			}), "paths"),
	}
}

func (c *call) virtualPaths(paths []graph.Value) (out []graph.Value, err error) {
	f, copies := c.Functions(), map[graph.RelID]graph.Value{}
	for _, path := range paths {
		p, clone := path.AsPath(), &graph.Path{}
		for i, v := range elements(p) {
			properties, err := f.Properties(v)
			if err == nil {
				err = c.Keep(entityBytes + int64(graph.MapOf(properties).Size()))
			}
			if err != nil {
				return nil, err
			}
			if i%2 == 0 {
				clone.Nodes = append(clone.Nodes, standIn(f, v, properties))
			}
		}
		for i, r := range p.Rels {
			if copies[r.RelID()].IsNull() {
				from, to := clone.Nodes[i], clone.Nodes[i+1]
				if start, _ := relEndIdentities(f, r); start.NodeID() != p.Nodes[i].NodeID() {
					from, to = to, from
				}
				properties, _ := f.Properties(r) // read above
				copies[r.RelID()] = virtualRel(from, relType(f, r), properties, to)
			}
			clone.Rels = append(clone.Rels, copies[r.RelID()])
		}
		out = append(out, graph.PathOf(clone))
	}
	return out, nil
}

// orVirtual lets a procedure that changes the entities in an argument take virtual ones too. Values never change, so
// it returns for each a copy with the same id.
func orVirtual(argument string, change func(*call, graph.Value) (graph.Value, error),
	stored func(*call) ([][]graph.Value, error)) func(*call) ([][]graph.Value, error) {
	return func(c *call) ([][]graph.Value, error) {
		given := listOf(c.arg(argument)).AsList()
		if !slices.ContainsFunc(given, graph.Value.IsVirtual) {
			return stored(c)
		}
		var out [][]graph.Value
		for _, v := range given {
			var rows [][]graph.Value
			var err error
			if c.args[argument] = v; v.IsVirtual() {
				rows, err = oneRow(v), c.Keep(entityBytes)
				if err == nil {
					rows[0][0], err = change(c, v)
				}
			} else {
				rows, err = stored(c)
			}
			if err != nil {
				return nil, err
			}
			out = append(out, rows...)
		}
		return out, nil
	}
}

// withProperties returns a virtual entity with changed properties; null removes one.
func withProperties(v graph.Value, changes *graph.Map) graph.Value {
	if v.Kind() == graph.KindNode {
		n := *v.AsNode()
		n.Properties = withoutNulls(united(n.Properties, changes).AsMap())
		return graph.NodeOf(&n)
	}
	r := *v.AsRel()
	r.Properties = withoutNulls(united(r.Properties, changes).AsMap())
	return graph.RelOf(&r)
}

// relabel makes the change of orVirtual for labels: it keeps those of a node or not, and adds or removes the given.
func relabel(keep, add bool) func(*call, graph.Value) (graph.Value, error) {
	return func(c *call, v graph.Value) (graph.Value, error) {
		if v.Kind() != graph.KindNode {
			return v, illegal("a relationship has no labels")
		}
		n, given := *v.AsNode(), c.names("labels")
		n.Labels = slices.DeleteFunc(slices.Clone(n.Labels), func(l string) bool { return !keep || !add && slices.Contains(given, l) })
		if add {
			n.Labels = uniqueNames(append(n.Labels, given...))
		}
		return graph.NodeOf(&n), nil
	}
}
