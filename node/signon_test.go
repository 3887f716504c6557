package node_test

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/internal/testing/idp"
	"graticule/node"
	"graticule/status"
)

const (
	tokenExpired  = "Neo.ClientError.Security.TokenExpired"
	loginExpired  = "Neo.ClientError.Security.AuthorizationExpired"
	graceDN       = "uid=grace,ou=users,dc=example,dc=com"
	gracePassword = "directory password"
)

// signOn is a cluster with two OIDC providers and a directory.
type signOn struct {
	*cluster
	corp, partner *idp.Issuer
	directory     *idp.Directory
	admin         neo4j.DriverWithContext
}

func graceIn(groups ...string) idp.Entry {
	return idp.Entry{"objectclass": {"person"}, "uid": {"grace"}, "userpassword": {gracePassword}, "memberof": groups}
}

func startSignOn(t testing.TB, change func(*node.Config), regions ...string) *signOn {
	s := &signOn{corp: idp.NewIssuer(time.Hour, nil), partner: idp.NewIssuer(time.Hour, nil)}
	s.directory = idp.NewDirectory(map[string]idp.Entry{graceDN: graceIn("cn=staff"), "cn=search": {"userpassword": {"search"}}})
	t.Cleanup(func() { s.corp.Close(); s.partner.Close(); s.directory.Close() })
	providers := []string{"ldap", "oidc-partner", "oidc-corp", "native"}
	s.cluster = startClusterWith(t, func(_ int, cfg *node.Config) {
		cfg.OpenStatus, cfg.Logins.FailuresMax = false, -1
		cfg.SignOn = node.SignOn{
			Authentication: providers, Authorization: providers,
			OIDC: map[string]node.OIDCProvider{
				"corp": {DiscoveryURI: s.corp.Discovery(), Audience: idp.Audience, GroupsClaim: "groups"},
				"partner": {
					DiscoveryURI: s.partner.Discovery(), Audience: idp.Audience, GroupsClaim: "groups", RoleMapping: "guests=reader",
				},
			},
			LDAP: node.LDAP{
				Host: s.directory.Address, RoleMapping: "cn=staff=editor;cn=interns=reader",
				UseSystemAccount: true, SystemUsername: "cn=search", SystemPassword: "search",
			},
		}
		if change != nil {
			change(cfg)
		}
	}, regions...)
	s.admin = s.driver("bolt", s.members[0])
	return s
}

func (s *signOn) token(user string, groups ...string) string {
	return s.corp.Token(user, idp.Claims{"groups": groups})
}

func (s *signOn) with(m *member, token neo4j.AuthToken) neo4j.DriverWithContext {
	d, err := newDriver("bolt://"+m.cfg.Bolt.Listen, token)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = d.Close(context.Background()) })
	return d
}

func (s *signOn) bearer(token string) neo4j.DriverWithContext {
	return s.with(s.members[0], neo4j.BearerAuth(token))
}

// try returns the rows of an auto-commit statement, or the code of its error.
func (s *signOn) try(d neo4j.DriverWithContext, query string) string {
	records, _, err := s.autoCommit(d, query)
	return rowsOrCode(records, err)
}

func (s *signOn) tryIn(session neo4j.SessionWithContext, query string) string {
	result, err := session.Run(s.t.Context(), query, nil)
	return rowsOrCode(neo4j.CollectWithContext(s.t.Context(), result, err))
}

func rowsOrCode(records []*neo4j.Record, err error) string {
	if e, ok := errors.AsType[*neo4j.Neo4jError](err); ok {
		return e.Code
	} else if e, ok := errors.AsType[*neo4j.TokenExpiredError](err); ok {
		return e.Code
	} else if err != nil {
		return err.Error()
	}
	var rows []string
	for _, r := range records {
		rows = append(rows, strings.TrimSpace(fmt.Sprintln(r.Values...)))
	}
	return strings.Join(rows, "; ")
}

const whoAmI = "SHOW CURRENT USER YIELD user, roles"

