package node_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

func TestPendingTriggersFollowAMovedDatabase(t *testing.T) {
	if simulated(t, TestPendingTriggersFollowAMovedDatabase) {
		return
	}
	s := startTwoShards(t)
	s.on("here", "CREATE (:Gate {n: 0})")
	s.on("here", `CALL apoc.trigger.add('audit', 'UNWIND $assignedLabels.Kept AS n MATCH (g:Gate) SET g.n = g.n + n.amount
		CREATE (:Audit {gone: labels($deletedNodes[0]), by: $metaData.by})', {phase: 'afterAsync'})`)
	ctx := t.Context()
	session := s.host.NewSession(ctx, neo4j.SessionConfig{DatabaseName: "here"})
	defer session.Close(ctx)
	holder, err := session.BeginTransaction(ctx)
	if err == nil {
		_, err = holder.Run(ctx, "MATCH (g:Gate) SET g.n = -1000", nil)
	}
	for i := 0; i < 20 && err == nil; i++ {
		_, err = s.send(s.host, "here", "OPTIONAL MATCH (o:Order) DELETE o CREATE (:Order), (:Kept {amount: 2})", false, txMetadata{"by": "me"})
	}
	if err != nil {
		t.Fatal(err)
	}
	wantPrinted(t, "waiting", metric(t, s.members[0], `graticule_triggers_waiting{database="here"}`), "20")
	s.on("here", "CALL apoc.trigger.pause('audit')")
	s.on("system", "ALTER DATABASE here SET OPTION allowedRegions ['us']")
	eventually(t, time.Minute, "the triggers", func() bool {
		return metric(t, s.members[0], `graticule_triggers_waiting{database="here"}`) == "0"
	})
	rows := s.run(s.gateway, "MATCH (g:Gate) RETURN g.n, COUNT { (:Audit {by: 'me', gone: ['Order']}) }", nil, neo4j.ExecuteQueryWithDatabase("here"))
	wantPrinted(t, "after the move", rows, "[[40 19]]")
}

func TestTriggersKeepTheirLanguageAndSeeDeletedEnds(t *testing.T) {
	if simulated(t, TestTriggersKeepTheirLanguageAndSeeDeletedEnds) {
		return
	}
	c := startWithTriggers(t, "eu")
	c.run(c.admin, "CREATE (:Defaults {currency: 'EUR'})", nil)
	c.install("five", "before", "UNWIND $createdNodes AS n MATCH (d:Defaults) SET n += d")
	c.system("CYPHER 25 CALL apoc.trigger.install('neo4j', 'new', 'UNWIND $createdNodes AS n LET v = 25 SET n.v = v', {phase: 'after'})", nil)
	for i, language := range []string{"25", "5"} {
		c.system("ALTER DATABASE neo4j SET DEFAULT LANGUAGE CYPHER "+language, nil)
		c.run(c.admin, "CREATE (:Order)", nil)
		c.expect("RETURN COUNT { (:Order {currency: 'EUR', v: 25}) }", fmt.Sprintf("[[%d]]", i+1))
	}
	for _, phase := range []string{"before", "after", "afterAsync"} {
		c.reset()
		c.run(c.admin, "CREATE (:From)-[:R]->(:To)", nil)
		c.install("ends", phase, "UNWIND $deletedRelationships AS r "+
			"CREATE (:Seen {ends: labels(startNode(r)) + labels(endNode(r)), deleted: startNode(r) IN $deletedNodes})")
		c.run(c.admin, "MATCH (n:From) DETACH DELETE n", nil)
		c.await("MATCH (s:Seen) RETURN s.ends, s.deleted", "[[[From To] true]]")
	}
}
