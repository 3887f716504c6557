package local

import (
	"fmt"
	"graticule/catalog"
	"graticule/replication"
	"graticule/replication/consensus"
)

// Unavailable gives the servers of the catalog that are not there now: no copy should go to them.
func (n *Resources) Unavailable(s *catalog.State) []string {
	t := n.Members.Topology()
	var out []string
	for _, srv := range s.Roster() {
		if m, ok := t.Member(srv.ID); srv.ID != n.ID && (!ok || m.State != 1) {
			out = append(out, srv.ID)
		}
	}
	return out
}

// FormatLevel returns the cluster's format level as far as this server knows it.
func (n *Resources) FormatLevel() replication.FormatLevel {
	if n.Catalog == nil { // not open yet
		return replication.Level1
	}
	state, _ := n.Catalog.State()
	return state.Level()
}

// RecordElection logs for the cluster that this server has become the leader of a database with several voters.
func (n *Resources) RecordElection(database string, g *consensus.Group) {
	if g != nil && !g.Alone() {
		n.Events.Add(catalog.Event{
			Kind: catalog.EventElection, Database: database, Server: n.Name(),
			Message: fmt.Sprintf("%s is the leader in term %d", n.Name(), g.Term()),
		})
	}
}
