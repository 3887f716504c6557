package scale

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

const enableServers = "initial.dbms.automatically_enable_free_servers=true"

// writeText creates nodes with mib of text in transactions of batchMiB, and returns what totalText must answer.
func writeText(s *server, database string, mib, batchMiB int) string {
	nodes := 0
	for ; nodes*textSize < mib<<20; nodes += batchMiB << 20 / textSize {
		s.write(database, createItems, textBatch(nodes, batchMiB))
	}
	return fmt.Sprint(nodes * textSize)
}

func textBatch(first, mib int) []string {
	texts := make([]string, mib<<20/textSize)
	for i := range texts {
		texts[i] = textOf(first + i)
	}
	return texts
}

const createItems = "UNWIND $x AS text CREATE (:Item {text: text})"

const totalText = "MATCH (n:Item) RETURN sum(size(n.text))"

func TestSmallServerTakesMuchText(t *testing.T) {
	s := newServer(t, 400)
	s.start()
	s.await("neo4j", "RETURN 1", "1")
	want := writeText(s, "neo4j", 1000, 4)
	t.Logf("peak %d MiB", s.killAndPeakMiB())
	s.start()
	s.await("neo4j", totalText, want)
}

func TestSettingsBoundTheProcess(t *testing.T) {
	s := newServer(t, 0, "server.memory.heap.max_size=256m", "server.memory.pagecache.size=128m")
	s.start()
	s.await("neo4j", "RETURN 1", "1")
	s.await("neo4j", totalText, writeText(s, "neo4j", 1000, 4))
	peak := s.killAndPeakMiB()
	if t.Logf("peak %d MiB", peak); peak > 512 { // the program's own file counts too
		t.Error("the process is much larger than its heap and page cache")
	}
}

// Replicas with little memory follow a leader without a limit, and catch up after having been away.
func TestReplicasSmallerThanTheirLeader(t *testing.T) {
	leader := newServer(t, 0, enableServers)
	leader.start()
	leader.await("neo4j", "RETURN 1", "1")
	leader.run("system", "CREATE DATABASE big TOPOLOGY 1 PRIMARY WAIT", nil)
	var replicas []*server
	for _, role := range []string{"PRIMARY", "PRIMARY", "SECONDARY"} {
		s := newServer(t, 400, enableServers, "initial.server.mode_constraint="+role,
			"dbms.cluster.endpoints="+leader.cluster)
		s.mode = neo4j.AccessModeRead
		s.start()
		replicas = append(replicas, s)
	}
	leader.await("system", "ALTER DATABASE big SET TOPOLOGY 3 PRIMARIES 1 SECONDARY", "")
	leader.await("system", "SHOW DATABASE big YIELD currentStatus", "online\nonline\nonline\nonline")
	replicas[0].stop(syscall.SIGKILL)
	want := writeText(leader, "big", 560, 56)
	leader.write("big", "MATCH (n:Item) SET n.updated = true", nil) // a small commit that rewrites more than they hold
	replicas[0].start()
	for _, s := range replicas {
		s.await("big", "MATCH (n:Item {updated: true}) RETURN sum(size(n.text))", want)
	}
	for _, s := range replicas {
		t.Logf("peak %d MiB", s.killAndPeakMiB())
	}
}

// Replicas with little memory follow values as large as an entry can be: as they are written, changed, and read again.
func TestSmallReplicasOfLargeValues(t *testing.T) {
	leader := newServer(t, 0, enableServers)
	leader.start()
	leader.await("neo4j", "RETURN 1", "1")
	var replicas []*server
	for _, role := range []string{"PRIMARY", "SECONDARY"} {
		s := newServer(t, 400, enableServers, "initial.server.mode_constraint="+role, "dbms.cluster.endpoints="+leader.cluster)
		s.mode = neo4j.AccessModeRead
		s.start()
		replicas = append(replicas, s)
	}
	leader.await("system", "ALTER DATABASE neo4j SET TOPOLOGY 1 PRIMARY 1 SECONDARY", "")
	leader.await("system", "SHOW DATABASE neo4j YIELD currentStatus", "online\nonline")
	const values, mib = 4, 56
	text := strings.Join(textBatch(0, mib), "")
	for i := range values {
		leader.write("neo4j", fmt.Sprintf("MERGE (n:Item {id: %d}) SET n.text = $x", i), text)
	}
	leader.write("neo4j", "MATCH (n:Item {id: 0}) SET n.updated = true", nil)
	leader.await("system", "ALTER DATABASE neo4j SET TOPOLOGY 2 PRIMARIES 1 SECONDARY", "") // which loads from the log
	const query = "MATCH (n:Item {updated: true}) RETURN size(n.text), COUNT { (:Item) }"
	for _, s := range slices.Backward(replicas) {
		s.await("neo4j", query, fmt.Sprint(len(text), values))
		t.Logf("peak %d MiB", s.killAndPeakMiB())
		pages, err := filepath.Glob(filepath.Join(s.dir, "data", "databases", "*", "store", "pages.*"))
		for _, file := range pages {
			err = errors.Join(err, os.Remove(file))
		}
		check(t, err)
		s.start()
		s.await("neo4j", query, fmt.Sprint(len(text), values))
		t.Logf("peak %d MiB while it rebuilt its pages", s.killAndPeakMiB())
		s.start()
	}
}

