package node_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
	"graticule/routing"
	"graticule/status"
)

func TestPinnedSessionsRunOnSecondaries(t *testing.T) {
	if simulated(t, TestPinnedSessionsRunOnSecondaries) {
		return
	}
	c := startCluster(t, "north")
	primary, plain, tagged := c.members[0], c.addServer("plain"), c.addServer("tagged", "analytics")
	admin := c.driver("bolt", primary)
	c.run(admin, "ALTER DATABASE neo4j SET TOPOLOGY 1 PRIMARY 2 SECONDARIES WAIT", nil)
	c.awaitReady(plain)
	c.awaitReady(tagged)
	c.userWith(admin, "bi", "GRANT ALL ON GRAPH *", "GRANT NAME MANAGEMENT ON DATABASE *")
	c.run(admin, "CREATE (:Counter {n: 0})", nil)
	bi, byPolicy := c.as("bolt", primary, "bi", testPassword), c.routingDriver(primary, "policy=analytics")
	read, write := neo4j.SessionConfig{AccessMode: neo4j.AccessModeRead}, neo4j.SessionConfig{}

	c.run(admin, "CALL dbms.routing.pinUser('bi')", nil)
	eventually(t, time.Minute, "gossip reports both secondaries current", func() bool {
		return c.value(admin, "CALL dbms.routing.getRoutingTable({}) YIELD ttl RETURN ttl") == int64(300)
	})
	wantPrinted(t, "pinned user", c.executor(t, bi, write, "RETURN 1"), "tagged")
	c.run(admin, "CALL dbms.routing.unpinUser('bi')", nil)
	wantPrinted(t, "unpinned user", c.executor(t, bi, write, "RETURN 1"), primary.cfg.Name)
	c.run(admin, "CALL dbms.routing.pinRole('bi_role')", nil)
	c.run(admin, "RENAME ROLE bi_role TO reports", nil)
	c.run(admin, "GRANT SHOW INDEX ON DATABASE * TO reports", nil)
	wantPrinted(t, "pins", c.run(admin, "CALL dbms.routing.listPins()", nil), "[[ROLE reports]]")
	wantPrinted(t, "own unpin", c.code(bi, write, "CALL dbms.routing.unpinRole('reports')"), status.Forbidden)
	wantPrinted(t, "unknown user", c.code(admin, write, "CALL dbms.routing.pinUser('nobody')"), status.ArgumentError)
	wantPrinted(t, "impersonated", c.executor(t, admin, neo4j.SessionConfig{ImpersonatedUser: "bi"}, "RETURN 1"), "tagged")
	wantPrinted(t, "ordinary read", c.executor(t, c.driver("neo4j", primary), read, "RETURN 1"), "plain")

	for _, d := range []neo4j.DriverWithContext{bi, byPolicy} {
		wantPrinted(t, "read mode", c.executor(t, d, read, "RETURN 1"), "tagged")
		wantPrinted(t, "update", c.executor(t, d, write, "CREATE (:Report)"), "tagged")
		for range 20 { // without bookmarks
			want := c.value(admin, "MATCH (c:Counter) SET c.n = c.n + 1 RETURN c.n")
			wantPrinted(t, "strict read", c.value(d, "MATCH (c:Counter) RETURN c.n"), fmt.Sprint(want))
		}
	}

	const executed = `graticule_statement_seconds_count{database="neo4j"}`
	before := metric(t, primary, executed)
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			for range 5 {
				wantPrinted(t, "contended update", c.code(bi, write, "MATCH (c:Counter) SET c.n = c.n + 1"), "")
			}
		})
	}
	wg.Wait()
	wantPrinted(t, "counter", c.value(bi, "MATCH (c:Counter) RETURN c.n"), "80")
	wantPrinted(t, "statements on the primary", metric(t, primary, executed), before)

	c.run(admin, "CALL gds.graph.project('g', 'Report', '*')", nil)
	for query, want := range map[string]string{
		"CALL gds.degree.stream('g') YIELD nodeId RETURN count(*)": "[[2]] <nil>",
		"CALL gds.degree.stream('g') YIELD nodeId CREATE (:Leak)":  "[] " + status.ForbiddenDueToTxType,
	} {
		tx := c.begin(admin)
		if _, err := c.in(tx, "RETURN 1"); err != nil { // binds it to the primary
			t.Fatal(err)
		}
		rows, err := c.in(tx, query)
		wantPrinted(t, query, fmt.Sprint(rows, " ", codeOf(err)), want)
		_ = tx.Close(t.Context())
	}

	tagged.stop()
	wantPrinted(t, "without the tagged server", c.executor(t, bi, write, "RETURN 1"), "plain")
	plain.stop()
	for _, d := range []neo4j.DriverWithContext{bi, byPolicy} {
		eventually(t, time.Minute, "the session learns that no secondary is left", func() bool {
			_, _, err := c.autoCommit(d, "RETURN 1")
			if err == nil {
				t.Fatal("a pinned statement ran on the primary")
			}
			return neo4j.IsRetryable(err) && strings.Contains(err.Error(), "No secondary of database 'neo4j'")
		})
	}
	wantPrinted(t, "administration", c.code(bi, write, "SHOW CURRENT USER"), "")
}

func TestServerRouterAppliesPolicies(t *testing.T) {
	if simulated(t, TestServerRouterAppliesPolicies) {
		return
	}
	policy, err := routing.ParsePolicy("tags(ssd); halt()")
	if err != nil {
		t.Fatal(err)
	}
	c := startClusterWith(t, func(_ int, cfg *node.Config) {
		cfg.Routing = routing.Config{ServerRouter: true, Policies: map[string]routing.Policy{"fast": policy}}
	}, "north")
	primary, ssd := c.members[0], c.addServer("ssd", "ssd")
	admin, fast := c.driver("neo4j", primary), c.routingDriver(primary, "policy=fast")
	read := neo4j.SessionConfig{AccessMode: neo4j.AccessModeRead}
	wantPrinted(t, "table", c.value(admin, "CALL dbms.routing.getRoutingTable({address: 'lb:1'}) YIELD servers "+
		"RETURN [s IN servers | s.addresses]"), "[[lb:1] [lb:1] [lb:1]]")
	wantPrinted(t, "halt", c.code(fast, read, "RETURN 1"), status.DatabaseUnavailable)
	c.run(admin, "ALTER DATABASE neo4j SET TOPOLOGY 1 PRIMARY 1 SECONDARY WAIT", nil)
	c.awaitReady(ssd)
	wantPrinted(t, "policy", c.executor(t, fast, read, "RETURN 1"), "ssd")
	wantPrinted(t, "no policy", c.executor(t, admin, read, "RETURN 1"), primary.cfg.Name)

	_, summary, err := c.autoCommit(c.routingDriver(primary, "policy=fats&region=nroth"), "RETURN 1")
	if err != nil {
		t.Fatal(err)
	}
	var warnings string
	for _, s := range summary.GqlStatusObjects() {
		warnings += s.StatusDescription()
	}
	if !strings.Contains(warnings, "default, fast.") || !strings.Contains(warnings, "Known regions: north.") {
		t.Errorf("warnings do not list the known names: %s", warnings)
	}
}
