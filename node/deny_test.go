package node_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
)

// Each statement is forbidden to an administrator under the DENY, and works once that is revoked.
func TestDenyWinsOverEveryGrant(t *testing.T) {
	t.Parallel()
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprintln(w, "a") }))
	defer web.Close()
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.Settings = []node.Setting{{Name: "a.b"}} }, "eu")
	admin := c.driver("bolt", c.members[0])
	c.userWith(admin, "rita")
	c.userWith(admin, "other")
	c.run(admin, "GRANT ROLE admin TO rita", nil)
	c.run(admin, "CREATE (:N {list: [1]})", nil)
	rita := c.as("bolt", c.members[0], "rita", testPassword)
	load := "LOAD CSV FROM '" + web.URL + "' AS row RETURN row"
	for _, x := range [][2]string{
		{"LOAD ON CIDR '127.0.0.0/8'", load},
		{"LOAD ON CIDR '::ffff:127.0.0.1/128'", load},
		{"LOAD ON ALL DATA", load},
		{"EXECUTE FUNCTION apoc.coll.* ON DBMS", "RETURN APOC.coll.sum([1])"},
		{"EXECUTE FUNCTION apoc.coll.* ON DBMS", "MATCH (n:N) WHERE apoc.coll.sum(n.list) > 0 SET n.x = 1"},
		{"EXECUTE FUNCTION * ON DBMS", "MATCH (n:N) RETURN apoc.agg.first(n)"},
		{"EXECUTE FUNCTION * ON DBMS", "CREATE INDEX IF NOT EXISTS FOR (o:O) ON (o.p) OPTIONS {indexConfig: apoc.map.merge({}, {})}"},
		{"EXECUTE FUNCTION * ON DBMS", "CALL apoc.cypher.run('RETURN apoc.coll.sum([1]) AS x', {})"},
		{"EXECUTE FUNCTION * ON DBMS", "SHOW DATABASES YIELD name RETURN apoc.coll.sum([1])"},
		{"EXECUTE PROCEDURE db.labels ON DBMS", "CALL db.labels()"},
		{"EXECUTE PROCEDURE dbms.* ON DBMS", "CALL dbms.listConfig()"},
		{"EXECUTE BOOSTED PROCEDURE * ON DBMS", "CALL dbms.listConfig()"},
		{"EXECUTE ADMIN PROCEDURES ON DBMS", "CALL dbms.listConfig()"},
		{"SERVER MANAGEMENT ON DBMS", "CALL dbms.cluster.setAutomaticallyEnableFreeServers(true)"},
		{"SET PASSWORDS ON DBMS", "ALTER USER other SET AUTH 'native' {SET PASSWORD 'something else'}"},
		{"SET DATABASE ACCESS ON DBMS", "ALTER DATABASE neo4j SET ACCESS READ WRITE SET TOPOLOGY 1 PRIMARY"},
	} {
		c.run(admin, "DENY "+x[0]+" TO rita_role", nil)
		if _, _, err := c.autoCommit(rita, x[1]); err == nil || !strings.Contains(err.Error(), forbidden) {
			t.Errorf("DENY %s; %s: %v", x[0], x[1], err)
		}
		c.run(rita, "RETURN toUpper('built-in functions stay')", nil)
		c.run(admin, "REVOKE DENY "+x[0]+" FROM rita_role", nil)
		if _, _, err := c.autoCommit(rita, x[1]); err != nil {
			t.Errorf("%s: %v", x[1], err)
		}
	}
	c.run(admin, "DENY SHOW SETTING a.* ON DBMS TO rita_role", nil)
	if rows := c.run(rita, "CALL dbms.listConfig()", nil); len(rows) > 0 {
		t.Errorf("denied settings are listed: %v", rows)
	}
	c.run(admin, "DENY DROP DATABASE ON DBMS TO rita_role", nil)
	system := neo4j.SessionConfig{DatabaseName: "system"}
	if code := c.code(rita, system, "CALL dbms.recreateDatabase('neo4j')"); code != forbidden {
		t.Errorf("recreating under DENY DROP DATABASE: %q", code)
	}
	if c.code(admin, system, "DENY ACCESS ON DATABASE system TO rita_role") == "" {
		t.Error("a DENY without effect was accepted")
	}
}

