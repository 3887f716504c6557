package node_test

import (
	"reflect"
	"sync"
	"testing"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

func TestPrivilegesByPropertyValue(t *testing.T) {
	if simulated(t, TestPrivilegesByPropertyValue) {
		return
	}
	c := startCluster(t, "eu")
	admin := c.driver("bolt", c.members[0])
	c.userWith(admin, "rita")
	c.run(admin, "GRANT MATCH {*} ON GRAPH * FOR (n:Doc) WHERE n.region IN $regions TO rita_role",
		map[string]any{"regions": []any{"eu", "uk"}})
	c.run(admin, "GRANT MATCH {*} ON GRAPH * FOR ()-[r:CITES]-() WHERE NOT r.weight > 6 TO rita_role", nil)
	c.run(admin, "DENY READ {i} ON GRAPH neo4j FOR ({region: 'uk'}) TO rita_role", nil)
	c.run(admin, `UNWIND range(0, 11) AS i CREATE (n:Doc {i: i, region: ['eu', 'uk', 'us'][i % 3]})
		WITH collect(n) AS all UNWIND range(0, 10) AS i WITH i, all[i] AS a, all[i + 1] AS b
		CREATE (a)-[:CITES {weight: i}]->(b)`, nil)
	rita := c.as("bolt", c.members[0], "rita", testPassword)
	expect := func(d neo4j.DriverWithContext, query string, want ...any) {
		t.Helper()
		if got := c.run(d, query, nil); !reflect.DeepEqual(got, [][]any{want}) {
			t.Errorf("%s: %v, want %v", query, got, want)
		}
	}
	const (
		nodes, rels = int64(8), int64(3)
		count       = "MATCH (n) RETURN count(n), sum(n.i)"
		commands    = "SHOW ROLE rita_role PRIVILEGES AS COMMANDS YIELD command WHERE command CONTAINS ' FOR ' RETURN collect(command)"
	)
	expect(rita, count, nodes, int64(18))
	expect(rita, "CALL gds.graph.project('all', '*', '*') YIELD nodeCount, relationshipCount RETURN *", nodes, rels)
	expect(rita, `CALL gds.graph.project('docs', {Doc: {properties: {i: {defaultValue: 0}}}}, {CITES: {properties: 'weight'}})
		YIELD nodeCount, relationshipCount RETURN *`, nodes, rels)
	expect(rita, "CALL gds.graph.nodeProperty.stream('docs', 'i') YIELD propertyValue RETURN sum(propertyValue)", int64(18))
	expect(rita, `MATCH (a) OPTIONAL MATCH (a)-->(b) WITH gds.graph.project('cypher', a, b) AS g
		RETURN g.nodeCount, g.relationshipCount`, nodes, rels)

	shown := []any{
		"DENY READ {`i`} ON GRAPH `neo4j` FOR (n) WHERE n.region = 'uk' TO `rita_role`",
		"GRANT MATCH {*} ON GRAPH * FOR ()-[r:CITES]-() WHERE r.weight <= 6 TO `rita_role`",
		"GRANT MATCH {*} ON GRAPH * FOR (n:Doc) WHERE n.region IN ['eu', 'uk'] TO `rita_role`",
	}
	expect(admin, commands, shown)
	expect(admin, "SHOW ROLE rita_role PRIVILEGES YIELD access, segment WHERE access = 'DENIED' RETURN segment",
		"FOR((n) WHERE n.region = 'uk')")
	for _, row := range c.run(admin, "SHOW ROLE rita_role PRIVILEGES AS REVOKE COMMANDS", nil) {
		c.run(admin, row[0].(string), nil)
	}
	expect(admin, commands, []any{})
	expect(rita, count, int64(0), int64(0))
	for _, command := range shown {
		c.run(admin, command.(string), nil)
	}
	c.restart()
	expect(c.as("bolt", c.members[0], "rita", testPassword), count, nodes, int64(18))
}

// Contended updates run in one transaction of the store, where what another client has created must not count as one's own.
func TestRulesHoldInABatchOfContendedUpdates(t *testing.T) {
	if simulated(t, TestRulesHoldInABatchOfContendedUpdates) {
		return
	}
	c := startCluster(t, "eu")
	admin := c.driver("bolt", c.members[0])
	c.userWith(admin, "rita")
	for _, command := range []string{
		"GRANT MATCH {*} ON GRAPH * FOR (n) WHERE n.region = 'eu' TO rita_role", "GRANT WRITE ON GRAPH * TO rita_role",
		"GRANT MATCH {*} ON GRAPH * FOR ()-[r]-() WHERE r.region = 'eu' TO rita_role",
		"CREATE (c:Counter {region: 'eu', n: 0, seen: 0})-[:R]->(:Doc)",
	} {
		c.run(admin, command, nil)
	}
	const update = "MATCH (c:Counter) SET c.n = c.n + 1 CREATE (c)-[:R]->(:Doc {region: 'us'})"
	rita := c.as("bolt", c.members[0], "rita", testPassword)
	c.run(rita, "RETURN 1", nil) // the driver's first connection sets it up without a lock
	var writers sync.WaitGroup
	for i := range 8 {
		d, query := admin, update
		if i%2 == 0 {
			d, query = rita, update+" WITH c SET c.seen = c.seen + COUNT { (:Doc) } + COUNT { (c)-->() }"
		}
		writers.Go(func() {
			for range 15 {
				if _, _, err := c.autoCommit(d, query); err != nil {
					t.Error(err)
				}
			}
		})
	}
	writers.Wait()
	wantPrinted(t, "updates, and what rita saw", c.run(admin, "MATCH (c:Counter) RETURN c.n, c.seen", nil), "[[120 120]]")
}
