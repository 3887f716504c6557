package node_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
)

// backup asks a member for a backup as a user.
func (c *cluster) backup(m *member, path, user, password string) (code int, body []byte) {
	c.t.Helper()
	req, err := http.NewRequestWithContext(c.t.Context(), http.MethodGet, "http://"+m.cfg.HTTP.Listen+path, nil)
	if err != nil {
		c.t.Fatal(err)
	}
	req.SetBasicAuth(user, password)
	r, err := http.DefaultClient.Do(req)
	if err != nil {
		c.t.Fatal(err)
	}
	defer r.Body.Close()
	if body, err = io.ReadAll(r.Body); err != nil {
		c.t.Fatal(err)
	}
	return r.StatusCode, body
}

// A backup of any copy holds what was committed before, and a database that begins
// with it has that on all copies, goes on from there and survives a restart.
func TestADatabaseBeginsWithABackup(t *testing.T) {
	if simulated(t, TestADatabaseBeginsWithABackup) {
		return
	}
	c := startCluster(t, "eu", "us", "asia", "asia")
	d := c.driver("neo4j", c.members[0])
	system, copied := neo4j.ExecuteQueryWithDatabase("system"), neo4j.ExecuteQueryWithDatabase("copied")
	c.run(d, "CREATE CONSTRAINT FOR (p:Person) REQUIRE p.id IS UNIQUE", nil)
	c.run(d, "UNWIND range(1, 1000) AS i CREATE (:Person {id: i})-[:OWNS]->(:Thing {worth: i})", nil)
	code, whole := c.backup(c.members[3], "/db/neo4j/backup", "neo4j", testPassword)
	if code != http.StatusOK {
		t.Fatalf("%d: %s", code, whole)
	}
	c.run(d, "MATCH (p:Person {id: 1}) DETACH DELETE p", nil) // after the backup
	file := filepath.Join(t.TempDir(), "neo4j.backup")
	if err := os.WriteFile(file, whole, 0o600); err != nil {
		t.Fatal(err)
	}
	c.run(d, fmt.Sprintf("CREATE DATABASE copied TOPOLOGY 3 PRIMARIES 1 SECONDARY OPTIONS {seedURI: 'file://%s'} WAIT", file), nil, system)
	const sum = "MATCH (:Person)-[:OWNS]->(t) RETURN sum(t.worth)"
	for _, m := range c.members {
		if got := c.value(c.driver("bolt", m), sum, copied, neo4j.ExecuteQueryWithReadersRouting()); got != int64(500500) {
			t.Errorf("%s has %v", m.cfg.Name, got)
		}
	}
	if got := c.code(d, neo4j.SessionConfig{DatabaseName: "copied"}, "CREATE (:Person {id: 7})"); got != "Neo.ClientError.Schema.ConstraintValidationFailed" {
		t.Errorf("the constraint is gone: %q", got)
	}
	c.run(d, "CREATE (:Person {id: 0})-[:OWNS]->(:Thing {worth: 500})", nil, copied)
	c.restart()
	if got := c.value(d, sum, copied); got != int64(501000) {
		t.Errorf("after a restart there are %v", got)
	}

	// Another cluster's backup, or as here one's own, can be fetched from there.
	from := url.URL{Scheme: "http", User: url.UserPassword("neo4j", testPassword), Host: c.members[1].cfg.HTTP.Listen, Path: "/db/copied/backup"}
	c.run(d, "CREATE OR REPLACE DATABASE copied OPTIONS {existingData: 'use', seedURI: $from} WAIT", map[string]any{"from": from.String()}, system)
	if got := c.value(d, sum, copied); got != int64(501000) {
		t.Errorf("the copy of a copy has %v", got)
	}
}

