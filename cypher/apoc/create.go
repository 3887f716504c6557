package apoc

import (
	"strings"

	"graticule/cypher/exec"
	"graticule/graph"
)

// creating are apoc.create.*.
func creating() []*exec.Procedure {
	return []*exec.Procedure{
		procedure("DEFAULT", "apoc.create.uuids(count :: INTEGER) :: (row :: INTEGER, uuid :: STRING)", "Makes so many random UUIDs.",
			func(c *call) ([][]graph.Value, error) {
				if c.arg("count").IsNull() {
					return nil, missing("count")
				}
				rows, err := c.Query("UNWIND range(0, $count - 1) AS i RETURN i, randomUUID()", params("count", c.arg("count")))
				if err != nil {
					return nil, err
				}
				return rows.Values, nil
			}),
		procedure("WRITE", "apoc.create.node(labels :: LIST<STRING>, props :: MAP) :: (node :: NODE)", "Makes a node with labels that are computed.",
			statement(func(c *call) (string, *graph.Map, error) {
				return "CREATE (n" + labels(c.names("labels")) + ") SET n += $props RETURN n", params("props", graph.MapOf(c.mapping("props"))), checked(c.names("labels")...)
			})),
		procedure("WRITE", "apoc.create.nodes(labels :: LIST<STRING>, props :: LIST<MAP>) :: (node :: NODE)", "Makes a node for each map of properties, with labels that are computed.",
			statement(func(c *call) (string, *graph.Map, error) {
				return "UNWIND $props AS p CREATE (n" + labels(c.names("labels")) + ") SET n += coalesce(p, {}) RETURN n", params("props", c.arg("props")), checked(c.names("labels")...)
			})),
		procedure("WRITE", "apoc.create.relationship(from :: NODE, relType :: STRING, props :: MAP, to :: NODE) :: (rel :: RELATIONSHIP)", "Makes a relationship whose type is computed.",
			statement(func(c *call) (string, *graph.Map, error) {
				if c.arg("relType").IsNull() {
					return "", nil, illegal("A relationship type cannot have a null name")
				}
				return "WITH $from AS a, $to AS b CREATE (a)-[r:" + quote(c.text("relType")) + "]->(b) SET r += $props RETURN r",
					params("from", c.arg("from"), "to", c.arg("to"), "props", graph.MapOf(c.mapping("props"))), checked(c.text("relType"))
			})),
		procedure("WRITE", "apoc.create.addLabels(nodes :: ANY, labels :: LIST<STRING>) :: (node :: NODE)", "Gives nodes more labels.", orVirtual("nodes", relabel(true, true), labelling("SET"))),
		procedure("WRITE", "apoc.create.removeLabels(nodes :: ANY, labels :: LIST<STRING>) :: (node :: NODE)", "Takes labels from nodes.", orVirtual("nodes", relabel(true, false), labelling("REMOVE"))),
		procedure("WRITE", "apoc.create.setLabels(nodes :: ANY, labels :: LIST<STRING>) :: (node :: NODE)", "Gives nodes these labels and no others.",
			orVirtual("nodes", relabel(false, true), func(c *call) ([][]graph.Value, error) {
				old, err := c.Query(nodesOf+" UNWIND labels(n) AS l WITH DISTINCT l WHERE NOT l IN $keep RETURN l", params("nodes", c.arg("nodes"), "keep", graph.Strings(c.names("labels"))))
				if err != nil {
					return nil, err
				}
				gone := make([]string, len(old.Values))
				for i, row := range old.Values {
					gone[i] = row[0].AsString()
				}
				text := nodesOf
				if len(gone) > 0 {
					text += " REMOVE n" + labels(gone)
				}
				if names := c.names("labels"); len(names) > 0 {
					text += " SET n" + labels(names)
				}
				rows, err := c.Query(text+" RETURN n", params("nodes", c.arg("nodes")))
				if err != nil {
					return nil, err
				}
				return rows.Values, nil
			})),
		procedure("WRITE", "apoc.create.setProperty(nodes :: ANY, key :: STRING, value :: ANY) :: (node :: NODE)", "Sets one property of nodes.",
			properties(nodesOf, "nodes", setOne)),
		procedure("WRITE", "apoc.create.setProperties(nodes :: ANY, keys :: LIST<STRING>, values :: LIST<ANY>) :: (node :: NODE)", "Sets properties of nodes.",
			properties(nodesOf, "nodes", setSome)),
		procedure("WRITE", "apoc.create.removeProperties(nodes :: ANY, keys :: LIST<STRING>) :: (node :: NODE)", "Removes properties of nodes.",
			properties(nodesOf, "nodes", removeSome)),
		procedure("WRITE", "apoc.create.setRelProperty(rels :: ANY, key :: STRING, value :: ANY) :: (rel :: RELATIONSHIP)", "Sets one property of relationships.",
			properties(relsOf, "rels", setOne)),
		procedure("WRITE", "apoc.create.setRelProperties(rels :: ANY, keys :: LIST<STRING>, values :: LIST<ANY>) :: (rel :: RELATIONSHIP)", "Sets properties of relationships.",
			properties(relsOf, "rels", setSome)),
		procedure("WRITE", "apoc.create.removeRelProperties(rels :: ANY, keys :: LIST<STRING>) :: (rel :: RELATIONSHIP)", "Removes properties of relationships.",
			properties(relsOf, "rels", removeSome)),
	}
}

