package node_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
)

// twoShards has the databases here and other on one server, as constituents of shop. The second server routes.
type twoShards struct {
	*cluster
	host, gateway neo4j.DriverWithContext
}

func startTwoShards(t *testing.T) *twoShards {
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.Triggers = true }, "eu", "us")
	s := &twoShards{c, c.driver("bolt", c.members[0]), c.driver("bolt", c.members[1])}
	s.on("system", "CREATE COMPOSITE DATABASE shop")
	for _, name := range []string{"here", "other"} {
		s.on("system", "CREATE DATABASE "+name+" TOPOLOGY 1 PRIMARY OPTIONS {allowedRegions: ['eu']} WAIT")
		s.on("system", "CREATE ALIAS shop."+name+" FOR DATABASE "+name)
		s.on(name, "CREATE (:Home {name: '"+name+"'})")
	}
	s.run(s.gateway, "USE shop.other RETURN 1", nil, neo4j.ExecuteQueryWithDatabase("shop"),
		neo4j.ExecuteQueryWithBookmarkManager(s.host.ExecuteQueryBookmarkManager()))
	return s
}

func (s *twoShards) on(database, query string) string {
	s.t.Helper()
	return fmt.Sprint(s.run(s.host, query, nil, neo4j.ExecuteQueryWithDatabase(database)))
}

type txMetadata = map[string]any

func (s *twoShards) send(d neo4j.DriverWithContext, database, query string, explicit bool, m txMetadata) (neo4j.ResultSummary, error) {
	ctx := s.t.Context()
	session := d.NewSession(ctx, neo4j.SessionConfig{DatabaseName: database})
	defer session.Close(ctx)
	if !explicit {
		r, err := session.Run(ctx, query, nil, neo4j.WithTxMetadata(m))
		if err == nil {
			_, err = r.Collect(ctx)
		}
		if err != nil {
			return nil, err
		}
		return r.Consume(ctx)
	}
	tx, err := session.BeginTransaction(ctx, neo4j.WithTxMetadata(m))
	if err != nil {
		return nil, err
	}
	r, err := tx.Run(ctx, query, nil)
	if err == nil {
		_, err = r.Collect(ctx)
	}
	if err != nil {
		return nil, err
	}
	return nil, tx.Commit(ctx)
}

// post sends a request to the Query API, and returns the answer or its errors.
func (s *twoShards) post(path string, body any) (map[string]any, error) {
	text, _ := json.Marshal(body)
	req, _ := http.NewRequestWithContext(s.t.Context(), "POST", "http://"+s.members[0].cfg.HTTP.Listen+path, strings.NewReader(string(text)))
	req.SetBasicAuth("neo4j", testPassword)
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		s.t.Fatal(err)
	}
	defer resp.Body.Close()
	text, _ = io.ReadAll(resp.Body)
	var answer map[string]any
	if err := json.Unmarshal(text, &answer); err != nil || answer["errors"] != nil {
		return nil, fmt.Errorf("%s", text)
	}
	return answer, nil
}

func cypherQuoted(text string) string {
	return "'" + strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(text) + "'"
}

func (s *twoShards) awaitJobs() {
	eventually(s.t, time.Minute, "the end of the jobs", func() bool {
		return s.on("here", "CALL apoc.periodic.list() YIELD done WHERE NOT done RETURN count(*)") == "[[0]]"
	})
}

// A runWay runs a statement on the database here.
type runWay struct {
	name       string
	run        func(query string, m txMetadata) error
	refuses    []string // traits
	background bool     // a refusal is only logged
	noMetadata bool
}

// Traits of a statement, by the words that its refusal must have.
const (
	traitBatches  = "IN TRANSACTIONS|cannot start transactions"
	traitCommits  = "cannot run within|cannot start transactions"
	traitJob      = "background job|cannot run within|cannot start transactions"
	traitOtherUse = "USE|graph"
)

