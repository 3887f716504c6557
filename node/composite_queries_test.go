package node_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
	"graticule/telemetry"
)

var shardRegions = []string{"ap", "eu", "us"}

// shop is a composite database with one constituent in each region, and the default database as a fourth.
type shop struct {
	*cluster
	d neo4j.DriverWithContext // of a client in ap
}

func startShop(t testing.TB, change func(int, *node.Config), more ...string) *shop {
	c := startClusterWith(t, change, append(slices.Clone(shardRegions), more...)...)
	s := &shop{c, c.driver("neo4j", c.members[0])}
	s.admin("CREATE COMPOSITE DATABASE shop")
	for _, region := range shardRegions {
		s.admin("CREATE DATABASE " + region + "db TOPOLOGY 1 PRIMARY OPTIONS {allowedRegions: ['" + region + "']} WAIT")
		s.admin("CREATE ALIAS shop." + region + " FOR DATABASE " + region + "db PROPERTIES {region: '" + region + "'}")
	}
	return s
}

func (s *shop) admin(query string) { s.run(s.d, query, nil, neo4j.ExecuteQueryWithDatabase("system")) }

func (s *shop) session(cfg neo4j.SessionConfig) neo4j.SessionWithContext {
	if cfg.DatabaseName == "" {
		cfg.DatabaseName = "shop"
	}
	cfg.BookmarkManager = s.d.ExecuteQueryBookmarkManager()
	session := s.d.NewSession(s.t.Context(), cfg)
	s.t.Cleanup(func() { _ = session.Close(s.t.Context()) })
	return session
}

// outcome runs an auto-commit statement, and prints its rows or its error.
func (s *shop) outcome(session neo4j.SessionWithContext, query string, config ...func(*neo4j.TransactionConfig)) string {
	r, err := session.Run(s.t.Context(), query, map[string]any{"eu": "shop.eu", "two": 2}, config...)
	return printedOutcome(neo4j.CollectWithContext(s.t.Context(), r, err))
}

func printedOutcome(records []*neo4j.Record, err error) string {
	if e, ok := err.(*neo4j.Neo4jError); ok {
		gql := e.GqlStatus
		if e.GqlCause != nil {
			gql = e.GqlCause.GqlStatus
		}
		return fmt.Sprintf("%s %s: %s", e.Code[strings.LastIndex(e.Code, ".")+1:], gql, e.Msg)
	} else if err != nil {
		return err.Error()
	}
	rows := make([][]any, len(records))
	for i, record := range records {
		rows[i] = record.Values
	}
	return fmt.Sprint(rows)
}

// expect runs pairs of a statement and the beginning of its outcome.
func (s *shop) expect(t *testing.T, session neo4j.SessionWithContext, pairs ...string) {
	t.Helper()
	for pair := range slices.Chunk(pairs, 2) {
		if got := s.outcome(session, pair[0]); !strings.HasPrefix(got, pair[1]) {
			t.Errorf("%s\n got %.400s\nwant %s", pair[0], got, pair[1])
		}
	}
}

const eachShard = "UNWIND graph.names() AS g CALL (g) { USE graph.byName(g) "

func TestCompositeQueries(t *testing.T) {
	s := startShop(t, func(int, *node.Config) {}, "eu")
	session := s.session(neo4j.SessionConfig{})
	for _, region := range shardRegions {
		s.expect(t, session, "USE shop."+region+" CREATE (:P {id: 1, at: '"+region+"'})-[:R {w: 1}]->(:P {id: 2, at: '"+region+"'})", "[]")
	}
	t.Run("use", func(t *testing.T) { s.testUse(t, session) })
	t.Run("refusals", func(t *testing.T) { s.testRefusals(t, session) })
	t.Run("entities", func(t *testing.T) { s.testEntities(t, session) })
	t.Run("transactions", s.testTransactions)
	t.Run("batches", func(t *testing.T) { s.testBatches(t, session) })
	t.Run("streams", s.testStreams)
	t.Run("explain and trace", func(t *testing.T) { s.testExplainAndTrace(t, session) })
	t.Run("access", s.testAccess)
	t.Run("pinned", s.testPinned)
	t.Run("split graph", s.testSplitGraph)
	t.Run("stopped", func(t *testing.T) {
		s.admin("STOP DATABASE usdb WAIT")
		s.expect(t, session,
			eachShard+"MATCH (p:P) RETURN p } RETURN count(p)", "DatabaseUnavailable 08N09: Constituent 'shop.us'",
			"USE shop.eu MATCH (p:P) RETURN count(p)", "[[2]]",
			"CYPHER 25 WHEN $two = 2 THEN { USE shop.eu RETURN 1 AS x } ELSE { USE shop.us RETURN 2 AS x }", "[[1]]",
			"CALL () { USE shop.eu MATCH (n:None) RETURN n } CALL () { USE shop.us RETURN 1 AS x } RETURN x", "[]")
	})
}

