package httpapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/replication"
	"graticule/replication/consensus"
	"graticule/status"
)

// serveDiscovery gives browsers the console, and other clients the addresses of this server.
func (n *Server) serveDiscovery(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Vary", "Accept")
	if strings.Contains(r.Header.Get("Accept"), "text/html") { // a browser; drivers and load balancers ask for JSON or for anything
		n.Console.ServePageWith(w, r, n.tokenEndpoints())
		return
	}
	host := "http://" + n.Config.HTTPAdvertised
	if r.TLS != nil { // the plain port may be closed
		host = "https://" + n.Config.HTTPSAdvertised
	}
	document := map[string]any{
		"bolt_routing": "neo4j://" + n.Config.BoltAdvertised, "bolt_direct": "bolt://" + n.Config.BoltAdvertised, "query": host + "/db/{databaseName}/query/v2", "transaction": host + "/db/{databaseName}/tx", "dbms/cluster": host + "/dbms/cluster",
		"db/cluster": host + "/db/{databaseName}/cluster", "neo4j_version": local.Neo4jVersion, "neo4j_edition": "enterprise",
	}
	if providers := n.Auth.Listings(); len(providers) > 0 && !n.Config.NoAuth {
		document["auth_config"] = map[string]any{"oidc_providers": providers}
	}
	writeJSON(w, document)
}

// serveLive answers as long as the process serves HTTP: a restart does not help a server that waits for a quorum.
func serveLive(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "live") }

// whenReady answers for the time before the server has all that h needs, and after.
func (n *Server) whenReady(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		n.Drain.Enter()
		defer n.Drain.Leave()
		closing := &closingWriter{ResponseWriter: w, takenOut: n.takenOut}
		defer closing.begin()
		w = closing
		if n.Ready.Load() {
			h.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusServiceUnavailable)
		_ = json.NewEncoder(w).Encode(map[string]any{"errors": []any{map[string]string{"code": status.DatabaseUnavailable, "message": "The server is starting or stopping."}}})
	})
}

func writeJSON(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(v) // the client may have gone
}

// clusterCopy is what the questions about a copy are answered from.
type clusterCopy struct {
	group    *consensus.Group // nil on a secondary
	applied  uint64
	copying  replication.CopyProgress
	indexing bool // indexes that it came with do not answer yet
	stalled  bool // it does not apply what it knows to be committed
}

// loaded reports whether the copy serves reads.
func (c clusterCopy) loaded() bool {
	return c.applied > 0 && !c.copying.Active && !c.indexing && !c.stalled
}

// clusterCopy finds this server's copy of a database by its name or an alias.
func (n *Server) clusterCopy(name string) (clusterCopy, bool) {
	if strings.EqualFold(name, "system") {
		return clusterCopy{group: n.System.Group(), applied: n.Catalog.Applied().Index, stalled: n.System.Stalled()}, true
	}
	state, _ := n.Catalog.State()
	def := state.Find(name)
	if def == nil {
		return clusterCopy{}, false
	}
	d := n.Replicas.Get(def.ID)
	if d == nil || d.Withheld() {
		return clusterCopy{}, false
	}
	return clusterCopy{d.Group, d.Store.Applied().Index, d.Copying(), !d.Store.IndexesLoaded(), d.Stalled()}, true
}

// describeCopy gives the status of a copy; Neo4j has two names for its health.
func (n *Server) describeCopy(c clusterCopy, health string) map[string]any {
	out := map[string]any{"lastAppliedRaftIndex": c.applied, "memberId": n.ID, "participatingInRaftGroup": c.group != nil, "core": c.group != nil, health: c.loaded()}
	if c.copying.Active {
		out["storeCopy"] = c.copying
	}
	if c.group != nil {
		out["votingMembers"] = c.group.Voters()
		if leader, ok := c.group.Leader(); ok {
			out["leader"] = leader
		}
	}
	return out
}

// allCopies answers with the status of every copy that this server has.
func (n *Server) allCopies(w http.ResponseWriter, r *http.Request) {
	state, _ := n.Catalog.State()
	out := []any{}
	for _, d := range append(state.Sorted(), &catalog.Database{ID: local.SystemGroup, Name: local.SystemGroup}) {
		if c, ok := n.clusterCopy(d.Name); ok && mayMonitor(r, d.Name) {
			voters := d.Voters
			if c.group != nil {
				voters = c.group.Voters()
			}
			out = append(out, map[string]any{
				"databaseName": d.Name, "databaseUuid": d.ID, "databaseStatus": n.describeCopy(c, "healthy"),
				"primaries": addressesOf(state, voters),
			})
		}
	}
	writeJSON(w, out)
}

// addressesOf tells `graticule health` where to find servers, under the column names of SHOW SERVERS.
func addressesOf(state *catalog.State, servers []string) []map[string]string {
	out := []map[string]string{}
	for _, id := range servers {
		if s := state.Servers[id]; s != nil {
			out = append(out, map[string]string{"serverId": id, "httpAddress": s.HTTP, "httpsAddress": s.HTTPS})
		}
	}
	return out
}

// clusterEndpoint answers the questions load balancers ask.
func (n *Server) clusterEndpoint(w http.ResponseWriter, r *http.Request) {
	c, ok := n.clusterCopy(r.PathValue("database"))
	if !ok {
		http.NotFound(w, r)
		return
	}
	leads := c.group != nil && c.group.IsLeader()
	answer := map[string]bool{"writable": leads && n.Room.Err() == nil, "read-only": !leads && c.loaded(), "available": c.loaded()}
	question := r.PathValue("question")
	if question == "status" {
		writeJSON(w, n.describeCopy(c, "isHealthy"))
		return
	}
	yes, known := answer[question]
	if !known {
		http.NotFound(w, r)
		return
	}
	if yes = yes && !n.Drain.Begun() && !n.Disk.Hung(); !yes {
		w.WriteHeader(http.StatusNotFound)
	}
	fmt.Fprint(w, yes)
}