func (s *twoShards) ways() []runWay {
	bolt := func(d neo4j.DriverWithContext, database, format string, explicit bool) func(string, txMetadata) error {
		return func(query string, m txMetadata) error {
			_, err := s.send(d, database, fmt.Sprintf(format, query), explicit, m)
			return err
		}
	}
	trigger := func(phase string) func(string, txMetadata) error {
		return func(query string, _ txMetadata) error {
			_, err := s.send(s.host, "here", "CALL apoc.trigger.add('t', "+cypherQuoted(query)+", {phase: '"+phase+"'})", false, nil)
			if err == nil {
				_, err = s.send(s.host, "here", "CREATE (:Fuse)", false, nil)
				s.on("here", "CALL apoc.trigger.remove('t')")
			}
			return err
		}
	}
	return []runWay{
		{name: "auto-commit", run: bolt(s.host, "here", "%s", false)},
		{name: "explicit", run: bolt(s.host, "here", "%s", true), refuses: []string{traitBatches}},
		{name: "batches", run: bolt(s.host, "here", "CALL () { %s } IN TRANSACTIONS", false),
			refuses: []string{traitBatches, traitCommits, traitJob}},
		{name: "routed", run: bolt(s.gateway, "here", "%s", false)},
		{name: "routed explicit", run: bolt(s.gateway, "here", "%s", true), refuses: []string{traitBatches}},
		{name: "composite", run: bolt(s.gateway, "shop", "USE shop.here %s", false)},
		{name: "fragment", run: bolt(s.gateway, "shop", "CALL () { USE shop.here %s }", false), refuses: []string{traitBatches}},
		{name: "before trigger", run: trigger("before"), refuses: []string{traitBatches, traitCommits, traitJob}, noMetadata: true},
		{name: "after trigger", run: trigger("after"), refuses: []string{traitJob}, background: true, noMetadata: true},
		{name: "job", background: true, noMetadata: true, run: func(query string, _ txMetadata) error {
			_, err := s.send(s.host, "here", "CALL apoc.periodic.submit('way', "+cypherQuoted(query)+")", false, nil)
			return err
		}},
		{name: "HTTP", run: func(query string, m txMetadata) error {
			_, err := s.post("/db/here/query/v2", map[string]any{"statement": query, "txMetadata": m})
			return err
		}},
	}
}

const (
	// markQuery leaves a node that tells on which database it ran; lookQuery finds that out for procedures that only read.
	markQuery = "MATCH (h:Home) CREATE (:Mark {saw: h.name}) RETURN 0 AS n"
	lookQuery = "MATCH (h:Home) RETURN h, h.name AS name"
	// markSeen leaves the mark for lookQuery.
	markSeen       = " WITH toString(%s) AS text WHERE text =~ '(?s).*(here|other).*' CREATE (:Mark {saw: CASE WHEN text CONTAINS 'other' THEN 'other' ELSE 'here' END})"
	yieldValue     = " YIELD value FINISH"
	streamedExport = "(%s, null, {stream: true}) YIELD data"
)

// statementTakers call each procedure or function that takes a statement. %s stands for the statement.
var statementTakers = []struct{ name, call, statement, trait string }{
	{"apoc.cypher.doIt", "(%s, {})" + yieldValue, markQuery, ""},
	{"apoc.cypher.runWrite", "(%s, {})" + yieldValue, markQuery, ""},
	{"apoc.cypher.runMany", "(%s, {}) YIELD row FINISH", markQuery, ""},
	{"apoc.cypher.runSchema", "(%s, {}) YIELD value" + fmt.Sprintf(markSeen, "value.name"), lookQuery, ""},
	{"apoc.do.when", "(true, %s, '')" + yieldValue, markQuery, ""},
	{"apoc.do.case", "([true, %s])" + yieldValue, markQuery, ""},
	{"apoc.cypher.run", "(%s, {}) YIELD value" + fmt.Sprintf(markSeen, "value.name"), lookQuery, ""},
	{"apoc.cypher.runManyReadOnly", "(%s, {}) YIELD result" + fmt.Sprintf(markSeen, "result.name"), lookQuery, ""},
	{"apoc.cypher.runTimeboxed", "(%s, {}, 60000) YIELD value" + fmt.Sprintf(markSeen, "value.name"), lookQuery, ""},
	{"apoc.when", "(true, %s) YIELD value" + fmt.Sprintf(markSeen, "value.name"), lookQuery, ""},
	{"apoc.case", "([true, %s]) YIELD value" + fmt.Sprintf(markSeen, "value.name"), lookQuery, ""},
	{"apoc.graph.fromCypher", "(%s, {}, 'g', {}) YIELD graph" + fmt.Sprintf(markSeen, "graph.nodes[0].name"), lookQuery, ""},
	{"apoc.export.csv.query", streamedExport + fmt.Sprintf(markSeen, "data"), lookQuery, ""},
	{"apoc.export.json.query", streamedExport + fmt.Sprintf(markSeen, "data"), lookQuery, ""},
	{"apoc.export.graphml.query", streamedExport + fmt.Sprintf(markSeen, "data"), lookQuery, ""},
	{"apoc.export.cypher.query", "(%s, null, {stream: true}) YIELD cypherStatements" + fmt.Sprintf(markSeen, "cypherStatements"), lookQuery, ""},
	{"apoc.cypher.runFirstColumnSingle", "(%s, {}) AS h" + fmt.Sprintf(markSeen, "h.name"), lookQuery, ""},
	{"apoc.cypher.runFirstColumnMany", "(%s, {})[0] AS h" + fmt.Sprintf(markSeen, "h.name"), lookQuery, ""},
	{"apoc.periodic.iterate", "(%s, 'CREATE (:Mark {saw: name})', {}) YIELD total FINISH", lookQuery, traitCommits},
	{"apoc.periodic.commit", "(%s + ' LIMIT 1') YIELD batchErrors AS e CALL apoc.util.validate(e <> {}, '%%s', [keys(e)[0]]) FINISH",
		markQuery, traitCommits},
	{"apoc.periodic.submit", "('inner', %s) YIELD name FINISH", markQuery, traitJob},
	{"apoc.periodic.countdown", "('inner', %s, 0) YIELD name FINISH", markQuery, traitJob},
}

