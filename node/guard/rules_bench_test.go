package guard

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// BenchmarkOneRule reports how much longer reads take under one rule, which hides a tenth of the nodes, than without.
// "first" is a user's first read, "still" a later one, and "changing" one after a commit that has hidden a node and
// revealed another. "writable" is "changing" in a transaction that may write. "no-rule" compares a user who may read
// everything with the bare store.
func BenchmarkOneRule(b *testing.B) {
	d := open(b, "CREATE INDEX FOR (n:Doc) ON (n.i)", "CREATE FULLTEXT INDEX texts FOR (n:Doc) ON EACH [n.text]",
		`UNWIND range(0, 99999) AS i CREATE (:Doc {i: i, score: i % 97, text: 'w' + i % 500,
			region: CASE i % 10 WHEN 9 THEN 'us' ELSE 'eu' END})`,
		`MATCH (a:Doc) UNWIND range(1, 4) AS k MATCH (b:Doc {i: (a.i * 31 + k * 7919) % 100000}) CREATE (a)-[:CITES]->(b)`,
		"CALL db.awaitIndexes()")
	all := granted(b, "GRANT MATCH {*} ON GRAPH *")
	rule := []string{"GRANT MATCH {*} ON GRAPH * FOR (n:Doc) WHERE n.region = 'eu'", "GRANT MATCH {*} ON GRAPH * RELATIONSHIPS *"}
	const swap = "MATCH (n:Doc) WHERE n.i IN [%d8, %[1]d9] SET n.region = CASE n.region WHEN 'eu' THEN 'us' ELSE 'eu' END"
	r := rand.New(rand.NewPCG(1, 1))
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
		for _, mode := range []string{"first", "still", "changing", "writable", "no-rule"} {
			b.Run(read[0]+"/"+mode, func(b *testing.B) {
				var times [2][]time.Duration
				pair := [2]*Rights{all, granted(b, rule...)}
				if mode == "no-rule" {
					pair = [2]*Rights{nil, all}
				}
				for b.Loop() {
					if mode == "first" {
						pair[1] = granted(b, rule...)
					}
					for i, as := range pair {
						if mode == "changing" || mode == "writable" {
							if _, err := run(d, nil, fmt.Sprintf(swap, 1+r.IntN(9999))); err != nil {
								b.Fatal(err)
							}
						}
						start, tx := time.Now(), begin(b, d, mode == "writable")
						runIn(b, d, tx, as, read[1])
						tx.Close()
						times[i] = append(times[i], time.Since(start))
					}
				}
				median := func(all []time.Duration) float64 {
					slices.Sort(all)
					return float64(all[len(all)/2]) / float64(time.Microsecond)
				}
				b.ReportMetric(0, "ns/op")
				b.ReportMetric(median(times[0]), "µs-without")
				b.ReportMetric(median(times[1])/median(times[0]), "ratio")
			})
		}
	}
}
