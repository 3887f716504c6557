package node_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
)

func TestSecurityLogAndQueryLog(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, func(cfg *node.Config) {
		cfg.Logs.Query, cfg.QueryLog = node.LogToFile, node.QueryLog{Enabled: true, Parameters: true, ObfuscateLiterals: true}
	}, "eu")
	m, token := s.members[0], s.token("ada", "admin")
	ada, system := s.bearer(token), neo4j.ExecuteQueryWithDatabase("system")
	const traceID, forger = "0af7651916cd43dd8448eb211c80319c", "eve\"}\n{\"message\":\"forged\u2028"

	s.run(ada, "CREATE USER $u SET PASSWORD $p CHANGE NOT REQUIRED // canary", map[string]any{"u": "rita", "p": "canary password"}, system)
	s.run(ada, "GRANT ROLE $r TO rita", map[string]any{"r": "reader", "unused": 1}, system, neo4j.ExecuteQueryWithTransactionConfig(inTrace(traceID)))
	s.try(ada, "ALTER USER nobody SET PASSWORD 'canary password'")
	s.try(ada, "CREATE USER broken SET PASSWORD canary")
	s.try(ada, "CALL dbms.security.clearAuthCache()")
	s.try(ada, "CALL apoc.cypher.run('CALL dbms.security.clearAuthCache()', {})")
	s.try(ada, "CALL apoc.periodic.iterate('RETURN 1 AS i', 'CALL dbms.security.clearAuthCache()', {parallel: true})")
	s.try(ada, "SHOW USERS")
	tx := s.begin(ada)
	if _, err := s.in(tx, "CREATE ROLE undone"); errors.Join(err, tx.Rollback(t.Context())) != nil {
		t.Fatal(err)
	}
	s.code(ada, neo4j.SessionConfig{ImpersonatedUser: "rita"}, "CREATE (:T)")
	s.try(s.as("bolt", m, forger, "canary password"), "RETURN 1")
	s.try(s.as("bolt", m, token, "canary password"), "RETURN 1")
	s.try(s.as("bolt", m, "grace", gracePassword), "CREATE ROLE mine")
	router, err := newDriver("neo4j://"+m.cfg.Bolt.Listen, neo4j.BearerAuth(s.token("bob")))
	if err != nil {
		t.Fatal(err)
	}
	defer router.Close(t.Context())
	s.code(router, neo4j.SessionConfig{ImpersonatedUser: "rita"}, "RETURN 'the routing table is refused'")
	s.http(m, token, "GET /db/neo4j/backup", "")
	s.http(m, token, "GET /db/nothing/backup", "")
	s.http(m, token, "POST /db/system/restore", `{"version": 1}`)
	s.http(m, s.token("bob"), "GET /db/neo4j/backup", "")
	s.run(ada, "RETURN 'literal', 4711, true, $t AS t", map[string]any{"t": token})

	var lines []string
	eventually(t, time.Minute, "the backup, which is logged after its last byte, is there", func() bool {
		records, _ := s.logged("security.log")
		lines = nil
		for _, r := range records {
			lines = append(lines, fmt.Sprint(r["event"], "|", r["outcome"], "|", r["authenticatedUser"], ">", r["executingUser"], "|",
				r["provider"], "|", r["message"], "|", r["parameters"], "|", r["trace_id"]))
			if client, _ := r["client"].(string); !strings.HasPrefix(client, "127.") || r["type"] != "security" || r["message"] == "forged" {
				t.Fatalf("record %v", r)
			}
		}
		return slices.ContainsFunc(lines, func(line string) bool { return strings.HasPrefix(line, "backup|success") })
	})
	for _, want := range []string{
		"login|success|ada>ada|oidc-corp|logged in",
		"login|success|grace>grace|ldap|logged in",
		"login|success|neo4j>neo4j|native|logged in",
		"login|failure|" + forger + ">" + forger + "|ldap|failed to log in: invalid principal or credentials",
		"command|success|ada>ada|oidc-corp|CREATE USER rita SET PASSWORD '******' CHANGE NOT REQUIRED|",
		"command|success|ada>ada|oidc-corp|GRANT ROLE $r TO rita|{r: reader}|" + traceID,
		"command|failure|ada>ada|oidc-corp|ALTER USER nobody SET PASSWORD '******'",
		"command|success|ada>ada|oidc-corp|CALL dbms.security.clearAuthCache()",
		"command|unknown|ada>ada|oidc-corp|dbms.security.clearAuthCache within CALL apoc.cypher.run(",
		"command|unknown|ada>ada|oidc-corp|dbms.security.clearAuthCache within CALL apoc.periodic.iterate(",
		"command|rolled back|ada>ada|oidc-corp|CREATE ROLE undone",
		"impersonation|success|ada>rita|oidc-corp|",
		"refusal|failure|ada>rita|oidc-corp|Create node",
		"refusal|failure|bob>rita|oidc-corp|Cannot impersonate",
		"command|failure|grace>grace|ldap|CREATE ROLE mine",
		"refusal|failure|grace>grace|ldap|Permission has not been granted",
		"backup|success|ada>ada|oidc-corp|backup of database neo4j",
		"backup|failure|ada>ada|oidc-corp|backup of database nothing",
		"restore|success|ada>ada|oidc-corp|restore of database system",
		"refusal|failure|bob>bob|oidc-corp|GET /db/neo4j/backup",
	} {
		if !slices.ContainsFunc(lines, func(line string) bool { return strings.HasPrefix(line, want) }) {
			t.Errorf("no line %q in\n%s", want, strings.Join(lines, "\n"))
		}
	}
	_, security := s.logged("security.log")
	queries, text := s.logged("query.log")
	for _, secret := range []string{"canary", "eyJ", gracePassword, "'literal'", ", 4711"} {
		if strings.Contains(security+text, secret) {
			t.Errorf("%q is in a log:\n%s%s", secret, security, text)
		}
	}
	if strings.Contains(security, "SHOW USERS") {
		t.Error("a SHOW command is in the security log")
	}
	last := queries[len(queries)-1]
	wantPrinted(t, "the last query", []any{last["type"], last["event"], last["executingUser"], last["query"], last["queryParameters"]},
		"[query success ada RETURN ******, ******, ******, $t AS t {t: ******}]")
}