// properties makes a body that changes the entities which given binds to n. A property
// that change gives as null goes.
func properties(given, name string, change func(c *call) (*graph.Map, error)) func(c *call) ([][]graph.Value, error) {
	ofVirtual := func(c *call, v graph.Value) (graph.Value, error) {
		m, err := change(c)
		return withProperties(v, m), err
	}
	return orVirtual(name, ofVirtual, statement(func(c *call) (string, *graph.Map, error) {
		m, err := change(c)
		if err == nil {
			err = checked(m.Keys()...)
		}
		return given + " SET n += $props RETURN n", params(name, c.arg(name), "props", graph.MapOf(m)), err
	}))
}

func setOne(c *call) (*graph.Map, error) { return params(c.text("key"), c.arg("value")), nil }

func setSome(c *call) (*graph.Map, error) {
	m, keys, values := &graph.Map{}, c.names("keys"), c.arg("values").AsListOrNil()
	if len(keys) != len(values) {
		return m, failed("keys and values lists have to be not null and of same size")
	}
	for i, k := range keys {
		m.Put(k, values[i])
	}
	return m, nil
}

func removeSome(c *call) (*graph.Map, error) {
	m := &graph.Map{}
	for _, k := range c.names("keys") {
		m.Put(k, graph.Null)
	}
	return m, nil
}

// checked refuses names that no label, type or property may have.
func checked(names ...string) error {
	for _, name := range names {
		if name == "" || strings.Contains(name, "\x00") {
			return &failure{"org.neo4j.internal.kernel.api.exceptions.schema.IllegalTokenNameException", "'" + name + "' is not a valid token name. Token names cannot be empty or contain any null-bytes."}
		}
	}
	return nil
}

// relsOf binds n to each relationship of $rels, which may be a relationship, an id, an
// element id, or a list of them.
const relsOf = "CYPHER 5 UNWIND (CASE WHEN $rels IS :: LIST<ANY> THEN $rels ELSE [$rels] END) AS given " +
	"CALL (given) { WITH given WHERE given IS :: RELATIONSHIP NOT NULL RETURN given AS n " +
	"UNION MATCH ()-[n]->() WHERE given IS :: INTEGER NOT NULL AND id(n) = given RETURN n " +
	"UNION MATCH ()-[n]->() WHERE given IS :: STRING NOT NULL AND elementId(n) = given RETURN n } WITH n"

// nodesOf binds n to each node of $nodes, which may be a node, an id, an element id, or a list of them.
const nodesOf = "UNWIND (CASE WHEN $nodes IS :: LIST<ANY> THEN $nodes ELSE [$nodes] END) AS given " +
	"CALL (given) { WITH given WHERE given IS :: NODE NOT NULL RETURN given AS n " +
	"UNION MATCH (n) WHERE given IS :: INTEGER NOT NULL AND id(n) = given RETURN n " +
	"UNION MATCH (n) WHERE given IS :: STRING NOT NULL AND elementId(n) = given RETURN n } WITH n"

func labelling(verb string) func(c *call) ([][]graph.Value, error) {
	return statement(func(c *call) (string, *graph.Map, error) {
		change := ""
		if names := c.names("labels"); len(names) > 0 {
			change = " " + verb + " n" + labels(names)
		}
		return nodesOf + change + " RETURN n", params("nodes", c.arg("nodes")), checked(c.names("labels")...)
	})
}
