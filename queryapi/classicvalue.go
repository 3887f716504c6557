package queryapi

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"graticule/bolt"
	"graticule/cypher/fn"
	"graticule/graph"
)

// classicEncoder writes rows of the classic API: entities as their properties, with what
// they are beside the row, and the graph that a row holds.
type classicEncoder struct {
	encoder
	nodes map[graph.NodeID]graph.Value // the ends of relationships, for graphs
}

// row writes one row as its statement wants it.
func (e *classicEncoder) row(s *statement, row []graph.Value) []byte {
	out := []byte{'{'}
	if s.row {
		out = e.list(append(out, `"row":`...), row)
		out = append(out, `,"meta":[`...)
		for _, v := range row {
			out = e.meta(out, v)
		}
		out = append(out, ']')
	}
	if s.graph {
		if s.row {
			out = append(out, ',')
		}
		out = e.graph(append(out, `"graph":`...), row)
	}
	return append(out, '}')
}

func (e *classicEncoder) list(dst []byte, all []graph.Value) []byte { return array(dst, all, e.value) }

func (e *classicEncoder) properties(dst []byte, m *graph.Map) []byte { return object(dst, m, e.value) }

// value writes a value of a row.
func (e *classicEncoder) value(dst []byte, v graph.Value) []byte {
	switch v.Kind() {
	case graph.KindList:
		return e.list(dst, v.AsList())
	case graph.KindMap:
		return e.properties(dst, v.AsMap())
	case graph.KindNode:
		return e.properties(dst, nodeOf(v).Properties)
	case graph.KindRel:
		return e.properties(dst, relOf(v).Properties)
	case graph.KindPath:
		return e.list(dst, walk(v.AsPath()))
	case graph.KindPoint:
		p := v.AsPoint()
		at, authority := []graph.Value{graph.Float(p.X), graph.Float(p.Y)}, "sr-org"
		if p.Is3D() {
			at = append(at, graph.Float(p.Z))
		}
		if p.SRID == graph.SRIDWGS84 || p.SRID == graph.SRIDWGS843D {
			authority = "epsg"
		}
		dst = e.list(append(dst, `{"type":"Point","coordinates":`...), at)
		return fmt.Appendf(dst, `,"crs":{"srid":%d,"name":%q,"type":"link","properties":{"href":"https://spatialreference.org/ref/%s/%[1]d/ogcwkt/","type":"ogcwkt"}}}`, p.SRID, fn.CRSNames[p.SRID], authority)
	case graph.KindDateTime:
		return quoted(dst, fn.ToText(v))
	}
	return e.plain(dst, v)
}

// walk gives the nodes and relationships of a path in their order.
func walk(p *graph.Path) []graph.Value {
	out := []graph.Value{p.Nodes[0]}
	for i, r := range p.Rels {
		out = append(out, r, p.Nodes[i+1])
	}
	return out
}

// metaNames are those of the kinds that meta tells of, as JSON has them as text.
var metaNames = map[graph.Kind]string{
	graph.KindDate: "date", graph.KindTime: "time", graph.KindLocalTime: "localtime", graph.KindDateTime: "datetime", graph.KindLocalDateTime: "localdatetime",
	graph.KindDuration: "duration", graph.KindPoint: "point",
}

// meta tells what a value is: one item for each that a list or map holds.
func (e *classicEncoder) meta(dst []byte, v graph.Value) []byte {
	each := func(all []graph.Value) []byte {
		for _, x := range all {
			dst = e.meta(dst, x)
		}
		return dst
	}
	switch v.Kind() {
	case graph.KindList:
		return each(v.AsList())
	case graph.KindMap:
		m := v.AsMap()
		for i := range m.Len() {
			_, x := m.At(i)
			dst = e.meta(dst, x)
		}
		return dst
	}
	if last := dst[len(dst)-1]; last != '[' {
		dst = append(dst, ',')
	}
	switch v.Kind() {
	case graph.KindPath:
		dst = append(dst, '[')
		return append(each(walk(v.AsPath())), ']')
	case graph.KindNode:
		return fmt.Appendf(dst, `{"id":%d,"elementId":%q,"type":"node","deleted":%t}`, v.NodeID(), e.elementID(v, "4", uint64(v.NodeID())), nodeOf(v).Deleted)
	case graph.KindRel:
		return fmt.Appendf(dst, `{"id":%d,"elementId":%q,"type":"relationship","deleted":%t}`, v.RelID(), e.elementID(v, "5", uint64(v.RelID())), relOf(v).Deleted)
	}
	if name := metaNames[v.Kind()]; name != "" {
		return fmt.Appendf(dst, `{"type":%q}`, name)
	}
	return append(dst, "null"...)
}

// entities calls f for each node and relationship that a value holds.
func entities(v graph.Value, f func(graph.Value)) {
	switch v.Kind() {
	case graph.KindNode, graph.KindRel:
		f(v)
	case graph.KindPath:
		for _, x := range walk(v.AsPath()) {
			f(x)
		}
	case graph.KindList:
		for _, x := range v.AsList() {
			entities(x, f)
		}
	case graph.KindMap:
		m := v.AsMap()
		for i := range m.Len() {
			_, x := m.At(i)
			entities(x, f)
		}
	}
}

