package node_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/internal/testing/cases"
	"graticule/internal/testing/cases/overbolt"
	"graticule/status"
	"graticule/telemetry"
)

// addServer starts a server that hosts no database.
func (c *cluster) addServer(name string, tags ...string) *member {
	m := c.joining(name)
	m.cfg.AutoEnable, m.cfg.ModeConstraint, m.cfg.Tags = true, "SECONDARY", tags
	c.start(m)
	c.awaitReadiness(m, "ready")
	return m
}

func (c *cluster) routingDriver(m *member, parameters string) neo4j.DriverWithContext {
	withContext := *m
	withContext.cfg.Bolt.Listen += "?" + parameters
	return c.driver("neo4j", &withContext)
}

// executor returns the name of the server that ran an auto-commit query, from its trace.
func (c *cluster) executor(t *testing.T, d neo4j.DriverWithContext, cfg neo4j.SessionConfig, query string) (name string) {
	t.Helper()
	id := fmt.Sprintf("%032x", time.Now().UnixNano())
	s := d.NewSession(t.Context(), cfg)
	defer func() { _ = s.Close(t.Context()) }()
	r, err := s.Run(t.Context(), query, nil, inTrace(id))
	if _, err := neo4j.CollectWithContext(t.Context(), r, err); err != nil {
		t.Fatal(err)
	}
	eventually(t, time.Minute, "the trace is complete", func() bool {
		spans := c.trace(t, id)
		i := slices.IndexFunc(spans, func(s telemetry.SpanInfo) bool { return s.Name == "cypher.execute" })
		if i >= 0 {
			name = spans[i].Server
		}
		return i >= 0
	})
	return name
}

func wantPrinted(t *testing.T, what string, got any, want string) {
	t.Helper()
	if fmt.Sprint(got) != want {
		t.Errorf("%s: %v, want %s", what, got, want)
	}
}