// takersWithoutMark take a statement, but leave no mark: TestTriggerProcedures, the trigger ways, and the cases below.
var takersWithoutMark = []string{
	"apoc.trigger.add", "apoc.trigger.install", "apoc.periodic.repeat", "gds.graph.project.cypher", "gds.graph.project.cypher.estimate",
}

// check runs a statement in one way. It must leave the marks in want or, if refusal is given, none and an error that
// has one of its words.
func (s *twoShards) check(t *testing.T, w runWay, query string, m txMetadata, runs int, want, refusal string) {
	t.Helper()
	var err error
	for range runs {
		err = w.run(query, m)
	}
	if w.name == "job" || strings.Contains(query, "'inner'") {
		s.awaitJobs()
	}
	var got []string
	for _, database := range []string{"here", "other"} {
		for _, row := range s.run(s.host, "MATCH (m:Mark) WITH m, m.saw AS saw DELETE m RETURN saw", nil, neo4j.ExecuteQueryWithDatabase(database)) {
			got = append(got, fmt.Sprint(row[0]))
		}
	}
	named := func(word string) bool { return err != nil && strings.Contains(err.Error(), word) }
	switch marks := strings.Join(got, " "); {
	case refusal == "" && (err != nil || marks != want):
		t.Errorf("%s, %v: %s\nleft %q, want %q; error %v", w.name, m, query, marks, want, err)
	case refusal != "" && (marks != "" || !slices.ContainsFunc(strings.Split(refusal, "|"), named) && (err != nil || !w.background)):
		t.Errorf("%s, %v: %s\nleft %q with the error %v, want a refusal that names %s", w.name, m, query, marks, err, refusal)
	}
}

// Whatever a statement or its metadata says has its effect, or is refused by name, however the statement is run.
func TestNothingIsAcceptedAndIgnored(t *testing.T) {
	t.Parallel()
	s := startTwoShards(t)
	t.Run("the list is complete", s.testTakersAreListed)
	for _, w := range s.ways() {
		t.Run(w.name, func(t *testing.T) {
			s.testClauses(t, w)
			s.testTakers(t, w)
			s.testMetadata(t, w)
		})
	}
	t.Run("across constituents", s.testCompositeContracts)
}

func (s *twoShards) testTakersAreListed(t *testing.T) {
	for _, kind := range []string{"PROCEDURES", "FUNCTIONS"} {
		for _, row := range s.run(s.host, "SHOW "+kind+" YIELD name, argumentDescription AS all WHERE any(a IN all WHERE "+
			"a.name =~ 'statement|cypher.+|.+Query' OR a.name = 'query' AND name STARTS WITH 'apoc') RETURN name", nil) {
			name := row[0].(string)
			listed := slices.Contains(takersWithoutMark, name)
			for _, taker := range statementTakers {
				listed = listed || taker.name == name
			}
			if !listed {
				t.Errorf("%s takes a statement: add it to statementTakers", name)
			}
		}
	}
}

