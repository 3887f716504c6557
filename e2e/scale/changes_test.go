package scale

import (
	"bufio"
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

// A replica of 512 MiB captures transactions of a million changes, and graticule cdc reads them from it.
func TestMillionChangesOnASmallReplica(t *testing.T) {
	const million = 1_000_000
	leader := newServer(t, 0, enableServers)
	leader.start()
	leader.await("neo4j", "RETURN 1", "1")
	s := newServer(t, 512, enableServers, "initial.server.mode_constraint=SECONDARY", "dbms.cluster.endpoints="+leader.cluster)
	s.mode = neo4j.AccessModeRead
	s.start()
	leader.await("system", "ALTER DATABASE neo4j SET TOPOLOGY 1 PRIMARY 1 SECONDARY", "")
	leader.await("system", "SHOW DATABASE neo4j YIELD currentStatus", "online\nonline")
	leader.await("system", "ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'", "")
	for _, step := range [][2]string{
		{"c", "UNWIND range(1, $x) AS i CREATE (:Item {i: i, name: 'item ' + i})"},
		{"u", "MATCH (n:Item) SET n.i = n.i + $x"},
		{"d", "MATCH (n:Item) DELETE n"},
	} {
		from := leader.run("neo4j", "CALL db.cdc.current()", nil)
		leader.write("neo4j", step[1], million)
		s.await("neo4j", "CALL db.cdc.current()", leader.run("neo4j", "CALL db.cdc.current()", nil))

		began, events := time.Now(), 0
		cmd := s.command(newCgroup(t, 128), "cdc", "-a", "bolt://"+s.bolt, "-p", password, "--once", "--from", from)
		out, err := cmd.StdoutPipe()
		check(t, err)
		check(t, cmd.Start())
		operation, wrong := fmt.Appendf(nil, `"operation":%q`, step[0]), 0
		for lines := bufio.NewScanner(out); lines.Scan(); events++ {
			if !bytes.Contains(lines.Bytes(), fmt.Appendf(nil, `"seq":%d,`, events)) || !bytes.Contains(lines.Bytes(), operation) {
				wrong++
			}
		}
		check(t, cmd.Wait())
		if t.Logf("%s: %d events in %v", step[0], events, time.Since(began)); events != million || wrong > 0 {
			t.Errorf("%d events, %d of them out of place", events, wrong)
		}
	}
	t.Logf("peak %d MiB", s.killAndPeakMiB())
}

// BenchmarkChangesThroughTheCommand has graticule cdc print one large transaction.
func BenchmarkChangesThroughTheCommand(b *testing.B) {
	const events = 100_000
	s := newServer(b, 0)
	s.start()
	s.await("system", "ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'", "")
	s.write("neo4j", "UNWIND range(1, $x) AS i CREATE (:Item {i: i, name: 'item ' + i})", events)
	for b.Loop() {
		check(b, s.command("", "cdc", "-a", "bolt://"+s.bolt, "-p", password, "--once", "--from", "earliest").Run())
	}
	b.ReportMetric(float64(events*b.N)/b.Elapsed().Seconds(), "events/s")
}
