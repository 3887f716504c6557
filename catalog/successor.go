package catalog

import (
	"fmt"
	"net/netip"
)

// Successor returns a server that is up under the name of one that is down: that server has come back with an empty
// data folder, which gave it a new id. It returns nil if there is none.
func (s *State) Successor(id string, up func(id string) bool) *Server {
	old := s.Servers[id]
	if old == nil || up(id) {
		return nil
	}
	// A name from RENAME SERVER, or the id in place of one, is lost with the folder, and the host name stands in for it.
	// An IP address does not, since it may pass to any server.
	_, notIP := netip.ParseAddrPort(old.Cluster)
	byHost := (old.Named || old.Name == old.ID) && notIP != nil && old.Cluster != ""
	for _, srv := range s.Roster() {
		if (srv.Name == old.Name || byHost && srv.Cluster == old.Cluster) && up(srv.ID) {
			return srv
		}
	}
	return nil
}

// EmptyFolderMessage tells an operator about a server and its Successor.
func (s *State) EmptyFolderMessage(id string, next *Server) string {
	enable := ""
	if next.State == "Free" {
		enable = fmt.Sprintf("run ENABLE SERVER '%s'; ", next.ID)
	}
	return fmt.Sprintf("%s came back with an empty folder: it was %s and is now %s. If the old folder is lost, %s"+
		"remove the old id with DEALLOCATE DATABASES FROM SERVER '%s' and DROP SERVER '%s'", next.Name, id, next.ID, enable, id, id)
}