// A leader with little memory commits or refuses what a large server sends it, and stays up.
func TestLeaderSmallerThanItsWriters(t *testing.T) {
	leader := newServer(t, 400, enableServers)
	leader.start()
	leader.await("neo4j", "RETURN 1", "1")
	large := newServer(t, 0, enableServers, "initial.server.mode_constraint=SECONDARY",
		"dbms.cluster.endpoints="+leader.cluster)
	large.start()
	leader.await("system", "ALTER DATABASE neo4j SET TOPOLOGY 1 PRIMARY 1 SECONDARY", "")
	leader.await("system", "SHOW DATABASE neo4j YIELD currentStatus", "online\nonline")
	const batchMiB = 56
	writeText(large, "neo4j", 3*batchMiB, batchMiB)
	var batches atomic.Int64
	var writers sync.WaitGroup
	for _, s := range []*server{large, large, large, large, large, leader, leader} {
		writers.Go(func() {
			for range 3 {
				if _, err := s.query("neo4j", createItems, textBatch(0, batchMiB)); err == nil {
					batches.Add(1)
				} else if !strings.Contains(err.Error(), "MemoryPoolOutOfMemory") {
					t.Error(err)
				}
			}
		})
	}
	writers.Wait()
	if got, want := leader.run("neo4j", totalText, nil), fmt.Sprint((3+batches.Load())*batchMiB<<20); got != want {
		t.Errorf("%s bytes are stored, and %s were acknowledged", got, want)
	}
	t.Logf("%d concurrent commits; peak %d MiB", batches.Load(), leader.killAndPeakMiB())
}

// A replica with little memory follows large commits of several databases at once: of texts, and of many small nodes.
func TestSmallReplicaOfSeveralBusyDatabases(t *testing.T) {
	leader := newServer(t, 0, enableServers)
	leader.start()
	leader.await("neo4j", "RETURN 1", "1")
	small := newServer(t, 400, enableServers, "dbms.cluster.endpoints="+leader.cluster)
	databases := map[string]string{
		"one": "2 PRIMARIES", "two": "2 PRIMARIES", "three": "1 PRIMARY 1 SECONDARY", "four": "1 PRIMARY 1 SECONDARY",
	}
	for name := range databases {
		leader.run("system", "CREATE DATABASE $x TOPOLOGY 1 PRIMARY WAIT", name)
	}
	small.mode = neo4j.AccessModeRead
	small.start()
	for name, topology := range databases {
		leader.await("system", "ALTER DATABASE "+name+" SET TOPOLOGY "+topology, "")
		leader.await("system", "SHOW DATABASE "+name+" YIELD currentStatus", "online\nonline")
	}
	var writers sync.WaitGroup
	for name := range databases {
		writers.Go(func() {
			// An overloaded machine changes leaders, and the small server may then ask for smaller commits.
			queries := []string{createItems, createItems, createItems,
				"UNWIND range(1, 500000) AS i CREATE (:A {id: i})-[:LINK]->(:B {id: i})"}
			for failures := 0; len(queries) > 0; {
				if _, err := leader.query(name, queries[0], textBatch(0, max(56-8*failures, 1))); err == nil {
					queries = queries[1:]
				} else if t.Log(name, err); failures == 30 {
					t.Fail()
					return
				} else {
					failures++
				}
			}
		})
	}
	writers.Wait()
	for name := range databases {
		for _, query := range []string{totalText, "MATCH ()-->() RETURN count(*)"} {
			small.await(name, query, leader.run(name, query, nil))
		}
	}
	t.Logf("peak %d MiB", small.killAndPeakMiB())
}
