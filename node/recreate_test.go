package node_test

import (
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
)

// write reports whether a server has acknowledged one more node in orders.
func (o operator) write(d neo4j.DriverWithContext) bool {
	s := d.NewSession(o.t.Context(), neo4j.SessionConfig{DatabaseName: "orders"})
	defer func() { _ = s.Close(o.t.Context()) }()
	result, err := s.Run(o.t.Context(), "MERGE (:Late)", nil)
	if err == nil {
		_, err = result.Consume(o.t.Context())
	}
	return err == nil
}

func TestAReturningPrimaryCommitsNothingToAReplacedDatabase(t *testing.T) {
	if simulated(t, TestAReturningPrimaryCommitsNothingToAReplacedDatabase) {
		return
	}
	o := startOperated(t, 0, "eu", "us", "ap")
	lost := o.members[2]
	o.do("CREATE DATABASE orders TOPOLOGY 1 PRIMARY OPTIONS {allowedRegions: ['ap']} WAIT")
	o.add("orders", 1)
	d := o.driver("bolt", lost)
	lost.stop()
	o.do("CREATE OR REPLACE DATABASE orders TOPOLOGY 1 PRIMARY OPTIONS {allowedRegions: ['eu']}")
	o.await(replicasOfOrders, "[primary online 1]")
	for _, m := range o.members[:2] { // so that it leads its old database long before its catalog catches up
		lost.cfg.Emulate = append(lost.cfg.Emulate, node.PeerDelay{Addr: m.cfg.Cluster.Listen, RTT: 300 * time.Millisecond})
	}
	o.start(lost)
	eventually(t, time.Minute, "a write is acknowledged", func() bool { return o.write(d) })
	if got := o.add("orders", 1); got != int64(2) {
		t.Errorf("the new database has %v nodes, and 2 were acknowledged", got)
	}
}

func TestARecreateKeepsWhatWasCommittedAfterItsHoldEnded(t *testing.T) {
	if simulated(t, TestARecreateKeepsWhatWasCommittedAfterItsHoldEnded) {
		return
	}
	o := startOperated(t, 0, "eu", "us", "ap")
	holder := o.members[2]
	o.do("CREATE DATABASE orders TOPOLOGY 1 PRIMARY OPTIONS {allowedRegions: ['ap']} WAIT")
	o.add("orders", 1)
	s := o.d.NewSession(t.Context(), neo4j.SessionConfig{DatabaseName: "system"})
	defer func() { _ = s.Close(t.Context()) }()
	tx, err := s.BeginTransaction(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	result, err := tx.Run(t.Context(), "CALL dbms.recreateDatabase('orders')", nil)
	if err == nil {
		_, err = result.Consume(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	d := o.driver("bolt", holder)
	holder.stop() // which ends its lease
	o.start(holder)
	eventually(t, time.Minute, "a write is acknowledged", func() bool { return o.write(d) })
	if err := tx.Commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := o.add("orders", 1); got != int64(3) {
		t.Errorf("the new database has %v nodes, and 3 were acknowledged", got)
	}
}

func TestAWriteAfterAReplacementGoesToTheNewDatabase(t *testing.T) {
	if simulated(t, TestAWriteAfterAReplacementGoesToTheNewDatabase) {
		return
	}
	var far string // it follows system from a distance, so its catalog is behind when the command has committed
	c := startClusterWith(t, func(i int, cfg *node.Config) {
		if cfg.ModeConstraint = "NONE"; i == 0 {
			far, cfg.SystemSecondary = cfg.Cluster.Listen, true
		} else {
			cfg.Emulate = []node.PeerDelay{{Addr: far, RTT: 300 * time.Millisecond}}
		}
	}, "ap", "eu", "us", "eu")
	o, d := operator{c, c.driver("bolt", c.members[1])}, c.driver("bolt", c.members[0])
	o.do("CREATE DATABASE orders TOPOLOGY 1 PRIMARY OPTIONS {allowedRegions: ['ap']} WAIT")
	o.add("orders", 1)
	o.do("CREATE OR REPLACE DATABASE orders TOPOLOGY 1 PRIMARY OPTIONS {allowedRegions: ['ap']}")
	eventually(t, time.Minute, "a write is acknowledged", func() bool { return o.write(d) })
	if got := o.add("orders", 1); got != int64(2) {
		t.Errorf("the new database has %v nodes, and 2 were acknowledged", got)
	}
}
