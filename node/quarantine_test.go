package node_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

func TestACopyThatCannotBeOpened(t *testing.T) {
	if simulated(t, TestACopyThatCannotBeOpened) {
		return
	}
	c := startCluster(t, "eu")
	d := c.driver("bolt", c.members[0])
	c.run(d, "CREATE DATABASE orders WAIT", nil)
	orders := neo4j.ExecuteQueryWithDatabase("orders")
	c.run(d, "CREATE (:N)", nil, orders)
	shown := func() string {
		row := c.run(d, "SHOW DATABASE orders YIELD currentStatus, statusMessage", nil)[0]
		return row[0].(string) + " " + row[1].(string)
	}
	server := c.value(d, "SHOW SERVERS YIELD serverId")
	lift := func(operation string) string {
		return c.code(d, neo4j.SessionConfig{}, "CALL dbms.unquarantineDatabase('"+server.(string)+"', 'orders', '"+operation+"')")
	}
	if lift("keepStateKeepStore") == "" {
		t.Error("a quarantine was lifted that there was not")
	}
	store := filepath.Join(c.members[0].cfg.DataDir, "databases", c.value(d, "SHOW DATABASE orders YIELD databaseID").(string), "store")
	broken := func() {
		t.Helper()
		c.run(d, "STOP DATABASE orders WAIT", nil)
		if err := errors.Join(os.Rename(store, store+".away"), os.WriteFile(store, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
		c.run(d, "START DATABASE orders", nil)
		eventually(t, 10*time.Second, "the copy is quarantined", func() bool { return strings.HasPrefix(shown(), "quarantined The copy cannot be opened") })
	}
	whole := func() {
		t.Helper()
		eventually(t, 20*time.Second, "the copy is open", func() bool { return shown() == "online " })
		eventually(t, 20*time.Second, "the copy has its node", func() bool {
			return c.code(d, neo4j.SessionConfig{DatabaseName: "orders"}, "MATCH (n) WITH count(n) AS n RETURN 1 / n") == ""
		})
	}

	broken()
	if err := errors.Join(os.Remove(store), os.Rename(store+".away", store)); err != nil {
		t.Fatal(err)
	}
	whole() // by itself

	broken()
	if code := lift("replaceStateKeepStore"); code == "" {
		t.Error("an operation that is not available was accepted")
	}
	if code := lift("replaceStateReplaceStore"); code != "" {
		t.Error(code)
	}
	whole() // from its log
}
