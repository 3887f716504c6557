package node_test

import (
	"fmt"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"graticule/node"
)

const queryV2 = "/db/neo4j/query/v2"

// begin opens a transaction over the Query API and returns its path.
func (a api) begin(body string) string {
	a.t.Helper()
	answer := a.ask("POST", queryV2+"/tx", body)
	id := regexp.MustCompile(`"id":"(\w+)"`).FindStringSubmatch(answer.body)
	if id == nil {
		a.t.Fatalf("%s: %s", body, answer.body)
	}
	return queryV2 + "/tx/" + id[1]
}

func (a api) expect(path, statement, want string) {
	a.t.Helper()
	if got := a.ask("POST", path, fmt.Sprintf(`{"statement":%q}`, statement)).body; !strings.Contains(got, want) {
		a.t.Errorf("%s: %s, want %s", statement, got, want)
	}
}

func TestImplicitTransactionsAndReadOnlyGateways(t *testing.T) {
	if simulated(t, TestImplicitTransactionsAndReadOnlyGateways) {
		return
	}
	c := startCluster(t, "north")
	gateway := c.addServer("gateway")
	const batches = "UNWIND [1, 2] AS i CALL (i) { CREATE (:T) } IN TRANSACTIONS OF 1 ROW"
	for i, m := range []*member{c.members[0], gateway} {
		a := api{t, "http://" + m.cfg.HTTP.Listen}
		a.expect(a.begin(`{"txType":"IMPLICIT"}`)+"/commit", batches, "bookmarks")
		a.expect(a.begin(`{}`)+"/commit", batches, "only be executed in an implicit transaction")
		a.expect(queryV2, "MATCH (t:T) RETURN count(t)", fmt.Sprintf("[[%d]]", 2*i+2))
	}
	readOnly := c.joining("read-only")
	readOnly.cfg.AutoEnable, readOnly.cfg.ModeConstraint, readOnly.cfg.ReadOnly.Default = true, "SECONDARY", true
	c.start(readOnly)
	c.awaitReadiness(readOnly, "ready")
	a := api{t, "http://" + readOnly.cfg.HTTP.Listen}
	a.expect(queryV2, "CREATE (:T)", "WriteOnReadOnlyAccessDatabase")
	a.expect(queryV2, "MATCH (t:T) RETURN count(t)", "[[4]]")
}

func TestLimitsOfOneDatabase(t *testing.T) {
	t.Parallel()
	limit := runtime.GOMAXPROCS(0) + 6
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.Memory.Database, cfg.TransactionsMax = 32<<20, limit }, "north")
	a := api{t, "http://" + c.members[0].cfg.HTTP.Listen}
	const system = "/db/system/query/v2"
	collect := func(n int) string {
		return fmt.Sprintf("UNWIND range(1, %d) AS i WITH collect([i]) AS all RETURN size(all)", n)
	}

	a.expect(queryV2, collect(3_000_000), "db.memory.transaction.total.max")
	var clients sync.WaitGroup
	for range 6 { // each fits, but no two do
		clients.Go(func() { a.expect(queryV2, collect(220_000), "[[220000]]") })
	}
	clients.Wait()

	const endless = "UNWIND range(1, 4000000000000) AS x WITH x WHERE x < 0 RETURN x"
	for range runtime.GOMAXPROCS(0) + 1 {
		clients.Go(func() { a.expect(queryV2, endless, "Terminated") })
	}
	const all = "SHOW TRANSACTIONS YIELD database, status, transactionId WHERE database = 'neo4j' "
	show := func(rest string) string {
		return a.ask("POST", system, `{"statement":"`+all+rest+`"}`).body
	}
	eventually(t, time.Minute, "all have started and one is queued", func() bool {
		return strings.Contains(show("RETURN count(*), 'Queued' IN collect(status)"), fmt.Sprintf("[[%d,true]]", runtime.GOMAXPROCS(0)+1))
	})
	a.expect(queryV2, "RETURN 1", "[[1]]")
	if got := show("TERMINATE TRANSACTIONS transactionId YIELD message RETURN message"); !strings.Contains(got, "terminated") {
		t.Fatal(got)
	}
	clients.Wait()

	var last string
	for range limit {
		last = a.begin(`{}`)
	}
	a.expect(queryV2, "RETURN 1", "MaximumTransactionLimitReached")
	a.expect(last+"/commit", "RETURN 1", "[[1]]")
	a.expect(queryV2, "RETURN 1", "[[1]]")
}

func TestRoutedImplicitTransactionsNameTheFormatLevel(t *testing.T) {
	if simulated(t, TestRoutedImplicitTransactionsNameTheFormatLevel) {
		return
	}
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.MaxFormatLevel = 2 }, "north")
	a := api{t, "http://" + c.addServer("gateway").cfg.HTTP.Listen}
	a.expect(a.begin(`{"txType":"IMPLICIT"}`)+"/commit", "CREATE (:T)", "bookmarks")
	a.expect(a.begin(`{"txType":"IMPLICIT"}`)+"/commit", "CALL () { CREATE (:T) } IN TRANSACTIONS", "format level 3")
}