const endsOnComposite = "CYPHER 5 UNWIND $ids AS id " +
	"CALL (id) { USE graph.byElementId(id) MATCH (n) WHERE elementId(n) = id RETURN n } RETURN n"

// ends reads the nodes at the ends of relationships: a row need not hold them.
func (e *classicEncoder) ends(ctx context.Context, rows [][]graph.Value, run runner) error {
	e.nodes = map[graph.NodeID]graph.Value{}
	var ids []graph.Value
	query := "CYPHER 5 MATCH (n) WHERE id(n) IN $ids RETURN n"
	for _, row := range rows {
		entities(graph.List(row), func(v graph.Value) {
			if v.Kind() != graph.KindRel {
				return
			}
			for _, n := range []graph.NodeID{relOf(v).Start, relOf(v).End} {
				if _, known := e.nodes[n]; known {
					continue
				}
				id := graph.Int(int64(n))
				if e.nodes[n] = graph.NodeRef(n); relOf(v).Database != "" && int64(n) >= 0 {
					query, id = endsOnComposite, graph.String(e.elementID(v, "4", uint64(n)))
					e.nodes[n] = graph.NodeOf(&graph.Node{ID: n, Database: relOf(v).Database})
				} else if relOf(v).Database != "" { // virtual
					continue
				}
				ids = append(ids, id)
			}
		})
	}
	if len(ids) == 0 {
		return nil
	}
	params := &graph.Map{}
	params.Put("ids", graph.List(ids))
	found, err := run(ctx, query, params)
	if err != nil {
		return err
	}
	defer func() { _ = found.Close(context.WithoutCancel(ctx)) }()
	_, err = found.Fetch(ctx, -1, func(row []graph.Value) error {
		e.nodes[row[0].NodeID()] = row[0]
		return nil
	})
	return err
}

// graph writes the nodes and relationships that a row holds, each once, and the ends of
// the latter.
func (e *classicEncoder) graph(dst []byte, row []graph.Value) []byte {
	var nodes, rels []string
	seen := map[string]bool{}
	node := func(v graph.Value) {
		n, id := nodeOf(v), e.elementID(v, "4", uint64(v.NodeID()))
		if seen[id] {
			return
		}
		seen[id] = true
		labels, _ := json.Marshal(append([]string{}, n.Labels...))
		nodes = append(nodes, fmt.Sprintf(`{"id":"%d","elementId":%q,"labels":%s,"properties":%s}`, n.ID, id, labels, e.properties(nil, n.Properties)))
	}
	entities(graph.List(row), func(v graph.Value) {
		if v.Kind() == graph.KindNode {
			node(v)
			return
		}
		r, id := relOf(v), e.elementID(v, "5", uint64(v.RelID()))
		if seen[id] {
			return
		}
		seen[id] = true
		rels = append(rels, fmt.Sprintf(`{"id":"%d","elementId":%q,"type":%s,"startNode":"%d","startNodeElementId":%q,"endNode":"%d","endNodeElementId":%q,"properties":%s}`,
			r.ID, id, quoted(nil, r.Type), r.Start, e.elementID(v, "4", uint64(r.Start)), r.End, e.elementID(v, "4", uint64(r.End)), e.properties(nil, r.Properties)))
		node(e.nodes[r.Start])
		node(e.nodes[r.End])
	})
	return fmt.Appendf(dst, `{"nodes":[%s],"relationships":[%s]}`, strings.Join(nodes, ","), strings.Join(rels, ","))
}

// classicCounters writes the statistics of an update under the classic API's names.
func classicCounters(m *graph.Map) []byte {
	out := []byte{'{'}
	updates, system := false, int64(0)
	for _, name := range counterNames {
		n := int64(0)
		if m != nil {
			if v, ok := m.Get(name); ok {
				n = v.AsInt()
			}
		}
		if name == "system-updates" {
			system = n
			continue
		}
		updates = updates || n > 0
		name = strings.Replace(strings.ReplaceAll(name, "-", "_"), "relationships_deleted", "relationship_deleted", 1) // as Neo4j has it
		out = fmt.Appendf(out, `%q:%d,`, name, n)
	}
	return fmt.Appendf(out, `"contains_updates":%t,"contains_system_updates":%t,"system_updates":%d}`, updates, system > 0, system)
}

// classicPlan gives a plan, in which the arguments stand beside the operator.
func classicPlan(p *bolt.PlanNode, profile bool) map[string]any {
	children := make([]any, len(p.Children))
	for i, c := range p.Children {
		children[i] = classicPlan(c, profile)
	}
	out := map[string]any{}
	var e classicEncoder
	if p.Arguments != nil {
		for i := range p.Arguments.Len() {
			k, v := p.Arguments.At(i)
			out[k] = json.RawMessage(e.value(nil, v))
		}
	}
	if profile {
		out["DbHits"], out["Rows"] = p.DBHits, p.Rows
	}
	out["operatorType"], out["identifiers"], out["children"] = p.Operator, append([]string{}, p.Identifiers...), children
	return out
}
