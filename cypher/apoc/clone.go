package apoc

import (
	"fmt"

	"graticule/cypher/exec"
	"graticule/graph"
)

// cloning are the procedures of apoc.refactor.* that make nodes of nodes or of
// relationships, and the other way round.
func cloning() []*exec.Procedure {
	return []*exec.Procedure{
		procedure("WRITE", "apoc.refactor.cloneNodes(nodes :: LIST<NODE>, withRelationships = false :: BOOLEAN, skipProperties = [] :: LIST<STRING>) :: (input :: INTEGER, output :: NODE, error :: STRING)",
			"Copies nodes, on wish with their relationships and without some properties.", cloneNodes),
		procedure("WRITE", "apoc.refactor.extractNode(rels :: ANY, labels :: LIST<STRING>, outType :: STRING, inType :: STRING) :: (input :: INTEGER, output :: NODE, error :: STRING)",
			"Puts a node between two relationships in the place of each relationship.",
			statement(func(c *call) (string, *graph.Map, error) {
				in, out := c.text("inType"), c.text("outType")
				return relsOf + " WITH n AS r, id(n) AS input, startNode(n) AS a, endNode(n) AS b, properties(n) AS p CREATE (a)-[:" + quote(in) + "]->(x" + labels(c.names("labels")) + ")-[:" + quote(out) + "]->(b) SET x = p DELETE r RETURN input, x, null",
					params("rels", c.arg("rels")), checked(append(c.names("labels"), in, out)...)
			})),
		procedure("WRITE", "apoc.refactor.collapseNode(nodes :: ANY, relType :: STRING) :: (input :: INTEGER, output :: RELATIONSHIP, error :: STRING)",
			"Puts a relationship in the place of each node between two relationships.", collapseNode),
		procedure("WRITE", "apoc.refactor.cloneSubgraph(nodes :: LIST<NODE>, rels = [] :: LIST<RELATIONSHIP>, config = {} :: MAP) :: (input :: INTEGER, output :: NODE, error :: STRING)",
			"Copies nodes and the relationships between them, all or those given.", cloneSubgraph),
	}
}

// removal gives the map with which SET += removes some properties.
func removal(keys []string) graph.Value {
	m := &graph.Map{}
	for _, k := range keys {
		m.Put(k, graph.Null)
	}
	return graph.MapOf(m)
}

// copies makes a copy of each node without some properties, and gives rows as
// apoc.refactor.cloneNodes does.
func (c *call) copies(nodes []graph.Value, without []string) ([][]graph.Value, error) {
	rows, err := c.Query("CYPHER 5 UNWIND $nodes AS n CREATE (x:$(labels(n))) SET x = properties(n) SET x += $skipped RETURN id(n), x, null", params("nodes", graph.List(nodes), "skipped", removal(without)))
	if err != nil {
		return nil, err
	}
	return rows.Values, nil
}

// cloneNodes copies one node after another, so that a later copy is linked to those of
// its neighbours that are made already.
func cloneNodes(c *call) ([][]graph.Value, error) {
	var out [][]graph.Value
	for _, n := range c.arg("nodes").AsListOrNil() {
		copied, err := c.copies([]graph.Value{n}, c.names("skipProperties"))
		if err != nil {
			return nil, err
		}
		out = append(out, copied...)
		if !c.arg("withRelationships").IsTrue() {
			continue
		}
		for _, p := range []string{"(n)-[r]->(m) WITH r, x, CASE m WHEN n THEN x ELSE m END AS m CREATE (x)-[s:$(type(r))]->(m)", "(n)<-[r]-(m) WHERE m <> n CREATE (x)<-[s:$(type(r))]-(m)"} {
			if _, err := c.Query("WITH $node AS n, $copy AS x MATCH "+p+" SET s = properties(r)", params("node", n, "copy", copied[0][1])); err != nil {
				return nil, err
			}
		}
	}
	return out, nil
}

// cloneSubgraph copies nodes, but for those with a stand-in, and links the copies and
// stand-ins as the nodes are.
func cloneSubgraph(c *call) ([][]graph.Value, error) {
	config, copy := c.mapping("config"), map[graph.NodeID]graph.Value{}
	for _, pair := range option(config, "standinNodes").AsListOrNil() {
		if p := pair.AsListOrNil(); len(p) == 2 && p[0].Kind() == graph.KindNode && p[1].Kind() == graph.KindNode {
			copy[p[0].NodeID()] = p[1]
		} else if !pair.IsNull() {
			return nil, illegal("`standinNodes` must hold pairs of nodes, but has %.60s", javaText(pair))
		}
	}
	var nodes []graph.Value
	for _, n := range c.arg("nodes").AsListOrNil() {
		if _, known := copy[n.NodeID()]; !known {
			copy[n.NodeID()] = graph.Null // until it is made
			nodes = append(nodes, n)
		}
	}
	rows, err := c.copies(nodes, texts(option(config, "skipProperties")))
	if err != nil {
		return nil, err
	}
	for i, n := range nodes {
		copy[n.NodeID()] = rows[i][1]
	}
	text := "UNWIND $rels AS r RETURN r, startNode(r), endNode(r)"
	if len(c.arg("rels").AsListOrNil()) == 0 {
		text = "UNWIND $nodes AS a MATCH (a)-[r]->(b) RETURN DISTINCT r, a, b"
	}
	found, err := c.Query(text, params("rels", c.arg("rels"), "nodes", c.arg("nodes")))
	if err != nil {
		return nil, err
	}
	var links []graph.Value
	for _, row := range found.Values {
		x, y := copy[row[1].NodeID()], copy[row[2].NodeID()]
		if !x.IsNull() && !y.IsNull() {
			links = append(links, graph.List([]graph.Value{row[0], x, y}))
		}
	}
	_, err = c.Query("UNWIND $links AS l WITH l[0] AS r, l[1] AS x, l[2] AS y CREATE (x)-[s:$(type(r))]->(y) SET s = properties(r) SET s += $skipped",
		params("links", graph.List(links), "skipped", removal(texts(option(config, "skipProperties")))))
	return rows, err
}

// collapseNode reports the nodes that do not have one relationship in and one out.
func collapseNode(c *call) ([][]graph.Value, error) {
	if c.arg("nodes").IsNull() {
		return nil, missing("nodes")
	}
	if err := checked(c.text("relType")); err != nil {
		return nil, err
	}
	found, err := c.Query("CYPHER 5 "+nodesOf+" RETURN n, id(n), COUNT { (n)-->() }, COUNT { (n)<--() }", params("nodes", c.arg("nodes")))
	if err != nil {
		return nil, err
	}
	var out [][]graph.Value
	for _, row := range found.Values {
		id, leaving, coming := row[1], row[2].AsInt(), row[3].AsInt()
		if leaving != 1 || coming != 1 {
			text := fmt.Sprintf("Node %d has more that 1 outgoing %d or incoming %d relationships", id.AsInt(), leaving, coming)
			out = append(out, []graph.Value{id, graph.Null, graph.String(text)})
			continue
		}
		rows, err := c.Query("WITH $node AS n MATCH (a)-[i]->(n)-[o]->(b) CREATE (a)-[x:"+quote(c.text("relType"))+"]->(b) SET x = properties(o) SET x += properties(i) SET x += properties(n) DELETE i, o, n RETURN $id, x, null", params("node", row[0], "id", id))
		if err != nil {
			return nil, err
		}
		out = append(out, rows.Values...)
	}
	return out, nil
}
