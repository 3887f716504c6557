package apoc_test

import "testing"

// The ids of virtual entities lie far outside those that the engine's dense tables are made for.
func TestVirtualEntitiesInStatements(t *testing.T) {
	d := openDatabase(t, nil)
	d.must("CREATE (:Q {x: 2})-[:R]->(:Z)-[:R]->(:Z)")
	const with = "MATCH (q:Q) WITH q, apoc.create.vNode(['A'], {x: 1}) AS v WITH q, v, apoc.create.vRelationship(v, 'R', {w: 3}, q) AS r "
	d.expect([][2]string{
		{with + "RETURN v.x, v['x'], v {.*} AS m, v:A, r:R, r.w, startNode(r).x, endNode(r).x", "1 1 {x: 1} true true 3 1 2"},
		{with + "UNWIND [v, r, q, v, r] AS e RETURN DISTINCT e", "(:A {x: 1}) [:R {w: 3}] (:Q {x: 2})"},
		{with + "MATCH (v)-[*1..3]->(m) RETURN count(DISTINCT m)", "0"},
		{with + "MATCH (v)-->()-->()-->() RETURN count(*)", "0"},
		{with + "MATCH (v)-->()-->(m) RETURN count(DISTINCT m)", "0"},
		{with + "MATCH p = shortestPath((v)-[*]-(q)) RETURN p", ""},
		{with + "MATCH p = SHORTEST 1 (q)--+(v) RETURN p", ""},
		{with + "SET v.y = 1 DETACH DELETE v RETURN COUNT { () }", "3"},
		{with + "MERGE (q)-[:X]->(v)", "error…cannot end at a virtual node"},
		{with + "CALL apoc.cypher.run('RETURN startNode(r) AS s', {r: r}) YIELD value RETURN value.s", "(:A {x: 1})"},
		{with + "RETURN elementId(apoc.create.virtual.fromNode(q, [])) = elementId(q), apoc.path.create(v, [r])",
			"true <(:A {x: 1})-[:R {w: 3}]->(:Q {x: 2})>"},
		{with + "CALL apoc.meta.data.of({nodes: [v], relationships: [r]}) YIELD label, property RETURN label + property",
			"'RA' 'Rw' 'AR' 'Ax'"},
	})
}

func TestMetaNamesEveryPropertyType(t *testing.T) {
	openDatabase(t, nil).expect([][2]string{{
		"CYPHER 25 CREATE (:V {v: vector([1], 1, INTEGER8)}), (:V {v: vector([1], 1, FLOAT)}), (:V {v: uuid()}), " +
			"(:V {v: apoc.util.compress('')}) ; CALL apoc.meta.nodeTypeProperties() YIELD propertyTypes",
		"['ByteArray', 'Float64Vector', 'Int8Vector', 'UUID']",
	}})
}