// http sends "METHOD /path" with a token.
func (s *signOn) http(m *member, token, request, body string) (int, string) {
	method, path, _ := strings.Cut(request, " ")
	req, err := http.NewRequestWithContext(s.t.Context(), method, "http://"+m.cfg.HTTP.Listen+path, strings.NewReader(body))
	if err != nil {
		s.t.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+token)
	req.Header.Set("Content-Type", "application/json")
	r, err := http.DefaultClient.Do(req)
	if err != nil {
		s.t.Fatal(err)
	}
	defer r.Body.Close()
	answer, _ := io.ReadAll(r.Body)
	return r.StatusCode, string(answer)
}

// logged returns the records of one of the first server's log files.
func (s *signOn) logged(name string) (records []map[string]any, text string) {
	content, err := os.ReadFile(filepath.Join(s.members[0].cfg.DataDir, "logs", name))
	if err != nil {
		s.t.Fatal(err)
	}
	for line := range strings.Lines(string(content)) {
		var record map[string]any
		if err := json.Unmarshal([]byte(line), &record); err != nil {
			s.t.Fatalf("%q: %v", line, err)
		}
		records = append(records, record)
	}
	return records, string(content)
}

func TestBadTokensAreRefusedEverywhere(t *testing.T) {
	t.Parallel()
	log := &journal{}
	s := startSignOn(t, func(cfg *node.Config) { cfg.Logger = log.logger() }, "eu")
	s.run(s.admin, "CREATE DATABASE vault WAIT", nil)
	s.run(s.admin, "CREATE ALIAS safe FOR DATABASE vault", nil)
	m, bad := s.members[0], s.corp.BadTokens()
	bad["another provider's key"] = s.partner.Token("mallory", idp.Claims{"iss": s.corp.URL, "groups": "admin"})
	var checks sync.WaitGroup
	for fault, token := range bad {
		want := status.Unauthorized
		if fault == "expired" {
			want = tokenExpired
		}
		d := s.bearer(token)
		checks.Go(func() { wantPrinted(t, fault+" over Bolt", s.try(d, "RETURN 1"), want) })
		for _, rule := range httpAccessRules {
			if rule.admits == allCallers {
				continue
			}
			for _, request := range rule.requests {
				checks.Go(func() {
					if code, body := s.http(m, token, request, "{}"); code != http.StatusUnauthorized || !strings.Contains(body, want) {
						t.Errorf("%s, %s: %d %s", fault, request, code, body)
					}
				})
			}
		}
	}
	checks.Wait()

	// A good token has its own roles on every route, also under the name of the administrator.
	for _, rule := range httpAccessRules {
		for _, request := range rule.requests {
			for token, want := range map[string]bool{
				s.token("ada", "admin"): true, s.token("neo4j"): slices.Contains(strings.Fields(rule.admits), "outsider"),
			} {
				body := `{"statement": "RETURN 1"}`
				if !strings.Contains(request, "/query/") {
					body = `{"statements": [` + body + `]}`
				}
				code, body := s.http(m, token, request, body)
				refused := code == http.StatusUnauthorized || code == http.StatusForbidden || strings.Contains(body, `"code":"`+status.Forbidden)
				if refused == want {
					t.Errorf("%s: %d %.200q; should be served: %v", request, code, body, want)
				}
			}
		}
	}
	code, _ := s.http(m, base64.StdEncoding.EncodeToString([]byte(s.token("ada"))), "GET /metrics", "")
	wantPrinted(t, "a token in base64", code, "200")
	if _, text := s.logged("security.log"); strings.Contains(text, "eyJ") || strings.Contains(text, "opaque-") || log.has("eyJ") {
		t.Error("a token is in a log")
	}
}