func TestWhatIsNoBackupMakesNoDatabase(t *testing.T) {
	storage := httptest.NewServer(http.NotFoundHandler())
	defer storage.Close()
	t.Setenv("AWS_ENDPOINT_URL_S3", storage.URL)
	t.Setenv("AWS_ACCESS_KEY_ID", "dummy")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "dummy")
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	c := startCluster(t, "here")
	d := c.driver("bolt", c.members[0])
	in := neo4j.SessionConfig{DatabaseName: "system"}
	for uri, want := range map[string]string{
		"'file:///nothing/there'":                        "Neo.DatabaseError.Statement.ExecutionFailed",
		"'s3://bucket/file'":                             "Neo.DatabaseError.Statement.ExecutionFailed",
		"'http://" + c.members[0].cfg.HTTP.Listen + "/'": "Neo.DatabaseError.Statement.ExecutionFailed",
		"7": "Neo.ClientError.Statement.ArgumentError",
	} {
		if got := c.code(d, in, "CREATE DATABASE shop OPTIONS {seedURI: "+uri+"}"); got != want {
			t.Errorf("%s: %q", uri, got)
		}
	}
	if rows := c.run(d, "SHOW DATABASE shop", nil, neo4j.ExecuteQueryWithDatabase("system")); len(rows) > 0 {
		t.Errorf("it was made: %v", rows)
	}
	c.run(d, "CREATE USER reader SET PASSWORD 'a password' CHANGE NOT REQUIRED", nil, neo4j.ExecuteQueryWithDatabase("system"))
	for path, want := range map[string]int{"/db/neo4j/backup": http.StatusForbidden, "/db/neo4j/backup?stale=true": http.StatusForbidden} {
		if code, _ := c.backup(c.members[0], path, "reader", "a password"); code != want {
			t.Errorf("%s for a user without the right: %d", path, code)
		}
	}
	if code, _ := c.backup(c.members[0], "/db/unknown/backup", "neo4j", testPassword); code != http.StatusNotFound {
		t.Errorf("a database that is not there: %d", code)
	}
}

// A database whose only primary is gone for good begins anew with what is left.
func TestADatabaseIsMadeAnewFromWhatIsLeft(t *testing.T) {
	if simulated(t, TestADatabaseIsMadeAnewFromWhatIsLeft) {
		return
	}
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.ModeConstraint = "NONE" }, "eu", "us", "asia")
	d := c.driver("bolt", c.members[0])
	system, lone := neo4j.ExecuteQueryWithDatabase("system"), neo4j.ExecuteQueryWithDatabase("lone")
	c.run(d, "CREATE DATABASE lone TOPOLOGY 1 PRIMARY 1 SECONDARY WAIT", nil, system)
	const holders = "SHOW DATABASE lone YIELD address, role RETURN address ORDER BY role"
	stands := c.run(d, holders, nil, system)
	at := map[any]*member{}
	for _, m := range c.members {
		at[m.cfg.Bolt.Listen] = m
	}
	lost, left := at[stands[0][0]], at[stands[1][0]]
	r, err := neo4j.ExecuteQuery(t.Context(), c.driver("neo4j", lost), "UNWIND range(1, 100) AS i CREATE (:N {i: i})", nil, neo4j.EagerResultTransformer, lone)
	if err != nil {
		t.Fatal(err, r)
	}
	eventually(t, 20*time.Second, "the secondary has all", func() bool {
		return c.value(c.driver("bolt", left), "MATCH (n:N) RETURN count(n)", lone, neo4j.ExecuteQueryWithReadersRouting()) == int64(100)
	})
	lost.stop()
	d = c.driver("bolt", left)
	c.run(d, "CALL dbms.recreateDatabase('lone', {secondaries: 0})", nil, system)
	if got := c.value(c.driver("neo4j", left), "CREATE (:N {i: 0}) WITH * MATCH (n:N) RETURN count(n)", lone); got != int64(101) {
		t.Errorf("it has %v nodes", got)
	}
	for query, want := range map[string]string{
		"CALL dbms.recreateDatabase('nope')":                                              "Neo.ClientError.Database.DatabaseNotFound",
		"CALL dbms.recreateDatabase('lone', {primaries: 0})":                              "Neo.ClientError.Statement.ArgumentError",
		"CALL dbms.recreateDatabase('lone', {seedingServers: ['" + lost.cfg.Name + "']})": "Neo.ClientError.Statement.ArgumentError",
	} {
		if got := c.code(d, neo4j.SessionConfig{DatabaseName: "system"}, query); got != want {
			t.Errorf("%s: %q", query, got)
		}
	}
}