func (s *shop) testUse(t *testing.T, session neo4j.SessionWithContext) {
	const first = "MATCH (p:P {id: 1}) RETURN p.at AS at"
	s.expect(t, session,
		"RETURN graph.names(), graph.propertiesByName('SHOP.eu')", "[[[shop.ap shop.eu shop.us] map[region:eu]]]",
		"USE shop.eu RETURN graph.names(), graph.propertiesByName('shop.' + 'US').region", "[[[shop.ap shop.eu shop.us] us]]",
		"USE shop.ap "+first, "[[ap]]",
		"USE `shop.us` "+first, "[[us]]",
		"USE graph.byName($eu) "+first, "[[eu]]",
		"USE graph.byName(graph.names()[$two]) "+first, "[[us]]",
		"USE shop.eu CALL () { USE shop.eu "+first+" } RETURN at", "[[eu]]",
		"USE shop CALL () { USE shop.eu "+first+" } RETURN at", "[[eu]]",
		"USE shop.eu CREATE INDEX ids FOR (p:P) ON (p.id)", "[]",
		"USE graph.byName($eu) SHOW RANGE INDEXES YIELD name", "[[ids]]",
		"USE shop.eu CALL db.labels", "[[P]]",
		"USE shop.us MATCH (p:P) RETURN p.id ORDER BY p.id UNION USE shop.ap MATCH (p:P) RETURN p.id", "[[1] [2]]",
		"USE shop.us "+first+" UNION ALL USE shop.ap "+first+" UNION ALL RETURN 'x' AS at", "[[us] [ap] [x]]",
		eachShard+first+" } RETURN g, at", "[[shop.ap ap] [shop.eu eu] [shop.us us]]",
		"UNWIND graph.names() AS g CALL { USE graph.byName(g) "+first+" } RETURN at", "[[ap] [eu] [us]]",
		"UNWIND graph.names() AS g CALL () { USE graph.byName(g) "+first+" } RETURN at", "[[ap] [eu] [us]]",
		"UNWIND [2, 3, 1] AS i CALL { WITH i USE shop.eu MATCH (p:P {id: i}) WITH p, 7 AS i RETURN p.id + i AS x } RETURN i, x", "[[2 9] [1 8]]",
		"UNWIND [2, 3] AS i CALL { USE shop.eu WITH i MATCH (p:P {id: i}) RETURN count(p) AS n } RETURN i, n", "[[2 1] [3 0]]",
		"UNWIND [2, 3] AS `a``\\\\b` OPTIONAL CALL (*) { USE shop.us MATCH (p:P {id: `a``\\\\b`}) RETURN p.at AS at } RETURN at", "[[us] [<nil>]]",
		"UNWIND [0, 5] AS k CALL (k) { WITH k WHERE k <> 0 CALL (k) { USE shop.eu RETURN 10 / k AS v } RETURN v } RETURN v", "[[2]]",
		"UNWIND [1, 2] AS i CALL { WITH * USE shop.us RETURN i * $two AS x // a comment\n } RETURN x", "[[2] [4]]",
		"CYPHER 25 USE shop.eu { "+first+" UNION RETURN 'x' AS at } UNION USE shop.us "+first, "[[eu] [x] [us]]",
		"CYPHER 25 USE shop.eu MATCH (p:P) RETURN p.id AS id NEXT USE shop.us MATCH (q:P {id: id}) RETURN count(*), max(q.at)", "[[2 us]]",
		"CYPHER 25 USE shop.eu MATCH (p:None) RETURN p.id AS id NEXT USE shop.us RETURN count(*)", "[[0]]",
		"CYPHER 25 UNWIND [1, 2] AS i CALL (i) { UNWIND [1, 2] AS j RETURN j NEXT USE shop.us RETURN sum(i * j) AS x } RETURN x", "[[3] [6]]",
		"CYPHER 25 "+eachShard+"SHOW RANGE INDEXES YIELD name RETURN name } RETURN g, name", "[[shop.eu ids]]",
		"SHOW DATABASE shop YIELD type RETURN DISTINCT type", "[[composite]]",
		"SHOW BUILT IN FUNCTIONS YIELD name WHERE name STARTS WITH 'graph.' RETURN count(*)", "[[4]]",
		"CALL db.ping()", "[[true]]",
		"CALL db.info() YIELD name", "[[shop]]",
		"USE system CALL dbms.components() YIELD edition", "[[enterprise]]",
	)
}

