package node_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/internal/testing/freeport"
	"graticule/node"
)

func copyOfFolder(t *testing.T, dir string) string {
	t.Helper()
	to := t.TempDir()
	if err := os.CopyFS(to, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	return to
}

// answersYes asks one of the load balancer's questions about the default database.
func answersYes(t *testing.T, m *member, question string) bool {
	t.Helper()
	url := "http://" + m.cfg.HTTP.Listen + "/db/neo4j/cluster/" + question
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	r, err := http.DefaultClient.Do(req)
	if err != nil {
		return false
	}
	_ = r.Body.Close()
	return r.StatusCode == http.StatusOK
}

func TestWritesThroughARestoredServerAreKept(t *testing.T) {
	if simulated(t, TestWritesThroughARestoredServerAreKept) {
		return
	}
	c := startCluster(t, "eu", "us", "ap")
	m := c.members[2]
	m.stop()
	older := copyOfFolder(t, m.cfg.DataDir)
	if err := os.Remove(filepath.Join(older, "starts")); err != nil {
		t.Fatal(err)
	}
	for round, dir := range []string{copyOfFolder(t, older), older} {
		m.stop()
		m.cfg.DataDir = dir
		c.start(m)
		c.awaitReady(m)
		d := c.driver("bolt", m)
		for range 10 {
			c.run(d, "CREATE (:N)", nil)
		}
		if got, want := c.value(c.driver("neo4j", c.members[0]), "MATCH (n:N) SET n.seen = true RETURN count(n)"),
			int64(10*(round+1)); got != want {
			t.Fatalf("%v nodes of %d acknowledged", got, want)
		}
	}
}

func TestARestoredServerSaysWhyItElectsNoLeader(t *testing.T) {
	if simulated(t, TestARestoredServerSaysWhyItElectsNoLeader) {
		return
	}
	c := startCluster(t, "eu", "us", "ap")
	eventually(t, time.Minute, "the first server remembers the others", func() bool {
		text, _ := os.ReadFile(filepath.Join(c.members[0].cfg.DataDir, "generation"))
		_, peers, _ := strings.Cut(string(text), `"peers":`)
		return strings.Count(peers, `":`) == 2
	})
	c.stop()
	c.start(c.members[0])
	c.awaitReady(c.members[0])
	if err := os.Remove(filepath.Join(c.members[1].cfg.DataDir, "generation")); err != nil { // as in an older folder
		t.Fatal(err)
	}
	d := c.driver("bolt", c.members[0])
	c.start(c.members[1])
	eventually(t, time.Minute, "the status names the cause", func() bool {
		rows := c.run(d, "SHOW DATABASE neo4j YIELD statusMessage", nil, neo4j.ExecuteQueryWithDatabase("system"))
		return strings.Count(fmt.Sprint(rows), "older copy of its data folder") == 1
	})
}

func TestARestoredServerDoesNotElectAFormerPrimary(t *testing.T) {
	if simulated(t, TestARestoredServerDoesNotElectAFormerPrimary) {
		return
	}
	s := startSite(t, nil, "ap", "eu", "us")
	former, restored := s.members[1], s.members[2]
	const online = "SHOW DATABASE orders YIELD currentStatus WHERE currentStatus = 'online' RETURN count(*)"
	s.do("system", "CREATE DATABASE orders TOPOLOGY 2 PRIMARIES OPTIONS {allowedRegions: ['eu', 'us']} WAIT")
	s.do("orders", "CREATE ()")
	restored.stop()
	older := copyOfFolder(t, restored.cfg.DataDir)
	s.start(restored)
	s.awaitReady(restored)
	s.do("orders", "CREATE ()")
	s.do("system", "ALTER DATABASE orders REMOVE OPTION allowedRegions")
	s.do("system", "ALTER DATABASE orders SET TOPOLOGY 3 PRIMARIES WAIT")
	s.awaits("system", online, "[3]")
	time.Sleep(10 * time.Second) // simulated; the others learn how far its folder has got
	former.stop()
	time.Sleep(10 * time.Second)
	s.do("system", "ALTER DATABASE orders SET TOPOLOGY 2 PRIMARIES")
	time.Sleep(10 * time.Second)
	s.do("orders", "CREATE ()") // the former primary and the older folder lack this, and were a quorum once
	restored.stop()
	restored.cfg.DataDir = older
	s.start(restored)
	s.start(former)
	time.Sleep(30 * time.Second)
	status := s.do("system", "SHOW DATABASE orders YIELD writer, currentStatus, statusMessage")
	if strings.Contains(status, "[true") || !strings.Contains(status, "older copy of its data folder") {
		t.Fatalf("the replicas are %s", status)
	}
	s.do("system", "CALL dbms.recreateDatabase('orders', {seedingServers: []})")
	s.awaits("orders", "MATCH (n) RETURN count(n)", "[3]")
}

func TestACloneIsAClusterOfItsOwn(t *testing.T) {
	if simulated(t, TestACloneIsAClusterOfItsOwn) {
		return
	}
	original := startCluster(t, "eu", "us")
	const info = "CALL dbms.info() YIELD id RETURN id"
	id := original.value(original.driver("neo4j", original.members[0]), info)
	original.stop()

	clone := &cluster{t: t}
	seeds := []string{original.members[0].cfg.Cluster.Listen} // by mistake
	for _, m := range original.members {
		cfg := m.cfg
		cfg.DataDir, cfg.CloneName = copyOfFolder(t, cfg.DataDir), "staging"
		cfg.Bolt = node.Address{Listen: freeport.Address(t, "tcp")}
		cfg.HTTP = node.Address{Listen: freeport.Address(t, "tcp")}
		cfg.Cluster = node.Address{Listen: freeport.Address(t, "udp")}
		seeds, clone.members = append(seeds, cfg.Cluster.Listen), append(clone.members, &member{cfg: cfg})
	}
	original.restart()
	for _, m := range clone.members {
		m.cfg.Seeds = seeds
		clone.start(m)
	}
	t.Cleanup(clone.stop)
	for _, m := range clone.members {
		clone.awaitReady(m)
	}
	for _, m := range clone.members {
		d := clone.driver("bolt", m)
		eventually(t, time.Minute, "the clone has a new id", func() bool { return clone.value(d, info) != id })
	}
	clone.restart()

	for i, c := range []*cluster{original, clone} {
		d := c.driver("neo4j", c.members[0])
		c.run(d, "CREATE (:N {of: $i})", map[string]any{"i": i})
		if got := fmt.Sprint(c.run(d, "MATCH (n:N) RETURN n.of", nil)); got != fmt.Sprintf("[[%d]]", i) {
			t.Errorf("cluster %d holds %s", i, got)
		}
		for _, row := range c.run(d, "SHOW SERVERS YIELD address", nil, neo4j.ExecuteQueryWithDatabase("system")) {
			if !slices.ContainsFunc(c.members, func(m *member) bool { return m.cfg.Bolt.Listen == row[0] }) {
				t.Errorf("cluster %d lists the server at %v", i, row[0])
			}
		}
	}
}

func TestAStalledPrimaryNeitherServesNorFeeds(t *testing.T) {
	if simulated(t, TestAStalledPrimaryNeitherServesNorFeeds) {
		return
	}
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.Routing.MaxLag = 2 * time.Second }, "eu", "us", "ap", "ap")
	stalled, secondary := c.members[2], c.members[3]
	stalled.stop()
	stalled.cfg.Disk.Low = 1 << 60
	c.start(stalled)
	c.awaitReady(stalled)
	secondary.stop() // so that it chooses the primary of its region again
	c.start(secondary)
	c.awaitReady(secondary)

	c.run(c.driver("bolt", c.members[0]), "CREATE (:N)", nil)
	eventually(t, time.Minute, "the primary is not available", func() bool { return !answersYes(t, stalled, "available") })
	d := c.driver("bolt", secondary)
	eventually(t, time.Minute, "the secondary has the write from another source", func() bool {
		return c.run(d, "MATCH (n:N) RETURN count(n)", nil, neo4j.ExecuteQueryWithReadersRouting())[0][0] == int64(1)
	})
	const readers = "CALL dbms.routing.getRoutingTable({region: 'ap'}, 'neo4j') YIELD servers " +
		"RETURN [s IN servers WHERE s.role = 'READ'][0].addresses"
	eventually(t, time.Minute, "only the secondary is read", func() bool {
		return fmt.Sprint(c.run(d, readers, nil, neo4j.ExecuteQueryWithDatabase("system"))[0][0]) ==
			"["+secondary.cfg.Bolt.Listen+"]"
	})
}
