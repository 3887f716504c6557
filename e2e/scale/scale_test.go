package scale

import (
	"bufio"
	"encoding/base64"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

var (
	dataMiB   = flag.Int("data-mib", 4096, "size of the text properties")
	memoryMiB = flag.Int64("memory-mib", 0, "memory limit of each process, set by a cgroup; 0 is none")
	cacheSize = flag.String("cache", "0", "server.memory.pagecache.size")
)

const (
	degree   = 10
	textSize = 4096
)

// textOf returns the text of a node, which the store cannot compress.
func textOf(id int) string {
	var b [textSize * 3 / 4]byte
	_, _ = rand.NewChaCha8([32]byte{byte(id), byte(id >> 8), byte(id >> 16), byte(id >> 24)}).Read(b[:]) // never fails
	return base64.StdEncoding.EncodeToString(b[:])
}

func neighbour(id, k, nodes int) int { return (id*7919 + k*104729) % nodes }

func writeCSV(t testing.TB, name, header string, rows int, row func(i int) string) {
	f, err := os.Create(name)
	check(t, err)
	w := bufio.NewWriterSize(f, 1<<20)
	_, err = fmt.Fprintln(w, header)
	for i := 0; i < rows && err == nil; i++ {
		_, err = fmt.Fprintln(w, row(i))
	}
	check(t, errors.Join(err, w.Flush(), f.Close()))
}

func onlyBackup(t testing.TB, dir string) string {
	names, err := filepath.Glob(filepath.Join(dir, "*.backup"))
	if err != nil || len(names) != 1 {
		t.Fatalf("backups: %v, %v", names, err)
	}
	return names[0]
}

// verify checks a full scan, and point reads and two-hop queries of random nodes.
func verify(t *testing.T, s *server, nodes, updated int) {
	expect := func(text string, x any, want string) {
		if got := s.run("big", text, x); got != want {
			t.Fatalf("%s with %v: got %.80q, want %.80q", text, x, got, want)
		}
	}
	expect("MATCH (n:Item) RETURN sum(size(n.text)), count(n.updated)", nil, fmt.Sprint(nodes*textSize, updated))
	expect("MATCH ()-[r:LINK]->() RETURN sum(r.weight)", nil, fmt.Sprint(nodes*degree*(degree-1)/2))
	rng := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		id, sum := rng.IntN(nodes), 0
		expect("MATCH (n:Item {id: $x}) RETURN n.text", id, textOf(id))
		for k := range degree * degree {
			sum += neighbour(neighbour(id, k/degree, nodes), k%degree, nodes)
		}
		expect("MATCH (:Item {id: $x})-->(b) MATCH (b)-->(c) RETURN sum(c.id)", id, fmt.Sprint(sum))
	}
}

// A database is imported, indexed, queried, updated, killed, backed up and copied to a new secondary. Every process
// has a cgroup of -memory-mib, and finds its limit as it would in a container.
func TestLargerThanMemory(t *testing.T) {
	nodes, files := *dataMiB<<20/textSize, t.TempDir()
	cache := "server.memory.pagecache.size=" + *cacheSize
	primary := newServer(t, *memoryMiB, cache, enableServers, "server.directories.import="+files)
	began := time.Now()
	report := func(what string, p *os.ProcessState) {
		t.Logf("%4.0f s: %s: peak %d MiB, %.0f s of CPU", time.Since(began).Seconds(), what, peakBytes(p)>>20,
			(p.UserTime() + p.SystemTime()).Seconds())
	}

	items, links := writeTextGraph(t, files, nodes)
	report("import", primary.tool("import", "big", "--to-path", files, "--nodes=Item="+items, "--relationships=LINK="+links))
	check(t, errors.Join(os.Remove(items), os.Remove(links)))

	primary.start()
	primary.await("neo4j", "RETURN 1", "1")
	primary.run("system", "CREATE DATABASE big OPTIONS {seedURI: $x}", "file://"+onlyBackup(t, files))
	primary.await("big", "MATCH (n) RETURN count(n)", fmt.Sprint(nodes))
	check(t, os.Remove(onlyBackup(t, files)))
	primary.run("big", "CREATE INDEX FOR (n:Item) ON (n.id)", nil)
	primary.run("big", "CALL db.awaitIndexes(1800)", nil)
	verify(t, primary, nodes, 0)
	primary.run("big", "MATCH (n:Item) WHERE n.id % 16 = 0 CALL (n) { SET n.updated = true } IN TRANSACTIONS OF 10000 ROWS", nil)
	report("restore, index, query and update", primary.stop(syscall.SIGKILL))

	primary.start()
	primary.await("big", "MATCH (n:Item {id: 16}) RETURN n.updated", "true")
	_, cpu := primary.usage()
	t.Logf("%4.0f s: first answer after the kill, %v of CPU", time.Since(began).Seconds(), cpu)
	verify(t, primary, nodes, nodes/16)
	report("backup", primary.tool("backup", "--from", primary.http, "-u", "neo4j", "-p", password, "--to-path", files, "big"))
	report("backup check", primary.tool("backup", "check", onlyBackup(t, files)))
	check(t, os.Remove(onlyBackup(t, files)))

	secondary := newServer(t, *memoryMiB, cache, enableServers,
		"initial.server.mode_constraint=SECONDARY", "dbms.cluster.endpoints="+primary.cluster)
	secondary.mode = neo4j.AccessModeRead
	secondary.start()
	primary.await("system", "ALTER DATABASE big SET TOPOLOGY 1 PRIMARY 1 SECONDARY", "")
	primary.await("system", "SHOW DATABASE big YIELD currentStatus", "online\nonline")
	verify(t, secondary, nodes, nodes/16)
	report("secondary", secondary.stop(syscall.SIGTERM))
	report("recover, query, back up and copy", primary.stop(syscall.SIGTERM))
}

func writeTextGraph(t testing.TB, dir string, nodes int) (items, links string) {
	items, links = filepath.Join(dir, "items.csv"), filepath.Join(dir, "links.csv")
	writeCSV(t, items, ":ID,id:long,text", nodes, func(i int) string { return fmt.Sprintf("%d,%d,%s", i, i, textOf(i)) })
	writeCSV(t, links, ":START_ID,:END_ID,weight:long", nodes*degree, func(i int) string {
		return fmt.Sprintf("%d,%d,%d", i/degree, neighbour(i/degree, i%degree, nodes), i%degree)
	})
	return items, links
}