func (w runWay) refusal(trait string) string {
	if slices.Contains(w.refuses, trait) {
		return trait
	}
	return ""
}

func (s *twoShards) testClauses(t *testing.T, w runWay) {
	const create = "CREATE (:Mark {saw: h.name})"
	for _, query := range []string{
		"MATCH (h:Home) " + create,
		"OPTIONAL MATCH (h:Home) MERGE (m:Mark) ON CREATE SET m.saw = h.name",
		"MATCH (h:Home) CREATE (m:Draft {saw: 'x'}) SET m:Mark, m.saw = h.name REMOVE m:Draft",
		"MATCH (h:Home) CREATE (m:Mark {saw: 'x'})-[:R]->(h) DETACH DELETE m " + create,
		"MATCH (h:Home) FOREACH (i IN [1] | " + create + ")",
		"UNWIND [1, 2, 3] AS i WITH i ORDER BY i SKIP 1 LIMIT 1 MATCH (h:Home) " + create + " FINISH",
		"CALL () { MATCH (h:Home) RETURN h UNION MATCH (h:Home) RETURN h } OPTIONAL CALL (h) { MATCH (x:None) RETURN x } " + create,
	} {
		s.check(t, w, query, nil, 1, "here", "")
	}
	if w.name != "fragment" { // there it is the outer scope's
		s.check(t, w, "MATCH (h:Home) CALL (h) { "+create+" } IN TRANSACTIONS", nil, 1, "here", w.refusal(traitBatches))
	}
	switch use := "USE other MATCH (h:Home) " + create; w.name {
	case "auto-commit", "batches", "routed", "job", "HTTP":
		s.check(t, w, use, nil, 1, "other", "")
	default:
		s.check(t, w, use, nil, 1, "", traitOtherUse+"|Graph")
	}
	if w.name != "batches" && w.name != "composite" && w.name != "fragment" { // it begins a statement
		s.check(t, w, "EXPLAIN MATCH (h:Home) "+create, nil, 1, "", "")
		s.check(t, w, "PROFILE MATCH (h:Home) "+create, nil, 1, "here", "")
	}
}

func (s *twoShards) testTakers(t *testing.T, w runWay) {
	for _, taker := range statementTakers {
		call := func(statement string) string {
			verb := "CALL "
			if strings.Contains(taker.name, "runFirstColumn") {
				verb = "WITH "
			}
			return verb + taker.name + fmt.Sprintf(taker.call, cypherQuoted(statement))
		}
		refusal := w.refusal(taker.trait)
		s.check(t, w, call(taker.statement), nil, 1, "here", refusal)
		switch {
		case refusal != "":
		case taker.trait == traitJob:
			s.check(t, w, call("USE other "+taker.statement), nil, 1, "other", "")
		default:
			s.check(t, w, call("USE other "+taker.statement), nil, 1, "", "USE other")
		}
		if w.name == "auto-commit" {
			s.check(t, w, call("USE here "+taker.statement), nil, 1, "here", "")
			s.check(t, w, call("EXPLAIN "+taker.statement), nil, 1, "", "")
		}
	}
	inner := cypherQuoted("MATCH (h:Home) CALL (h) { CREATE (:Mark {saw: h.name}) } IN TRANSACTIONS")
	s.check(t, w, "CALL apoc.cypher.doIt("+inner+", {})"+yieldValue, nil, 1, "here", w.refusal(traitBatches))
	s.check(t, w, "CALL apoc.cypher.runSchema('USE other CREATE INDEX FOR (n:X) ON n.y', {})"+yieldValue, nil, 1, "", "USE other")
	s.check(t, w, "CALL gds.graph.project.cypher.estimate('USE other MATCH (n) RETURN id(n) AS id', "+
		"'RETURN 0 AS source, 0 AS target LIMIT 0') YIELD nodeCount CREATE (:Mark)", nil, 1, "", "USE other")
}

