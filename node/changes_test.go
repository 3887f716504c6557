package node_test

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
)

const allChanges = "CALL db.cdc.query($from) YIELD id, txId, seq, metadata, event RETURN id, txId, seq, metadata, event"

func (c *cluster) changeID(d neo4j.DriverWithContext, procedure string, options ...neo4j.ExecuteQueryConfigurationOption) string {
	c.t.Helper()
	return c.run(d, "CALL db.cdc."+procedure+"()", nil, options...)[0][0].(string)
}

func (c *cluster) refusesChanges(d neo4j.DriverWithContext, query, code, gql string) {
	c.t.Helper()
	_, _, err := c.autoCommit(d, query)
	if e, ok := errors.AsType[*neo4j.Neo4jError](err); !ok || !strings.HasSuffix(e.Code, code) || gql != "" && e.GqlStatus != gql {
		c.t.Errorf("%s: %#v; want %s %s", query, err, code, gql)
	}
}

func TestChangeProcedures(t *testing.T) {
	if simulated(t, TestChangeProcedures) {
		return
	}
	c := startCluster(t, "eu")
	d, system := c.driver("bolt", c.members[0]), neo4j.ExecuteQueryWithDatabase("system")
	for _, call := range []string{"current()", "earliest()", "query()", "query('x')"} {
		c.refusesChanges(d, "CALL db.cdc."+call, "ChangeDataCapture.Disabled", "51N68")
	}
	c.refusesChanges(d, "ALTER DATABASE neo4j SET OPTION txLogEnrichment 'SOME'", "ArgumentError", "")
	c.run(d, "CREATE CONSTRAINT FOR (p:P) REQUIRE p.id IS NODE KEY", nil)
	c.run(d, "ALTER DATABASE neo4j SET OPTION txLogEnrichment 'diff'", nil, system)
	wantPrinted(t, "options", c.run(d, "SHOW DATABASE neo4j YIELD options", nil, system), "[[map[txLogEnrichment:DIFF]]]")
	c.run(d, "CREATE USER ann SET PASSWORD 'a long password' CHANGE NOT REQUIRED", nil, system)
	c.run(d, "GRANT ROLE publisher TO ann", nil, system)
	from := map[string]any{"from": c.changeID(d, "current")}
	c.run(d, "CREATE (:P {id: 1, a: 1, b: 1})-[:R {w: 1}]->(:Q)", nil, neo4j.ExecuteQueryWithImpersonatedUser("ann"),
		neo4j.ExecuteQueryWithTransactionConfig(neo4j.WithTxMetadata(map[string]any{"app": "shop"})))
	c.run(d, "MATCH (p:P) SET p:New, p.a = 2 REMOVE p.b", nil)
	c.run(d, "MATCH (q:Q) DETACH DELETE q", nil)

	rows := c.run(d, allChanges, from)
	database := c.run(d, "CALL db.info() YIELD id", nil)[0][0].(string)
	const ends = "end:map[elementId:4:1 keys:map[] labels:[Q]] eventType:r keys:[] operation:%s " +
		"start:map[elementId:4:0 keys:map[P:[map[id:1]]] labels:[%s]] "
	for i, want := range []string{
		"elementId:4:0 eventType:n keys:map[P:[map[id:1]]] labels:[P] operation:c " +
			"state:map[after:map[labels:[P] properties:map[a:1 b:1 id:1]] before:<nil>]",
		"elementId:4:1 eventType:n keys:map[] labels:[Q] operation:c state:map[after:map[labels:[Q] properties:map[]] before:<nil>]",
		"elementId:5:0 " + fmt.Sprintf(ends, "c", "P") + "state:map[after:map[properties:map[w:1]] before:<nil>] type:R",
		"elementId:4:0 eventType:n keys:map[P:[map[id:1]]] labels:[P] operation:u " +
			"state:map[after:map[labels:[New] properties:map[a:2]] before:map[labels:[] properties:map[a:1 b:1]]]",
		"elementId:5:0 " + fmt.Sprintf(ends, "d", "P New") + "state:map[after:<nil> before:map[properties:map[w:1]]] type:R",
	} {
		wantPrinted(t, fmt.Sprint("event ", i), strings.ReplaceAll(fmt.Sprint(rows[i][4]), database+":", ""), "map["+want+"]")
	}
	m := rows[0][3].(map[string]any)
	wantPrinted(t, "metadata", []any{
		m["authenticatedUser"], m["executingUser"], m["captureMode"], m["connectionType"], m["databaseName"], m["txMetadata"],
		m["connectionServer"] == c.members[0].cfg.Bolt.Listen, len(m["serverId"].(string)),
		m["txStartTime"].(time.Time).After(m["txCommitTime"].(time.Time)),
	}, "[neo4j ann DIFF bolt neo4j map[app:shop] true 8 false]")
	committed := rows[len(rows)-1][3].(map[string]any)["txCommitTime"]
	wantPrinted(t, "Cypher 5", c.run(d, "CYPHER 5 CALL db.cdc.current()", nil)[0][1:], "[]")
	wantPrinted(t, "Cypher 25", c.run(d, "CYPHER 25 CALL db.cdc.current()", nil)[0][1:], fmt.Sprint([]any{committed}))
	for i, row := range rows {
		if rest := c.run(d, allChanges, map[string]any{"from": row[0]}); !reflect.DeepEqual(rest, rows[i+1:]) {
			t.Errorf("after event %d: %v", i, rest)
		}
	}

	for selectors, want := range map[string]string{
		"{select: 'e'}": "c c c u d d",
		"{select: 'r'}, {select: 'n', operation: 'u'}":              "c u d",
		"{select: 'n', labels: ['P', 'New']}":                       "u",
		"{select: 'n', key: {id: 1}}":                               "c u",
		"{select: 'n', key: {id: 1, a: 1}}":                         "",
		"{select: 'e', changesTo: ['a', 'b']}":                      "c u",
		"{select: 'e', changesTo: ['id'], operation: 'u'}":          "",
		"{select: 'r', type: 'R', start: {labels: ['New']}}":        "d",
		"{select: 'r', end: {select: 'n', key: {id: 1}}}":           "",
		"{select: 'e', executingUser: 'ann', txMetadata: {}}":       "c c c",
		"{select: 'e', authenticatedUser: 'ann'}":                   "",
		"{select: 'n', txMetadata: {app: 'shop'}}":                  "c c",
		fmt.Sprintf("{select: 'n', elementId: '4:%s:1'}", database): "c d",
	} {
		got := c.run(d, "CALL cdc.query($from, ["+selectors+"]) YIELD event RETURN collect(event.operation)", from)
		wantPrinted(t, selectors, got[0][0], "["+want+"]")
	}
	c.refusesChanges(d, "CALL db.cdc.query('', [{select: 'x'}])", "ProcedureCallFailed", "51N67")
	for _, selector := range []string{"select: 'e', labels: ['P']", "select: 'n', labels: 'P'", "select: 'n', operation: 'x'"} {
		c.refusesChanges(d, "CALL db.cdc.query('', [{"+selector+"}])", "ProcedureCallFailed", "")
	}
	c.refusesChanges(d, "CALL db.cdc.query('nonsense')", "InvalidIdentifier", "52N26")

	ann, err := newDriver("bolt://"+c.members[0].cfg.Bolt.Listen, neo4j.BasicAuth("ann", "a long password", ""))
	if err != nil {
		t.Fatal(err)
	}
	defer ann.Close(t.Context())
	query := fmt.Sprintf("CALL db.cdc.query('%s')", c.changeID(ann, "earliest"))
	for _, q := range []string{query, strings.Replace(query, "db.", "", 1), `CALL apoc.cypher.run("` + query + `", {})`} {
		if _, _, err := c.autoCommit(ann, q); err == nil || !strings.Contains(err.Error(), "permission has not been granted") {
			t.Errorf("%s: %v", q, err)
		}
	}
	c.run(d, "GRANT EXECUTE BOOSTED PROCEDURE db.cdc.query ON DBMS TO publisher", nil, system)
	wantPrinted(t, "with the privilege", len(c.run(ann, query, nil)), "6")

	// A new database captures its first commit, and a recreated one begins a new stream.
	c.run(d, "CREATE DATABASE other OPTIONS {txLogEnrichment: 'FULL'} WAIT", nil, system)
	other := neo4j.ExecuteQueryWithDatabase("other")
	c.run(d, "CREATE ()", nil, other)
	foreign := c.changeID(d, "earliest", other)
	wantPrinted(t, "first events", len(c.run(d, allChanges, map[string]any{"from": foreign}, other)), "1")
	c.refusesChanges(d, "CALL db.cdc.query('"+foreign+"')", "InvalidIdentifier", "52N31")
	c.refusesChanges(d, "CALL db.cdc.translateId('"+foreign+"')", "InvalidIdentifier", "")
	c.run(d, "CALL dbms.cluster.recreateDatabase('other', {seedingServers: []})", nil, system)
	wantPrinted(t, "after recreation", len(c.run(d, allChanges, map[string]any{"from": c.changeID(d, "earliest", other)}, other)), "0")
	c.refusesChanges(d, "USE other CALL db.cdc.query('"+foreign+"')", "InvalidIdentifier", "52N31")

	c.members[0].cfg.ChangeRetentionBytes = 1
	c.restart()
	d = c.driver("bolt", c.members[0])
	eventually(t, time.Minute, "changes expire", func() bool { return c.changeID(d, "earliest") != from["from"] })
	c.refusesChanges(d, query, "ScanFailure", "52N38")
	last := c.changeID(d, "current")
	c.run(d, "ALTER DATABASE neo4j REMOVE OPTION txLogEnrichment", nil, system)
	c.refusesChanges(d, query, "ChangeDataCapture.Disabled", "51N68")
	c.run(d, "ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'", nil, system)
	c.refusesChanges(d, "CALL db.cdc.query('"+last+"')", "InvalidIdentifier", "52N29")
}

