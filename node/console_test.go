package node_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
)

// consoleItems returns the items of a route of the console's API.
func (c *cluster) consoleItems(user, route string) []map[string]any {
	c.t.Helper()
	code, body := c.requestAs(user, "", "GET /console/api/"+route)
	var answer struct{ Items []map[string]any }
	if err := json.Unmarshal([]byte(body), &answer); err != nil || code != http.StatusOK {
		c.t.Fatalf("%s as %s: %d %s", route, user, code, body)
	}
	return answer.Items
}

func TestUnsampledSlowAndFailedTransactionsAreFound(t *testing.T) {
	t.Setenv("OTEL_TRACES_SAMPLER", "PARENTBASED_ALWAYS_OFF")
	t.Setenv("OTEL_RESOURCE_ATTRIBUTES", "a=b,") // invalid, which must not stop the server
	var log journal
	c := startClusterWith(t, func(_ int, cfg *node.Config) {
		cfg.SlowTraceThreshold, cfg.Logger, cfg.QueryLog.Enabled = 50*time.Millisecond, log.logger(), true
	}, "north")
	d := c.driver("bolt", c.members[0])
	c.run(d, "CALL apoc.util.sleep(60) CREATE (:Slow {pin: 'hunter2'})", nil)
	for _, statement := range []string{"RETURN 1 / 0", "RETURN 2 / 0", "CREATE USER x SET PASSWORD hunter2"} {
		if _, _, err := c.autoCommit(d, statement); err == nil {
			t.Fatalf("%s succeeded", statement)
		}
	}
	if slow := c.consoleItems("neo4j", "traces?minDuration=50ms&only=commits&database=neo4j&text=slow"); len(slow) != 1 {
		t.Errorf("slow commits: %v", slow)
	}
	failed := c.consoleItems("neo4j", "traces?only=errors&region=north")
	if len(failed) != 3 {
		t.Fatalf("failed transactions: %v", failed)
	}
	if id := fmt.Sprint(failed[1]["traceId"]); !log.has(id) {
		t.Errorf("the query log lacks trace %s", id)
	}
	stats := c.consoleItems("neo4j", "statements?order=failures")
	if top := stats[0]; top["statement"] != "RETURN ? / ?" || top["calls"] != 2.0 || top["failures"] != 2.0 {
		t.Errorf("statistics: %v", stats)
	}
	if all := fmt.Sprint(stats, c.consoleItems("neo4j", "traces")); strings.Contains(all, "hunter2") {
		t.Errorf("a secret is shown: %s", all)
	}
	for _, route := range []string{"traces?minDuration=5", "traces?from=today", "latency?stage=x", "statements?order=x"} {
		if code, body := c.requestAs("neo4j", "", "GET /console/api/"+route); code != http.StatusBadRequest {
			t.Errorf("%s: %d %s", route, code, body)
		}
	}

	id := strings.Repeat("ab", 16)
	c.run(d, "CREATE ()", nil, neo4j.ExecuteQueryWithTransactionConfig(inTrace(id)))
	metrics := get(t, c.members[0], "/metrics", "application/openmetrics-text")
	if strings.Count(metrics, id) != 2 || !strings.Contains(metrics, `le="1"`) {
		t.Errorf("want exemplars of the statement and the commit, and unchanged labels:\n%s", metrics)
	}
}

func TestConsoleAPIRespectsPrivileges(t *testing.T) {
	if simulated(t, TestConsoleAPIRespectsPrivileges) {
		return
	}
	c := startCluster(t, "north")
	admin := c.driver("bolt", c.members[0])
	c.run(admin, "CREATE DATABASE vault WAIT", nil)
	c.userWith(admin, "outsider")
	c.userWith(admin, "watcher", "GRANT SHOW TRANSACTION (*) ON DATABASE neo4j")
	id := strings.Repeat("cd", 16) // one trace across two databases
	traced := neo4j.ExecuteQueryWithTransactionConfig(inTrace(id))
	c.run(admin, "CREATE (:Gold)", nil, traced, neo4j.ExecuteQueryWithDatabase("vault"))
	c.run(admin, "CREATE (:Paper)", nil, traced)

	for _, route := range []string{"traces", "spans?id=" + id, "statements"} {
		for user, want := range map[string]string{"neo4j": "Gold Paper", "watcher": "Paper", "outsider": ""} {
			seen := fmt.Sprint(c.consoleItems(user, route))
			for _, label := range []string{"Gold", "Paper"} {
				if strings.Contains(seen, label) != strings.Contains(want, label) {
					t.Errorf("%s as %s should show %q: %s", route, user, want, seen)
				}
			}
			if user != "neo4j" && strings.Contains(seen, "vault") {
				t.Errorf("%s as %s names another database: %s", route, user, seen)
			}
		}
	}
	for user, want := range map[string]bool{"neo4j": true, "watcher": false} {
		if got := c.consoleItems(user, "latency?database=vault"); (len(got) > 0) != want {
			t.Errorf("latency as %s: %v", user, got)
		}
	}

	if _, err := c.in(c.begin(admin), "RETURN 1"); err != nil {
		t.Fatal(err)
	}
	open := c.consoleItems("watcher", "transactions")
	if len(open) != 1 || len(c.consoleItems("outsider", "transactions")) != 0 {
		t.Fatalf("only the watcher should see one transaction: %v", open)
	}
	terminate := fmt.Sprintf("POST /console/api/terminate?server=%s&id=%s", open[0]["server"], open[0]["id"])
	for _, user := range []string{"outsider", "watcher", "neo4j"} {
		if _, body := c.requestAs(user, "", terminate); strings.Contains(body, "true") != (user == "neo4j") {
			t.Errorf("terminate as %s: %s", user, body)
		}
	}
}
