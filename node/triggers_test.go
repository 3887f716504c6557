package node_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
)

type triggerTest struct {
	*cluster
	t     *testing.T
	admin neo4j.DriverWithContext
}

func startWithTriggers(t *testing.T, regions ...string) triggerTest {
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.Triggers = true }, regions...)
	return triggerTest{c, t, c.driver("bolt", c.members[0])}
}

func (c triggerTest) system(query string, params map[string]any) [][]any {
	c.t.Helper()
	return c.run(c.admin, query, params, neo4j.ExecuteQueryWithDatabase("system"))
}

func (c triggerTest) install(name, phase, statement string) {
	c.t.Helper()
	c.system("CALL apoc.trigger.install('neo4j', $name, $statement, {phase: $phase}, {params: {x: 7}})",
		map[string]any{"name": name, "phase": phase, "statement": statement})
}

func (c triggerTest) reset() {
	c.system("CALL apoc.trigger.dropAll('neo4j')", nil)
	c.run(c.admin, "MATCH (n) DETACH DELETE n", nil)
}

func (c triggerTest) expect(query, want string) {
	c.t.Helper()
	if got := fmt.Sprint(c.run(c.admin, query, nil)); got != want {
		c.t.Errorf("%s:\n got %s\nwant %s", query, got, want)
	}
}

// await is expect for the afterAsync phase.
func (c triggerTest) await(query, want string) {
	c.t.Helper()
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); {
		if fmt.Sprint(c.run(c.admin, query, nil)) == want {
			return
		}
	}
	c.expect(query, want)
}

func (c triggerTest) fails(database, query, want string) {
	c.t.Helper()
	_, err := neo4j.ExecuteQuery(c.t.Context(), c.admin, query, nil, neo4j.EagerResultTransformer, neo4j.ExecuteQueryWithDatabase(database))
	if err == nil || !strings.Contains(err.Error(), want) {
		c.t.Errorf("%s: %v, want %s", query, err, want)
	}
}

func TestTriggerProcedures(t *testing.T) {
	if simulated(t, TestTriggerProcedures) {
		return
	}
	c := startWithTriggers(t, "eu")
	for _, step := range [][3]string{
		{"system", "install('neo4j', 'b', 'RETURN 1', {phase: 'after'}, {params: {x: 1}})", "[[b RETURN 1 map[phase:after] map[x:1] true false]]"},
		{"system", "install('neo4j', 'b', 'RETURN 2', {})", "[[b RETURN 2 map[] map[] true false]]"},
		{"system", "install('neo4j', 'a', 'RETURN 3', null)", "[[a RETURN 3 <nil> map[] true false]]"},
		{"system", "stop('neo4j', 'b')", "[[b RETURN 2 map[] map[] true true]]"},
		{"system", "stop('neo4j', 'none')", "[]"},
		{"system", "show('neo4j')", "[[a RETURN 3 <nil> map[] true false] [b RETURN 2 map[] map[] true true]]"},
		{"system", "drop('neo4j', 'a')", "[[a RETURN 3 <nil> map[] false false]]"},
		{"system", "drop('nowhere', 'a')", "[]"},
		{"neo4j", "list()", "[[b RETURN 2 map[] map[] true true]]"},
		{"system", "start('neo4j', 'b')", "[[b RETURN 2 map[] map[] true false]]"},
		{"neo4j", "add('b', 'RETURN 4', {})", "[[b RETURN 2 map[] map[] false false] [b RETURN 4 map[] map[] true false]]"},
		{"neo4j", "pause('b')", "[[b RETURN 4 map[] map[] true true]]"},
		{"neo4j", "remove('none')", "[[none <nil> <nil> <nil> false false]]"},
		{"system", "dropAll('neo4j')", "[[b RETURN 4 map[] map[] false false]]"},
		{"neo4j", "removeAll()", "[]"},
	} {
		if got := fmt.Sprint(c.run(c.admin, "CALL apoc.trigger."+step[1], nil, neo4j.ExecuteQueryWithDatabase(step[0]))); got != step[2] {
			t.Errorf("%s: %s, want %s", step[1], got, step[2])
		}
	}
	for arguments, want := range map[string]string{
		"'nowhere', 'a', 'RETURN 1', {}":                          "The user database with name 'nowhere' does not exist",
		"'system', 'a', 'RETURN 1', {}":                           "only be installed on user databases",
		"'neo4j', null, 'RETURN 1', {}":                           "ProcedureCallFailed",
		"'neo4j', 'a', 'RETRN', {}":                               "Invalid input 'RETRN'",
		"'neo4j', 'a', 'RETURN 1', {phase: 'AFTER'}":              "is one of before, after",
		"'neo4j', 'a', 'RETURN 1', {}, {params: 1}":               "must be a map",
		"'neo4j', 'a', 'DROP DATABASE neo4j', {phase: 'after'}":   "must be a query",
		"'neo4j', 'a', 'CALL () {CREATE ()} IN TRANSACTIONS', {}": "cannot start transactions",
		"'neo4j', 'a', 'RETURN 1', {x: range(1, 200000)}":         "256 KiB",
	} {
		c.fails("system", "CALL apoc.trigger.install("+arguments+")", want)
	}
	c.fails("neo4j", "CALL apoc.trigger.show('neo4j')", "against a system database")
	c.userWith(c.admin, "rita")
	rita := c.as("bolt", c.members[0], "rita", testPassword)
	if code := c.code(rita, neo4j.SessionConfig{DatabaseName: "system"}, "CALL apoc.trigger.dropAll('neo4j')"); code != forbidden {
		t.Errorf("without the privilege: %q", code)
	}

	c.install("kept", "before", "UNWIND $createdNodes AS n SET n.x = $x")
	c.system("CALL dbms.recreateDatabase('neo4j')", nil)
	c.restart()
	c.admin = c.driver("bolt", c.members[0])
	c.run(c.admin, "CREATE (:A)", nil)
	c.expect("MATCH (n:A) RETURN n.x", "[[7]]")
	for _, commands := range []string{"CREATE OR REPLACE DATABASE other", "DROP DATABASE other;CREATE DATABASE other"} {
		c.system("CREATE DATABASE other IF NOT EXISTS", nil)
		c.system("CALL apoc.trigger.install('other', 'a', 'RETURN 1', {})", nil)
		for command := range strings.SplitSeq(commands, ";") {
			c.system(command, nil)
		}
		if rows := c.system("CALL apoc.trigger.show('other')", nil); len(rows) > 0 {
			t.Errorf("%s: %v is left", commands, rows)
		}
	}
}

