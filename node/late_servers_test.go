package node_test

import (
	"fmt"
	"log/slog"
	"testing"
	"time"

	"graticule/internal/testing/freeport"
	"graticule/node"
)

func TestLateServersGetTheDefaultDatabase(t *testing.T) {
	if simulated(t, TestLateServersGetTheDefaultDatabase) {
		return
	}
	c := &cluster{t: t}
	defer c.stop() // before the data folders are removed
	seed := freeport.Address(t, "udp")
	for i, mode := range []string{"PRIMARY", "SECONDARY", "PRIMARY"} {
		m := &member{cfg: node.Config{
			Name: fmt.Sprint("server-", i), ModeConstraint: mode, AutoEnable: true, DataDir: t.TempDir(),
			User: "neo4j", Password: testPassword, Secret: testSecret, Logger: slog.New(slog.DiscardHandler),
			Seeds: []string{seed}, FoundingPrimaries: 1, DefaultPrimaries: 2, DefaultSecondaries: 1,
			Bolt: node.Address{Listen: freeport.Address(t, "tcp")}, HTTP: node.Address{Listen: freeport.Address(t, "tcp")},
			Cluster: node.Address{Listen: seed}, OpenStatus: true,
		}}
		if i > 0 {
			m.cfg.Cluster.Listen = freeport.Address(t, "udp")
			// Alone, the last server would be enough to bootstrap; it must wait for the seed's answer.
			m.cfg.Emulate = []node.PeerDelay{{Addr: seed, RTT: 100 * time.Millisecond}}
		}
		c.members = append(c.members, m)
		c.start(m)
		c.awaitReady(m) // and has a replica; the next starts only after the database was placed
	}
	got := c.run(c.driver("bolt", c.members[2]), "SHOW DATABASE neo4j YIELD role RETURN role ORDER BY role", nil) // others may lag
	if fmt.Sprint(got) != "[[primary] [primary] [secondary]]" {
		t.Errorf("the roles are %v", got)
	}
}