func TestSeedsAreConfinedWithoutServerManagement(t *testing.T) {
	t.Parallel()
	c := startClusterWith(t, func(_ int, cfg *node.Config) {
		cfg.BlockedNets = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	}, "eu")
	admin := c.driver("bolt", c.members[0])
	c.userWith(admin, "maker", "GRANT CREATE DATABASE ON DBMS")
	c.run(admin, "CREATE ()", nil)
	_, backup := c.backup(c.members[0], "/db/neo4j/backup", "neo4j", testPassword)
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(backup) }))
	defer web.Close()
	inside, outside := filepath.Join(c.imports, "b"), filepath.Join(t.TempDir(), "b")
	for _, err := range []error{
		os.WriteFile(inside, backup, 0o600), os.WriteFile(outside, backup, 0o600), os.Symlink(outside, inside+"-link"),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	create := func(d neo4j.DriverWithContext, name, uri string) error {
		_, _, err := c.autoCommit(d, "CREATE DATABASE "+name+" OPTIONS {seedURI: '"+uri+"'}")
		return err
	}
	maker := c.as("bolt", c.members[0], "maker", testPassword)
	missing := create(maker, "one", "file://"+inside+"-missing")
	for _, uri := range []string{"file://" + outside, "file://" + inside + "-link", web.URL} {
		if err := create(maker, "one", uri); err == nil || err.Error() != missing.Error() {
			t.Errorf("%s: %v, want the same as for a missing file: %v", uri, err, missing)
		}
	}
	if err := create(maker, "one", "file://"+inside); err != nil {
		t.Error(err)
	}
	if err := create(admin, "two", web.URL); err != nil {
		t.Error(err)
	}
	c.run(admin, "DENY LOAD ON CIDR '127.0.0.1/32' TO admin", nil)
	if create(admin, "three", web.URL) == nil {
		t.Error("a seed was read from a denied network")
	}
}

func TestNoPasswordInLogsSpansOrShow(t *testing.T) {
	t.Parallel()
	log := &journal{}
	c := startClusterWith(t, func(_ int, cfg *node.Config) {
		cfg.Logger, cfg.QueryLog = log.logger(), node.QueryLog{Enabled: true, Begins: true, Parameters: true}
	}, "eu")
	admin := c.driver("bolt", c.members[0])
	var shown journal // what SHOW TRANSACTIONS says while a statement waits for the web server
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		rows, _, _ := c.autoCommit(admin, "SHOW TRANSACTIONS YIELD currentQuery, parameters, metaData")
		for _, row := range rows {
			_, _ = fmt.Fprintln(&shown, row.Values)
		}
		http.NotFound(w, r)
	}))
	defer web.Close()
	const password = "madeup43x"
	url := strings.Replace(web.URL, "://", "://rita:"+password+"@", 1)
	for i, query := range []string{
		"// rita's account\nCREATE USER rita SET PASSWORD '" + password + "'",
		"CREATE USER rita SET PASSWORD " + password,
		"CREATE DATABASE shop OPTIONS {seedURI: '" + url + "'}",
		"CREATE DATABASE shop OPTIONS {seedURI: $url}",
		"LOAD CSV FROM '" + url + "' AS row RETURN row",
		"LOAD CSV FROM $url AS row RETURN row",
	} {
		id := fmt.Sprintf("%032x", i+1)
		metadata := map[string]any{"traceparent": "00-" + id + "-00000000000000a1-01", "password": password}
		s := admin.NewSession(t.Context(), neo4j.SessionConfig{})
		if r, err := s.Run(t.Context(), query, map[string]any{"url": url}, neo4j.WithTxMetadata(metadata)); err == nil {
			_, _ = r.Collect(t.Context()) // most of them fail
		}
		_ = s.Close(t.Context())
		eventually(t, 30*time.Second, "the root span of "+query, func() bool {
			_, spans := c.requestAs("neo4j", "", "GET /traces/"+id)
			if strings.Contains(spans, password) {
				t.Errorf("a span holds the password: %s", spans)
			}
			return strings.Contains(spans, "db.system.name")
		})
	}
	for name, j := range map[string]*journal{"the log": log, "SHOW TRANSACTIONS": &shown} {
		if j.has(password) || !j.has("seedURI") || !j.has("LOAD CSV FROM $url") {
			t.Errorf("%s should have the statements without the password:\n%s", name, strings.Join(j.lines(), "\n"))
		}
	}
}
