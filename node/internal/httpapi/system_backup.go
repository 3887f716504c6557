package httpapi

import (
	"bytes"
	"errors"
	"io"
	"mime"
	"net/http"
	"time"

	"graticule/catalog"
	"graticule/catalog/export"
	"graticule/cypher/exec"
	"graticule/node/internal/auth"
	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/replication/backup"
)

var (
	// The actions are listed singly, so that a DENY of any one of them holds.
	mayRestoreSystem = allOf("server_management", "alter_database", "create_alias", "alter_alias",
		"create_user", "set_passwords", "set_auth", "set_user_status", "set_user_home_database",
		"create_role", "assign_role", "remove_role", "assign_privilege", "remove_privilege")
	// Only for a backup that holds some, so that roles which could restore before composites existed still can.
	mayRestoreComposites = allOf("create_composite_database", "alter_composite_database")
)

func allOf(actions ...string) permission {
	return func(g *auth.Grants, _ *http.Request) error {
		for _, action := range actions {
			if err := g.DBMS(action); err != nil {
				return err
			}
		}
		return nil
	}
}

// mayRestoreContent checks the privileges that only some backups need.
func mayRestoreContent(r *http.Request, system *export.System) error {
	g, loggedIn := r.Context().Value(grantsKey{}).(*auth.Grants)
	if loggedIn && len(system.Composites) > 0 {
		if err := mayRestoreComposites(g, r); err != nil {
			return err
		}
	}
	if loggedIn && system.HasTriggers() {
		return g.MayCall(&exec.Procedure{Name: "apoc.trigger.install", Admin: true})
	}
	return nil
}

// serveSystemBackup writes the users, roles, aliases and database definitions (docs/format/backup.md).
func (n *Server) serveSystemBackup(w http.ResponseWriter, r *http.Request) {
	if r.FormValue("stale") != "true" {
		// No alias has the empty name, so this changes nothing. Once it is applied here, so is every earlier commit.
		if err := n.System.Change(r.Context(), catalog.Command{DropAliases: []string{""}}); err != nil {
			http.Error(w, "The system database is not known to be current ("+err.Error()+"). Try again, or take it "+
				"as it is: graticule backup --stale, or ?stale=true.", http.StatusServiceUnavailable)
			return
		}
	}
	position := n.Catalog.Applied()
	state, _ := n.Catalog.State()
	if r.FormValue("stale") == "true" {
		var err error
		if state, position, err = n.Replicas.CatalogWithLog(r.Context()); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
	}
	meta := backup.Meta{
		Database: local.SystemGroup, ID: state.Cluster, Position: position, Time: time.Now().UTC(), Version: local.Version,
	}
	var file bytes.Buffer
	content, err := export.Of(state).Encode()
	if err == nil {
		err = backup.WriteDocument(&file, meta, export.FileName, content, n.Path(local.Checkpoints))
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Disposition", "attachment; filename="+meta.FileName(meta.Time))
	_, _ = file.WriteTo(w) // the client may have gone
}

// restoreSystem applies the content of such a backup as one catalog command.
func (n *Server) restoreSystem(w http.ResponseWriter, r *http.Request) {
	// A form on another site cannot send this type.
	if kind, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); kind != "application/json" {
		http.Error(w, "The body must be application/json.", http.StatusUnsupportedMediaType)
		return
	}
	var system *export.System
	content, err := io.ReadAll(http.MaxBytesReader(w, r.Body, export.MaxSize))
	if err == nil {
		system, err = export.Decode(content)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	var disabled []string
	if !n.Config.Triggers {
		disabled = system.DropTriggers("apoc.trigger.enabled is false on this server; set it, and restore system again")
	}
	if err := mayRestoreContent(r, system); err != nil {
		n.refuse(w, r, failure.Of(err))
		return
	}
	for r.Context().Err() == nil {
		n.System.CatchUp(r.Context())
		state, basis := n.Catalog.Basis()
		command, skipped, err := system.RestoreWithin(state, n.Config.MaxDatabases())
		if err != nil {
			http.Error(w, err.Error(), http.StatusConflict)
			return
		}
		command.Basis = basis
		switch err := n.System.Change(r.Context(), command); {
		case errors.Is(err, catalog.ErrChanged):
			continue
		case err != nil:
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		default:
			n.Log.Info("restored users, roles and aliases", "user", actorOf(r).User)
			writeJSON(w, map[string][]string{"skipped": append(skipped, disabled...)})
		}
		return
	}
}