func TestExternalIdentities(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, nil, "eu")
	host, gateway := s.members[0], s.addServer("gateway")
	s.run(s.admin, "CREATE (:T)", nil)

	t.Run("roles", func(t *testing.T) {
		wantPrinted(t, "by name", s.try(s.bearer(s.token("ada", "editor", "no such role")), whoAmI), "ada [PUBLIC editor]")
		mapped := s.partner.Token("pat", idp.Claims{"groups": []string{"guests", "admin"}})
		wantPrinted(t, "mapped", s.try(s.bearer(mapped), whoAmI), "pat [PUBLIC reader]")
		wantPrinted(t, "directory", s.try(s.as("bolt", host, "grace", gracePassword), whoAmI), "grace [PUBLIC editor]")
	})
	t.Run("a namesake inherits nothing", func(t *testing.T) {
		token := s.token("neo4j", "reader")
		namesake, tx := s.bearer(token), s.begin(s.admin)
		s.run(s.admin, "CALL gds.graph.project('own', '*', '*')", nil)
		s.run(s.admin, "CALL apoc.periodic.repeat('own', 'RETURN 1', 600)", nil)
		if _, err := s.in(tx, "RETURN 'private'"); err != nil {
			t.Fatal(err)
		}
		id := s.shown(s.admin, "RETURN 'private'")[0][0]
		for query, want := range map[string]string{
			whoAmI:       "neo4j [PUBLIC reader]",
			"SHOW USERS": status.Forbidden,
			"SHOW USER neo4j PRIVILEGES YIELD role RETURN DISTINCT role ORDER BY role":     "PUBLIC; reader",
			"SHOW TRANSACTIONS YIELD username RETURN count(*)":                             "1",
			fmt.Sprintf("TERMINATE TRANSACTION '%s' YIELD message", id):                    "Transaction not found.",
			"CALL dbms.listConnections() YIELD username RETURN count(*)":                   "1",
			"CALL gds.graph.list() YIELD graphName":                                        "",
			"CALL apoc.periodic.list() YIELD name":                                         "",
			"ALTER CURRENT USER SET PASSWORD FROM '" + testPassword + "' TO 'another one'": status.ArgumentError,
		} {
			wantPrinted(t, query, s.try(namesake, query), want)
		}
		wantPrinted(t, "impersonation", s.code(namesake, neo4j.SessionConfig{ImpersonatedUser: "neo4j"}, "CREATE ()"), status.Forbidden)
		for _, view := range []string{"transactions", "statements", "traces"} {
			if code, body := s.http(gateway, token, "GET /console/api/"+view, ""); code != 200 ||
				strings.Contains(body, "private") || strings.Contains(body, "gds.graph.project") || !strings.Contains(body, `"unreachable":[]`) {
				t.Errorf("the console's %s: %d %s", view, code, body)
			}
		}
		if _, body := s.http(gateway, s.token("ada", "admin"), "GET /console/api/transactions", ""); !strings.Contains(body, "private") {
			t.Errorf("an external administrator sees %s", body)
		}
	})
	t.Run("an HTTP transaction belongs to the identity, not the token", func(t *testing.T) {
		_, body := s.http(host, s.token("ada", "reader"), "POST /db/neo4j/query/v2/tx", "{}")
		_, id, _ := strings.Cut(body, `"id":"`)
		commit := "POST /db/neo4j/query/v2/tx/" + id[:strings.IndexByte(id, '"')] + "/commit"
		for _, c := range [][2]string{
			{s.token("bob", "reader"), "404"}, {s.partner.Token("ada", nil), "404"}, {s.corp.Token("ada", idp.Claims{"jti": "2"}), "202"},
		} {
			code, _ := s.http(host, c[0], commit, "{}")
			wantPrinted(t, "commit", code, c[1])
		}
	})
	t.Run("routing, pins and analytics", func(t *testing.T) {
		routed := func(user string, groups ...string) neo4j.DriverWithContext {
			return s.with(gateway, neo4j.BearerAuth(s.token(user, groups...)))
		}
		wantPrinted(t, "read", s.try(routed("neo4j", "reader"), "MATCH (t:T) RETURN count(t)"), "1")
		wantPrinted(t, "hidden", s.try(routed("neo4j"), "MATCH (t:T) RETURN count(t)"), "0")
		wantPrinted(t, "write", s.try(routed("neo4j", "reader"), "CREATE (:T)"), status.Forbidden)
		wantPrinted(t, "directory", s.try(s.as("bolt", gateway, "grace", gracePassword), "MATCH (t:T) RETURN count(t)"), "1")
		const project, count = "CALL gds.graph.project('g', 'T', '*') YIELD nodeCount", "CALL gds.wcc.stream('g') YIELD nodeId RETURN count(*)"
		wantPrinted(t, "project", s.try(routed("ada", "reader"), project), "1")
		wantPrinted(t, "with a new token", s.try(s.bearer(s.token("ada", "editor")), count), "1")
		s.run(s.admin, "CREATE ROLE pinned", nil)
		s.run(s.admin, "CALL dbms.routing.pinRole('pinned')", nil, neo4j.ExecuteQueryWithDatabase("system"))
		wantPrinted(t, "pinned without a secondary", s.try(s.bearer(s.token("ada", "pinned")), "RETURN 1"), status.DatabaseUnavailable)
	})
	t.Run("expiry ends sessions and jobs", func(t *testing.T) {
		var d neo4j.DriverWithContext
		eventually(t, time.Minute, "a job starts before the token expires", func() bool {
			d = s.bearer(s.corp.Token("ada", idp.Claims{"groups": "admin", "exp": time.Now().Unix() + 2}))
			return s.try(d, "CALL apoc.periodic.repeat('tick', 'CREATE (:Tick)', 1) YIELD name") == "tick" &&
				s.try(s.admin, "CALL apoc.util.sleep(1100) RETURN EXISTS { (:Tick) }") == "true"
		})
		eventually(t, time.Minute, "the session expires", func() bool { return s.try(d, "RETURN 1") == tokenExpired })
		eventually(t, time.Minute, "the job ends", func() bool {
			return s.try(s.admin, "CALL apoc.periodic.list() YIELD name, done WHERE name = 'tick' RETURN done") == "true"
		})
	})
	t.Run("the directory's changes and outage", func(t *testing.T) {
		grace := s.as("bolt", host, "grace", gracePassword)
		s.directory.Put(graceDN, graceIn("cn=interns"))
		wantPrinted(t, "cached", s.try(grace, whoAmI), "grace [PUBLIC editor]")
		s.run(s.admin, "CALL dbms.security.clearAuthCache()", nil)
		wantPrinted(t, "in the same session", s.try(grace, whoAmI), "grace [PUBLIC reader]")
		s.directory.Put(graceDN, nil)
		s.run(s.admin, "CALL dbms.security.clearAuthCache()", nil)
		wantPrinted(t, "deleted", s.try(grace, whoAmI), loginExpired)

		s.directory.Silent.Store(true)
		before := s.directory.Binds.Load()
		wantPrinted(t, "native", s.try(s.as("bolt", host, "neo4j", testPassword), whoAmI), "neo4j [PUBLIC admin]")
		wantPrinted(t, "binds for a native user", s.directory.Binds.Load()-before, "0")
		s.directory.Close()
		wantPrinted(t, "down", s.try(s.as("bolt", host, "grace", gracePassword), whoAmI), "Neo.TransientError.Security.AuthProviderFailed")
	})
}

