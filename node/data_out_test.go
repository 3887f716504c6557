package node_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
	"graticule/status"
)

func TestADenyHoldsForEveryWayOfGettingDataOut(t *testing.T) {
	t.Parallel()
	s, dir := startSignOn(t, nil, "eu"), t.TempDir()
	m, at := s.members[0], func(name string) string { return "'file://" + filepath.Join(dir, name) + "'" }
	s.run(s.admin, "CREATE (:Card {pin: 1234})", nil)
	s.run(s.admin, "ALTER DATABASE neo4j SET OPTION archiveURI "+at("archive")+" SET OPTION txLogEnrichment 'FULL'", nil)
	s.run(s.admin, "CREATE DATABASE open OPTIONS {archiveURI: "+at("open")+"} WAIT", nil)
	code, backup := s.backup(m, "/db/neo4j/backup", "neo4j", testPassword)
	if err := os.WriteFile(filepath.Join(dir, "neo4j.backup"), backup, 0o600); err != nil || code != http.StatusOK {
		t.Fatal(code, err)
	}
	s.userWith(s.admin, "olga", "GRANT SERVER MANAGEMENT ON DBMS", "GRANT DATABASE MANAGEMENT ON DBMS",
		"GRANT EXECUTE ADMIN PROCEDURES ON DBMS", "GRANT MATCH {*} ON GRAPH *", "DENY READ {pin} ON GRAPH neo4j")
	olga := s.as("bolt", m, "olga", testPassword)
	for _, statement := range []string{
		"ALTER DATABASE neo4j SET OPTION archiveURI " + at("mine"),
		"ALTER DATABASE system SET OPTION archiveURI " + at("users"),
		"CALL dbms.recreateDatabase('neo4j', {archiveURI: " + at("anew") + ", seedURI: " + at("neo4j.backup") + "})",
		"CREATE DATABASE mine OPTIONS {seedURI: " + at("archive") + "}",
		"CREATE DATABASE mine OPTIONS {seedURI: " + at("neo4j.backup") + "}",
		"CREATE REPLICA DATABASE mine OPTIONS {replicaConfig: {pullURI: " + at("archive") + "}}",
		"CALL dbms.recreateDatabase('open', {seedURI: " + at("archive") + "})",
		"CALL db.cdc.query()",
		"CALL apoc.cypher.run('CALL cdc.query()', {})",
	} {
		if got := s.try(olga, statement); got != status.Forbidden {
			t.Errorf("%s: %s", statement, got)
		}
	}
	for _, statement := range []string{
		"CREATE DATABASE copy OPTIONS {seedURI: " + at("open") + "}",
		"ALTER DATABASE neo4j SET OPTION archiveRetention 'P3D'",
		"CALL apoc.export.json.all(null, {stream: true}) YIELD data RETURN data",
		"CREATE OR REPLACE DATABASE neo4j OPTIONS {seedURI: " + at("neo4j.backup") + "} WAIT", // where the DENY goes on
		"MATCH (c:Card) RETURN c.pin",
	} {
		if got := s.try(olga, statement); strings.HasPrefix(got, "Neo.") || strings.Contains(got, "1234") {
			t.Errorf("%s: %s", statement, got)
		}
	}
}

func TestNeitherPaddingNorWordsHideWhatWasDone(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, nil, "eu")
	s.userWith(s.admin, "rita", "GRANT MATCH {*} ON GRAPH *")
	s.run(s.admin, "CREATE ()", nil)
	rita, long := s.as("bolt", s.members[0], "rita", testPassword), strings.Repeat("x", 20_000)
	s.run(s.admin, "/*"+long+"*/ GRANT ROLE "+strings.Repeat("reader, ", 3000)+"architect TO rita", nil)
	s.run(s.admin, "REVOKE ROLE architect FROM rita", nil)
	s.run(s.admin, "DENY READ {a} ON GRAPH * FOR (n) WHERE n.level IN ['"+long+"', 'top secret'] TO rita_role", nil)
	s.run(s.admin, "DROP DATABASE $n IF EXISTS // password", map[string]any{"n": "spare"})
	s.try(s.admin, "WITH '"+long+" secret' AS pad CALL dbms.killConnection('bolt-' + 4711) YIELD message RETURN 1")
	s.try(rita, "MATCH (n) CALL (n) {DELETE n} IN TRANSACTIONS ON ERROR CONTINUE")
	s.try(rita, "CALL apoc.periodic.iterate('RETURN 1', 'CREATE (:Iterated)', {})")
	s.try(rita, "CALL apoc.cypher.doIt('MATCH (n) SET n.p = 1', {})")
	s.try(rita, "CALL apoc.periodic.submit('j', 'MATCH (n) SET n:Job')")
	for _, want := range []string{
		"reader, architect TO rita", "'top secret'] TO rita_role", "{n: spare}", "dbms.killConnection('bolt-4711')",
		"Delete node", "Iterated", "new property name", "'Job'",
	} {
		eventually(t, 20*time.Second, "the log has "+want, func() bool {
			_, text := s.logged("security.log")
			return strings.Contains(text, want)
		})
	}
}