func (s *shop) testRefusals(t *testing.T, session neo4j.SessionWithContext) {
	s.expect(t, session,
		"MATCH (n) RETURN n", "UnsupportedOperationError 42NA1",
		"CREATE ()", "UnsupportedOperationError 42NA1",
		"CALL db.labels()", "UnsupportedOperationError 42NA1",
		"RETURN COUNT { MATCH (n) }", "UnsupportedOperationError 42NA1",
		"CALL () { USE shop.eu MATCH ()-[r]->() RETURN r } RETURN startNode(r).id", "UnsupportedOperationError 42NA1",
		"CREATE INDEX FOR (n:A) ON (n.a)", "UnsupportedOperationError 42NA3",
		"CALL db.awaitIndexes()", "UnsupportedOperationError 42NA3",
		"CALL gds.graph.project('g', '*', '*')", "UnsupportedOperationError 42NA0",
		"CALL db.cdc.current()", "UnsupportedOperationError 42NA2",
		"CALL apoc.periodic.iterate('RETURN 1', 'RETURN 1', {})", "UnsupportedOperationError 42NA4",
		"SHOW INDEXES", "UnsupportedOperationError 42NA3",
		"USE shop.no RETURN 1", "DatabaseNotFound 42N01",
		"UNWIND [] AS x CALL () { USE shop.no RETURN 1 AS y } RETURN y", "DatabaseNotFound 42N01",
		"USE graph.byName('shop.no') RETURN 1", "EntityNotFound 42N01",
		"RETURN graph.propertiesByName('no')", "EntityNotFound 42N01",
		"USE eudb RETURN 1", "SemanticError 42N05",
		"USE graph.byName(null) RETURN 1", "TypeError",
		"USE graph.byName($missing) RETURN 1", "ParameterMissing",
		"USE graph.byName(x) RETURN 1", "SyntaxError",
		"USE graph.byElementId('x') RETURN 1", "ArgumentError",
		"USE toLower('x') RETURN 1", "SyntaxError",
		"RETURN graph.byName('shop.eu')", "SyntaxError 42N75",
		"USE shop.eu CALL () { USE shop.us RETURN 1 AS x } RETURN x", "SyntaxError 42N74",
		"UNWIND [1] AS x USE shop.eu RETURN x", "SyntaxError",
		"PROFILE CALL () { USE shop.eu RETURN 1 AS x } RETURN x", "SemanticError 42N06",
		"CALL () { USE shop.eu MATCH (p:P) RETURN [p] AS l } CALL (l) { USE shop.us RETURN l AS m } RETURN m", "TypeError 22N16",
		eachShard+"RETURN 1 / 0 AS x } RETURN x", "ArithmeticError",
		eachShard+"CREATE (:Twice) }", "AccessMode 42N03",
		eachShard+"MATCH (n:Twice) RETURN n } RETURN count(n)", "[[0]]",
	)
	s.expect(t, s.session(neo4j.SessionConfig{AccessMode: neo4j.AccessModeRead}),
		"USE shop.eu CREATE ()", "AccessMode", "CALL () { USE shop.ap CREATE () }", "AccessMode")
	s.expect(t, s.session(neo4j.SessionConfig{DatabaseName: "neo4j"}),
		"USE shop.eu RETURN 1", "SemanticError 42N04",
		"RETURN graph.names()", "SyntaxError 50N42: Unknown function",
		"CYPHER 25 USE graph.byName($eu) RETURN 1", "SyntaxError 42N72",
		"USE eudb RETURN 1 AS x UNION USE usdb RETURN 2 AS x", "SyntaxError 42NA5",
	)
}