func (s *twoShards) testMetadata(t *testing.T, w runWay) {
	const create = "MATCH (h:Home) CREATE (:Mark {saw: h.name})"
	if w.noMetadata {
		return
	}
	refusal := ""
	if w.name == "batches" {
		refusal = "idempotencyKey"
	}
	key := func(name string) txMetadata { return txMetadata{"idempotencyKey": w.name + name} }
	s.check(t, w, create, key("plain"), 2, "here", refusal)
	s.check(t, w, "CALL tx.setMetaData({a: 1}) "+create, key("kept"), 2, "here", refusal)
	s.check(t, w, "CALL apoc.periodic.iterate('RETURN 1', "+cypherQuoted(create)+", {}) YIELD total FINISH", key("iterate"), 1, "", "idempotencyKey")
	s.check(t, w, "CALL apoc.periodic.submit('inner', "+cypherQuoted(create)+") YIELD name FINISH", key("job"), 1, "", "idempotencyKey")
	s.check(t, w, "CALL dbms.setDefaultDatabase('neo4j') YIELD result FINISH", key("catalog"), 1, "", "idempotencyKey")
	s.check(t, w, create, txMetadata{"idempotencyKey": 7}, 1, "", "idempotencyKey")
	s.check(t, w, create, txMetadata{"maxStaleness": 0}, 1, "here", "")
	s.check(t, w, create, txMetadata{"maxStaleness": "soon"}, 1, "", "maxStaleness")
	s.check(t, w, "CALL tx.setMetaData({maxStaleness: 0}) "+create, nil, 1, "", "maxStaleness")
}

func (s *twoShards) testCompositeContracts(t *testing.T) {
	for name, d := range map[string]neo4j.DriverWithContext{"local": s.host, "remote": s.gateway} {
		notes := func(query string, m txMetadata) (codes []string) {
			summary, err := s.send(d, "shop", query, false, m)
			if err != nil {
				t.Fatalf("%s: %v", query, err)
			}
			for _, n := range summary.Notifications() { //nolint:staticcheck // the codes are what is tested
				codes = append(codes, n.Code()[strings.LastIndex(n.Code(), ".")+1:])
			}
			return codes
		}
		const once = "CALL () { USE shop.here CREATE (:Once) }"
		key := txMetadata{"idempotencyKey": "once " + name}
		wantPrinted(t, "a key, twice", [][]string{notes(once, key), notes(once, key)}, "[[] [AlreadyCommitted]]")
		wantPrinted(t, "warnings", notes(eachShard+"MATCH (n:Unheard) RETURN n } RETURN n", nil), "[UnknownLabelWarning]")

		notes(eachShard+"CALL apoc.trigger.add('meta', 'UNWIND $createdNodes AS n SET n.by = $metaData.by', {}) YIELD name RETURN name } RETURN name", nil)
		wantPrinted(t, "triggers", s.on("other", "CALL apoc.trigger.list() YIELD name RETURN name"), "[[meta]]")
		notes("CALL () { USE shop.here CREATE (:Late) } CALL tx.setMetaData({by: 'me'})", nil)
		notes(eachShard+"CALL apoc.trigger.removeAll() YIELD name RETURN name } RETURN name", nil)
		wantPrinted(t, "late metadata", s.on("here", "MATCH (n:Late) WITH n, n.by AS by DELETE n RETURN by"), "[[me]]")

		for _, how := range []string{"TRANSACTIONS", "TRANSACTIONS OF 4 ROWS", "2 CONCURRENT TRANSACTIONS OF 5 ROWS"} {
			notes("CYPHER 25 UNWIND range(1, 20) AS i CALL (i) { WHEN i % 3 = 0 THEN { USE shop.here CREATE (:Row {i: i}) } "+
				"ELSE { USE shop.other CREATE (:Row {i: i}) } } IN "+how, nil)
			const take = "MATCH (n:Row) WITH n, n.i AS i DELETE n RETURN count(i), sum(i)"
			wantPrinted(t, "routing by condition", s.on("here", take)+s.on("other", take), "[[6 63]][[14 147]]")
		}
	}
	s.on("here", "CREATE (:P {name: 'a'})<-[:R]-(:P {name: 'b'})")
	const path = "CALL () { USE shop.here MATCH p = (:P)<-[r]-() RETURN p, r } "
	wantPrinted(t, "a path", s.on("shop", path+"WITH apoc.agg.graph(p) AS g RETURN [n IN g.nodes | n.name]"), "[[[a b]]]")
	for _, e := range []string{"apoc.rel.endNode(r).name", "apoc.convert.toJson(r)", "apoc.agg.graph(r)", "apoc.path.create(nodes(p)[0], [r])"} {
		if _, err := s.send(s.host, "shop", path+"RETURN "+e, false, nil); !strings.Contains(printedOutcome(nil, err), "42NA1") {
			t.Errorf("%s in the outer scope: %v", e, err)
		}
	}
}
