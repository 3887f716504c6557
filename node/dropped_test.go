package node_test

import (
	"strings"
	"testing"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

func TestATransactionEndsWhenItsDatabaseIsDropped(t *testing.T) {
	if simulated(t, TestATransactionEndsWhenItsDatabaseIsDropped) {
		return
	}
	c := startCluster(t, "here")
	d := c.driver("bolt", c.members[0])
	tx := c.begin(d)
	if _, err := c.in(tx, "CREATE (:X)"); err != nil {
		t.Fatal(err)
	}
	c.run(d, "DROP DATABASE neo4j WAIT", nil, neo4j.ExecuteQueryWithDatabase("system"))
	if _, err := c.in(tx, "RETURN 1"); err == nil || !strings.Contains(err.Error(), "stopped or dropped") {
		t.Errorf("the next statement: %v", err)
	}
}
