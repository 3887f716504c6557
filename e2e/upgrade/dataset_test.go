package upgrade

import (
	"testing"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

var graphStatements = []string{
	"CYPHER 25 ALTER CURRENT GRAPH TYPE SET { (:Pet => :Animal {name :: STRING}), (:Doc)-[:ABOUT =>]->(:Pet) }",
	"CREATE INDEX composite FOR (n:Doc) ON (n.rank, n.id)",
	"CREATE INDEX weights FOR ()-[r:CITES]-() ON (r.weight)",
	"CREATE TEXT INDEX titles FOR (n:Doc) ON (n.title)",
	"CREATE POINT INDEX places FOR (n:Doc) ON (n.place)",
	"CREATE FULLTEXT INDEX words FOR (n:Doc) ON EACH [n.title]",
	"CREATE VECTOR INDEX embeddings FOR (n:Doc) ON n.embedding " +
		"OPTIONS {indexConfig: {`vector.dimensions`: 2, `vector.similarity_function`: 'euclidean'}}",
	"CREATE CONSTRAINT FOR (n:Doc) REQUIRE n.id IS UNIQUE",
	"CREATE CONSTRAINT FOR (n:Doc) REQUIRE n.title IS NOT NULL",
	"CREATE CONSTRAINT FOR (n:Doc) REQUIRE n.rank IS :: INTEGER",
	"CREATE CONSTRAINT FOR (n:Doc) REQUIRE (n.id, n.title) IS NODE KEY",
	"CREATE CONSTRAINT FOR ()-[r:CITES]-() REQUIRE r.id IS UNIQUE",
	"CREATE CONSTRAINT FOR ()-[r:CITES]-() REQUIRE r.weight IS NOT NULL",
	"CREATE CONSTRAINT FOR ()-[r:CITES]-() REQUIRE r.weight IS :: FLOAT",
	"CREATE CONSTRAINT FOR ()-[r:CITES]-() REQUIRE (r.id, r.weight) IS RELATIONSHIP KEY",
	`UNWIND range(1, 600) AS i
	 CREATE (:Doc {id: i, rank: i % 7, title: 'title w' + i, place: point({x: i, y: i}), embedding: [1.0 * i, 1.0]})`,
	"MATCH (a:Doc) MATCH (b:Doc {id: a.id / 2}) CREATE (a)-[:CITES {id: a.id, weight: a.id / 4.0}]->(b)",
	"MATCH (n:Doc) WHERE n.id % 50 = 0 DETACH DELETE n",
	`UNWIND [true, -9223372036854775808, 1.5, 0.0 / 0.0, '', 'größe 图', date('2024-02-29'), localtime('12:00:00.000000001'),
	   time('12:00+05:30'), localdatetime('1900-01-01T00:00'), datetime('2024-06-01T12:00-03:00'),
	   datetime('2024-06-01T12:00[Europe/Berlin]'), duration('P1M2DT3.5S'), point({x: 1, y: 2}), point({x: 1, y: 2, z: 3}),
	   point({latitude: 1, longitude: 2}), point({latitude: 1, longitude: 2, height: 3})] AS v
	 CREATE (n:Value {one: v, list: [v, v], empty: []})-[:HAS {one: v}]->(n)`,
	`CYPHER 25 UNWIND [uuid(), vector([1, 2], 2, INT8), vector([1, 2], 2, INT16), vector([1, 2], 2, INT32),
	   vector([1, 2], 2, INT64), vector([1.5, 2], 2, FLOAT32), vector([1.5, 2], 2, FLOAT64)] AS v CREATE (:Value25 {one: v})`,
	"CREATE (:Counter {n: 0})",
	"CALL db.awaitIndexes()",
}

var graphReads = []string{
	"MATCH (n:Value) OPTIONAL MATCH (n)-[r]->() RETURN id(n), properties(n), properties(r), " +
		// The release had a type name of its own for byte arrays; it is now Neo4j's.
		"replace(valueType(n.one), 'BYTES', 'LIST<INTEGER NOT NULL>') ORDER BY id(n)",
	`CYPHER 25 MATCH (n:Value25)
	 RETURN CASE WHEN n.one IS :: VECTOR THEN toFloatList(n.one) ELSE toString(n.one) END, valueType(n.one) ORDER BY id(n)`,
	"MATCH (n:Doc) RETURN properties(n), COUNT { (n)<--() } ORDER BY n.id",
	"MATCH (n:Doc) WHERE n.rank = 3 AND n.id > 500 RETURN n.id ORDER BY n.id",
	"MATCH (a)-[r:CITES]->(b) WHERE r.weight > 145.0 RETURN a.id, b.id ORDER BY a.id",
	"MATCH (n:Doc) WHERE n.title CONTAINS 'w42' RETURN n.id ORDER BY n.id",
	"MATCH (n:Doc) WHERE point.distance(n.place, point({x: 9, y: 9})) < 3 RETURN n.id ORDER BY n.id",
	"CALL db.index.fulltext.queryNodes('words', 'w42') YIELD node RETURN node.id",
	"CALL db.index.vector.queryNodes('embeddings', 1, [42.0, 1.0]) YIELD node RETURN node.id",
	"SHOW INDEXES YIELD name, type, state, labelsOrTypes, properties ORDER BY name",
	"CYPHER 25 SHOW CONSTRAINTS YIELD name, type, labelsOrTypes, properties ORDER BY name",
	"MATCH (n:Once) RETURN count(n)",
}

var systemStatements = []string{
	"CREATE USER ann SET PASSWORD '" + password + "' CHANGE NOT REQUIRED SET HOME DATABASE neo4j",
	"CREATE USER bob SET PASSWORD '" + password + "' SET STATUS SUSPENDED",
	"CREATE ROLE analyst AS COPY OF reader",
	"DENY READ {title} ON GRAPH neo4j NODES Doc TO analyst",
	"GRANT ROLE analyst TO ann",
	"CREATE ALIAS library FOR DATABASE neo4j PROPERTIES {owner: 'ann'}",
}

var systemReads = []string{
	"SHOW USERS YIELD user, roles, passwordChangeRequired, suspended, home ORDER BY user",
	"SHOW ROLE analyst PRIVILEGES AS COMMANDS YIELD command ORDER BY command",
	"SHOW ALIASES FOR DATABASE YIELD name, database, properties",
}

// answers holds what the release returned for each read.
type answers map[string]string

func idempotent(key string) func(*neo4j.TransactionConfig) {
	return neo4j.WithTxMetadata(map[string]any{"idempotencyKey": key})
}

// populate stores the data set and returns the answers to its reads.
func populate(t *testing.T, s *server) answers {
	d := s.driver("bolt", "neo4j")
	for _, text := range graphStatements {
		mustQuery(t, d, "neo4j", text)
	}
	for _, text := range systemStatements {
		mustQuery(t, d, "system", text)
	}
	mustQuery(t, d, "neo4j", "CREATE (:Once)", idempotent("once"))
	bytes := map[string]any{"bytes": []byte{0, 255}}
	if _, err := neo4j.ExecuteQuery(t.Context(), d, "CREATE (:Value {one: $bytes})", bytes, neo4j.EagerResultTransformer); err != nil {
		t.Fatal(err)
	}
	want := answers{}
	for database, reads := range map[string][]string{"neo4j": graphReads, "system": systemReads} {
		for _, text := range reads {
			if want[text] = mustQuery(t, d, database, text); want[text] == "" {
				t.Fatalf("%s returns nothing to compare", text)
			}
		}
	}
	return want
}

func (want answers) check(t *testing.T, d neo4j.DriverWithContext, database string, reads []string) {
	t.Helper()
	for _, text := range reads {
		awaitRows(t, d, database, text, want[text])
	}
}

// checkServer compares one server's replicas with the release, and that privileges and idempotency keys still apply.
func (want answers) checkServer(t *testing.T, s *server) {
	t.Helper()
	d := s.driver("bolt", "neo4j")
	eventually(t, "repeat an idempotent write", func() error {
		_, err := query(d, "neo4j", "CREATE (:Once)", idempotent("once"))
		return err
	})
	want.check(t, d, "neo4j", graphReads)
	want.check(t, d, "system", systemReads)
	awaitRows(t, s.driver("bolt", "ann"), "library", "MATCH (n:Doc {id: 1}) RETURN n.rank, n.title IS NULL", "1 true")
}