func TestChangesOnEveryReplica(t *testing.T) {
	if simulated(t, TestChangesOnEveryReplica) {
		return
	}
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.BookmarkTimeout = time.Minute }, "eu", "us", "ap", "ap")
	var drivers []neo4j.DriverWithContext
	for _, m := range c.members {
		drivers = append(drivers, c.driver("bolt", m))
	}
	first, secondary, read := drivers[0], drivers[3], neo4j.ExecuteQueryWithReadersRouting()
	c.run(first, "CREATE (:Counter {n: 0})", nil)
	c.run(secondary, "MATCH (n) RETURN n", nil)
	c.capture(first, "FULL")

	// Contended updates are queued and forwarded, and each is still a transaction with its own metadata.
	const each = 15
	var wg sync.WaitGroup
	for i := range 2 * len(drivers) {
		wg.Go(func() {
			s := drivers[i/2].NewSession(t.Context(), neo4j.SessionConfig{})
			defer s.Close(t.Context())
			for range each {
				r, err := s.Run(t.Context(), "MATCH (c:Counter) SET c.n = c.n + 1, c.by = $i", map[string]any{"i": i},
					neo4j.WithTxMetadata(map[string]any{"by": i}))
				if err == nil {
					_, err = r.Consume(t.Context())
				}
				if err != nil {
					t.Error(err)
				}
			}
			// The first server may be a follower, whose reads wait only for the commits in their bookmarks.
			if err := first.ExecuteQueryBookmarkManager().UpdateBookmarks(t.Context(), nil, s.LastBookmarks()); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	from := map[string]any{"from": c.changeID(first, "earliest")}
	want := c.run(first, allChanges, from)
	wantPrinted(t, "events", c.run(first, "CALL db.cdc.query($from) YIELD event, metadata "+
		"WHERE event.state.after.properties.by = metadata.txMetadata.by AND metadata.executingUser = 'neo4j' "+
		"AND event.state.after.properties.n = event.state.before.properties.n + 1 RETURN count(*)", from), fmt.Sprint([][]int{{8 * each}}))
	for i, d := range drivers {
		c.run(d, allChanges, map[string]any{"from": want[len(want)-1][0]}, read) // waits for it
		if got := c.run(d, allChanges, from, read); !reflect.DeepEqual(got, want) {
			t.Errorf("server %d has %d events, or other ones, than the %d of the first", i, len(got), len(want))
		}
	}

	// A replica that is behind waits, and never lets a client go back to its own older position.
	pause := func(on bool) {
		c.run(secondary, "CALL dbms.cluster.secondaryReplicationDisable('neo4j', $on)", map[string]any{"on": on}, read)
	}
	pause(true)
	c.run(first, "CREATE (:Late)", nil)
	ahead := map[string]any{"from": c.changeID(first, "current")}
	s := secondary.NewSession(t.Context(), neo4j.SessionConfig{AccessMode: neo4j.AccessModeRead})
	defer s.Close(t.Context())
	attempts := 0
	current, err := neo4j.ExecuteRead(t.Context(), s, func(tx neo4j.ManagedTransaction) (any, error) {
		r, err := tx.Run(t.Context(), "CALL db.cdc.current()", nil)
		record, err := neo4j.SingleTWithContext(t.Context(), r, func(r *neo4j.Record) (*neo4j.Record, error) { return r, err })
		if err != nil {
			return nil, err
		}
		if attempts++; attempts == 1 {
			wg.Go(func() { pause(false) })
		}
		if r, err = tx.Run(t.Context(), "CALL db.cdc.query($from)", ahead); err == nil {
			_, err = r.Collect(t.Context())
		}
		return record.Values[0], err
	})
	if wg.Wait(); err != nil || current != ahead["from"] || attempts != 2 {
		t.Errorf("current %v after %d attempts, %v; want %v", current, attempts, err, ahead["from"])
	}
	future := []byte(ahead["from"].(string))
	future[19] = 'z' // among the high bits of its index
	c.refusesChanges(secondary, "CALL db.cdc.query('"+string(future)+"')", "FutureIdentifier", "52N30")
}
