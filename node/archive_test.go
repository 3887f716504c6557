package node_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	commands "graticule/cmd/graticule/backup"
	"graticule/node"
	"graticule/replication/backup"
)

// site is a cluster with a driver for its first server.
type site struct {
	*cluster
	d neo4j.DriverWithContext
}

func startSite(t *testing.T, change func(*node.Config), regions ...string) site {
	c := startClusterWith(t, func(_ int, cfg *node.Config) {
		if cfg.Archives.PullInterval = 100 * time.Millisecond; change != nil {
			change(cfg)
		}
	}, regions...)
	s := site{c, c.driver("bolt", c.members[0])}
	s.awaits("system", "CALL dbms.cluster.formatLevel() YIELD clusterLevel RETURN min(clusterLevel) >= 3", "[true]")
	return s
}

func (s site) try(database, text string, args ...any) (rows string, _ error) {
	r, err := neo4j.ExecuteQuery(s.t.Context(), s.d, fmt.Sprintf(text, args...), nil, neo4j.EagerResultTransformer,
		neo4j.ExecuteQueryWithDatabase(database), neo4j.ExecuteQueryWithoutBookmarkManager())
	if err != nil {
		return "", err
	}
	for _, record := range r.Records {
		rows += fmt.Sprint(record.Values)
	}
	return rows, nil
}

func (s site) do(database, text string, args ...any) string {
	s.t.Helper()
	rows, err := s.try(database, text, args...)
	if err != nil {
		s.t.Fatalf("%s: %v", fmt.Sprintf(text, args...), err)
	}
	return rows
}

func (s site) refuses(want, database, text string, args ...any) {
	s.t.Helper()
	if _, err := s.try(database, text, args...); err == nil || !strings.Contains(err.Error(), want) {
		s.t.Errorf("%s: %v, want an error with %q", fmt.Sprintf(text, args...), err, want)
	}
}

func (s site) awaits(database, text, want string) {
	s.t.Helper()
	var got string
	var err error
	defer func() {
		if got != want {
			s.t.Logf("%s: %s, %v", text, got, err)
		}
	}()
	eventually(s.t, time.Minute, text+" gives "+want, func() bool {
		got, err = s.try(database, "%s", text)
		return got == want
	})
}

func (s site) flush(database string) (txn int) {
	s.t.Helper()
	_, _ = fmt.Sscanf(s.do("system", "CALL dbms.archive.flush('%s')", database), "[%d]", &txn)
	return txn
}

func (s site) holds(database string, nodes int) {
	s.t.Helper()
	if got := s.do(database, "MATCH (n) RETURN count(n)"); got != fmt.Sprint([]int{nodes}) {
		s.t.Errorf("%s has %s nodes, want %d", database, got, nodes)
	}
}

// command runs `graticule backup` or `graticule restore`.
func (s site) command(name string, args ...string) (string, error) {
	cmd := commands.Command()
	login := []string{"--username", "neo4j", "--password", testPassword}
	if name == "restore" {
		cmd, args = commands.RestoreCommand(), append(append(args, "--to", s.members[0].cfg.HTTP.Listen), login...)
	} else if strings.HasPrefix(args[0], "--") {
		args = append(append(args, "--from", s.members[0].cfg.HTTP.Listen), login...)
	}
	var out bytes.Buffer
	cmd.SetArgs(args)
	cmd.SetOut(&out)
	cmd.SetErr(&out)
	err := cmd.ExecuteContext(onClientMachine(s.t.Context()))
	return out.String(), err
}

func (s site) prints(want, name string, args ...string) string {
	s.t.Helper()
	out, err := s.command(name, args...)
	if !strings.Contains(out, want) {
		s.t.Errorf("%s %v: %v, want %q in:\n%s", name, args, err, want, out)
	}
	return out
}

