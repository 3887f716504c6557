package node_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/catalog/export"
	"graticule/node"
	"graticule/replication/backup"
)

// A server without a replica routes its clients' transactions, and the leader stops while all servers take writes.
func TestTriggersAcrossRoutingAndFailover(t *testing.T) {
	t.Parallel()
	c := startWithTriggers(t, "eu", "us", "ap", "eu")
	c.system("ALTER DATABASE neo4j SET TOPOLOGY 3 PRIMARIES 0 SECONDARIES WAIT", nil)
	c.capture(c.admin, "DIFF")
	for _, phase := range []string{"before", "after"} {
		c.install(phase, phase, "UNWIND $assignedLabels.Item AS n CREATE (:Log {by: $trigger, item: n.id, via: $metaData.via})")
	}
	leader := c.leader()
	others := slices.DeleteFunc(slices.Clone(c.members), func(m *member) bool { return m == leader })
	const each = 20
	var written atomic.Int64
	var writers sync.WaitGroup
	for via, m := range others {
		d := c.driver("bolt", m)
		writers.Go(func() {
			for i := range each {
				id, metadata := map[string]any{"id": via*each + i}, neo4j.WithTxMetadata(map[string]any{"via": via})
				eventually(t, time.Minute, "the item is written", func() bool { // MERGE may be repeated
					_, err := neo4j.ExecuteQuery(t.Context(), d, "MERGE (:Item {id: $id})", id, neo4j.EagerResultTransformer,
						neo4j.ExecuteQueryWithTransactionConfig(metadata))
					return err == nil
				})
				if written.Add(1) == each {
					writers.Go(leader.stop)
				}
			}
		})
	}
	writers.Wait()
	c.admin = c.driver("bolt", others[0])
	c.expect(fmt.Sprintf("MATCH (l:Log) WHERE l.via <> l.item / %d OR l.via IS NULL RETURN l.item", each), "[]")
	c.expect("MATCH (l:Log {by: 'before'}) RETURN count(*), count(DISTINCT l.item)", fmt.Sprint([][]int{{3 * each, 3 * each}}))
	// The phase after may be lost with the leader, for the one transaction that each writer had in flight.
	c.expect(fmt.Sprintf("MATCH (l:Log {by: 'after'}) RETURN count(*) = count(DISTINCT l.item), count(*) >= %d", 3*each-3), "[[true true]]")
	for _, m := range others {
		c.admin = c.driver("bolt", m)
		c.expect("CALL db.cdc.earliest() YIELD id AS first CALL db.cdc.query(first, [{select: 'n', labels: ['Item']}]) "+
			fmt.Sprintf("YIELD event, metadata WHERE metadata.txMetadata.via = event.state.after.properties.id / %d ", each)+
			"RETURN metadata.executingUser, metadata.connectionType, count(*)", fmt.Sprintf("[[neo4j bolt %d]]", 3*each))
	}
}

func TestTriggersAndCaptureOutlastRestores(t *testing.T) {
	if simulated(t, TestTriggersAndCaptureOutlastRestores) {
		return
	}
	folder := t.TempDir()
	cluster := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.Triggers, cfg.ImportDir = true, folder }, "eu")
	m := cluster.members[0]
	c := triggerTest{cluster, t, cluster.driver("bolt", m)}
	c.userWith(c.admin, "restricted", "DENY EXECUTE PROCEDURE apoc.trigger.* ON DBMS")
	c.system("GRANT ROLE admin TO restricted", nil)
	c.system("ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'", nil)
	c.install("stamp", "before", "UNWIND $createdNodes AS n SET n.x = $x")

	_, file := c.backup(m, "/db/neo4j/backup", "neo4j", testPassword)
	if err := os.WriteFile(filepath.Join(folder, "seed"), file, 0o600); err != nil {
		t.Fatal(err)
	}
	c.system("CALL dbms.recreateDatabase('neo4j', {seedURI: $uri})", map[string]any{"uri": "file://" + filepath.Join(folder, "seed")})
	c.run(c.admin, "CREATE (:A)", nil)
	c.expect("CALL db.cdc.earliest() YIELD id AS first CALL db.cdc.query(first) YIELD event RETURN event.state.after.properties.x", "[[7]]")

	_, file = c.backup(m, "/db/system/backup", "neo4j", testPassword)
	content, err := backup.ReadDocument(bytes.NewReader(file), export.FileName, export.MaxSize)
	if err != nil {
		t.Fatal(err)
	}
	restore := func(user, want string) {
		t.Helper()
		url := "http://" + m.cfg.HTTP.Listen + "/db/system/restore"
		req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url, bytes.NewReader(content))
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Content-Type", "application/json")
		req.SetBasicAuth(user, testPassword)
		r, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer r.Body.Close()
		if body, err := io.ReadAll(r.Body); !strings.Contains(string(body), want) {
			t.Errorf("restore as %s: %s %s (%v), want %s", user, r.Status, body, err, want)
		}
	}
	c.reset()
	restore("restricted", "apoc.trigger.install")
	c.run(c.admin, "CREATE (:A)", nil)
	restore("neo4j", `"skipped":null`)
	c.run(c.admin, "CREATE (:A)", nil)
	c.expect("MATCH (n:A) RETURN n.x ORDER BY n.x", "[[7] [<nil>]]")

	m.cfg.Triggers = false
	c.restart()
	restore("neo4j", "triggers of neo4j: apoc.trigger.enabled")
}
