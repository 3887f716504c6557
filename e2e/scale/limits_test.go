package scale

import (
	"fmt"
	"syscall"
	"testing"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

const enableServers = "initial.dbms.automatically_enable_free_servers=true"

// writeText creates nodes with mib of text in transactions of batchMiB, and returns what totalText must answer.
func writeText(s *server, database string, mib, batchMiB int) string {
	texts := make([]string, batchMiB<<20/textSize)
	nodes := 0
	for ; nodes*textSize < mib<<20; nodes += len(texts) {
		for i := range texts {
			texts[i] = textOf(nodes + i)
		}
		s.write(database, "UNWIND $x AS text CREATE (:Item {text: text})", texts)
	}
	return fmt.Sprint(nodes * textSize)
}

const totalText = "MATCH (n:Item) RETURN sum(size(n.text))"

func TestSmallServerTakesMuchText(t *testing.T) {
	s := newServer(t, 400)
	s.start()
	s.await("neo4j", "RETURN 1", "1")
	want := writeText(s, "neo4j", 1000, 4)
	t.Logf("peak %d MiB", peakBytes(s.stop(syscall.SIGKILL))>>20)
	s.start()
	s.await("neo4j", totalText, want)
}

func TestSettingsBoundTheProcess(t *testing.T) {
	s := newServer(t, 0, "server.memory.heap.max_size=256m", "server.memory.pagecache.size=128m")
	s.start()
	s.await("neo4j", "RETURN 1", "1")
	s.await("neo4j", totalText, writeText(s, "neo4j", 1000, 4))
	peak := peakBytes(s.stop(syscall.SIGKILL)) >> 20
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
	want := writeText(leader, "big", 512, 16)
	leader.write("big", "MATCH (n:Item) SET n.updated = true", nil) // a small commit that rewrites more than they hold
	replicas[0].start()
	for _, s := range replicas {
		s.await("big", "MATCH (n:Item {updated: true}) RETURN sum(size(n.text))", want)
	}
	for _, s := range replicas {
		t.Logf("peak %d MiB", peakBytes(s.stop(syscall.SIGKILL))>>20)
	}
}
