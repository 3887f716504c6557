package guard

import (
	"slices"
	"testing"
	"time"
)

// BenchmarkOneRule reports how much longer reads take under one rule, which hides a tenth of the nodes, than without.
// "changing" commits a write before each read, so that no verdict is known; "still" does not.
func BenchmarkOneRule(b *testing.B) {
	d := open(b, "CREATE INDEX FOR (n:Doc) ON (n.i)", "CREATE FULLTEXT INDEX texts FOR (n:Doc) ON EACH [n.text]",
		`UNWIND range(0, 99999) AS i CREATE (:Doc {i: i, score: i % 97, text: 'w' + i % 500,
			region: CASE i % 10 WHEN 9 THEN 'us' ELSE 'eu' END})`,
		`MATCH (a:Doc) UNWIND range(1, 4) AS k MATCH (b:Doc {i: (a.i * 31 + k * 7919) % 100000}) CREATE (a)-[:CITES]->(b)`,
		"CREATE (:Clock {n: 0})", "CALL db.awaitIndexes()")
	all := granted(b, "GRANT MATCH {*} ON GRAPH *")
	eu := granted(b, "GRANT MATCH {*} ON GRAPH * FOR (n:Doc) WHERE n.region = 'eu'", "GRANT MATCH {*} ON GRAPH * RELATIONSHIPS *")
	for _, read := range [][2]string{
		{"lookup", "MATCH (n:Doc {i: 4242}) RETURN n"},
		{"top", "MATCH (n:Doc) WHERE n.i > 500 RETURN n.i ORDER BY n.i LIMIT 10"},
		{"hops", "MATCH (:Doc {i: 4242})-[:CITES*1..4]->(m) RETURN sum(m.score)"},
		{"filter", "MATCH (n:Doc) WHERE n.text = 'w7' RETURN count(*)"},
		{"sum", "MATCH (n:Doc) RETURN sum(n.score)"},
		{"join", "MATCH (a:Doc)-[:CITES]->(b) WHERE a.score < b.score RETURN count(*)"},
		{"fulltext", "CALL db.index.fulltext.queryNodes('texts', 'w7') YIELD node RETURN sum(node.score)"},
		{"count", "MATCH (n:Doc) RETURN count(n)"},
		{"degrees", "MATCH (n:Doc) RETURN max(COUNT { (n)-->() })"},
	} {
		for _, graph := range []string{"still", "changing"} {
			b.Run(read[0]+"/"+graph, func(b *testing.B) {
				var times [2][]time.Duration
				for b.Loop() {
					for i, as := range []*Rights{all, eu} {
						if graph == "changing" {
							if _, err := run(d, nil, "MATCH (c:Clock) SET c.n = c.n + 1"); err != nil {
								b.Fatal(err)
							}
						}
						start := time.Now()
						if _, err := run(d, as, read[1]); err != nil {
							b.Fatal(err)
						}
						times[i] = append(times[i], time.Since(start))
					}
				}
				fastest := func(all []time.Duration) float64 { return float64(slices.Min(all)) / float64(time.Microsecond) }
				b.ReportMetric(0, "ns/op")
				b.ReportMetric(fastest(times[0]), "µs-without")
				b.ReportMetric(fastest(times[1])/fastest(times[0]), "ratio")
			})
		}
	}
}