func TestCanariesStayOutOfLogsSpansMetricsAndDiagnostics(t *testing.T) {
	t.Parallel()
	log := &journal{}
	s := startSignOn(t, func(cfg *node.Config) {
		cfg.Logger, cfg.Triggers = log.logger(), true
		cfg.Logs.Query, cfg.QueryLog = node.LogToFile, node.QueryLog{Enabled: true, Begins: true, Parameters: true}
		corp := cfg.SignOn.OIDC["corp"]
		corp.JWKSURI = strings.TrimSuffix(corp.DiscoveryURI, "/.well-known/openid-configuration") + "/nothing?k=canary"
		cfg.SignOn.OIDC["corp"] = corp
	}, "eu")
	m := s.members[0]
	s.try(s.bearer(s.corp.Token("ada", nil)), "RETURN 1")
	s.try(s.bearer("canary"), "RETURN 1")
	s.try(s.as("bolt", m, "grace", "canary"), "RETURN 1")
	// The first address answers with JSON, and the second with an error.
	jobs := 0
	for _, path := range []string{"/", "/nothing"} {
		url := "http://feed:canary@" + m.cfg.HTTP.Listen + path + "?x=canary"
		plain := "http://" + m.cfg.HTTP.Listen + path
		params := map[string]any{"url": url, "h": map[string]any{"X-Anything": "canary"}, "v": "canary"}
		for _, text := range []string{
			"LOAD CSV FROM '" + url + "' AS r RETURN count(r)",
			"LOAD CSV FROM $url AS r RETURN count(r), $h, $v LIMIT 0",
			"LOAD CSV FROM '" + plain + "?x=' + $v AS r RETURN 1 / 0",
			"CALL apoc.load.json('" + plain + "?x=canary') YIELD value RETURN date(toString($url))",
			"CALL apoc.load.jsonParams('" + plain + "', $h, null) YIELD value RETURN 1",
			"WITH {X: 'canary'} AS h CALL apoc.load.xml('" + plain + "', '/', {headers: h}) YIELD value RETURN 1",
		} {
			with := map[string]any{"text": text, "p": params, "name": fmt.Sprint("j", jobs)}
			for _, c := range []struct {
				text   string
				params map[string]any
			}{
				{text, params}, {text + " oops (", params}, {"CALL apoc.cypher.run($text, $p)", with},
				{"CALL apoc.periodic.submit($name, $text, {params: $p})", with},
				{"USE system CALL apoc.trigger.install('neo4j', $name, $text, {phase: 'after'}, {params: $p})", with},
			} {
				s.attempt(c.text, c.params)
			}
			jobs++
		}
		for _, text := range []string{
			"CREATE DATABASE seeded OPTIONS {seedURI: '" + url + "'}", "CREATE DATABASE seeded OPTIONS {seedURI: 'x:' + $v, seedCredentials: $v}",
			"CALL dbms.recreateDatabase('neo4j', {seedURI: $url})",
			"CREATE ALIAS far FOR DATABASE a AT $url USER u PASSWORD $v", "CREATE USER u SET PASSWORD $v",
			"CALL dbms.setConfigValue('dbms.security.ldap.authorization.system_password', $v)",
			"CALL dbms.setConfigValue('dbms.security.oidc.corp.jwks_uri', $url)",
		} {
			s.attempt(text, params)
		}
		s.attempt("ALTER DATABASE neo4j SET OPTION archiveURI $url", map[string]any{"url": url})
	}
	s.run(s.admin, "CREATE (:Fires)", nil)
	eventually(t, time.Minute, "the jobs have ended", func() bool {
		return s.try(s.admin, "CALL apoc.periodic.list() YIELD done WHERE NOT done RETURN count(*)") == "0"
	})
	s.run(s.admin, "CREATE ROLE the_end", nil)
	seen := map[string]string{}
	for _, file := range []string{"security.log", "query.log"} {
		eventually(t, time.Minute, file+" is written", func() bool {
			_, seen[file] = s.logged(file)
			return strings.Contains(seen[file], "the_end")
		})
	}
	for _, path := range []string{"/metrics", "/diagnostics", "/traces/0af7651916cd43dd8448eb211c80319c", "/console/api/statements"} {
		_, seen[path] = s.requestAs("neo4j", "", "GET "+path)
	}
	if seen["log"] = strings.Join(log.lines(), "\n"); !strings.Contains(seen["log"], "job failed") || !strings.Contains(seen["log"], "trigger failed") {
		t.Errorf("no job or no trigger has failed:\n%s", seen["log"])
	}
	for where, text := range seen {
		for line := range strings.Lines(text) {
			if at := max(strings.Index(line, "canary"), strings.Index(line, "eyJ")); at >= 0 {
				t.Errorf("%s has a secret: %.600s", where, line[max(0, at-400):])
			}
		}
	}
}

// attempt runs a statement that may fail, in a sampled trace.
func (s *signOn) attempt(text string, params map[string]any) {
	session := s.admin.NewSession(s.t.Context(), neo4j.SessionConfig{})
	defer func() { _ = session.Close(s.t.Context()) }()
	if result, err := session.Run(s.t.Context(), text, params, inTrace("0af7651916cd43dd8448eb211c80319c")); err == nil {
		_, _ = result.Consume(s.t.Context())
	}
}
