package node_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
)

// Statements of auto-commit and explicit transactions are logged once, with what
// they took and gave, and without passwords.
func TestStatementsAreLogged(t *testing.T) {
	if simulated(t, TestStatementsAreLogged) {
		return
	}
	log := &journal{}
	c := startClusterWith(t, func(_ int, cfg *node.Config) {
		cfg.Logger, cfg.QueryLog = log.logger(), node.QueryLog{Enabled: true, Parameters: true}
	}, "here")
	d := c.driver("neo4j", c.members[0])
	c.run(d, "UNWIND $list AS x RETURN x", map[string]any{"list": []int{7, 8}})
	if _, _, err := c.autoCommit(d, "RETURN 1 / 0 AS wrong"); err == nil {
		t.Fatal("division by zero")
	}
	c.run(d, "CREATE USER rita SET PASSWORD 'hunter2hunter2' CHANGE NOT REQUIRED", nil, neo4j.ExecuteQueryWithDatabase("system"))
	c.run(d, "ALTER USER rita SET PASSWORD $new", map[string]any{"new": "correct horse"}, neo4j.ExecuteQueryWithDatabase("system"))
	for line, want := range map[string][]string{
		"UNWIND $list":     {"msg=query ", "database=neo4j", "user=neo4j", "[7, 8]", "rows=2", "milliseconds="},
		"RETURN 1 / 0":     {"error=Neo.ClientError.Statement.ArithmeticError", "rows=0"},
		"CREATE USER rita": {"'******'", "database=system"},
		"ALTER USER rita":  {"$new"},
	} {
		var found []string
		for _, l := range log.lines() {
			if strings.Contains(l, line) && strings.Contains(l, "msg=query ") {
				found = append(found, l)
			}
		}
		if len(found) != 1 {
			t.Errorf("%s is logged %d times", line, len(found))
			continue
		}
		for _, w := range want {
			if !strings.Contains(found[0], w) {
				t.Errorf("%s: no %q in %s", line, w, found[0])
			}
		}
	}
	if log.has("hunter2") || log.has("correct horse") {
		t.Error("a password is in the log")
	}
}

// The log of a slow statement tells what it waited for, and in which database.
func TestTheLogTellsOfWaits(t *testing.T) {
	if simulated(t, TestTheLogTellsOfWaits) {
		return
	}
	log := &journal{}
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.Logger, cfg.QueryLog = log.logger(), node.QueryLog{Enabled: true} }, "here")
	d := c.driver("bolt", c.members[0])
	c.run(d, "CREATE (:X {n: 0})", nil)
	first, second := c.begin(d), c.begin(d)
	if _, err := c.in(first, "MATCH (x:X) SET x.n = 1"); err != nil {
		t.Fatal(err)
	}
	waits := make(chan error, 1)
	go func() { _, err := c.in(second, "MATCH (x:X) SET x.n = 2"); waits <- err }()
	eventually(t, 10*time.Second, "the second writer has waited long enough for the log", func() bool {
		return len(c.run(d, "SHOW TRANSACTIONS YIELD status, waitTime WHERE status STARTS WITH 'Blocked' AND waitTime.milliseconds >= 20", nil)) == 1
	})
	if err := first.Commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := <-waits; err != nil {
		t.Fatal(err)
	}
	for statement, waited := range map[string]string{"SET x.n = 2": `waited="lock `, "SET x.n = 1": ""} {
		line := ""
		eventually(t, 10*time.Second, statement+" is logged", func() bool {
			lines := log.lines()
			if i := slices.IndexFunc(lines, func(l string) bool { return strings.Contains(l, statement) }); i >= 0 {
				line = lines[i]
			}
			return line != ""
		})
		if !strings.Contains(line, "database=neo4j") || !strings.Contains(line, waited) || waited == "" && strings.Contains(line, "waited") {
			t.Errorf("%s: no %q in %s", statement, waited, line)
		}
	}
}

func TestFastStatementsAreNotLogged(t *testing.T) {
	if simulated(t, TestFastStatementsAreNotLogged) {
		return
	}
	log := &journal{}
	c := startClusterWith(t, func(_ int, cfg *node.Config) {
		cfg.Logger, cfg.QueryLog = log.logger(), node.QueryLog{Enabled: true, Threshold: time.Hour}
	}, "here")
	c.run(c.driver("bolt", c.members[0]), "RETURN 'quick'", nil)
	if log.has("quick") {
		t.Error("it is logged")
	}
}
