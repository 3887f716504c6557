package node_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
)

// analyst sends auto-commit statements without bookmarks, as the GDS clients do.
type analyst struct {
	t      *testing.T
	driver neo4j.DriverWithContext
	config neo4j.SessionConfig
}

// ask returns the rows, or the error, as text.
func (a analyst) ask(query string) string {
	ctx := a.t.Context()
	s := a.driver.NewSession(ctx, a.config)
	defer func() { _ = s.Close(ctx) }()
	result, err := s.Run(ctx, query, nil)
	records, err := neo4j.CollectWithContext(ctx, result, err)
	if err != nil {
		return err.Error()
	}
	var rows [][]any
	for _, r := range records {
		rows = append(rows, r.Values)
	}
	return fmt.Sprint(rows)
}

func (a analyst) expect(query, want string) {
	a.t.Helper()
	if got := a.ask(query); !strings.Contains(got, want) {
		a.t.Fatalf("%s: got %s, want %s", query, got, want)
	}
}

func TestAnalyticsRunsOnSecondaries(t *testing.T) {
	c := startClusterWith(t, func(i int, cfg *node.Config) {
		if i == 2 {
			cfg.Tags = []string{"analytics"}
		}
	}, "eu", "eu", "eu")
	primary, plain, tagged := c.members[0], c.members[1], c.members[2]
	writer := analyst{t: t, driver: c.driver("neo4j", primary)}
	reader := analyst{t, c.driver("bolt", plain), neo4j.SessionConfig{AccessMode: neo4j.AccessModeRead}}
	holder := analyst{t: t, driver: c.driver("bolt", tagged)}
	for _, a := range []analyst{reader, holder} {
		eventually(t, time.Minute, "a secondary", func() bool { return a.ask("MATCH (n) RETURN count(n)") == "[[0]]" })
	}
	const (
		project = "CALL gds.graph.project('g', '*', '*') YIELD nodeCount"
		where   = "CALL gds.graph.list('g') YIELD configuration RETURN configuration.server"
	)
	writer.expect("UNWIND range(1, 1250) AS i CREATE (a:A)-[:R]->(:B)-[:R]->(a)", "[]")
	reader.expect(project, "[[2500]]")
	writer.expect(where, tagged.cfg.Name)
	writer.expect("CALL gds.degree.write('g', {writeProperty: 'd'}) YIELD nodePropertiesWritten", "[[2500]]")
	reader.expect("MATCH (n) RETURN count(n.d)", "[[2500]]")
	reader.expect("CALL gds.degree.write('g', {writeProperty: 'e'})", "AccessMode")
	writer.expect(`CALL gds.wcc.stream('g') YIELD nodeId, componentId WITH gds.util.asNode(nodeId) AS n, componentId
		SET n.component = componentId RETURN count(DISTINCT componentId)`, "[[1250]]")
	if rows := c.run(writer.driver, "CALL gds.scc.write('g', {writeProperty: 's'}) YIELD componentCount", nil); len(rows) != 1 {
		t.Errorf("in a managed transaction: %v", rows)
	}
	writer.expect(`CALL apoc.cypher.run("RETURN gds.graph.project('h', 1)", {})`, "projected on its secondaries")

	ended := make(chan string, 1)
	go func() {
		ended <- writer.ask("CALL gds.pageRank.stats('g', {jobId: 'j', maxIterations: 2e9, dampingFactor: 0.999999999, tolerance: 0})")
	}()
	var id string
	eventually(t, time.Minute, "the job", func() bool {
		id = strings.Trim(reader.ask("CALL gds.listProgress('j') YIELD transactionId"), "[]")
		return strings.HasPrefix(id, "neo4j-transaction-")
	})
	holder.expect("SHOW TRANSACTIONS YIELD statusDetails", "gds.pageRank.stats, job j")
	holder.expect("TERMINATE TRANSACTION '"+id+"'", "Transaction terminated")
	if got := <-ended; !strings.Contains(got, "Terminated") {
		t.Errorf("the job ended with %s", got)
	}
	for _, m := range c.members {
		if ran := strings.Contains(get(t, m, "/metrics", "text/plain"), "graticule_gds_jobs_total"); ran != (m == tagged) {
			t.Errorf("%s counts jobs: %v", m.cfg.Name, ran)
		}
	}

	writer.expect("CALL gds.beta.graph.project.subgraph('part', 'g', '*', '*') YIELD nodeCount", "[[2500]]")
	reader.expect("CALL gds.graph.export('part', {dbName: 'copy', batchSize: 1000}) YIELD relationshipCount", "[[2500]]")
	copied := analyst{t, writer.driver, neo4j.SessionConfig{DatabaseName: "copy"}}
	copied.expect("MATCH (a)-[:REL]->()-[:REL]->(a) RETURN count(*)", "[[2500]]")
	writer.expect("CALL gds.graph.export('part', {dbName: 'copy'})", "already exists")
	copied.expect("CALL gds.graph.project('doomed', '*', '*') YIELD nodeCount", "[[2500]]")
	c.run(writer.driver, "DROP DATABASE copy WAIT", nil, neo4j.ExecuteQueryWithDatabase("system"))
	writer.expect("CALL gds.graph.list() YIELD graphName RETURN collect(graphName)", "[[[g part]]]")

	tagged.stop()
	writer.expect("CALL gds.wcc.stats('g')", "server "+tagged.cfg.Name+", which is unreachable")
	writer.expect(project, "[[2500]]")
	writer.expect(where, plain.cfg.Name)
	plain.stop()
	writer.expect(project, "Neo.TransientError")
}

