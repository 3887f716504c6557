package node_test

import (
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/internal/testing/freeport"
	"graticule/node"
)

// With these round trips the farther follower of any leader acknowledges a write before the leader has committed it.
// An update does not wait for such writes, so one that ends without writing has to run again.
func TestUpdatesWithoutWritesSeeEarlyCommits(t *testing.T) {
	if simulated(t, TestUpdatesWithoutWritesSeeEarlyCommits) {
		return
	}
	addresses := []string{freeport.Address(t, "udp"), freeport.Address(t, "udp"), freeport.Address(t, "udp")}
	rtt := map[int]time.Duration{0 + 1: 100 * time.Millisecond, 0 + 2: 136 * time.Millisecond, 1 + 2: 184 * time.Millisecond}
	c := startClusterWith(t, func(i int, cfg *node.Config) {
		cfg.Cluster.Listen, cfg.LeadersStay = addresses[i], true
		for j, address := range addresses {
			if j != i {
				cfg.Emulate = append(cfg.Emulate, node.PeerDelay{Addr: address, RTT: rtt[i+j]})
			}
		}
	}, "north", "south", "west")
	leader := c.driver("neo4j", c.members[0])
	for _, m := range c.members[1:] {
		writer := c.driver("bolt", m)
		write := func() any { return c.run(writer, "MERGE (c:C) SET c.n = coalesce(c.n, 0) + 1 RETURN c.n", nil)[0][0] }
		for _, read := range []string{"MATCH (c:C) RETURN c.n", "MERGE (c:C) RETURN c.n"} {
			want := write()
			if rows, _, err := c.autoCommit(leader, read); err == nil && (len(rows) != 1 || rows[0].Values[0] != want) {
				t.Errorf("auto-commit %s missed write %v", read, want)
			} else if err != nil && !neo4j.IsRetryable(err) {
				t.Error(err)
			}
			want = write()
			if got := c.run(leader, read, nil)[0][0]; got != want {
				t.Errorf("%s returned %v after write %v", read, got, want)
			}
		}
	}
}