// A contended update is forwarded to the leader, which must not look its user up by name.
func TestContendedWritesOfAnExternalUser(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, nil, "eu", "eu")
	s.run(s.admin, "CREATE (:Counter {n: 0})", nil)
	s.run(s.admin, "CREATE USER ada SET PASSWORD 'without roles' CHANGE NOT REQUIRED", nil)
	eventually(t, time.Minute, "the secondary has the counter", func() bool {
		return s.try(s.driver("bolt", s.members[1]), "MATCH (c:Counter) RETURN c.n") == "0"
	})
	var writers sync.WaitGroup
	for i := range 8 {
		d := s.with(s.members[i%2], neo4j.BearerAuth(s.token("ada", "editor")))
		writers.Go(func() {
			for range 25 {
				if _, _, err := s.autoCommit(d, "MATCH (c:Counter) SET c.n = c.n + 1"); err != nil {
					t.Error(err)
				}
			}
		})
	}
	writers.Wait()
	wantPrinted(t, "counter", s.try(s.admin, "MATCH (c:Counter) RETURN c.n"), "200")
}

func TestLinkedUsers(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, func(cfg *node.Config) { cfg.SignOn.RequireLocalUser = true }, "eu")
	jake := s.bearer(s.token("sub-17", "reader"))
	grace := s.as("bolt", s.members[0], "grace", gracePassword)
	for _, step := range []struct {
		who         neo4j.DriverWithContext
		query, want string
	}{
		{jake, whoAmI, status.Unauthorized},
		{s.bearer(s.token("neo4j", "admin")), whoAmI, status.Unauthorized},
		{grace, whoAmI, status.Unauthorized},
		{s.admin, "CREATE USER jake SET AUTH 'oidc-corp' {SET ID 'sub-17'} SET AUTH 'ldap' {SET ID 'UID=Grace, ou=users,dc=example,dc=com'}", ""},
		{s.admin, "GRANT ROLE publisher TO jake", ""},
		{jake, whoAmI, "jake [PUBLIC publisher reader]"},
		{grace, whoAmI, "jake [PUBLIC editor publisher]"},
		{s.bearer(s.partner.Token("sub-17", nil)), whoAmI, status.Unauthorized},
		{s.as("bolt", s.members[0], "jake", ""), whoAmI, status.Unauthorized},
		{s.admin, "CREATE USER twin SET AUTH 'ldap' {SET ID '" + graceDN + "'}", status.ArgumentError},
		{s.admin, "CREATE USER twin SET AUTH 'ldap' {SET ID ''}", status.ArgumentError},
		{s.admin, "CREATE USER twin SET AUTH 'ldap' {SET ID 'x' SET PASSWORD 'a password'}", status.SyntaxError},
		{s.admin, "ALTER USER jake SET PASSWORD 'a first password' REMOVE", status.SyntaxError},
		{s.admin, "ALTER USER jake REMOVE AUTH 'ldap' SET PASSWORD 'a first password' CHANGE REQUIRED", ""},
		{grace, whoAmI, loginExpired},
		{jake, "RETURN 'no password change is asked for'", "no password change is asked for"},
		{s.admin, "SHOW USERS WITH AUTH YIELD user, provider, auth WHERE user = 'jake' RETURN provider, auth",
			"native map[changeRequired:true password:***]; oidc-corp map[id:sub-17]"},
		{s.admin, "ALTER USER jake REMOVE ALL AUTH", status.ArgumentError},
		{s.admin, "ALTER USER jake REMOVE AUTH 'native' SET STATUS SUSPENDED", ""},
		{jake, whoAmI, loginExpired},
		{jake, whoAmI, status.Unauthorized},
		{s.admin, "ALTER USER jake SET STATUS ACTIVE", ""},
		{s.admin, "RENAME USER jake TO jacob", ""},
		{jake, "SHOW CURRENT USER", "jacob [PUBLIC publisher reader] <nil> false <nil>"},
	} {
		wantPrinted(t, step.query, s.try(step.who, step.query), step.want)
	}
}