// The expected values are those of APOC 5.26.
func TestTriggerParameters(t *testing.T) {
	if simulated(t, TestTriggerParameters) {
		return
	}
	c := startWithTriggers(t, "eu")
	entries := func(name string) string {
		return fmt.Sprintf("[k IN keys($%[1]s) | [e IN $%[1]s[k] | [e.key, size(keys(e)), e.old, e.new]][0]]", name)
	}
	describe := `CREATE (:Log {committed: $transactionId > 0 AND $commitTime > 0, text: apoc.convert.toJson([
		size($createdNodes), size($createdRelationships), size($deletedNodes), [r IN $deletedRelationships | type(r)],
		[k IN keys($assignedLabels) | k + size($assignedLabels[k])], keys($removedLabels), ` +
		entries("assignedNodeProperties") + "," + entries("removedNodeProperties") + "," +
		entries("assignedRelationshipProperties") + "," + entries("removedRelationshipProperties") + `, $trigger, $x])})`
	for _, phase := range []string{"before", "after", "afterAsync"} {
		c.install("t", phase, describe)
		for _, step := range [][2]string{
			{"CREATE (:A:B {p: 1})-[:R {w: 1}]->(:A)", `2,1,0,[],["A2","B1"],[],[["p",4,null,1]],[],[["w",4,null,1]],[]`},
			{"MATCH (n:B)-[r]->() SET n.p = 2, n.q = 1, r.w = null, r.v = 5, n:C REMOVE n:A",
				`0,0,0,[],["C1"],["A"],[["p",4,1,2],["q",4,null,1]],[],[["v",4,null,5]],[["w",3,1,null]]`},
			{"MATCH (n:B) SET n.p = 9 DETACH DELETE n", `0,0,1,["R"],[],["B","C"],[],[["p",3,2,null],["q",3,1,null]],[],[["v",3,5,null]]`},
		} {
			c.run(c.admin, step[0], nil)
			check := c.expect
			if phase == "afterAsync" {
				check = c.await
			}
			check("MATCH (l:Log) WITH l ORDER BY id(l) DESC LIMIT 1 RETURN l.text, l.committed",
				fmt.Sprintf(`[[[%s,"t",7] %v]]`, step[1], phase != "before"))
		}
		c.run(c.admin, "MATCH (n:A) SET n.p = null", nil)
		c.expect("MATCH (l:Log) RETURN count(l)", "[[3]]")
		c.reset()

		c.run(c.admin, "CREATE (:A {p: 1})-[:R {w: 2}]->(:B)", nil)
		c.install("t", phase, `UNWIND $deletedNodes AS n UNWIND $deletedRelationships AS r
			WITH n, r, apoc.trigger.toNode(n, $removedLabels, $removedNodeProperties) AS copy
			CREATE (:Log {text: apoc.convert.toJson([copy.p, labels(copy), startNode(r) IS NOT NULL, labels(endNode(r)),
				apoc.trigger.toRelationship(r, $removedRelationshipProperties).w, apoc.any.properties(n),
				apoc.trigger.nodesByLabel($removedLabels, 'A') = [n], apoc.trigger.nodesByLabel($removedNodeProperties, 'A') = [n],
				apoc.trigger.propertiesByKey($removedNodeProperties, 'p')[0].old, $metaData])})`)
		session := c.admin.NewSession(t.Context(), neo4j.SessionConfig{})
		_, err := session.Run(t.Context(), "MATCH (n:A) DETACH DELETE n", nil, neo4j.WithTxMetadata(map[string]any{"m": 1}))
		if closed := session.Close(t.Context()); err != nil || closed != nil {
			t.Fatal(err, closed)
		}
		c.await("MATCH (l:Log) RETURN l.text", `[[[1,["A"],true,["B"],2,{"p":1},true,true,1,{"m":1}]]]`)
		c.reset()
	}
}

