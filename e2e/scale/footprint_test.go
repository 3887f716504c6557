package scale

import (
	"flag"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

var relationships = flag.Int("relationships", 1_000_000, "size of the graph of BenchmarkFootprint")

// BenchmarkFootprint loads a graph through Cypher: ten relationships per node with one property each, three
// properties per node, one index.
func BenchmarkFootprint(b *testing.B) {
	const db, batch = "neo4j", 2000
	nodes := *relationships / degree
	s := newServer(b, nil)
	inBatches := func(statement string) {
		for from := 0; from < nodes; from += batch {
			s.run(db, "UNWIND range($x[0], $x[1] - 1) AS i "+statement, []int{from, min(from+batch, nodes), nodes})
		}
	}
	timed := func(name string, step func()) {
		began := time.Now()
		_, before := s.usage()
		step()
		_, after := s.usage()
		b.ReportMetric(time.Since(began).Seconds(), name+"-s")
		b.ReportMetric((after - before).Seconds(), name+"-cpu-s")
	}
	firstAnswer := func() { s.await(db, "MATCH (:Item {id: 7})-[r:LINK]->() RETURN count(r)", "10") }

	s.start()
	s.await(db, "CREATE INDEX IF NOT EXISTS FOR (n:Item) ON (n.id)", "")
	timed("load", func() {
		inBatches("CREATE (:Item {id: i, name: 'item ' + i, age: i % 90})")
		inBatches(`MATCH (a:Item {id: i}) UNWIND range(1, 10) AS k
			MATCH (b:Item {id: (i * 7919 + k * 104729) % $x[2]}) CREATE (a)-[:LINK {weight: i + k}]->(b)`)
	})
	b.ReportMetric(float64(peakBytes(s.stop(syscall.SIGKILL)))/float64(*relationships), "peak-B/rel")
	s.start()
	timed("recovery", firstAnswer)
	s.stop(syscall.SIGTERM)
	s.start()
	timed("restart", firstAnswer)

	s.run(db, "MATCH (a:Item) WHERE a.id >= 0 CALL (a) { MATCH (a)-[r]-() RETURN sum(r.weight) AS w } RETURN sum(w), max(a.name)", nil)
	resident, _ := s.usage()
	b.ReportMetric(float64(resident)/float64(*relationships), "cached-B/rel")
	files, err := filepath.Glob(filepath.Join(s.dir, "data", "databases", "*", "store", "pages.data"))
	check(b, err)
	for _, name := range files {
		info, err := os.Stat(name)
		check(b, err)
		b.ReportMetric(float64(info.Size())/float64(*relationships), "page-file-B/rel")
	}
	b.ReportMetric(s.metric("graticule_page_cache_bytes")/float64(*relationships), "pages-B/rel")

	s.run(db, "CREATE (:Hub)", nil)
	inBatches("MATCH (h:Hub), (a:Item {id: i}) CREATE (h)-[:HAS]->(a)")
	timed("hub-delete", func() { s.run(db, "MATCH (h:Hub) DETACH DELETE h", nil) })
}