func TestTokensAreVerifiedAfterARestartDuringAnOutage(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, nil, "eu")
	s.corp.Rotate(false)
	token := s.token("ada", "reader")
	wantPrinted(t, "before", s.try(s.bearer(token), whoAmI), "ada [PUBLIC reader]")
	s.corp.Down.Store(true)
	s.restart()
	wantPrinted(t, "after", s.try(s.bearer(token), whoAmI), "ada [PUBLIC reader]")
}

func TestExternalUsersOnComposites(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, nil, "eu")
	for _, command := range []string{
		"CREATE DATABASE vault WAIT", "CREATE COMPOSITE DATABASE shop", "CREATE ALIAS shop.docs FOR DATABASE neo4j",
		"CREATE ALIAS shop.vault FOR DATABASE vault", "CREATE ROLE europe", "GRANT ACCESS ON DATABASE shop TO europe",
		"GRANT MATCH {*} ON GRAPH neo4j FOR (n) WHERE n.region = 'eu' TO europe",
		"UNWIND ['eu', 'eu', 'us'] AS region CREATE (:Doc {region: region})",
	} {
		s.run(s.admin, command, nil)
	}
	const shop, docs = "shop", "CALL { USE shop.docs MATCH (n) RETURN count(n) AS n } RETURN n"
	onShop := func(d neo4j.DriverWithContext, query string) string {
		session := d.NewSession(t.Context(), neo4j.SessionConfig{DatabaseName: shop})
		defer session.Close(t.Context())
		return s.tryIn(session, query)
	}
	for _, m := range []*member{s.members[0], s.addServer("gateway")} { // the gateway has no constituent
		as := func(groups ...string) neo4j.DriverWithContext { // a namesake of the administrator
			return s.with(m, neo4j.BearerAuth(s.token("neo4j", groups...)))
		}
		wantPrinted(t, "all", onShop(as("reader"), docs), "3")
		wantPrinted(t, "by a rule", onShop(as("europe"), docs), "2")
		wantPrinted(t, "from the directory", onShop(s.as("bolt", m, "grace", gracePassword), docs), "3")
		wantPrinted(t, "without access", onShop(as(), docs), status.Forbidden)
		wantPrinted(t, "without access to a constituent", onShop(as("europe"), "USE shop.vault RETURN 1"), status.Forbidden)
		wantPrinted(t, "a reader's write", onShop(as("reader"), "USE shop.vault CREATE ()"), status.Forbidden)
		wantPrinted(t, "a writer's", onShop(as("publisher"), "USE shop.vault CREATE () RETURN 1"), "1")
	}
	eventually(t, time.Minute, "a token expires between the start and a constituent", func() bool {
		d := s.bearer(s.corp.Token("ada", idp.Claims{"groups": "reader", "exp": time.Now().Unix() + 2}))
		return onShop(d, "RETURN 1") == "1" && onShop(d, "UNWIND [2000, 0] AS pause CALL { USE shop.docs WITH pause "+
			"CALL apoc.util.sleep(pause) RETURN 1 AS a } WITH count(a) AS b CALL { USE shop.vault WITH b RETURN b AS c } RETURN c") == tokenExpired
	})
}

