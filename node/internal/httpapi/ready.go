package httpapi

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"graticule/internal/diagnosis"
)

// serveReady tells whether the server takes clients, and otherwise what it waits for. With `?quorum=true` it must also
// be in contact with a leader of the system database; `&failOpen=true` waives that if no server of its region is. With
// `votes=true` it must have replaced its former self, if it has lost its data folder.
func (n *Server) serveReady(w http.ResponseWriter, r *http.Request) {
	query, wants := r.URL.Query(), map[string]bool{}
	for _, name := range []string{"quorum", "failOpen", "votes"} {
		var err error
		if wants[name], err = strconv.ParseBool(cmp.Or(query.Get(name), "false")); err != nil {
			http.Error(w, "quorum, failOpen and votes must be true or false", http.StatusBadRequest)
			return
		}
	}
	probe := n.Quorum.Probe
	if wants["failOpen"] {
		probe = n.Quorum.ProbeOrFailOpen
	}
	waiting := n.unready()
	switch {
	case waiting.For != "":
	case wants["quorum"] && !probe():
		waiting.For = diagnosis.NoQuorum
	case wants["votes"] && !n.Votes.Restored(r.Context()):
		waiting.For = diagnosis.ForVotes
	}
	switch {
	case query.Get("format") == "json":
		w.Header().Set("Content-Type", "application/json")
		if waiting.For != "" {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		_ = json.NewEncoder(w).Encode(waiting) // the client may have gone
	case waiting.For != "":
		http.Error(w, waiting.String(), http.StatusServiceUnavailable)
	default:
		_, _ = fmt.Fprintln(w, "ready")
	}
}

// unready returns why the server takes no clients, or the zero value.
func (n *Server) unready() diagnosis.Waiting {
	if n.Drain.Begun() {
		return diagnosis.Waiting{For: diagnosis.Stopping}
	}
	if n.Disk.Hung() {
		return diagnosis.Waiting{For: diagnosis.ForDisk}
	}
	if !n.Ready.Load() {
		return n.Waiting()
	}
	if s, _ := n.Catalog.State(); n.Dropped.Load() || slices.Contains(s.DroppedServers, n.ID) {
		return diagnosis.Waiting{For: diagnosis.Dropped}
	}
	return diagnosis.Waiting{}
}
