package node_test

import (
	"testing"
	"time"

	"graticule/node"
)

// Equal volumes fill together. Writes are then refused with a certain outcome, and what frees space still commits.
func TestFullPrimariesCanBeFreed(t *testing.T) {
	if simulated(t, TestFullPrimariesCanBeFreed) {
		return
	}
	c := startCluster(t, "north", "south", "west")
	c.run(c.driver("neo4j", c.members[0]), "UNWIND range(1, 10) AS i CREATE (:Junk {i: i, text: 'x'})", nil)
	for _, m := range c.members {
		direct := c.driver("bolt", m)
		eventually(t, time.Minute, m.cfg.Name+" has the nodes", func() bool {
			rows, _, err := c.autoCommit(direct, "MATCH (j:Junk) RETURN j")
			return err == nil && len(rows) == 10
		})
	}
	c.stop()
	for _, m := range c.members {
		m.cfg.Disk = node.DiskLimits{Low: 1 << 60, Reserve: 1 << 20}
		c.start(m)
	}
	for _, m := range c.members {
		c.awaitReady(m)
	}
	d := c.driver("bolt", c.members[0])
	eventually(t, time.Minute, "a write is refused for lack of room", func() bool {
		_, _, err := c.autoCommit(d, "MATCH (j:Junk) SET j.text = 'more'")
		if err == nil {
			t.Fatal("a write was accepted")
		}
		return codeOf(err) == diskFull
	})
	accept := func(statement string) {
		eventually(t, time.Minute, statement, func() bool { // leaders may change on a busy machine
			_, _, err := c.autoCommit(d, statement)
			if codeOf(err) == diskFull {
				t.Fatalf("%s: %v", statement, err)
			}
			return err == nil
		})
	}
	accept("MATCH (j:Junk) WHERE j.i > 3 DETACH DELETE j")
	accept("MATCH (j:Junk) REMOVE j.text")
	for _, m := range c.members {
		direct := c.driver("bolt", m)
		eventually(t, time.Minute, m.cfg.Name+" has deleted", func() bool {
			rows, _, err := c.autoCommit(direct, "MATCH (j:Junk) RETURN count(j), count(j.text)")
			return err == nil && rows[0].Values[0] == int64(3) && rows[0].Values[1] == int64(0)
		})
	}
	accept("CREATE ROLE cleaners IF NOT EXISTS")
	accept("DROP DATABASE neo4j IF EXISTS")
}