func (s *shop) testEntities(t *testing.T, session neo4j.SessionWithContext) {
	const paths = eachShard + "MATCH path = (a:P)-[r]->(b) RETURN a, r, b, path, elementId(a) AS id } "
	s.expect(t, session,
		paths+"RETURN count(DISTINCT a), count(DISTINCT r), count(DISTINCT path), count(DISTINCT id(a))", "[[3 3 3 3]]",
		paths+"WITH collect(a) AS l RETURN l[0] = l[1], l[0] = l[0], l[1] IN l[2..]", "[[false true false]]",
		paths+"WITH * ORDER BY a.at DESC LIMIT 1 RETURN a.at, a['id'], labels(a), a:P, type(r), r.w, a {.id}, properties(b), "+
			"elementId(a) = id, startNode(r) = a, elementId(endNode(r)) = elementId(b), [n IN nodes(path) | n.id]",
		"[[us 1 [P] true R 1 map[id:1] map[at:us id:2] true true true [1 2]]]",
		paths+"WITH a, count(*) AS n RETURN a.at ORDER BY a.at", "[[ap] [eu] [us]]",
		paths+"CALL (id) { USE graph.byElementId(id) MATCH (n) WHERE elementId(n) = id RETURN n } RETURN n = a, n.at", "[[true ap] [true eu] [true us]]",
		paths+"CALL (a) { USE graph.byElementId(elementId(a)) MATCH (n:P {id: 2}) RETURN n } RETURN n = b", "[[true] [true] [true]]",
	)
	direct := s.run(s.d, "MATCH (a:P)-[r]->() RETURN a, r", nil, neo4j.ExecuteQueryWithDatabase("eudb"))[0]
	for _, query := range []string{"USE shop.eu MATCH (a:P)-[r]->() RETURN a, r", paths + "WITH * WHERE a.at = 'eu' RETURN a, r"} {
		row := s.run(s.d, query, nil, neo4j.ExecuteQueryWithDatabase("shop"))[0]
		a, r, want := row[0].(neo4j.Node), row[1].(neo4j.Relationship), direct[1].(neo4j.Relationship)
		if a.ElementId != want.StartElementId || r.ElementId != want.ElementId || r.EndElementId != want.EndElementId {
			t.Errorf("%s: %v, %v; want the element ids of %v", query, a, r, want)
		}
	}
}

func (s *shop) testTransactions(t *testing.T) {
	ctx, session := t.Context(), s.session(neo4j.SessionConfig{})
	inTransaction := func(queries ...string) (last string) {
		tx, err := session.BeginTransaction(ctx)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = tx.Close(ctx) }()
		for _, query := range queries {
			r, err := tx.Run(ctx, query, nil)
			records, err := neo4j.CollectWithContext(ctx, r, err)
			if last = printedOutcome(records, err); err != nil {
				return last
			}
		}
		if err := tx.Commit(ctx); err != nil {
			return err.Error()
		}
		return last
	}
	const counted = eachShard + "MATCH (n:T) RETURN count(n) AS n } RETURN n"
	wantPrinted(t, "a reader becomes the writer", inTransaction(counted, "USE shop.us CREATE (:T)",
		"UNWIND [1, 2] AS i CALL (i) { USE shop.us CREATE (:T {i: i}) }", counted), "[[0] [0] [3]]")
	if got := inTransaction("USE shop.ap CREATE (:T)", "USE shop.eu CREATE (:T)"); !strings.HasPrefix(got, "AccessMode 42N03") {
		t.Errorf("a second writer: %s", got)
	}
	s.expect(t, session, counted, "[[0] [0] [3]]",
		"CALL () { USE shop.ap CREATE (:T) } CALL () { USE shop.ap MATCH (n:T) RETURN count(n) AS n } RETURN n", "[[1]]",
		"UNWIND [1, 2] AS i CALL (i) { USE shop.eu CREATE (:T) RETURN i AS j } RETURN j LIMIT 1", "[[1]]",
		counted, "[[1] [2] [3]]")

	r, err := neo4j.ExecuteQuery(ctx, s.d, "UNWIND [1, 2] AS i CALL (i) { USE shop.eu CREATE (:U {i: i}) }", nil,
		neo4j.EagerResultTransformer, neo4j.ExecuteQueryWithDatabase("shop"))
	if err != nil || r.Summary.Counters().NodesCreated() != 2 || r.Summary.Database().Name() != "shop" {
		t.Errorf("summary %+v, error %v", r, err)
	}

	// Increments that read in one statement and write in the next lose no update.
	s.expect(t, session, "USE shop.eu CREATE (:Counter {n: 0})", "[]")
	const clients, each = 4, 5
	errs := make(chan error, clients)
	for i := range clients {
		own := s.driver("bolt", s.members[i]).NewSession(ctx, neo4j.SessionConfig{DatabaseName: "shop", Bookmarks: session.LastBookmarks()})
		go func() {
			var err error
			for n := 0; n < each && err == nil; n++ {
				_, err = own.ExecuteWrite(ctx, func(tx neo4j.ManagedTransaction) (any, error) {
					r, err := tx.Run(ctx, "CALL () { USE shop.eu MATCH (c:Counter) RETURN c.n AS n } RETURN n", nil)
					record, err := neo4j.SingleWithContext(ctx, r, err)
					if err != nil {
						return nil, err
					}
					return tx.Run(ctx, "USE shop.eu MATCH (c:Counter) SET c.n = $n + 1", record.AsMap())
				}, neo4j.WithTxTimeout(time.Minute))
			}
			_ = own.Close(ctx)
			errs <- err
		}()
	}
	for range clients {
		if err := <-errs; err != nil {
			t.Error(err)
		}
	}
	s.expect(t, session, "USE shop.eu MATCH (c:Counter) RETURN c.n", fmt.Sprint([][]int{{clients * each}}))
}

