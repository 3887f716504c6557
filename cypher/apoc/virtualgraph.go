package apoc

import (
	"cmp"

	"graticule/cypher/exec"
	"graticule/graph"
)

// entitySet collects nodes and relationships, each once, in the order they are met.
type entitySet struct {
	c           *call
	withEnds    bool // a relationship brings its nodes
	nodes, rels []graph.Value
	seen        map[entityKey]bool
	met         int // entities, also those met again
}

type entityKey struct {
	kind graph.Kind
	id   graph.NodeID
}

func keyOfEntity(v graph.Value) entityKey { return entityKey{v.Kind(), v.NodeID()} }

// add collects the entities that a value is or holds.
func (s *entitySet) add(v graph.Value) error {
	s.c.Functions().Work(1)
	within := v.AsListOrNil()
	switch v.Kind() {
	case graph.KindNode, graph.KindRel:
		if s.met++; s.seen[keyOfEntity(v)] {
			return nil
		}
		if s.seen == nil {
			s.seen = map[entityKey]bool{}
		}
		if s.seen[keyOfEntity(v)] = true; v.Kind() == graph.KindNode {
			s.nodes = append(s.nodes, v)
		} else if s.rels = append(s.rels, v); s.withEnds {
			start, end := relEnds(s.c.Functions(), v)
			within = []graph.Value{start, end}
		}
		return cmp.Or(s.c.Keep(entityBytes), listed(within)(s.add))
	case graph.KindPath:
		within = elements(v.AsPath())
	case graph.KindMap:
		for _, key := range v.AsMap().Keys() {
			within = append(within, option(v.AsMap(), key))
		}
	}
	return listed(within)(s.add)
}

func (s *entitySet) addRow(row []graph.Value) error { return listed(row)(s.add) }

func (s *entitySet) asGraph(name, properties graph.Value) [][]graph.Value {
	return oneRow(graph.MapOf(params(
		"name", name, "nodes", graph.List(s.nodes), "relationships", graph.List(s.rels), "properties", properties)))
}

// graphProcedures are apoc.graph.*, which return entities as one map that exports and apoc.meta.*.of take.
func graphProcedures() []*exec.Procedure {
	const rest = "name :: STRING, props :: MAP) :: (graph :: MAP)"
	from := func(name, inputs, what string, arguments ...string) *exec.Procedure {
		return procedure("DEFAULT", "apoc.graph."+name+"("+inputs+", "+rest, "Returns a graph of "+what+".",
			func(c *call) ([][]graph.Value, error) {
				s := &entitySet{c: c}
				for _, argument := range arguments {
					if err := s.add(c.arg(argument)); err != nil {
						return nil, err
					}
				}
				return s.asGraph(c.arg("name"), c.arg("props")), nil
			})
	}
	return []*exec.Procedure{
		typed(from("from", "data :: ANY", "the nodes and relationships that a value holds", "data")),
		typed(from("fromData", "nodes :: LIST<NODE>, rels :: LIST<RELATIONSHIP>", "nodes and relationships", "nodes", "rels"), "nodes", "rels"),
		typed(from("fromPath", "path :: PATH", "a path", "path"), "path"),
		typed(from("fromPaths", "paths :: LIST<PATH>", "paths", "paths"), "paths"),
		typed(procedure("DEFAULT", "apoc.graph.fromDB("+rest, "Returns a graph of all nodes and relationships.",
			func(c *call) ([][]graph.Value, error) {
				s := &entitySet{c: c}
				whole, err := c.wholeGraph()
				if err == nil {
					err = whole.entities(s.add)
				}
				return s.asGraph(c.arg("name"), c.arg("props")), err
			})),
		typed(procedure("DEFAULT", "apoc.graph.fromCypher(statement :: STRING, params :: MAP, "+rest,
			"Returns a graph of the entities in the rows of a statement; its other columns become properties.", graphFromCypher),
			"statement", "props"),
		procedure("WRITE", "apoc.graph.fromDocument(json :: ANY, config = {} :: MAP) :: (graph :: MAP)",
			"Returns a graph with a node for each object of a document, virtual unless `write` is set.", graphFromDocument),
		procedure("READ", "apoc.graph.validateDocument(json :: ANY, config = {} :: MAP) :: (row :: MAP)",
			"Lists the objects of a document that are repeated, or lack an id or a label.", validateDocument),
	}
}

func graphFromCypher(c *call) ([][]graph.Value, error) {
	rows, err := c.given(c.text("statement"))
	if err != nil {
		return nil, err
	}
	s, properties := &entitySet{c: c}, filteredMap(c.mapping("props"), func(string, graph.Value) bool { return true })
	for _, row := range rows.Values {
		for i, v := range row {
			before := s.met
			if err := s.add(v); err != nil {
				return nil, err
			}
			if s.met == before {
				properties.Put(rows.Columns[i], v)
			}
		}
	}
	return s.asGraph(c.arg("name"), graph.MapOf(properties)), nil
}
