package node_test

import (
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
)

// Sets of the callers that TestEveryHTTPRouteWithEveryCaller creates.
const (
	dataReaders = "neo4j restricted reader"
	validUsers  = dataReaders + " operator auditor outsider"
	allCallers  = validUsers + " anonymous guesser unknown expired suspended"
)

// httpAccessRules has, for every route, requests and the callers who are served. A new route needs a line here.
var httpAccessRules = map[string]struct {
	admits   string
	anyHost  bool
	requests []string
}{
	"GET /{$}":                         {allCallers, false, []string{"GET /"}},
	"GET /live":                        {allCallers, true, []string{"GET /live", "HEAD /live"}},
	"GET /ready":                       {allCallers, true, []string{"GET /ready", "GET /ready?quorum=true"}},
	"GET /dbms/cluster/status":         {validUsers, false, []string{"GET /dbms/cluster/status"}},
	"GET /metrics":                     {validUsers, false, []string{"GET /metrics"}},
	"GET /diagnostics":                 {"neo4j restricted operator", false, []string{"GET /diagnostics"}},
	"GET /diagnostics/profiles/{name}": {"neo4j restricted operator", false, []string{"GET /diagnostics/profiles/goroutine"}},
	"GET /traces":                      {"neo4j restricted auditor", false, []string{"GET /traces"}},
	"GET /traces/{id}":                 {"neo4j restricted auditor", false, []string{"GET /traces/00"}},
	"GET /db/{database}/cluster/{question}": {dataReaders + " operator", true, []string{
		"GET /db/vault/cluster/available", "GET /db/vault/cluster/writable", "GET /db/vault/cluster/read-only",
		"GET /db/safe/cluster/status",
	}},
	"GET /db/{database}/backup":         {"neo4j operator", false, []string{"GET /db/vault/backup", "GET /db/SAFE/backup"}},
	"POST /db/{database}/backup/stored": {"neo4j operator", false, []string{"POST /db/vault/backup/stored"}},
	"POST /db/system/backup/stored":     {"neo4j restricted", false, []string{"POST /db/system/backup/stored"}},
	"GET /db/system/backup":             {"neo4j restricted", false, []string{"GET /db/system/backup"}},
	"POST /db/system/restore":           {"neo4j restricted", false, []string{"POST /db/system/restore"}},
	"/db/{database}/query/v2":           {dataReaders, false, []string{"POST /db/vault/query/v2"}},
	"/db/{database}/query/v2/":          {dataReaders, false, []string{"POST /db/vault/query/v2/tx"}},
	"/db/{database}/tx":                 {dataReaders, false, []string{"POST /db/vault/tx"}},
	"/db/{database}/tx/":                {dataReaders, false, []string{"POST /db/vault/tx/commit"}},

	"GET /console/assets/{file}":    {allCallers, false, []string{"GET /console/assets/licenses.txt"}},
	"GET /console/api/session":      {validUsers + " expired", false, []string{"GET /console/api/session"}},
	"GET /console/api/traces":       {validUsers, false, []string{"GET /console/api/traces"}},
	"GET /console/api/spans":        {validUsers, false, []string{"GET /console/api/spans"}},
	"GET /console/api/latency":      {validUsers, false, []string{"GET /console/api/latency"}},
	"GET /console/api/statements":   {validUsers, false, []string{"GET /console/api/statements"}},
	"GET /console/api/transactions": {validUsers, false, []string{"GET /console/api/transactions"}},
	"GET /console/api/round-trips":  {"neo4j restricted operator", false, []string{"GET /console/api/round-trips"}},
	"GET /console/api/history":      {dataReaders + " operator", false, []string{"GET /console/api/history?database=vault"}},
	"GET /console/api/problems":     {"neo4j restricted operator", false, []string{"GET /console/api/problems"}},
	"POST /console/api/terminate":   {validUsers, false, []string{"POST /console/api/terminate"}},
}

// requestAs sends "METHOD /path" to the first server, under a host name if one is given.
func (c *cluster) requestAs(caller, host, request string) (int, string) {
	c.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	body := `{"statement": "RETURN 1 AS served"}`
	if !strings.Contains(path, "/query/") {
		body = `{"statements": [` + body + `]}`
	}
	if path == "/db/system/restore" {
		body = `{"version": 1}`
	}
	if method != http.MethodPost {
		body = ""
	}
	url := "http://" + c.members[0].cfg.HTTP.Listen + path
	req, err := http.NewRequestWithContext(c.t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		c.t.Fatal(err)
	}
	req.Host = host
	req.Header.Set("Content-Type", "application/json")
	switch caller {
	case "anonymous":
	case "guesser":
		req.SetBasicAuth(caller, "a wrong password")
	default:
		req.SetBasicAuth(caller, testPassword)
	}
	r, err := http.DefaultClient.Do(req)
	if err != nil {
		c.t.Fatal(err)
	}
	defer func() { _ = r.Body.Close() }()
	answer, err := io.ReadAll(r.Body)
	if err != nil {
		c.t.Fatal(err)
	}
	return r.StatusCode, string(answer)
}