func (s *shop) testBatches(t *testing.T, session neo4j.SessionWithContext) {
	const load = "UNWIND graph.names() AS g UNWIND range(1, 5) AS i CALL (g, i) { USE graph.byName(g) "
	s.expect(t, session,
		load+"CREATE (:B {i: i}) } IN TRANSACTIONS OF 3 ROWS ON ERROR BREAK REPORT STATUS AS s "+
			"RETURN count(DISTINCT s.transactionId), count(*)", "[[6 15]]",
		load+"CREATE (:B {i: 6 / (i - 1)}) RETURN 1 AS x } IN 2 CONCURRENT TRANSACTIONS OF 2 ROWS ON ERROR CONTINUE RETURN count(x)", "[[9]]",
		"CALL () { USE shop.us MATCH (b:B) RETURN count(b) AS before } "+load+"CREATE (:B) } IN TRANSACTIONS "+
			"WITH DISTINCT before CALL () { USE shop.us MATCH (b:B) RETURN count(b) AS after } RETURN before, after", "[[8 13]]",
		"USE shop.eu UNWIND [1, 2] AS i CALL () { CREATE (:B) } IN TRANSACTIONS OF 1 ROW", "[]",
		"CALL () { USE shop.eu MATCH (b:B) RETURN b.i AS i } CALL (i) { USE shop.eu CREATE (:Copy {i: i}) } IN TRANSACTIONS OF 4 ROWS", "[]",
		"USE shop.eu MATCH (c:Copy) RETURN count(c)", "[[15]]",
	)
	key := neo4j.WithTxMetadata(map[string]any{"idempotencyKey": "k"})
	if got := s.outcome(session, load+"CREATE (:Keyed) } IN TRANSACTIONS OF 1 ROW", key); !strings.Contains(got, "idempotencyKey cannot") {
		t.Errorf("with a key: %s", got)
	}
	s.expect(t, session, eachShard+"MATCH (k:Keyed) RETURN k } RETURN count(k)", "[[0]]")
}

