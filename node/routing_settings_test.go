package node_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
	"graticule/status"
)

func TestGatewayTransactionsAndRefusals(t *testing.T) {
	t.Parallel()
	c := startCluster(t, "north")
	gateway := c.addServer("gateway")
	direct, routed := c.driver("bolt", c.members[0]), c.driver("bolt", gateway)
	c.run(direct, "CREATE (:Warm)", nil)

	t.Run("explicit HTTP transaction", func(t *testing.T) {
		a := api{t, "http://" + gateway.cfg.HTTP.Listen + "/db/neo4j/query/v2/tx"}
		for _, end := range []struct{ method, path, stored string }{{"DELETE", "", "0"}, {"POST", "/commit", "1"}} {
			var begun struct{ Transaction struct{ ID string } }
			if err := json.Unmarshal([]byte(a.ask("POST", "", `{"statement": "CREATE (:T)"}`).body), &begun); err != nil {
				t.Fatal(err)
			}
			const count = "MATCH (t:T) RETURN count(t)"
			tx := "/" + begun.Transaction.ID
			if r := a.ask("POST", tx, `{"statement": "`+count+`"}`); !strings.Contains(r.body, "[[1]]") {
				t.Errorf("inside: %s", r.body)
			}
			wantPrinted(t, "outside", c.value(direct, count), "0")
			wantPrinted(t, "status class", a.ask(end.method, tx+end.path, "{}").code/100, "2")
			wantPrinted(t, "after "+end.method, c.value(direct, count), end.stored)
		}
	})
	t.Run("dropped database", func(t *testing.T) {
		c.run(routed, "CREATE DATABASE brief WAIT", nil)
		brief := neo4j.SessionConfig{DatabaseName: "brief"}
		s := routed.NewSession(t.Context(), brief)
		defer func() { _ = s.Close(t.Context()) }()
		tx, err := s.BeginTransaction(t.Context())
		if err == nil {
			_, err = c.in(tx, "CREATE (:Lost)")
		}
		if err != nil {
			t.Fatal(err)
		}
		c.run(routed, "DROP DATABASE brief WAIT", nil)
		wantPrinted(t, "new statement", c.code(routed, brief, "RETURN 1"), status.DatabaseNotFound)
		c.run(routed, "CREATE DATABASE brief WAIT", nil)
		if err := tx.Commit(t.Context()); !neo4j.IsNeo4jError(err) {
			t.Errorf("the commit to a dropped database: %v", err)
		}
		rows := c.run(routed, "MATCH (n) RETURN count(n)", nil, neo4j.ExecuteQueryWithDatabase("brief"))
		wantPrinted(t, "its successor", rows, "[[0]]")
	})
	t.Run("routing disabled", func(t *testing.T) {
		gateway.stop()
		gateway.cfg.Routing.NoServerSide, gateway.cfg.Routing.ServerRouter = true, true
		c.start(gateway)
		c.awaitReadiness(gateway, "ready")
		const count = "MATCH (w:Warm) RETURN count(w)"
		if _, _, err := c.autoCommit(c.driver("bolt", gateway), count); !strings.Contains(fmt.Sprint(err), "dbms.routing.enabled") {
			t.Errorf("the refusal does not name the setting: %v", err)
		}
		wantPrinted(t, "routed by the driver", c.run(c.driver("neo4j", gateway), count, nil), "[[1]]")
		wantPrinted(t, "metric", metric(t, gateway, "graticule_routed_statements_total"), "0")
	})
}

func TestEachServerAppliesItsLagLimit(t *testing.T) {
	if simulated(t, TestEachServerAppliesItsLagLimit) {
		return
	}
	limits := []time.Duration{0, time.Nanosecond, time.Hour} // no feed is ever within the second one
	c := startClusterWith(t, func(i int, cfg *node.Config) { cfg.Routing.MaxLag = limits[i] }, "north", "north", "north")
	d := c.driver("bolt", c.members[0])
	const readers = "CALL dbms.routing.getRoutingTable({}) YIELD servers " +
		"RETURN [s IN servers WHERE s.role = 'READ'][0].addresses"
	eventually(t, time.Minute, "only the secondary within its limit is read", func() bool {
		return fmt.Sprint(c.value(d, readers)) == "["+c.members[2].cfg.Bolt.Listen+"]"
	})
}
