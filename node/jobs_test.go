package node_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/status"
)

func TestBackgroundJobs(t *testing.T) {
	if simulated(t, TestBackgroundJobs) {
		return
	}
	c := startCluster(t, "eu")
	admin := c.driver("bolt", c.members[0])
	c.userWith(admin, "rita", "GRANT ACCESS ON DATABASE *", "GRANT MATCH {*} ON GRAPH *")
	rita := c.as("bolt", c.members[0], "rita", testPassword)
	await := func(d neo4j.DriverWithContext, query, want string) {
		t.Helper()
		eventually(t, time.Minute, query+" gives "+want, func() bool { return fmt.Sprint(c.run(d, query, nil)) == want })
	}
	done := func(name string) {
		t.Helper()
		await(admin, "CALL apoc.periodic.list() YIELD name, done WHERE name = '"+name+"' RETURN done", "[[true]]")
	}

	c.run(admin, "CALL apoc.periodic.submit('once', 'CREATE (:Counter {n: $n})', {params: {n: 5}})", nil)
	done("once")
	c.run(admin, "CALL apoc.periodic.countdown('down', 'MATCH (c:Counter) SET c.n = c.n - 1 RETURN c.n', 0)", nil)
	done("down")
	await(admin, "MATCH (c:Counter) RETURN c.n", "[[0]]")

	// The second run cancels its own job, and still commits.
	c.run(admin, "CALL apoc.periodic.repeat('twice', $s, 1)", map[string]any{"s": "MATCH (c:Counter) SET c.n = c.n + 1 " +
		"WITH c WHERE c.n = 2 CALL apoc.periodic.cancel('twice') YIELD name RETURN name"})
	await(admin, "MATCH (c:Counter) RETURN c.n", "[[2]]")
	await(admin, "CALL apoc.periodic.list() YIELD name WHERE name = 'twice' RETURN name", "[]")

	// A job has the privileges of its user, who sees and ends no job of another.
	c.run(rita, "CALL apoc.periodic.repeat('writes', 'MATCH (c:Counter) DELETE c', 1)", nil)
	done("writes")
	await(admin, "MATCH (c:Counter) RETURN count(c)", "[[1]]")
	c.run(admin, "CALL apoc.periodic.repeat('sleeps', 'CALL apoc.util.sleep(600000)', 1)", nil)
	await(rita, "CALL apoc.periodic.list() YIELD name RETURN name", "[[writes]]")
	for query, want := range map[string]string{
		"CALL apoc.periodic.cancel('sleeps')":                                     status.Forbidden,
		"CALL apoc.periodic.submit('sleeps', 'RETURN 1')":                         status.Forbidden,
		"CALL apoc.periodic.submit('x', 'RETURN x')":                              status.ProcedureCallFailed,
		"CALL apoc.periodic.repeat('x', 'RETURN 1', 0)":                           status.ProcedureCallFailed,
		"CALL apoc.cypher.runSchema('CREATE INDEX FOR (c:Counter) ON (c.n)', {})": status.Forbidden,
	} {
		if got := c.code(rita, neo4j.SessionConfig{}, query); got != want {
			t.Errorf("%s: got %q, want %s", query, got, want)
		}
	}

	// A job ends with its user, and when its run is terminated.
	c.run(rita, "CALL apoc.periodic.repeat('reads', 'RETURN 1', 1)", nil)
	c.run(admin, "DROP USER rita", nil)
	done("reads")
	const running = "SHOW TRANSACTIONS YIELD transactionId, metaData WHERE metaData.apocJob = 'sleeps' RETURN "
	await(admin, running+"count(*)", "[[1]]")
	c.run(admin, "TERMINATE TRANSACTIONS $id", map[string]any{"id": c.run(admin, running+"transactionId", nil)[0][0]})
	done("sleeps")

	// The server stops although a job is running.
	c.run(admin, "CALL apoc.periodic.submit('sleeps', 'CALL apoc.util.sleep(600000)')", nil)
	await(admin, running+"count(*)", "[[1]]")
}