func (s *shop) testStreams(t *testing.T) {
	const endless = "UNWIND range(1, 1000000) AS a UNWIND range(1, 1000000) AS b "
	ctx, session := t.Context(), s.session(neo4j.SessionConfig{FetchSize: 10})
	for _, g := range []string{"shop.ap", "shop.eu"} { // on this server, and on another
		s.expect(t, session,
			"CALL () { USE "+g+" "+endless+"RETURN b } RETURN b LIMIT 2", "[[1] [2]]",
			"CALL () { USE "+g+" "+endless+"RETURN b } WITH b WHERE b > 5000 RETURN b LIMIT 1", "[[5001]]",
			"CALL () { USE "+g+" "+endless+"RETURN b } CALL (b) { USE "+g+" RETURN -b AS c } WITH c WHERE c < -20000 RETURN c LIMIT 1", "[[-20001]]",
			"UNWIND range(1, 40000) AS i CALL (i) { USE "+g+" RETURN 2 * i AS j } RETURN sum(j - i - i), count(*)", "[[0 40000]]",
		)
		got := s.outcome(session, "CALL () { USE "+g+" "+endless+"RETURN count(*) AS n } RETURN n", neo4j.WithTxTimeout(100*time.Millisecond))
		if !strings.HasPrefix(got, "TransactionTimedOutClientConfiguration") {
			t.Errorf("timeout on %s: %s", g, got)
		}
		// A result that is left open does not keep the transaction from its constituent.
		_, err := session.ExecuteWrite(ctx, func(tx neo4j.ManagedTransaction) (any, error) {
			open, err := tx.Run(ctx, "CALL () { USE "+g+" "+endless+"RETURN b } RETURN b", nil)
			if err != nil || !open.Next(ctx) {
				return nil, fmt.Errorf("no row: %v", err)
			}
			return tx.Run(ctx, "USE "+g+" CREATE (:Beside)", nil)
		})
		if err != nil {
			t.Errorf("%s: %v", g, err)
		}
	}
	ended := make(chan string, 1)
	other := s.driver("bolt", s.members[0]).NewSession(ctx, neo4j.SessionConfig{DatabaseName: "shop"})
	go func() { ended <- s.outcome(other, eachShard+endless+"RETURN count(*) AS n } RETURN n") }()
	running := func(m *member, database string) (ids []any) {
		for _, row := range s.run(s.driver("bolt", m), "SHOW TRANSACTIONS YIELD transactionId, database WHERE database = '"+database+"'", nil) {
			ids = append(ids, row[0])
		}
		return ids
	}
	eventually(t, time.Minute, "the fragment runs", func() bool { return len(running(s.members[2], "usdb")) == 1 })
	s.run(s.driver("bolt", s.members[0]), "TERMINATE TRANSACTIONS $ids", map[string]any{"ids": running(s.members[0], "shop")})
	if got := <-ended; !strings.HasPrefix(got, "Terminated") {
		t.Errorf("terminated: %s", got)
	}
	eventually(t, time.Minute, "the fragment has ended", func() bool { return len(running(s.members[2], "usdb")) == 0 })
}

func planDetails(p neo4j.Plan) string {
	text := fmt.Sprint(p.Operator(), " ", p.Arguments()["Details"], "\n")
	for _, child := range p.Children() {
		text += planDetails(child)
	}
	return text
}

func (s *shop) testExplainAndTrace(t *testing.T, session neo4j.SessionWithContext) {
	for _, query := range []string{"USE shop.us MATCH (n) RETURN n", eachShard + "CREATE (n) RETURN n } RETURN n"} {
		r, err := neo4j.ExecuteQuery(t.Context(), s.d, "EXPLAIN "+query, nil, neo4j.EagerResultTransformer, neo4j.ExecuteQueryWithDatabase("shop"))
		if err != nil {
			t.Fatal(err)
		}
		if plan := planDetails(r.Summary.Plan()); !strings.Contains(plan, "shop.us (database usdb on primary us-2 in us)") {
			t.Errorf("%s:\n%s", query, plan)
		}
	}
	id := fmt.Sprintf("%032x", time.Now().UnixNano())
	s.outcome(session, eachShard+"RETURN 1 AS x } RETURN x", inTrace(id))
	eventually(t, time.Minute, "one trace covers all fragments", func() bool {
		spans := s.trace(t, id)
		return !slices.ContainsFunc(s.members[:3], func(m *member) bool {
			return !slices.ContainsFunc(spans, func(span telemetry.SpanInfo) bool { return span.Name == "cypher.execute" && span.Server == m.cfg.Name })
		})
	})
}

