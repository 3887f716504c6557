package node_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

func TestLocksAreListed(t *testing.T) {
	if simulated(t, TestLocksAreListed) {
		return
	}
	c := startCluster(t, "eu")
	d := c.driver("bolt", c.members[0])
	c.run(d, "CREATE CONSTRAINT FOR (n:Card) REQUIRE n.pin IS UNIQUE", nil)
	ids := c.run(d, "CREATE (a:Account)-[r:OWNS]->(:Card {pin: 1}) RETURN id(a), id(r)", nil)[0]
	s := d.NewSession(t.Context(), neo4j.SessionConfig{})
	defer s.Close(t.Context())
	writer, err := s.BeginTransaction(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	r, err := writer.Run(t.Context(), "MATCH (a:Account)-[r]->() SET a.seen = true, r.seen = true CREATE (:Card {pin: 2})", nil)
	if err == nil {
		_, err = r.Consume(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	shown := c.run(d, "SHOW TRANSACTIONS YIELD transactionId, currentQueryId, activeLockCount, currentQuery WHERE currentQuery STARTS WITH 'MATCH (a:Account)'", nil)
	if len(shown) != 1 || shown[0][2] != int64(3) {
		t.Fatalf("%v, want a transaction with 3 locks", shown)
	}
	locks := c.run(d, "CALL db.listLocks()", nil)
	if len(locks) != 3 || locks[0][1] != "INDEX_ENTRY" {
		t.Fatalf("%v, want 3 locks, of a value first", locks)
	}
	name := shown[0][0]
	if want := [][]any{{"EXCLUSIVE", "NODE", ids[0], name}, {"EXCLUSIVE", "RELATIONSHIP", ids[1], name}}; !reflect.DeepEqual(locks[1:], want) {
		t.Errorf("%v, want %v", locks[1:], want)
	}
	if of := c.run(d, "CALL dbms.listActiveLocks($query)", map[string]any{"query": shown[0][1]}); len(of) != 3 {
		t.Errorf("the query's locks: %v", of)
	}
	second := c.begin(d)
	waits := make(chan error, 1)
	go func() { _, err := c.in(second, "MATCH (a:Account) SET a.seen = false"); waits <- err }()
	eventually(t, 10*time.Second, "the second writer is shown to wait for the first", func() bool {
		rows := c.run(d, "SHOW TRANSACTIONS YIELD status, currentQueryStatus, resourceInformation, waitTime, currentQuery WHERE currentQuery ENDS WITH '= false' RETURN status, currentQueryStatus, resourceInformation.resourceIds, resourceInformation.resourceType, waitTime.milliseconds >= 0", nil)
		return len(rows) == 1 && reflect.DeepEqual(rows[0], []any{"Blocked by: [" + name.(string) + "]", "waiting", []any{ids[0]}, "NODE", true})
	})
	if err := writer.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := <-waits; err != nil {
		t.Fatal(err)
	}
	if err := second.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
	if locks := c.run(d, "CALL db.listLocks()", nil); len(locks) != 0 {
		t.Errorf("locks after a rollback: %v", locks)
	}
}

// A commit that finds no majority is shown to wait for one.
func TestCommitsOnTheirWayAreShown(t *testing.T) {
	if simulated(t, TestCommitsOnTheirWayAreShown) {
		return
	}
	c := startCluster(t, "north", "south", "west")
	c.run(c.driver("neo4j", c.members[0]), "CREATE ()", nil)
	for _, m := range c.members[1:] {
		m.stop()
	}
	d := c.driver("bolt", c.members[0])
	ended := make(chan error, 1)
	go func() { _, _, err := c.autoCommit(d, "MATCH (n) SET n.late = true"); ended <- err }()
	eventually(t, 10*time.Second, "the commit is shown to wait", func() bool {
		return len(c.run(d, "SHOW TRANSACTIONS YIELD currentQuery, statusDetails WHERE currentQuery ENDS WITH 'late = true' AND statusDetails CONTAINS 'majority'", nil, neo4j.ExecuteQueryWithReadersRouting())) == 1
	})
	if err := <-ended; err == nil {
		t.Error("it was committed without a majority")
	}
}
