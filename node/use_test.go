package node_test

import (
	"strconv"
	"testing"
)

// Primaries that are read from get each commit by itself.
func TestPrimariesWithReadersAreKeptFresh(t *testing.T) {
	c := startCluster(t, "north", "south", "west")
	d := c.driver("neo4j", c.members[0])
	c.run(d, "CREATE (:X)", nil)
	for _, m := range c.members {
		c.run(c.driver("bolt", m), "RETURN 1", nil)
	}
	const commits = 1000
	if _, _, err := c.autoCommit(d, "UNWIND range(1, "+strconv.Itoa(commits)+") AS i CALL () { CREATE (:X) } IN TRANSACTIONS OF 1 ROW"); err != nil {
		t.Fatal(err)
	}
	for _, m := range c.members {
		if syncs, err := strconv.Atoi(metric(t, m, "graticule_log_sync_seconds_count")); err != nil || syncs < commits*2/3 {
			t.Errorf("%s has synced its log %d times for %d commits (%v)", m.cfg.Name, syncs, commits, err)
		}
	}
}