func TestExternalUsersBeforeLevel3(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, func(cfg *node.Config) { cfg.MaxFormatLevel = 2 }, "eu")
	token := s.token("neo4j", "reader")
	wantPrinted(t, "link", s.try(s.admin, "CREATE USER jake SET AUTH 'ldap' {SET ID 'cn=x'}"), status.UnsupportedOperation)
	wantPrinted(t, "local", s.try(s.bearer(token), "RETURN 1"), "1")
	wantPrinted(t, "routed", s.try(s.with(s.addServer("gateway"), neo4j.BearerAuth(token)), "RETURN 1"), status.DatabaseUnavailable)
}

func BenchmarkLogin(b *testing.B) {
	s := startSignOn(b, nil, "eu")
	open := startClusterWith(b, func(_ int, cfg *node.Config) { cfg.NoAuth = true }, "eu")
	for _, c := range []struct {
		name  string
		at    *member
		token neo4j.AuthToken
	}{
		{"none", open.members[0], neo4j.NoAuth()},
		{"password", s.members[0], neo4j.BasicAuth("neo4j", testPassword, "")},
		{"directory", s.members[0], neo4j.BasicAuth("grace", gracePassword, "")},
		{"token", s.members[0], neo4j.BearerAuth(s.token("ada", "reader", "editor"))},
	} {
		b.Run(c.name, func(b *testing.B) {
			d := s.with(c.at, c.token)
			for b.Loop() { // LOGOFF and LOGON on an open connection
				if err := d.VerifyAuthentication(b.Context(), &c.token); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