func TestMistakeIsUndoneFromTheArchive(t *testing.T) {
	if simulated(t, TestMistakeIsUndoneFromTheArchive) {
		return
	}
	s, dir := startSite(t, nil, "eu"), t.TempDir()
	uri := "file://" + dir + "/orders"
	s.do("system", "CREATE DATABASE orders OPTIONS {archiveURI: '%s/', archiveRetention: duration({days: 2})}", uri)
	s.do("orders", "CREATE CONSTRAINT id FOR (o:Order) REQUIRE o.id IS UNIQUE")
	s.do("orders", "UNWIND range(1, 100) AS id CREATE (:Order {id: id})")
	before, now := s.flush("orders"), time.Now().Format(time.RFC3339Nano)
	s.do("orders", "MATCH (o:Order) WHERE o.id > 10 DELETE o")
	s.do("orders", "CREATE (:Order {id: 1000})")

	s.do("system", "CREATE DATABASE latest OPTIONS {seedURI: '%s'} WAIT", uri)
	s.do("system", "CREATE DATABASE by.time OPTIONS {seedURI: '%s', seedRestoreUntil: datetime('%s')} WAIT", uri, now)
	s.prints("It has the transactions up to", "restore", "--from-path", dir+"/orders", "--until", fmt.Sprint(before+1), "--as", "by.id")
	s.holds("latest", 11)
	s.holds("by.time", 100)
	s.holds("by.id", 100)
	s.refuses("already exists", "by.id", "CREATE (:Order {id: 50})")
	s.prints(fmt.Sprintf("\n%d ", before+1), "backup", "inspect", uri, "--min-deleted", "90")
	s.prints("orders: ok", "backup", "drill", uri, "--scratch", t.TempDir())
	s.awaits("system", "SHOW DATABASE orders YIELD options RETURN options.archiveURI, options.archiveRetention.days", "["+uri+" 2]")

	s.do("system", "CREATE USER maker SET PASSWORD 'a long password' CHANGE NOT REQUIRED")
	s.do("system", "CREATE ROLE makers")
	s.do("system", "GRANT DATABASE MANAGEMENT ON DBMS TO makers")
	s.do("system", "GRANT ROLE makers TO maker")
	maker, err := newDriver("bolt://"+s.members[0].cfg.Bolt.Listen, neo4j.BasicAuth("maker", "a long password", ""))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = maker.Close(t.Context()) }()
	for _, text := range []string{
		"CREATE DATABASE mine OPTIONS {archiveURI: '%s2'}", "ALTER DATABASE latest SET OPTION archiveURI '%s2'",
		"CREATE REPLICA DATABASE mine OPTIONS {replicaConfig: {pullURI: '%s'}}", "ALTER DATABASE orders REMOVE OPTION archiveURI // %s",
	} {
		site{s.cluster, maker}.refuses("Forbidden", "system", text, uri)
	}
	site{s.cluster, maker}.refuses("SERVER MANAGEMENT", "system", "CREATE DATABASE mine OPTIONS {seedURI: '%s'}", uri)
	for options, want := range map[string]string{
		"archiveURI: '" + uri + "'":                                  "archive of database 'orders'",
		"archiveURI: 'https://host/x'":                               "expected s3://",
		"archiveURI: 'file://relative/x'":                            "three slashes",
		"archiveURI: 7":                                              "must be a URI string",
		"archiveRetention: 'P1D'":                                    "need 'archiveURI'",
		"archiveURI: '" + uri + "2', archiveRetention: 'a week'":     "must be a duration",
		"archiveURI: '" + uri + "2', archiveRecipients: ['nothing']": "not a public key",
		"seedRestoreUntil: 5":                                        "needs a 'seedURI'",
		"seedURI: '" + uri + "', seedRestoreUntil: date()":           "zoned datetime",
		"seedURI: '" + uri + "', seedRestoreUntil: 9999":             "ends with transaction",
		"seedURI: '" + uri + "2', seedRestoreUntil: 5":               "no archive",
		"replicaConfig: {pullURI: '" + uri + "'}":                    "CREATE REPLICA DATABASE",
	} {
		s.refuses(want, "system", "CREATE DATABASE other OPTIONS {%s}", options)
	}
	s.prints("new history", "restore", "--from-path", uri, "--until", now, "--replace", "orders")
	s.holds("orders", 100)
	s.awaits("system", "CALL dbms.archive.status() YIELD error RETURN error CONTAINS 'another history'", "[true]")
	s.do("system", "DROP DATABASE orders")
	s.refuses("another history", "system", "CREATE DATABASE orders OPTIONS {archiveURI: '%s'}", uri)
}

