package local

import (
	"graticule/catalog"
	"graticule/replication"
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
