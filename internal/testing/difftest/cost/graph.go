package cost

import "fmt"

// The sizes of the graph.
const (
	people = 4000
	posts  = 16000
	tags   = 400
	cities = 40
)

// load returns the statements that make the graph of a seed. Both sides compute the same pseudo-random numbers.
func load(seed uint64) []string {
	// uniform and skewed give an id below n for the row's i and k. Skewed ones favour the lowest ids, which become hubs.
	salt := seed % 1000
	unit := func() string {
		salt += 1009
		return fmt.Sprintf("(((i * 7919 + k * 104729 + %d) %% 1000003) ^ 2 %% 1000003 / 1000003.0)", salt)
	}
	uniform := func(n int) string { return fmt.Sprintf("toInteger(%s * %d)", unit(), n) }
	skewed := func(n int) string { return fmt.Sprintf("toInteger(%s ^ 3 * %d)", unit(), n) }
	link := func(from string, n int, degree, rel, to, target string) string {
		return fmt.Sprintf("UNWIND range(0, %d) AS i UNWIND range(1, %s) AS k WITH i, k, %s AS j WHERE j >= 0 "+
			"MATCH (a:%s {id: i}), (b:%s {id: j}) CREATE (a)-[:%s]->(b)", n-1, degree, target, from, to, rel)
	}
	nodes := func(n int, node string) string { return fmt.Sprintf("UNWIND range(0, %d) AS i CREATE %s", n-1, node) }
	return []string{
		"CREATE CONSTRAINT FOR (n:Person) REQUIRE n.id IS UNIQUE", "CREATE CONSTRAINT FOR (n:Post) REQUIRE n.id IS UNIQUE",
		"CREATE CONSTRAINT FOR (n:Tag) REQUIRE n.id IS UNIQUE", "CREATE CONSTRAINT FOR (n:City) REQUIRE n.id IS UNIQUE",
		"CREATE INDEX FOR (n:Person) ON (n.rank)", "CREATE INDEX FOR (n:Person) ON (n.name)",
		"CREATE INDEX FOR (n:Post) ON (n.rank)", "CREATE INDEX FOR (n:Post) ON (n.kind)",
		"CREATE INDEX FOR (n:Tag) ON (n.name)", "CREATE INDEX FOR ()-[r:LIKES]-() ON (r.w)",
		"CALL db.awaitIndexes(120)",
		nodes(people, "(:Person {id: i, rank: i * 37 % 2000, kind: i % 7, name: 'n' + i})"),
		nodes(posts, "(:Post {id: i, rank: i * 37 % 8000, kind: i % 7, name: 'n' + i})"),
		nodes(tags, "(:Tag {id: i, rank: i * 37 % 200, kind: i % 7, name: 'n' + i})"),
		nodes(cities, "(:City {id: i, rank: i * 37 % 20, kind: i % 7, name: 'n' + i})"),
		link("Person", people, "1 + i % 4", "KNOWS {w: (i + k) % 100}", "Person", skewed(people)),
		link("Person", people, "2", "KNOWS {w: (i * k) % 100}", "Person", fmt.Sprintf("(i + k) %% %d", people)),
		link("Person", people, "1", "LIVES_IN {w: i % 100}", "City", skewed(cities)),
		link("Person", people, "i % 12", "LIKES {w: (i * 13 + k) % 1000}", "Post", skewed(posts)),
		link("Post", posts, "1", "BY {w: i % 100}", "Person", skewed(people)),
		link("Post", posts, "1 + i % 2", "TAGGED {w: i % 100}", "Tag", skewed(tags)),
		link("Post", posts, "i % 3 % 2", "REPLY_TO {w: i % 100}", "Post", "i - 1 - "+uniform(50)),
		link("Tag", tags, "1", "PARENT {w: i % 100}", "Tag", "(i + 2) / 3 - 1"),
		"CREATE (f:Feed) WITH f MATCH (p:Post) CREATE (f)-[:HAS]->(p)",
		"CALL db.awaitIndexes(120)",
	}
}

var sizes = map[string]int{"Person": people, "Post": posts, "Tag": tags, "City": cities}

// relation is a relationship type with the labels of its ends.
type relation struct{ from, name, to string }

var relations = []relation{
	{"Person", "KNOWS", "Person"}, {"Person", "LIVES_IN", "City"}, {"Person", "LIKES", "Post"}, {"Post", "BY", "Person"},
	{"Post", "TAGGED", "Tag"}, {"Post", "REPLY_TO", "Post"}, {"Tag", "PARENT", "Tag"},
}
