package node

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"graticule/replication/backup"
)

// backupWait is how long a backup waits for this copy to have what the leader had
// when it was asked for.
const backupWait = time.Minute

// serveBackup writes a database as it stands on this server (docs/format/backup.md),
// with everything that was committed before. With `?stale=true` it does not ask a
// leader: for databases that have none any more.
func (n *Node) serveBackup(w http.ResponseWriter, r *http.Request) {
	state, _ := n.catalog.State()
	def := state.Find(r.PathValue("database"))
	if def == nil {
		http.Error(w, fmt.Sprintf("There is no database %q here to back up.", r.PathValue("database")), http.StatusNotFound)
		return
	}
	d := n.open(def.ID)
	if d == nil {
		var holders []string
		for _, id := range def.Holders() {
			holders = append(holders, state.Servers[id].HTTP)
		}
		http.Error(w, fmt.Sprintf("This server has no open copy of database %q. Ask one of %s.", def.Name, strings.Join(holders, ", ")), http.StatusMisdirectedRequest)
		return
	}
	if err := d.awaitLoaded(r.Context()); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	if r.FormValue("stale") != "true" {
		if err := d.awaitNow(r.Context()); err != nil {
			http.Error(w, fmt.Sprintf("It is not known whether this copy has all commits of database %q (%v). Try again, or take it as it is: graticule backup --stale, or ?stale=true.", def.Name, err), http.StatusServiceUnavailable)
			return
		}
	}
	began, err := d.writeBackup(w)
	switch {
	case err == nil:
	case !began:
		http.Error(w, err.Error(), http.StatusInternalServerError)
	default:
		n.log.Warn("a backup ended early", "database", def.Name, "error", err)
		panic(http.ErrAbortHandler) // the client must not take what it has for the end
	}
}

// awaitNow waits until this copy has everything that is committed now.
func (d *database) awaitNow(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, backupWait)
	defer cancel()
	return d.current(ctx)
}

// writeBackup writes this copy to a client; began tells whether the answer has begun.
func (d *database) writeBackup(w http.ResponseWriter) (began bool, err error) {
	tmp, err := os.MkdirTemp(d.n.path(checkpoints), "backup-")
	if err != nil {
		return false, fmt.Errorf("make checkpoint folder: %w", err)
	}
	defer os.RemoveAll(tmp)
	dir := filepath.Join(tmp, "checkpoint")
	at, err := d.store.Checkpoint(dir)
	if err != nil {
		return false, err
	}
	m := backup.Meta{Database: d.def.Name, ID: d.def.ID, Position: at, Time: time.Unix(0, d.store.AppliedTime()).UTC(), Version: Version}
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Disposition", fmt.Sprintf("attachment; filename=%q", m.FileName(time.Now())))
	if err := backup.Write(w, m, dir); err != nil {
		return true, err
	}
	d.n.metrics.backups.WithLabelValues(d.def.Name).SetToCurrentTime()
	return true, nil
}