func TestServerWithoutAReplicaRoutes(t *testing.T) {
	t.Parallel()
	c := startCluster(t, "north")
	host, gateway := c.members[0], c.addServer("gateway")
	direct, routed := c.driver("bolt", host), c.driver("bolt", gateway)
	const endless = "UNWIND range(1, 4000000000000) AS x WITH x WHERE x < 0 RETURN x"
	awaitShown := func(d neo4j.DriverWithContext, n int) {
		eventually(t, time.Minute, fmt.Sprint(n, " such transactions"), func() bool { return len(c.shown(d, endless)) == n })
	}

	t.Run("trace", func(t *testing.T) {
		wantPrinted(t, "executor", c.executor(t, routed, neo4j.SessionConfig{}, "RETURN 1"), host.cfg.Name)
		wantPrinted(t, "metric", metric(t, gateway, "graticule_routed_statements_total"), "1")
	})
	t.Run("commit and rollback", func(t *testing.T) {
		kept, dropped := c.begin(routed), c.begin(routed)
		_, err1 := c.in(kept, "CREATE (:T {v: 'kept'})")
		_, err2 := c.in(dropped, "CREATE (:T {v: 'dropped'})")
		rows, err3 := c.in(dropped, "MATCH (t:T) RETURN t.v")
		if err := errors.Join(err1, err2, err3, kept.Commit(t.Context()), dropped.Rollback(t.Context())); err != nil {
			t.Fatal(err)
		}
		wantPrinted(t, "inside", rows, "[[dropped]]")
		wantPrinted(t, "after", c.run(direct, "MATCH (t:T) RETURN t.v", nil), "[[kept]]")
	})
	t.Run("HTTP", func(t *testing.T) {
		_, body := query(t, gateway, "neo4j", testPassword, plainJSON, `{"statement": "CREATE (h:H {v: 7}) RETURN h.v AS v"}`)
		wantPrinted(t, "data", body["data"], "map[fields:[v] values:[[7]]]")
	})
	t.Run("server-scoped statements stay", func(t *testing.T) {
		wantPrinted(t, "gateway", c.value(routed, "CALL dbms.cluster.role('neo4j')"), "UNKNOWN")
		wantPrinted(t, "host", c.value(direct, "CALL dbms.cluster.role('neo4j')"), "LEADER")
		wantPrinted(t, "mixed", c.value(routed, "CALL dbms.components() YIELD name RETURN COUNT { (:T) }"), "1")
	})
	t.Run("privileges", func(t *testing.T) {
		c.userWith(routed, "rita", "GRANT MATCH {*} ON GRAPH neo4j NODES T")
		rita := c.as("bolt", gateway, "rita", testPassword)
		wantPrinted(t, "visible", c.value(rita, "MATCH (n) RETURN count(n)"), "1")
		wantPrinted(t, "write", c.code(rita, neo4j.SessionConfig{}, "CREATE (:T)"), status.Forbidden)
		wantPrinted(t, "impersonated", c.code(routed, neo4j.SessionConfig{ImpersonatedUser: "rita"}, "CREATE (:T)"), status.Forbidden)
		c.run(routed, "CREATE USER fresh SET PASSWORD $p", map[string]any{"p": testPassword})
		fresh := c.as("bolt", gateway, "fresh", testPassword)
		wantPrinted(t, "expired", c.code(fresh, neo4j.SessionConfig{}, "RETURN 1"), status.CredentialsExpired)
	})
	t.Run("terminate on either server", func(t *testing.T) {
		for _, d := range []neo4j.DriverWithContext{routed, direct} {
			code := make(chan string, 1)
			go func() { code <- c.code(routed, neo4j.SessionConfig{}, endless) }()
			awaitShown(direct, 1)
			c.run(d, "TERMINATE TRANSACTION $id", map[string]any{"id": c.shown(d, endless)[0][0]})
			wantPrinted(t, "code", <-code, status.Terminated)
			awaitShown(direct, 0)
		}
	})
	t.Run("timeout", func(t *testing.T) {
		s := routed.NewSession(t.Context(), neo4j.SessionConfig{})
		defer func() { _ = s.Close(t.Context()) }()
		r, err := s.Run(t.Context(), endless, nil, neo4j.WithTxTimeout(50*time.Millisecond))
		_, err = neo4j.CollectWithContext(t.Context(), r, err)
		wantPrinted(t, "code", codeOf(err), status.TransactionTimedOutClient)
		awaitShown(direct, 0)
	})
	t.Run("client leaves", func(t *testing.T) {
		ctx, leave := context.WithCancel(t.Context())
		var wg sync.WaitGroup
		wg.Go(func() { _, _ = neo4j.ExecuteQuery(ctx, routed, endless, nil, neo4j.EagerResultTransformer) })
		awaitShown(direct, 1)
		leave()
		wg.Wait()
		awaitShown(direct, 0)
	})
	t.Run("free server", func(t *testing.T) {
		free := c.joining("free")
		c.start(free)
		d := c.as("bolt", free, "neo4j", testPassword)
		eventually(t, time.Minute, "the free server refuses", func() bool {
			_, _, err := c.autoCommit(d, "MATCH (n) RETURN n")
			if err == nil {
				t.Fatal("a free server returned graph data")
			}
			return strings.Contains(err.Error(), "this server is not enabled")
		})
	})
}

// Every value, counter, plan, notification and error of the language arrives through a gateway as it does directly.
// Without CASES_ALL=1 a sample is played.
func TestCasesThroughAGateway(t *testing.T) {
	if simulated(t, TestCasesThroughAGateway) {
		return
	}
	files, err := cases.Find(filepath.Join("..", "cypher", "testdata", "cases"))
	if err != nil {
		t.Fatal(err)
	}
	c := startCluster(t, "north")
	gateway := c.addServer("gateway")
	db := &overbolt.Database{Writer: c.driver("bolt", gateway), ImportDirs: []string{c.imports}}
	db.Reader = db.Writer
	for _, f := range files {
		for n, k := range f.Cases {
			if n%20 != 0 && os.Getenv("CASES_ALL") == "" {
				continue
			}
			answers, err := k.Play(t.Context(), db, cases.Literals)
			if err != nil && !errors.Is(err, cases.ErrUnplayable) {
				t.Errorf("%s:%d: %v", f.Name, k.Line, err)
				continue
			}
			for i, a := range answers {
				if why := k.Steps[i].Check(a); why != "" && k.Open == "" {
					t.Errorf("%s:%d: %s\n%s", f.Name, k.Line, k.Steps[i].Query, why)
				}
			}
		}
	}
	routed := metric(t, gateway, "graticule_routed_statements_total")
	if t.Logf("%s statements routed", routed); routed == "0" {
		t.Error("the gateway ran the statements itself")
	}
}
