package node_test

import "testing"

func TestWritesOfTriggersAreCaptured(t *testing.T) {
	if simulated(t, TestWritesOfTriggersAreCaptured) {
		return
	}
	c := startWithTriggers(t, "eu")
	c.system("ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'", nil)
	const orders = "UNWIND $createdNodes AS n WITH n WHERE n:Order "
	c.install("a", "before", orders+"CREATE (:Before)")
	c.install("b", "after", orders+"CREATE (:After)")
	c.install("c", "after", orders+"CALL () { CREATE (:Batch) } IN TRANSACTIONS")
	c.install("d", "afterAsync", orders+"CREATE (:Async)")
	c.run(c.admin, "CREATE (:Order)", nil)
	c.await("CALL db.cdc.earliest() YIELD id AS first CALL db.cdc.query(first) YIELD event, metadata "+
		"RETURN event.labels[0], metadata.executingUser, metadata.txMetadata",
		"[[Order neo4j map[]] [Before neo4j map[]] [After  map[apoc.trigger:true]] [Batch  map[apoc.trigger:true]] "+
			"[Async  map[apoc.trigger:true]]]")
}
