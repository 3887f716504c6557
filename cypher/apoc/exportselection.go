package apoc

import (
	"fmt"
	"slices"
	"strings"

	"graticule/cypher/exec"
	"graticule/graph"
)

// A scan gives nodes or relationships to a function, and may be repeated.
type scan func(each func(graph.Value) error) error

// selection is what is exported: rows, or nodes and relationships.
type selection struct {
	source      string
	whole       bool // the database, with all its schema
	rows        func(header func([]string), each func([]graph.Value) error) error
	nodes, rels scan
}

func listed(list []graph.Value) scan {
	return func(each func(graph.Value) error) error {
		for _, v := range list {
			if err := each(v); err != nil {
				return err
			}
		}
		return nil
	}
}

// entitiesOf selects nodes and relationships; class is how APOC knows their lists.
func entitiesOf(source, class string, nodes, rels graph.Value) (*selection, error) {
	for _, l := range []struct {
		name string
		list graph.Value
		kind graph.Kind
	}{{"nodes", nodes, graph.KindNode}, {"rels", rels, graph.KindRel}} {
		if l.list.Kind() != graph.KindList {
			return nil, &failure{"java.lang.NullPointerException",
				fmt.Sprintf("Cannot invoke \"java.util.%s.size()\" because \"%s\" is null", class, l.name)}
		}
		if slices.ContainsFunc(l.list.AsList(), func(v graph.Value) bool { return v.Kind() != l.kind }) {
			return nil, illegal("`%s` holds a value that is no %v", l.name, l.kind)
		}
	}
	source = fmt.Sprintf("%s: nodes(%d), rels(%d)", source, len(nodes.AsList()), len(rels.AsList()))
	return &selection{source: source, nodes: listed(nodes.AsList()), rels: listed(rels.AsList())}, nil
}

// wholeGraph selects what the user may see, without holding it in memory.
func (c *call) wholeGraph() (*selection, error) {
	all := func(pattern string, ref func(id int64) graph.Value) scan {
		return func(each func(graph.Value) error) error {
			_, err := c.Each("MATCH "+pattern+" RETURN id(e)", nil, func(_ *exec.Rows, row []graph.Value) error {
				return each(ref(row[0].AsInt()))
			})
			return err
		}
	}
	s := &selection{
		whole: true,
		nodes: all("(e)", func(id int64) graph.Value { return graph.NodeRef(graph.NodeID(id)) }),
		rels:  all("()-[e]->()", func(id int64) graph.Value { return graph.RelRef(graph.RelID(id)) }),
	}
	counts, err := c.Query("RETURN COUNT { () }, COUNT { ()-->() }", nil)
	if err == nil {
		s.source = fmt.Sprintf("database: nodes(%d), rels(%d)", counts.Values[0][0].AsInt(), counts.Values[0][1].AsInt())
	}
	return s, err
}

func (c *call) selectRows(statement string) *selection {
	s := &selection{}
	s.rows = func(header func([]string), each func([]graph.Value) error) error {
		begin := func(rows *exec.Rows) {
			if s.source == "" {
				s.source = fmt.Sprintf("statement: cols(%d)", len(rows.Columns))
				header(rows.Columns)
			}
		}
		rows, err := c.Each(statement, mapOption(c.mapping("config"), "params"), func(rows *exec.Rows, row []graph.Value) error {
			begin(rows)
			return each(row)
		})
		if err == nil {
			begin(rows)
		}
		return err
	}
	return s
}

// subgraphOf selects each node and relationship in some rows once.
func (c *call) subgraphOf(s *selection) (*selection, error) {
	found := &entitySet{c: c, withEnds: truth(c.mapping("config"), "nodesOfRelationships", false)}
	if err := s.rows(func([]string) {}, found.addRow); err != nil {
		return nil, err
	}
	return entitiesOf("statement", "List", graph.List(found.nodes), graph.List(found.rels))
}

// exported is a node or relationship with its parts.
type exported struct {
	ref        graph.Value
	node       bool
	names      []string // sorted labels, or the type
	start, end graph.Value
	properties *graph.Map
}

func (x *export) describe(v graph.Value) (e *exported, err error) {
	e = &exported{ref: v, node: v.Kind() == graph.KindNode}
	if e.node {
		e.names = nodeLabels(x.w.c, v)
		slices.Sort(e.names)
	} else {
		e.names = []string{relType(x.w.c, v)}
		e.start, e.end = relEnds(x.w.c, v)
	}
	e.properties, err = x.w.c.Properties(v)
	return e, err
}

func (x *export) described(entities scan, each func(*exported) error) error {
	return entities(func(v graph.Value) error {
		e, err := x.describe(v)
		if err != nil {
			return err
		}
		return each(e)
	})
}

// entities scans the nodes, then the relationships.
func (s *selection) entities(each func(graph.Value) error) error {
	if err := s.nodes(each); err != nil {
		return err
	}
	return s.rels(each)
}

func mapOption(m *graph.Map, name string) *graph.Map {
	if v := option(m, name); v.Kind() == graph.KindMap {
		return v.AsMap()
	}
	return &graph.Map{}
}

func textOption(m *graph.Map, name, otherwise string) string {
	if v := option(m, name); v.Kind() == graph.KindString {
		return v.AsString()
	}
	return otherwise
}

// choiceOption gives which of some choices an option names, in any case; the first is the default.
func choiceOption(m *graph.Map, name string, choices ...string) (string, error) {
	given := textOption(m, name, choices[0])
	for _, choice := range choices {
		if strings.EqualFold(given, choice) {
			return choice, nil
		}
	}
	return "", illegal("`%s` is '%s'; supported are %s", name, given, strings.Join(choices, ", "))
}
