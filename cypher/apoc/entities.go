package apoc

import (
	"encoding/base64"
	"encoding/hex"
	"slices"
	"strings"

	"graticule/cypher/fn"
	"graticule/graph"
)

// entityFunctions ask for parts of nodes and relationships: apoc.node.*, apoc.rel.* and apoc.label.*.
func entityFunctions() []*fn.Function {
	end := func(of func(start, end graph.Value) graph.Value) body {
		return func(c *fn.Context, a []graph.Value) (graph.Value, error) { return of(relEndIdentities(c, a[0])), nil }
	}
	return []*fn.Function{
		function("apoc.node.id(node :: NODE) :: INTEGER", "The number of the node.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			return graph.Int(int64(a[0].NodeID())), nil
		}),
		function("apoc.node.labels(node :: NODE) :: LIST<ANY>", "The labels of the node.", func(c *fn.Context, a []graph.Value) (graph.Value, error) {
			if a[0].IsVirtual() {
				return graph.Strings(a[0].AsNode().Labels), nil
			}
			labels, _ := c.Entities.Labels(a[0].NodeID())
			return labels, nil
		}),
		function("apoc.rel.id(rel :: RELATIONSHIP) :: INTEGER", "The number of the relationship.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			return graph.Int(int64(a[0].RelID())), nil
		}),
		function("apoc.rel.type(rel :: RELATIONSHIP) :: STRING", "The type of the relationship.", func(c *fn.Context, a []graph.Value) (graph.Value, error) {
			return graph.String(relType(c, a[0])), nil
		}),
		function("apoc.rel.startNode(rel :: RELATIONSHIP) :: NODE", "The node where the relationship begins.", end(func(start, _ graph.Value) graph.Value { return start })),
		function("apoc.rel.endNode(rel :: RELATIONSHIP) :: NODE", "The node where the relationship ends.", end(func(_, end graph.Value) graph.Value { return end })),
		ofNulls("apoc.label.exists(node :: ANY, label :: STRING) :: BOOLEAN", "Whether the node has the label or the relationship the type.", func(c *fn.Context, a []graph.Value) (graph.Value, error) {
			kind := a[0].Kind()
			if a[1].IsNull() && (kind == graph.KindNode || kind == graph.KindRel) {
				return graph.Null, illegal("A label cannot have a null name")
			}
			switch kind {
			case graph.KindNode:
				return graph.Bool(slices.Contains(nodeLabels(c, a[0]), a[1].AsString())), nil
			case graph.KindRel:
				return graph.Bool(relType(c, a[0]) == a[1].AsString()), nil
			}
			return graph.False, nil
		}),
		ofNulls("apoc.any.isDeleted(object :: ANY) :: BOOLEAN", "Whether the node or relationship is no longer there.", func(c *fn.Context, a []graph.Value) (graph.Value, error) {
			switch a[0].Kind() {
			case graph.KindNull:
				return graph.True, nil
			case graph.KindNode:
				_, there := c.Entities.Labels(a[0].NodeID())
				return graph.Bool(!there && !a[0].IsVirtual()), nil
			case graph.KindRel:
				_, _, there := c.Entities.Ends(a[0].RelID())
				return graph.Bool(!there && !a[0].IsVirtual()), nil
			}
			return graph.Null, illegal("expected Node or Relationship but was %s", strings.TrimPrefix(javaClass(a[0]), "java.lang."))
		}),
	}
}

// pathFunctions are the functions of apoc.path.*.
func pathFunctions() []*fn.Function {
	return []*fn.Function{
		ofNulls("apoc.path.create(startNode :: NODE, rels = [] :: LIST<RELATIONSHIP>) :: PATH", "The path from a node along relationships, up to the first null.", func(c *fn.Context, a []graph.Value) (graph.Value, error) {
			if a[0].IsNull() {
				return graph.Null, nil
			}
			p := &graph.Path{Nodes: []graph.Value{a[0]}}
			for _, r := range a[1].AsListOrNil() {
				if r.IsNull() {
					break
				}
				c.Work(1)
				start, end := relEnds(c, r)
				switch at := p.Nodes[len(p.Nodes)-1].NodeID(); at {
				case start.NodeID():
				case end.NodeID():
					end = start
				default:
					return graph.Null, illegal("Node[%d] not connected to this relationship[%d]", at, r.RelID())
				}
				p.Nodes, p.Rels = append(p.Nodes, end), append(p.Rels, r)
			}
			return graph.PathOf(p), nil
		}),
		function("apoc.path.slice(path :: PATH, offset! = 0 :: INTEGER, length! = -1 :: INTEGER) :: PATH", "So many relationships of the path from an offset on; -1 stands for all.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			p := a[0].AsPath()
			last := int64(len(p.Rels))
			from, n := min(max(a[1].AsInt(), 0), last), a[2].AsInt()
			to := last
			if n >= 0 {
				to = from + min(n, last-from)
			}
			return graph.PathOf(&graph.Path{Nodes: p.Nodes[from : to+1], Rels: p.Rels[from:to]}), nil
		}),
		ofNulls("apoc.path.combine(path1 :: PATH, path2 :: PATH) :: PATH", "The first path with the second behind it.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			switch {
			case a[0].IsNull():
				return a[1], nil
			case a[1].IsNull():
				return a[0], nil
			}
			p, q := a[0].AsPath(), a[1].AsPath()
			if p.Nodes[len(p.Nodes)-1].NodeID() != q.Nodes[0].NodeID() {
				return graph.Null, illegal("Paths don't connect on their end and start-nodes")
			}
			return graph.PathOf(&graph.Path{Nodes: slices.Concat(p.Nodes, q.Nodes[1:]), Rels: slices.Concat(p.Rels, q.Rels)}), nil
		}),
		function("apoc.path.elements(path :: PATH) :: LIST<ANY>", "The nodes and relationships of the path as they follow each other.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			return graph.List(elements(a[0].AsPath())), nil
		}),
	}
}

// uuidFunctions are apoc.create.uuid*.
func uuidFunctions() []*fn.Function {
	return []*fn.Function{
		function("apoc.create.uuid() :: STRING", "A random UUID.", func(*fn.Context, []graph.Value) (graph.Value, error) {
			return graph.String(fn.UUIDText(fn.NewUUID())), nil
		}),
		function("apoc.create.uuidBase64() :: STRING", "A random UUID in Base64.", func(*fn.Context, []graph.Value) (graph.Value, error) {
			u := fn.NewUUID()
			return graph.String(base64.RawStdEncoding.EncodeToString(u[:])), nil
		}),
		function("apoc.create.uuidHexToBase64(uuid :: STRING) :: STRING", "The UUID in Base64.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			u, err := hex.DecodeString(strings.ReplaceAll(a[0].AsString(), "-", ""))
			if err != nil || len(u) != 16 {
				return graph.Null, illegal("Invalid UUID string: %s", a[0].AsString())
			}
			return graph.String(base64.RawStdEncoding.EncodeToString(u)), nil
		}),
		function("apoc.create.uuidBase64ToHex(base64Uuid :: STRING) :: STRING", "The UUID that is given in Base64.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			u, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(a[0].AsString(), "="))
			if err != nil || len(u) != 16 {
				return graph.Null, illegal("%s is no UUID in Base64", a[0].AsString())
			}
			return graph.String(fn.UUIDText([16]byte(u))), nil
		}),
	}
}
