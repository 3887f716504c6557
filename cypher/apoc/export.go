package apoc

import (
	"cmp"
	"strconv"
	"strings"

	"graticule/cypher/exec"
	"graticule/graph"
)

// progressResults ends the signatures of imports, and of all exports but those to Cypher.
const progressResults = ") :: (file :: STRING, source :: STRING, format :: STRING, nodes :: INTEGER, relationships :: INTEGER, properties :: INTEGER, time :: INTEGER, rows :: INTEGER, batchSize :: INTEGER, batches :: INTEGER, done :: BOOLEAN, data :: ANY)"

// exporting are the procedures that write the graph, a part of it or the rows of a
// statement as text, to the client or into the import folder.
func exporting() []*exec.Procedure {
	var out []*exec.Procedure
	for _, f := range []struct {
		name, file, rest, statement string
		write                       func(x *export, s *selection) error
	}{
		{"csv", "file", "config :: MAP" + progressResults, "query", (*export).csv},
		{"json", "file", "config = {} :: MAP" + progressResults, "statement", (*export).json},
		{"graphml", "file", "config :: MAP" + progressResults, "statement", (*export).graphML},
		{"cypher", "file = ", "config = {} :: MAP" + cypherResults, "statement", (*export).cypher},
	} {
		add := func(what, inputs, description string, choose func(c *call) (*selection, error)) {
			out = append(out, procedure("READ", "apoc.export."+f.name+"."+what+"("+inputs+f.file+" :: STRING, "+f.rest, description, func(c *call) ([][]graph.Value, error) {
				return c.export(f.name, choose, f.write)
			}))
		}
		add("all", "", "Exports the whole graph.", (*call).wholeGraph)
		add("data", "nodes :: LIST<NODE>, rels :: LIST<RELATIONSHIP>, ", "Exports some nodes and relationships.", func(c *call) (*selection, error) {
			return entitiesOf("data", "List", c.arg("nodes"), c.arg("rels"))
		})
		add("graph", "graph :: MAP, ", "Exports the nodes and relationships of a map.", func(c *call) (*selection, error) {
			m := c.mapping("graph")
			return entitiesOf("graph", "Collection", option(m, "nodes"), option(m, "relationships"))
		})
		add("query", f.statement+" :: STRING, ", "Exports the rows of a statement.", func(c *call) (*selection, error) {
			s := c.selectRows(c.text(f.statement))
			if f.name == "graphml" || f.name == "cypher" {
				return c.subgraphOf(s)
			}
			return s, nil
		})
		if f.name == "cypher" {
			add("schema", "", "Exports the indexes and constraints.", func(c *call) (*selection, error) {
				s, err := c.wholeGraph()
				s.nodes, s.rels = listed(nil), listed(nil)
				return s, err
			})
		}
	}
	return out
}

// count counts what a value holds.
func (x *export) count(v graph.Value) error {
	switch v.Kind() {
	case graph.KindNode, graph.KindRel:
		p, err := x.w.c.Properties(v)
		if err != nil {
			return err
		}
		if x.properties += int64(p.Len()); v.Kind() == graph.KindNode {
			x.nodes++
		} else {
			x.rels++
		}
		x.all++
	case graph.KindPath, graph.KindList:
		list := v.AsListOrNil()
		if v.Kind() == graph.KindPath {
			list = elements(v.AsPath())
		}
		for _, e := range list {
			if err := x.count(e); err != nil {
				return err
			}
		}
	case graph.KindMap:
		for i := range v.AsMap().Len() {
			_, e := v.AsMap().At(i)
			if err := x.count(e); err != nil {
				return err
			}
		}
	default:
		x.properties++
	}
	return nil
}

// json writes a line for each row, node or relationship, or one value of them all.
func (x *export) json(s *selection) error {
	format := "JSON_LINES"
	if f := option(x.config, "jsonFormat"); f.Kind() == graph.KindString {
		format = strings.ToUpper(f.AsString())
	}
	parts, known := map[string][4]string{ // what stands before all, between two, between nodes and relationships, and behind all
		"JSON_LINES": {"", "\n", "\n", ""}, "ARRAY_JSON": {"[", ",", ",", "]"}, "JSON": {`{"nodes":[`, ",", `],"rels":[`, "]}"}, "JSON_ID_AS_KEYS": {`{"nodes":{`, ",", `},"rels":{`, "}}"},
	}[format]
	if !known {
		return illegal("No enum constant apoc.export.json.JsonFormat.Format.%s", format)
	}
	if unwind := number(x.config, "unwindBatchSize", 20); unwind > x.batchSize {
		return failed("`unwindBatchSize` must be <= `batchSize`, but got [unwindBatchSize:%d, batchSize:%d]", unwind, x.batchSize)
	}
	x.batchSize = -1
	x.w.json = true
	if s.rows != nil && format != "ARRAY_JSON" {
		parts = [4]string{"", "\n", "", ""}
	}
	x.w.out = append(x.w.out, parts[0]...)
	written, inGroup := false, false
	write := func(v graph.Value) error {
		if inGroup {
			x.w.out = append(x.w.out, parts[1]...)
		}
		written, inGroup = true, true
		if format == "JSON_ID_AS_KEYS" && s.rows == nil {
			x.w.text(idText(v))
			x.w.out = append(x.w.out, ':')
		}
		return cmp.Or(x.count(v), x.w.record(v), x.drain())
	}
	var err error
	if s.rows != nil {
		var columns []string
		err = s.rows(func(names []string) { columns = names }, func(row []graph.Value) error {
			x.all++
			return write(graph.MapOf(rowMap(columns, row, graph.NewMap(len(row)))))
		})
	} else if err = s.nodes(write); err == nil {
		if parts[2] != parts[1] {
			x.w.out, inGroup = append(x.w.out, parts[2]...), false
		}
		err = s.rels(write)
	}
	if err != nil {
		return err
	}
	x.w.out = append(x.w.out, parts[3]...)
	if !written {
		x.batches = 1
	}
	return x.result(true)
}

func idText(v graph.Value) string {
	if v.Kind() == graph.KindNode {
		return strconv.FormatInt(int64(v.NodeID()), 10)
	}
	return strconv.FormatInt(int64(v.RelID()), 10)
}