func TestAnalyticsRespectsPrivileges(t *testing.T) {
	c := startCluster(t, "eu")
	d := c.driver("neo4j", c.members[0])
	for _, command := range []string{
		"CREATE USER ada SET PASSWORD 'long enough' CHANGE NOT REQUIRED", "CREATE ROLE limited AS COPY OF reader",
		"DENY TRAVERSE ON GRAPH neo4j NODES Secret TO limited", "DENY READ {pay} ON GRAPH neo4j TO limited",
		"GRANT ROLE limited TO ada",
	} {
		c.run(d, command, nil, neo4j.ExecuteQueryWithDatabase("system"))
	}
	admin, ada := analyst{t: t, driver: d}, analyst{t, d, neo4j.SessionConfig{ImpersonatedUser: "ada"}}
	admin.expect("CREATE ({pay: 5})-[:R]->({pay: 7})-[:R]->(:Secret)", "[]")
	const project = "CALL gds.graph.project('g', '*', '*', {nodeProperties: {pay: {defaultValue: 0}}}) " +
		"YIELD nodeCount, relationshipCount"
	admin.expect(project, "[[3 2]]")
	ada.expect("CALL gds.wcc.stats('g')", "does not exist")
	ada.expect(project, "[[2 1]]")
	ada.expect("CALL gds.graph.nodeProperty.stream('g', 'pay') YIELD propertyValue", "[[0] [0]]")
	ada.expect("CALL gds.wcc.write('g', {writeProperty: 'pay'})", "Forbidden")
	ada.expect("CALL gds.graph.export('g', {dbName: 'copy'})", "Forbidden")
	ada.expect("MATCH (a)-->(b) RETURN gds.alpha.linkprediction.preferentialAttachment(a, b), "+
		"gds.alpha.linkprediction.totalNeighbors(a, b), gds.alpha.linkprediction.sameCommunity(a, a, 'pay')", "[[1 2 0]]")
	c.run(d, "DENY EXECUTE PROCEDURE gds.* ON DBMS TO limited", nil, neo4j.ExecuteQueryWithDatabase("system"))
	ada.expect("RETURN gds.graph.project('h', 1)", "Forbidden")
}

func TestAnalyticsCanBeForbiddenOnPrimaries(t *testing.T) {
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.Analytics.SecondariesOnly = true }, "eu")
	analyst{t: t, driver: c.driver("neo4j", c.members[0])}.expect("CALL gds.graph.project('g', '*', '*')", "gds.secondaries_only")
}

func TestAnalyticsJobsAreSpansOfTheCallersTrace(t *testing.T) {
	r := startReceiver(t)
	c := startCluster(t, "eu", "eu")
	a := analyst{t: t, driver: c.driver("bolt", c.members[0])}
	eventually(t, time.Minute, "a graph on the secondary", func() bool {
		return a.ask("CALL gds.graph.generate('g', 10, 2) YIELD nodes") == "[[10]]"
	})
	id := fmt.Sprintf("%032x", 0x6d5)
	c.run(a.driver, "CALL gds.wcc.stats('g')", nil, neo4j.ExecuteQueryWithTransactionConfig(
		neo4j.WithTxMetadata(map[string]any{"traceparent": "00-" + id + "-00f067aa0ba902b7-01"})))
	eventually(t, time.Minute, "the span of the job", func() bool {
		return slices.Contains(r.trace(id), c.members[1].cfg.Name+" gds.job")
	})
}
