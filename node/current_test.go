package node_test

import (
	"fmt"
	"testing"
	"time"

	"graticule/internal/testing/freeport"
	"graticule/node"
)

// A driver with an old routing table takes a server for the leader that follows
// another one: its transactions still see whatever was committed before them. Here
// each server gives the address of its neighbour for its own, so that all drivers err.
func TestWhoIsTakenForTheLeaderIsCurrent(t *testing.T) {
	if simulated(t, TestWhoIsTakenForTheLeaderIsCurrent) {
		return
	}
	const rtt = 200 * time.Millisecond // a follower learns of a commit half of it later
	var bolts, clusters [3]string
	for i := range bolts {
		bolts[i], clusters[i] = freeport.Address(t, "tcp"), freeport.Address(t, "udp")
	}
	c := startClusterWith(t, func(i int, cfg *node.Config) {
		cfg.Bolt = node.Address{Listen: bolts[i], Advertised: bolts[(i+1)%3]}
		cfg.Cluster.Listen = clusters[i]
		for j, other := range clusters {
			if j != i {
				cfg.Emulate = append(cfg.Emulate, node.PeerDelay{Addr: other, RTT: rtt})
			}
		}
	}, "north", "south", "west")
	name := leaderOf(c)
	var leader *member
	for _, m := range c.members {
		if m.cfg.Name == name {
			leader = m
		}
	}
	writer, reader := c.driver("bolt", leader), c.driver("neo4j", leader)
	c.run(writer, "CREATE (:X {n: 0})", nil)
	for n, query := range []string{"MATCH (x:X) RETURN x.n", "MERGE (x:X) RETURN x.n", "MATCH (x:X) RETURN x.n AS m"} {
		for round := range 3 {
			want := fmt.Sprintf("[[%d]]", 10*n+round+1)
			c.run(writer, "MATCH (x:X) SET x.n = $n", map[string]any{"n": 10*n + round + 1})
			var got any
			if n == 2 {
				tx := c.begin(reader)
				rows, err := c.in(tx, query)
				if err != nil || tx.Commit(t.Context()) != nil {
					t.Fatal(err)
				}
				got = rows
			} else {
				records, summary, err := c.autoCommit(reader, query)
				if err != nil {
					t.Fatal(err)
				}
				if summary.Server().Address() == leader.cfg.Bolt.Listen {
					t.Fatal("the driver has found the leader")
				}
				got = [][]any{records[0].Values}
			}
			if fmt.Sprint(got) != want {
				t.Errorf("%s gave %v behind a commit of %s", query, got, want)
			}
		}
	}
}

// A read that says how old it may be has what was committed before that.
func TestReadsOfLimitedAge(t *testing.T) {
	if simulated(t, TestReadsOfLimitedAge) {
		return
	}
	const rtt = 200 * time.Millisecond
	var clusters [2]string
	for i := range clusters {
		clusters[i] = freeport.Address(t, "udp")
	}
	c := startClusterWith(t, func(i int, cfg *node.Config) {
		cfg.Cluster.Listen = clusters[i]
		cfg.Emulate = []node.PeerDelay{{Addr: clusters[1-i], RTT: rtt}}
	}, "north", "south")
	name := leaderOf(c)
	for _, m := range c.members {
		if m.cfg.Name == name {
			continue
		}
		writer := c.driver("neo4j", c.members[0])
		for n := 1; n <= 3; n++ {
			c.run(writer, "CREATE (:N)", nil)
			if got, want := readWithin(c, m, 0), fmt.Sprintf("[[%d]]", n); got != want {
				t.Errorf("a read of no age gives %s, want %s", got, want)
			}
		}
	}
}