func TestAnotherReplicaTakesTheArchiveOver(t *testing.T) {
	if simulated(t, TestAnotherReplicaTakesTheArchiveOver) {
		return
	}
	s := startSite(t, func(cfg *node.Config) { cfg.RaftLogBytes = 64 << 10 }, "eu", "eu")
	dir := filepath.Join(t.TempDir(), "archive")
	s.do("system", "ALTER DATABASE neo4j SET OPTION archiveURI 'file://%s'", dir)
	const status = "CALL dbms.archive.status() YIELD uploader, gaps, error RETURN uploader, size(gaps), error IS NULL"
	s.awaits("system", status, "[eu-1 0 true]")
	s.flush("neo4j")
	if err := os.Rename(dir, dir+".away"); err != nil {
		t.Fatal(err)
	}
	s.do("neo4j", "UNWIND range(1, 600) AS i CALL (i) { CREATE (:N {i: i}) } RETURN count(*)")
	s.awaits("system", "CALL dbms.archive.status() YIELD error, lagSeconds RETURN error IS NOT NULL AND lagSeconds > 0", "[true]")
	s.members[1].stop()
	if err := os.Rename(dir+".away", dir); err != nil {
		t.Fatal(err)
	}
	s.awaits("system", status, "[eu-0 0 true]")
	s.do("neo4j", "CREATE (:N {large: reduce(s = 'x', i IN range(1, 24) | s + s)})")
	s.flush("neo4j")
	// A secondary that starts has no log, and fetches what it needs from a primary.
	if err := os.Rename(dir, dir+".away"); err != nil {
		t.Fatal(err)
	}
	s.do("neo4j", "CREATE (:N {large: reduce(s = 'y', i IN range(1, 24) | s + s)})")
	s.start(s.members[1])
	s.awaitReady(s.members[1])
	if err := os.Rename(dir+".away", dir); err != nil {
		t.Fatal(err)
	}
	s.awaits("system", status, "[eu-1 0 true]")
	s.do("system", "CREATE DATABASE copy TOPOLOGY 1 PRIMARY OPTIONS {seedURI: 'file://%s'} WAIT", dir)
	s.holds("copy", 602)
}

