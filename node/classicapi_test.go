package node_test

import (
	"regexp"
	"strings"
	"testing"
)

// classicMasked leaves out what differs from run to run.
func classicMasked(s string) string {
	for pattern, by := range map[string]string{`"(id|startNode|endNode)":"?\d+"?`: `"$1":1`, `"expires":"[A-Z][a-z]{2}, [^"]* GMT"`: `"expires":"TIME"`, `"http://[^"]*/tx/\d+/commit"`: `"COMMIT"`} {
		s = regexp.MustCompile(pattern).ReplaceAllString(s, by)
	}
	return masked(s)
}

// The answers were taken from Neo4j 5.26 but for where a comment says so.
func TestClassicAPIAnswersAsNeo4jDoes(t *testing.T) {
	if simulated(t, TestClassicAPIAnswersAsNeo4jDoes) {
		return
	}
	c := startCluster(t, "north")
	a := api{t, "http://" + c.members[0].cfg.HTTP.Listen}
	expect := func(got apiAnswer, code int, want string) {
		t.Helper()
		if text := classicMasked(got.body); got.code != code || !sameJSON(text, want) {
			t.Errorf("%d %.2000s\nwant %d %s", got.code, text, code, want)
		}
	}
	const at = "/db/neo4j/tx"
	const node, rel = `{"id":1,"elementId":"4:DB","type":"node","deleted":false}`, `{"id":1,"elementId":"5:DB","type":"relationship","deleted":false}`
	for _, x := range []struct{ body, want string }{
		{`{"statements":[{"statement":"CREATE (a:A {x:1})-[r:R {k:'v'}]->(b) RETURN a, r, [b, 1] AS l, {m: a} AS m, 1.5 AS f","includeStats":true}]}`,
			`{"results":[{"columns":["a","r","l","m","f"],"data":[{"row":[{"x":1},{"k":"v"},[{},1],{"m":{"x":1}},1.5],"meta":[` + node + `,` + rel + `,` + node + `,null,` + node + `,null]}],` +
				`"stats":{"contains_updates":true,"nodes_created":2,"nodes_deleted":0,"properties_set":2,"relationships_created":1,"relationship_deleted":0,"labels_added":1,"labels_removed":0,"indexes_added":0,"indexes_removed":0,"constraints_added":0,"constraints_removed":0,"contains_system_updates":false,"system_updates":0}}],"errors":[],"lastBookmarks":["MARK"]}`},
		{`{"statements":[{"statement":"MATCH p = (:A)-->() RETURN p","resultDataContents":["row","graph"]}]}`,
			`{"results":[{"columns":["p"],"data":[{"row":[[{"x":1},{"k":"v"},{}]],"meta":[[` + node + `,` + rel + `,` + node + `]],"graph":{"nodes":[{"id":1,"elementId":"4:DB","labels":["A"],"properties":{"x":1}},{"id":1,"elementId":"4:DB","labels":[],"properties":{}}],` +
				`"relationships":[{"id":1,"elementId":"5:DB","type":"R","startNode":1,"startNodeElementId":"4:DB","endNode":1,"endNodeElementId":"4:DB","properties":{"k":"v"}}]}}]}],"errors":[],"lastBookmarks":["MARK"]}`},
		{`{"statements":[{"statement":"MATCH (:A)-[r]->() RETURN r","resultDataContents":["graph"]}]}`, // with the nodes at its ends
			`{"results":[{"columns":["r"],"data":[{"graph":{"nodes":[{"id":1,"elementId":"4:DB","labels":["A"],"properties":{"x":1}},{"id":1,"elementId":"4:DB","labels":[],"properties":{}}],` +
				`"relationships":[{"id":1,"elementId":"5:DB","type":"R","startNode":1,"startNodeElementId":"4:DB","endNode":1,"endNodeElementId":"4:DB","properties":{"k":"v"}}]}}]}],"errors":[],"lastBookmarks":["MARK"]}`},
		{`{"statements":[{"statement":"RETURN $x AS x, point({x:1,y:2}) AS p, date('2020-01-02') AS d","parameters":{"x":{"a":[1,2.5,null,true]}}}]}`,
			`{"results":[{"columns":["x","p","d"],"data":[{"row":[{"a":[1,2.5,null,true]},{"type":"Point","coordinates":[1.0,2.0],"crs":{"srid":7203,"name":"cartesian","type":"link","properties":{"href":"https://spatialreference.org/ref/sr-org/7203/ogcwkt/","type":"ogcwkt"}}},"2020-01-02"],` +
				`"meta":[null,null,null,null,{"type":"point"},{"type":"date"}]}]}],"errors":[],"lastBookmarks":["MARK"]}`},
		{`{"statements":[{"statement":"CREATE (n:Gone) WITH n DELETE n RETURN n"}]}`,
			`{"results":[{"columns":["n"],"data":[{"row":[{}],"meta":[{"id":1,"elementId":"4:DB","type":"node","deleted":true}]}]}],"errors":[],"lastBookmarks":["MARK"]}`},
		{`{"statements":[{"statement":"UNWIND [1,0] AS x RETURN 1/x"}]}`,
			`{"results":[{"columns":["1/x"],"data":[{"row":[1],"meta":[null]}]}],"errors":[{"code":"Neo.ClientError.Statement.ArithmeticError","message":"/ by zero"}]}`},
		{`{"statements":[{"statement":"CREATE (:Half) RETURN 1 AS a"},{"statement":"RETURN x"},{"statement":"RETURN 2"}]}`,
			`{"results":[{"columns":["a"],"data":[{"row":[1],"meta":[null]}]}],"errors":[{"code":"Neo.ClientError.Statement.SyntaxError","message":"Variable ` + "`x`" + ` not defined (line 1, column 8 (offset: 7))\n\"RETURN x\"\n        ^"}]}`},
		{`{"statements":[{"statement":"MATCH (n:A) RETURN count(n) AS a"},{"statement":"MATCH (n:A) WHERE n:B RETURN count(n) AS b"}]}`,
			`{"results":[{"columns":["a"],"data":[{"row":[1],"meta":[null]}]},{"columns":["b"],"data":[{"row":[0],"meta":[null]}]}],` +
				`"notifications":[{"category":"UNRECOGNIZED","code":"Neo.ClientNotification.Statement.UnknownLabelWarning","severity":"WARNING","title":"The provided label is not in the database.","description":"One of the labels in your query is not available in the database, make sure you didn't misspell it or that the label is available when you run this statement in your application (the missing label name is: B)","position":{"offset":20,"line":1,"column":21}}],"errors":[],"lastBookmarks":["MARK"]}`}, // Neo4j leaves out the category
		{``, `{"results":[],"errors":[],"lastBookmarks":["MARK"]}`},
		{`{"statements":[{"statment":"RETURN 1"}]}`, `{"results":[],"errors":[{"code":"Neo.ClientError.Request.InvalidFormat","message":"No statement provided."}]}`},
	} {
		expect(a.ask("POST", at+"/commit", x.body), 200, x.want)
	}
	if r := a.ask("POST", at+"/commit", `{"statements":[{"statement":"MATCH (n:Half) RETURN count(n) AS n"}]}`); !strings.Contains(r.body, `"row":[0]`) {
		t.Errorf("what stood before an error was committed: %s", r.body)
	}
	if r := a.ask("POST", at+"/commit", `{"statements":[{"statement":"CREATE ()"}]}`, "Access-Mode", "READ"); !strings.Contains(r.body, "Neo.ClientError.Statement.AccessMode") {
		t.Errorf("a write where only reads are allowed: %s", r.body)
	}
	for _, body := range []string{`{`, `[1]`, `{"statements":[null]}`, `{"statements":[{"statement":"RETURN 1","resultDataContents":["foo"]}]}`, `{"statements":[{"statement":"RETURN 1","parameters":[1]}]}`} {
		if r := a.ask("POST", at+"/commit", body); r.code != 200 || !strings.Contains(r.body, `"results":[],"errors":[{"code":"Neo.ClientError.Request.InvalidFormat"`) {
			t.Errorf("%s: %d %s", body, r.code, r.body)
		}
	}
	if r := a.ask("POST", "/db/nowhere/tx/commit", `{"statements":[{"statement":"RETURN 1"}]}`); r.code != 404 || !strings.Contains(r.body, "Neo.ClientError.Database.DatabaseNotFound") {
		t.Errorf("an unknown database: %d %s", r.code, r.body)
	}

	const gone = `{"results":[],"errors":[{"code":"Neo.ClientError.Transaction.TransactionNotFound","message":"Unrecognized transaction id. Transaction may have timed out and been rolled back."}]}`
	begin := func(body string) string {
		r := a.ask("POST", at, body)
		path, ok := strings.CutPrefix(r.header.Get("Location"), a.base)
		if r.code != 201 || !ok {
			t.Fatalf("begin: %d %v %s", r.code, r.header, r.body)
		}
		return path
	}
	tx := begin(`{"statements":[{"statement":"CREATE (:T)"}]}`)
	expect(a.ask("POST", tx, `{"statements":[{"statement":"MATCH (n:T) RETURN count(n) AS n"}]}`), 200, `{"results":[{"columns":["n"],"data":[{"row":[1],"meta":[null]}]}],"errors":[],"commit":"COMMIT","transaction":{"expires":"TIME"}}`)
	expect(a.ask("POST", tx, ``), 200, `{"results":[],"errors":[],"commit":"COMMIT","transaction":{"expires":"TIME"}}`)
	expect(a.ask("POST", tx+"/commit", ``), 200, `{"results":[],"errors":[],"lastBookmarks":["MARK"]}`)
	expect(a.ask("POST", tx+"/commit", ``), 404, gone)
	tx = begin(``)
	if r := a.ask("POST", tx, `{"statements":[{"statement":"CREATE (:T)"},{"statement":"RETURN x"}]}`); r.code != 200 || !strings.Contains(r.body, "SyntaxError") || strings.Contains(r.body, `"transaction"`) {
		t.Errorf("an error in a transaction: %d %s", r.code, r.body)
	}
	expect(a.ask("POST", tx, ``), 404, gone)
	tx = begin(`{"statements":[{"statement":"CREATE (:T)"}]}`)
	expect(a.ask("DELETE", tx, ``), 200, `{"results":[],"errors":[]}`)
	expect(a.ask("DELETE", tx, ``), 404, gone)
	expect(a.ask("POST", at+"/commit", `{"statements":[{"statement":"MATCH (n:T) RETURN count(n) AS n"}]}`), 200, `{"results":[{"columns":["n"],"data":[{"row":[1],"meta":[null]}]}],"errors":[],"lastBookmarks":["MARK"]}`)
}
