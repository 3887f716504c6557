package session

import (
	"cmp"
	"slices"
	"strings"

	"graticule/catalog"
	"graticule/node/internal/auth"
	"graticule/node/internal/composite"
	"graticule/node/internal/peerauth"
	"graticule/node/internal/txn"
	"graticule/routing"
	"graticule/status"
)

// compositeOf returns the composite database that a user means by a name, or nil if it is no such database.
func (m *Manager) compositeOf(name string, g *auth.Grants) *catalog.Database {
	state, _ := m.Catalog.State()
	if name == "" && g.User != nil {
		name = g.User.Home
	}
	if c, ok := state.Composite(cmp.Or(name, state.Default)); ok {
		return c.Definition()
	}
	return nil
}

// databaseOf is Auth.DatabaseOf that also finds composite databases.
func (m *Manager) databaseOf(name string, g *auth.Grants) (def *catalog.Database, isComposite bool, err error) {
	if def = m.compositeOf(name, g); def == nil {
		def, err = m.Auth.DatabaseOf(name, g)
		return def, false, err
	}
	if def.Offline {
		return nil, true, unavailable("Database '%s' is unavailable: it is offline. Start it with START DATABASE.", def.Name)
	}
	return def, true, nil
}

// compositeRuns says why the transaction's composite database can no longer be used, if so.
func (t *transaction) compositeRuns() error {
	state, _ := t.session.m.Catalog.State()
	if c, ok := state.Composite(t.Database()); ok && c.ID == t.scope.Database.ID && !c.Stopped {
		return nil
	}
	return unavailable("Database '%s' was stopped or dropped, and the transaction rolled back.", t.Database())
}

// directory returns the constituents of a composite database, which are read once for each state of the catalog.
func (m *Manager) directory(def *catalog.Database) *composite.Directory {
	state, _ := m.Catalog.State()
	if d, ok := m.directories.Load(def.Name); ok && d.(*composite.Directory).Current(state) {
		return d.(*composite.Directory)
	}
	m.directories.Range(func(name, d any) bool { // each holds on to its state
		if !d.(*composite.Directory).Current(state) {
			m.directories.Delete(name)
		}
		return true
	})
	d := composite.NewDirectory(state, def.Name)
	m.directories.Store(def.Name, d)
	return d
}

// expectComposite finds out whether an auto-commit statement is on a composite database. It compiles differently there,
// and does so before its transaction begins.
func (t *transaction) expectComposite() error {
	m, cfg := t.session.m, &t.config
	state, _ := m.Catalog.State()
	switch {
	case t.session.part != "", strings.EqualFold(cfg.Database, "system"):
		return nil
	case t.scope.Database != nil && (cfg.Database != "" || len(state.Composites) == 0):
		return nil
	}
	if _, known := state.Composite(cfg.Database); !known {
		if _, err := m.catchUp(t.scope.Context, cfg.Bookmarks); err != nil {
			return err
		}
	}
	grants, err := t.session.privileges(cfg.ImpersonatedUser)
	if err != nil { // a bookmark may cover the privilege to impersonate
		if _, err = m.catchUp(t.scope.Context, cfg.Bookmarks); err == nil {
			grants, err = t.session.privileges(cfg.ImpersonatedUser)
		}
	}
	if err != nil {
		return err
	}
	if def := m.compositeOf(cfg.Database, grants); def != nil {
		t.scope.Database, t.onComposite = def, true
	}
	return nil
}

// checkUse refuses what only a session on a composite database may name.
func (t *transaction) checkUse(s txn.Statement) error {
	if t.onComposite || len(s.Graphs()) == 0 {
		return nil
	}
	state, _ := t.session.m.Catalog.State()
	first := state.Find(s.Graphs()[0])
	for _, name := range s.Graphs() {
		_, isComposite := state.Composite(name)
		alias, db := state.Aliases[strings.ToLower(name)], state.Find(name)
		switch {
		case isComposite || alias != nil && alias.Composite != "" && !strings.EqualFold(name, t.config.Database):
			connected := t.config.Database
			if t.scope.Database != nil {
				connected = t.Database()
			}
			return status.New(status.SemanticError, "42N04", "Accessing a composite database and its constituents is only "+
				"allowed when connected to it. Attempted to access '%s' while connected to '%s'", name, connected)
		case first != nil && db != nil && db != first:
			const cause = "Accessing multiple graphs in the same query is only supported on composite databases. " +
				"Connect to a composite database with the desired constituents."
			return status.New(status.SyntaxError, "", "Multiple graphs in the same query not allowed here. This feature is "+
				"only available on composite databases.\nAttempted to access graph %s", name).
				With("42001", status.Because("42NA5", cause))
		}
	}
	return nil
}

// visibleDatabase is Auth.VisibleDatabase that also finds composite databases.
func (m *Manager) visibleDatabase(name string, g *auth.Grants) (*catalog.Database, error) {
	if def := m.compositeOf(name, g); def == nil || g.Enter(def) != nil {
		return m.Auth.VisibleDatabase(name, g)
	}
	def, _, err := m.databaseOf(name, g)
	return def, err
}

// compositeTable asks no other server, so that it is at hand when other regions are not.
func (m *Manager) compositeTable(cfg *routing.Config, def *catalog.Database, context map[string]string) routing.Table {
	state, _ := m.Catalog.State()
	servers := m.servers(def)
	leaders, primaries := map[string]bool{}, map[string]bool{}
	for _, db := range m.directory(def).Databases() {
		leaders[m.leaderHint(db)] = true
		for _, s := range servers {
			primaries[s.ID] = primaries[s.ID] || db.Role(s.ID) == "primary"
		}
	}
	servers = slices.DeleteFunc(servers, func(s routing.Server) bool { return !peerauth.Enabled(state, s.ID) })
	for i := range servers {
		s := &servers[i]
		if s.Role = "secondary"; primaries[s.ID] {
			s.Role, s.Leader = "primary", leaders[s.ID]
		}
	}
	return cfg.CompositeTable(servers, routing.ClientOf(context, servers, m.Config.Region))
}