func (s *shop) testAccess(t *testing.T) {
	for _, command := range []string{
		"CREATE ROLE clerks", "CREATE USER clerk SET PASSWORD 'long enough' CHANGE NOT REQUIRED SET HOME DATABASE shop",
		"GRANT ROLE clerks TO clerk", "REVOKE ACCESS ON HOME DATABASE FROM PUBLIC", "GRANT ACCESS ON DATABASE eudb TO clerks",
		"GRANT MATCH {id} ON GRAPH * TO clerks",
	} {
		s.admin(command)
	}
	direct := s.driver("bolt", s.members[0])
	clerk := direct.NewSession(t.Context(), neo4j.SessionConfig{ImpersonatedUser: "clerk", BookmarkManager: s.d.ExecuteQueryBookmarkManager()})
	s.expect(t, clerk, "USE shop.eu RETURN 1", "Forbidden")
	s.admin("GRANT ACCESS ON DATABASE shop TO clerks")
	s.expect(t, clerk,
		"RETURN graph.names()", "[[[shop.eu]]]",
		eachShard+"MATCH (p:P {id: 1}) RETURN p } RETURN properties(p)", "[[map[id:1]]]",
		"USE graph.byName($eu) CREATE ()", "Forbidden",
		"USE shop.eu SHOW INDEXES", "Forbidden",
		"USE shop.ap RETURN 1", "Forbidden",
		"RETURN graph.propertiesByName('shop.us')", "Forbidden",
		"CALL () { USE shop.us RETURN 1 AS x } RETURN x", "Forbidden",
	)
}

func (s *shop) testPinned(t *testing.T) {
	s.admin("ALTER DATABASE eudb SET TOPOLOGY 1 PRIMARY 1 SECONDARY WAIT")
	d := s.routingDriver(s.members[0], "policy=analytics")
	pinned := d.NewSession(t.Context(), neo4j.SessionConfig{DatabaseName: "shop", BookmarkManager: s.d.ExecuteQueryBookmarkManager()})
	const role = "CALL dbms.cluster.role('eudb') YIELD role MATCH (p:P {id: 1}) RETURN role"
	s.expect(t, pinned,
		"USE shop.eu "+role, "[[READ_REPLICA]]",
		"CALL () { USE shop.eu "+role+" } RETURN role", "[[READ_REPLICA]]",
		"CALL () { USE shop.ap RETURN 1 AS x } RETURN x", "DatabaseUnavailable 08N09: Constituent 'shop.ap': No secondary",
	)
	reader := s.routingDriver(s.members[3], "region=eu").NewSession(t.Context(), neo4j.SessionConfig{
		DatabaseName: "shop", AccessMode: neo4j.AccessModeRead, BookmarkManager: s.d.ExecuteQueryBookmarkManager(),
	})
	writer := s.session(neo4j.SessionConfig{})
	for i := 1; i <= 20; i++ { // the bookmark of a write holds on the secondary
		s.expect(t, writer, "CALL () { USE shop.eu CREATE (:Own) }", "[]")
		s.expect(t, reader, "CALL () { USE shop.eu MATCH (n:Own) RETURN n } RETURN count(n)", fmt.Sprint([][]int{{i}}))
	}
}

// The client's region commits to its own shard, from new connections too, while it reaches no other server.
func TestCompositeCommitsWithoutOtherRegions(t *testing.T) {
	if simulated(t, TestCompositeCommitsWithoutOtherRegions) {
		return
	}
	w := simulatedWires
	s := startShop(t, func(int, *node.Config) {})
	s.admin("CREATE ALIAS shop.reference FOR DATABASE neo4j")
	s.expect(t, s.session(neo4j.SessionConfig{}), "USE shop.reference CREATE (:Price {n: 7})", "[]",
		eachShard+"MATCH (p:Price) RETURN p } RETURN count(p)", "[[1]]")
	w.set(s.members[0], s.members[1], true)
	w.set(s.members[0], s.members[2], true)
	fresh := func() neo4j.SessionWithContext {
		return s.driver("neo4j", s.members[0]).NewSession(t.Context(), neo4j.SessionConfig{DatabaseName: "shop"})
	}
	order := func() {
		s.expect(t, fresh(), "USE shop.ap CREATE (:Order) RETURN 1", "[[1]]",
			"CALL () { USE shop.reference MATCH (p:Price) RETURN p.n AS n } CALL (n) { USE shop.ap CREATE (:Order {n: n}) } RETURN n", "[[7]]")
	}
	order()
	s.expect(t, fresh(), "USE shop.eu RETURN 1", "DatabaseUnavailable 08N09: Constituent 'shop.eu'")
	order()
	s.expect(t, fresh(), "USE shop.ap MATCH (o:Order) RETURN count(o)", "[[4]]")
}
