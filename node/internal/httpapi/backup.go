package httpapi

import (
	"fmt"
	"mime"
	"net/http"
	"strings"

	"graticule/node/internal/local"
)

// serveBackup writes a database as it stands on this server (docs/format/backup.md),
// with everything that was committed before. With `?stale=true` it does not ask a
// leader, and includes all of the log: for databases that have no leader any more.
func (n *Server) serveBackup(w http.ResponseWriter, r *http.Request) {
	state, _ := n.Catalog.State()
	def := state.Find(r.PathValue("database"))
	if def == nil {
		http.Error(w, fmt.Sprintf("There is no database %q here to back up.", r.PathValue("database")), http.StatusNotFound)
		return
	}
	d := n.Replicas.Get(def.ID)
	if d == nil {
		var holders []string
		for _, id := range def.Holders() {
			holders = append(holders, state.Servers[id].HTTP)
		}
		http.Error(w, fmt.Sprintf("This server has no open copy of database %q. Ask one of %s.", def.Name, strings.Join(holders, ", ")), http.StatusMisdirectedRequest)
		return
	}
	stale := r.FormValue("stale") == "true"
	if !stale || !d.Replayable() {
		if err := d.AwaitLoaded(r.Context()); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
	}
	write := d.WriteBackup
	if stale {
		write = func(w http.ResponseWriter) (bool, error) { return d.WriteStaleBackup(r.Context(), w) }
	} else {
		if err := d.AwaitNow(r.Context()); err != nil {
			http.Error(w, fmt.Sprintf("It is not known whether this copy has all commits of database %q (%v). Try again, or take it as it is: graticule backup --stale, or ?stale=true.", def.Name, err), http.StatusServiceUnavailable)
			return
		}
	}
	began, err := write(w)
	switch {
	case err == nil:
		n.backupSent(r, def.Name)
	case !began:
		http.Error(w, err.Error(), http.StatusInternalServerError)
	default:
		n.Log.Warn("a backup ended early", "database", def.Name, "error", err)
		panic(http.ErrAbortHandler) // the client must not take what it has for the end
	}
}

// backupSent records a backup, unless the client has announced with `?confirm=true` that it will report when the file
// is stored.
func (n *Server) backupSent(r *http.Request, database string) {
	if r.FormValue("confirm") != "true" {
		n.Metrics.Backups.WithLabelValues(database).SetToCurrentTime()
	}
}

// backupStored takes that report.
func (n *Server) backupStored(w http.ResponseWriter, r *http.Request) {
	// A form on another site cannot send this type.
	if kind, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); kind != "application/json" {
		http.Error(w, "The body must be application/json.", http.StatusUnsupportedMediaType)
		return
	}
	database := local.SystemGroup
	if name := r.PathValue("database"); name != "" {
		state, _ := n.Catalog.State()
		def := state.Find(name)
		if def == nil {
			http.Error(w, fmt.Sprintf("There is no database %q.", name), http.StatusNotFound)
			return
		}
		database = def.Name
	}
	n.Metrics.Backups.WithLabelValues(database).SetToCurrentTime()
	w.WriteHeader(http.StatusNoContent)
}
