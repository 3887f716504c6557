package graph

import "testing"

func TestVirtualEntitiesOfConstituentsDiffer(t *testing.T) {
	a, b := Constituent{Number: 1, Database: "a"}, Constituent{Number: 1000, Database: "b"}
	first := int64(-1)
	for _, id := range []NodeID{7, NodeID(first), StandInID(7)} {
		n := &Node{ID: id, Properties: &Map{}}
		x, y := a.Export(NodeOf(n)), b.Export(NodeOf(n))
		if x.NodeID() == y.NodeID() || !x.IsVirtual() || !y.IsVirtual() {
			t.Errorf("node %d becomes %d and %d", int64(id), int64(x.NodeID()), int64(y.NodeID()))
		}
		got := ElementID("4", "b", uint64(y.NodeID()))
		if virtual := id == NodeID(first); virtual && got[0] != '-' || !virtual && got != "4:b:7" {
			t.Errorf("node %d has the element id %s", int64(id), got)
		}
		r := RelOf(&Relationship{ID: RelID(first), Start: id, End: id, VirtualStart: n, Properties: &Map{}})
		if a.Export(r).RelID() == b.Export(r).RelID() {
			t.Error("virtual relationships of two constituents are equal")
		}
		if start, end := b.Export(r).AsRel().Endpoints(); start.NodeID() != y.NodeID() || end.NodeID() != y.NodeID() || n.ID != id {
			t.Errorf("a relationship at node %d ends at %d and %d", int64(y.NodeID()), int64(start.NodeID()), int64(end.NodeID()))
		}
	}
}