func TestSwitchoverAndFailover(t *testing.T) {
	if simulated(t, TestSwitchoverAndFailover) {
		return
	}
	dir := t.TempDir()
	secret, public, _ := backup.GenerateKey()
	if err := os.WriteFile(dir+"/key", []byte(secret), 0o600); err != nil {
		t.Fatal(err)
	}
	withKey := func(cfg *node.Config) { cfg.Archives.IdentityFile = dir + "/key" }
	a, b := startSite(t, withKey, "a"), startSite(t, withKey, "b", "c", "d")
	const follow = "CREATE OR REPLACE REPLICA DATABASE orders OPTIONS {replicaConfig: {remote: 'orders', pullURI: 'file://%s/%s'}, " +
		"archiveURI: 'file://%[1]s/%[3]s', archiveRecipients: ['%s']} WAIT"
	const promote = "CALL dbms.promoteReplicaDatabase('orders', %s) YIELD sourceReadOnly, warnings RETURN *"
	a.do("system", "CREATE DATABASE orders OPTIONS {archiveURI: 'file://%s/a1', archiveRecipients: '%s'} WAIT", dir, public)
	a.do("orders", "CREATE (:N)")
	a.flush("orders")
	b.do("system", follow, dir, "a1", "b1", public)
	a.do("orders", "CREATE (:N)")
	b.awaits("system", "CALL dbms.archive.standbys() YIELD lastCommittedTxn", fmt.Sprint([]int{a.flush("orders")}))
	b.awaits("system", "SHOW DATABASE orders YIELD type, access, writer RETURN DISTINCT *", "[replica read-only false]")
	b.refuses("replica database", "orders", "CREATE (:N)")
	b.refuses("promoteReplicaDatabase", "system", "ALTER DATABASE orders SET ACCESS READ WRITE")
	b.restart()

	// A transaction that began before the switchover must not commit after it.
	session := a.d.NewSession(t.Context(), neo4j.SessionConfig{DatabaseName: "orders"})
	defer func() { _ = session.Close(t.Context()) }()
	late, err := session.BeginTransaction(t.Context())
	if err == nil {
		_, err = late.Run(t.Context(), "CREATE (:Late)", nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	a.do("orders", "CREATE (:N)")
	a.do("system", "ALTER DATABASE orders SET ACCESS READ ONLY")
	if err := late.Commit(t.Context()); err == nil || !strings.Contains(err.Error(), "read only") {
		t.Errorf("the late commit: %v", err)
	}
	if got := b.do("system", promote, "{planned: true}"); got != "[true []]" {
		t.Errorf("promotion: %s", got)
	}
	b.do("orders", "CREATE (:N)")
	b.holds("orders", 4)
	b.refuses("not a replica database", "system", promote, "{}")

	b.flush("orders")
	a.do("system", follow, dir, "b1", "a2", public)
	if got := a.do("system", promote, "{fence: true}"); got != "[false []]" {
		t.Errorf("promotion: %s", got)
	}
	a.do("orders", "CREATE (:N)")
	a.holds("orders", 5)
	b.awaits("system", "SHOW DATABASE orders YIELD access RETURN DISTINCT *", "[read-only]")
	a.prints("no key was given", "backup", "drill", dir+"/b1")
	a.prints("orders: ok", "backup", "drill", dir+"/b1", "--identity-file", dir+"/key")

	a.prints("database orders", "backup", "--all", "--to-path", dir+"/backups", "--recipient", public)
	files, _ := filepath.Glob(dir + "/backups/orders-*")
	a.prints("no key was given", "backup", "check", files[0])
	b.prints("users", "restore", "--from-path", dir+"/backups", "--replace", "neo4j,orders", "--identity-file", dir+"/key")
	b.holds("orders", 5)
}

func TestClusterIsRebuiltFromArchives(t *testing.T) {
	if simulated(t, TestClusterIsRebuiltFromArchives) {
		return
	}
	old, fresh, dir := startSite(t, nil, "a"), startSite(t, nil, "b"), t.TempDir()
	old.do("system", "CREATE DATABASE orders OPTIONS {archiveURI: 'file://%s/orders'} WAIT", dir)
	old.do("system", "CREATE USER kept SET PASSWORD 'a long password'")
	old.do("system", "CREATE ALIAS shop FOR DATABASE orders")
	old.do("system", "ALTER DATABASE system SET OPTION archiveURI 'file://%s/system'", dir)
	old.do("orders", "CREATE (:N)")
	const archived = "CALL dbms.archive.status() YIELD database, firstTime, lastTime " +
		"RETURN collect(CASE database WHEN 'system' THEN firstTime < lastTime END)"
	old.awaits("system", archived, "[[false]]")
	before := time.Now().Format(time.RFC3339Nano)
	old.do("system", "DROP USER kept")
	old.do("orders", "CREATE (:N)")
	old.awaits("system", archived, "[[true]]")
	old.stop()
	fresh.prints("system: ok, 1 users", "backup", "drill", dir+"/system")
	fresh.prints("skipped database neo4j", "restore", "--from-path", dir, "--until", before)
	fresh.holds("shop", 1)
	fresh.awaits("system", "SHOW USERS YIELD user ORDER BY user", "[kept][neo4j]")
	fresh.do("system", "CREATE DATABASE latest OPTIONS {seedURI: 'file://%s/orders'} WAIT", dir)
	fresh.holds("latest", 2) // the last segment was written while the server stopped
}
