package scale

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

var (
	relationships = flag.Int("relationships", 1_000_000, "size of the graph of BenchmarkFootprint")
	imported      = flag.Bool("import", false, "load it with graticule import instead of Cypher")
)

// importGraph returns the URI of a seed.
func importGraph(b *testing.B, s *server, dir string, nodes int) string {
	items, links := filepath.Join(dir, "items.csv"), filepath.Join(dir, "links.csv")
	writeCSV(b, items, ":ID,id:long,name,age:long", nodes, func(i int) string {
		return fmt.Sprintf("%d,%d,item %d,%d", i, i, i, i%90)
	})
	writeCSV(b, links, ":START_ID,:END_ID,weight:long", nodes*degree, func(row int) string {
		i, k := row/degree, 1+row%degree
		return fmt.Sprintf("%d,%d,%d", i, neighbour(i, k, nodes), i+k)
	})
	p := s.tool("import", "big", "--to-path", dir, "--nodes=Item="+items, "--relationships=LINK="+links)
	b.ReportMetric(float64(peakBytes(p)>>20), "import-peak-MiB")
	b.ReportMetric((p.UserTime() + p.SystemTime()).Seconds(), "import-cpu-s")
	check(b, errors.Join(os.Remove(items), os.Remove(links)))
	return "file://" + onlyBackup(b, dir)
}

// BenchmarkFootprint loads a graph with ten relationships per node with one property each, three
// properties per node, one index.
func BenchmarkFootprint(b *testing.B) {
	const db, batch, hubMax = "big", 2000, 1_000_000
	nodes := *relationships / degree
	dir := b.TempDir()
	s := newServer(b, *memoryMiB, "server.directories.import="+dir)
	inBatches := func(count int, statement string) {
		for from := 0; from < count; from += batch {
			s.run(db, "UNWIND range($x[0], $x[1] - 1) AS i "+statement, []int{from, min(from+batch, count), nodes})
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
	s.await("neo4j", "RETURN 1", "1")
	timed("load", func() {
		if *imported {
			s.run("system", "CREATE DATABASE big OPTIONS {seedURI: $x}", importGraph(b, s, dir, nodes))
		} else {
			s.run("system", "CREATE DATABASE big", nil)
		}
		s.await(db, "CREATE INDEX IF NOT EXISTS FOR (n:Item) ON (n.id)", "")
		if s.run(db, "CALL db.awaitIndexes(1800)", nil); *imported {
			return
		}
		inBatches(nodes, "CREATE (:Item {id: i, name: 'item ' + i, age: i % 90})")
		inBatches(nodes, `MATCH (a:Item {id: i}) UNWIND range(1, 10) AS k
			MATCH (b:Item {id: (i * 7919 + k * 104729) % $x[2]}) CREATE (a)-[:LINK {weight: i + k}]->(b)`)
	})
	b.ReportMetric(float64(peakBytes(s.stop(syscall.SIGKILL)))/float64(*relationships), "peak-B/rel")
	s.start()
	timed("recovery", firstAnswer)
	s.stop(syscall.SIGTERM)
	s.start()
	timed("restart", firstAnswer)

	timed("scan", func() {
		s.run(db, "MATCH (a:Item) WHERE a.id >= 0 RETURN max(a.name), sum(COUNT { (a)<--() })", nil)
		sum := s.run(db, "MATCH (a:Item) CALL (a) { MATCH (a)-[r]->() RETURN sum(r.weight) AS w } RETURN sum(w)", nil)
		if want := degree * nodes * (nodes + degree) / 2; sum != fmt.Sprint(want) {
			b.Fatalf("the weights add up to %s, not %d", sum, want)
		}
	})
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

	for _, size := range []int{min(nodes, hubMax) / 4, min(nodes, hubMax)} {
		s.run(db, "CREATE (:Hub)", nil)
		inBatches(size, "MATCH (h:Hub), (a:Item {id: i}) CREATE (h)-[:HAS]->(a)")
		timed(fmt.Sprint("hub-delete-", size), func() { s.run(db, "MATCH (h:Hub) DETACH DELETE h", nil) })
	}
	b.ReportMetric(float64(peakBytes(s.stop(syscall.SIGKILL))>>20), "last-peak-MiB")
}