func TestTriggerFailuresAndDepth(t *testing.T) {
	if simulated(t, TestTriggerFailuresAndDepth) {
		return
	}
	c := startWithTriggers(t, "eu")
	const logs = "MATCH (l:Log) RETURN l.by, count(*) ORDER BY l.by"
	c.install("undone", "rollback", "CREATE (:Log {by: $trigger})")
	for _, name := range []string{"a", "b"} {
		c.install(name, "before", "UNWIND $createdNodes AS n WITH n WHERE n:Bad RETURN 1 / 0")
	}
	c.fails("neo4j", "CREATE (:Bad)", "TransactionHookFailed (Error executing triggers {a=/ by zero, b=/ by zero})")
	c.fails("neo4j", "CREATE (a)-[:R]->() DELETE a", "ConstraintValidationFailed")
	c.fails("neo4j", "CREATE (a) RETURN 1 / 0", "/ by zero")
	c.expect("MATCH (n) RETURN labels(n), count(*)", "[[[Log] 2]]")
	c.reset()

	c.install("broken", "after", "RETURN 1 / 0")
	c.install("job", "after", "CALL apoc.periodic.submit('again', 'CREATE (:Log {by: \"job\"})')")
	c.install("batches", "after", "CALL () { CREATE (:Log {by: $trigger}) } IN TRANSACTIONS")
	for _, phase := range []string{"before", "after", "afterAsync"} {
		c.install(phase, phase, "CREATE (:Log {by: $trigger})")
	}
	c.run(c.admin, "CREATE (:A)", nil)
	c.await(logs, "[[after 1] [afterAsync 1] [batches 1] [before 4]]")
	c.expect("CALL apoc.periodic.list()", "[]")
	c.reset()

	c.install("nested", "before", "CALL apoc.cypher.doIt('CALL apoc.periodic.iterate(\"RETURN 1\", \"CREATE ()\", {})', {}) YIELD value RETURN 1")
	c.fails("neo4j", "CREATE (:A)", "cannot start transactions")
}

func TestTriggersRunOnceOnEveryServer(t *testing.T) {
	if simulated(t, TestTriggersRunOnceOnEveryServer) {
		return
	}
	c := startWithTriggers(t, "eu", "us", "ap", "eu")
	c.run(c.admin, "CREATE (:Sum {before: 0, after: 0, afterAsync: 0}), (:Hot {n: 0})", nil)
	open := c.begin(c.driver("bolt", c.members[1]))
	for _, phase := range []string{"before", "after", "afterAsync"} {
		c.install(phase, phase, fmt.Sprintf("UNWIND $assignedLabels.Item AS n MATCH (s:Sum) SET s.%[1]s = s.%[1]s + 1, n.%[1]s = true", phase))
	}
	if _, err := c.in(open, "CREATE (:Item)"); err != nil || open.Commit(t.Context()) != nil {
		t.Fatal("a transaction from before the triggers has failed:", err)
	}
	const contended = "MATCH (h:Hot) SET h.n = h.n + 1 CREATE (:Item)"
	var writers sync.WaitGroup
	for _, m := range c.members {
		d := c.driver("bolt", m)
		for _, query := range []string{
			contended,
			"UNWIND range(1, 4) AS i CALL () { CREATE (:Item) } IN TRANSACTIONS OF 2 ROWS",
			"CALL apoc.periodic.iterate('UNWIND range(1, 4) AS i RETURN i', 'CREATE (:Item)', {batchSize: 2})",
		} {
			if _, _, err := c.autoCommit(d, query); err != nil {
				t.Fatal(query, err)
			}
		}
	}
	for _, m := range c.members {
		d := c.driver("bolt", m)
		writers.Go(func() {
			for range 4 {
				if _, _, err := c.autoCommit(d, contended); err != nil {
					t.Error(err)
				}
				c.run(d, contended, nil)
			}
		})
	}
	writers.Wait()
	const items = 1 + 4*9 + 4*8
	want := []any{items, items, items}
	c.await("MATCH (s:Sum) RETURN s.before, s.after, s.afterAsync", fmt.Sprint([][]any{want}))
	c.expect("MATCH (n:Item) RETURN count(n.before), count(n.after), count(n.afterAsync)", fmt.Sprint([][]any{want}))
}

func TestTriggersNeedTheSetting(t *testing.T) {
	if simulated(t, TestTriggersNeedTheSetting) {
		return
	}
	cluster := startCluster(t, "eu")
	c := triggerTest{cluster, t, cluster.driver("bolt", cluster.members[0])}
	c.fails("system", "CALL apoc.trigger.install('neo4j', 'a', 'RETURN 1', {})", "apoc.trigger.enabled=true")
}