// userWith creates a user with a role named <user>_role, and runs commands that end in "TO" that role.
func (c *cluster) userWith(admin neo4j.DriverWithContext, user string, privileges ...string) {
	c.t.Helper()
	c.run(admin, "CREATE USER "+user+" SET PASSWORD $p CHANGE NOT REQUIRED", map[string]any{"p": testPassword})
	c.run(admin, "CREATE ROLE "+user+"_role", nil)
	c.run(admin, "GRANT ROLE "+user+"_role TO "+user, nil)
	for _, p := range privileges {
		c.run(admin, p+" TO "+user+"_role", nil)
	}
}

func TestEveryHTTPRouteWithEveryCaller(t *testing.T) {
	t.Parallel()
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.OpenStatus = false }, "eu")
	admin := c.driver("bolt", c.members[0])
	c.run(admin, "CREATE DATABASE vault WAIT", nil)
	c.run(admin, "CREATE ALIAS safe FOR DATABASE vault", nil)
	c.run(admin, "CREATE ()", nil, neo4j.ExecuteQueryWithDatabase("vault"))
	c.userWith(admin, "restricted", "DENY READ {pin} ON GRAPH vault")
	c.userWith(admin, "reader", "GRANT ACCESS ON DATABASE vault")
	c.userWith(admin, "operator", "GRANT SERVER MANAGEMENT ON DBMS")
	c.userWith(admin, "auditor", "GRANT SHOW TRANSACTION (*) ON DATABASE *")
	for _, user := range []string{"outsider", "guesser", "expired", "suspended"} {
		c.userWith(admin, user)
	}
	c.run(admin, "GRANT ROLE admin TO restricted, guesser, expired, suspended", nil)
	c.run(admin, "ALTER USER expired SET PASSWORD CHANGE REQUIRED", nil)
	c.run(admin, "ALTER USER suspended SET STATUS SUSPENDED", nil)

	n, err := node.New(c.members[0].cfg)
	if err != nil {
		t.Fatal(err)
	}
	routes := n.HTTPRoutes()
	for _, pattern := range routes {
		if len(httpAccessRules[pattern].requests) == 0 {
			t.Errorf("route %q has no line in httpAccessRules", pattern)
		}
	}
	for pattern, rule := range httpAccessRules {
		if !slices.Contains(routes, pattern) {
			t.Errorf("there is no route %q", pattern)
		}
		for _, request := range rule.requests {
			for caller := range strings.FieldsSeq(allCallers) {
				code, body := c.requestAs(caller, "", request)
				refused := code == http.StatusUnauthorized || code == http.StatusForbidden ||
					strings.Contains(body, `"code":"Neo.ClientError.Security.`)
				served := !refused && (code < 300 || code == http.StatusNotFound)
				if want := slices.Contains(strings.Fields(rule.admits), caller); served != want || refused == want {
					t.Errorf("%s as %s: %d %.200q; should be served: %v", request, caller, code, body, want)
				}
			}
			if code, _ := c.requestAs("neo4j", "lb.example", request); (code != http.StatusMisdirectedRequest) != rule.anyHost {
				t.Errorf("%s under a foreign host name: %d", request, code)
			}
		}
	}

	for _, request := range []string{"GET /metrics", "GET /dbms/cluster/status"} {
		for caller, want := range map[string]bool{"reader": true, "operator": true, "outsider": false} {
			_, body := c.requestAs(caller, "", request)
			if strings.Contains(body, `"vault"`) != want || !strings.Contains(body, `"neo4j"`) {
				t.Errorf("%s as %s: should list the home database, and vault: %v", request, caller, want)
			}
		}
	}

	// An open transaction belongs to its user alone.
	for path, marker := range map[string]string{"/db/vault/query/v2/tx": `"id":"`, "/db/vault/tx": "/tx/"} {
		_, body := c.requestAs("reader", "", "POST "+path)
		_, id, _ := strings.Cut(body, marker)
		tx := path + "/" + id[:max(0, strings.IndexAny(id, `"/`))]
		for caller := range strings.FieldsSeq(strings.Replace(allCallers, "reader", "", 1)) {
			for _, request := range []string{"POST " + tx, "POST " + tx + "/commit", "DELETE " + tx} {
				if code, body := c.requestAs(caller, "", request); code < 400 {
					t.Errorf("%s as %s: %d %s", request, caller, code, body)
				}
			}
		}
		if code, body := c.requestAs("reader", "", "POST "+tx+"/commit"); !strings.Contains(body, "served") {
			t.Errorf("the owner commits %s: %d %s", tx, code, body)
		}
	}
}
