package session

import (
	"slices"

	"graticule/cypher"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/node/internal/admin"
	"graticule/node/internal/auth"
	"graticule/node/internal/txn"
	"graticule/replication"
)

// A transaction serves its participants, and the commands and procedures that run in them.
var (
	_ txn.Client   = (*transaction)(nil)
	_ txn.Catalog  = (*transaction)(nil)
	_ admin.Caller = (*transaction)(nil)
)

// callerOf returns the transaction in which a procedure runs.
func callerOf(c *exec.ProcedureContext) *transaction { return c.Server.(*transaction) }

func (t *transaction) Environment() cypher.Env {
	m, grants := t.session.m, t.scope.Grants
	imports := m.Config.Imports
	imports.Refused, imports.Denied = grants.MayLoad(), grants.Set.DeniedNetworks()
	return cypher.Env{
		Environment: exec.Environment{
			Server: t, Imports: imports, Zone: m.Config.TimeZone, Workers: &m.workers,
			Secondary: t.scope.Database != nil && slices.Contains(t.scope.Database.Readers, m.ID),
		},
		Commands: m.Admin.Commands(t), Named: t.isAlias,
	}
}

// isAlias reports whether a name stands for the transaction's database.
func (t *transaction) isAlias(name string) bool {
	state, _ := t.session.m.Catalog.State()
	d := state.Find(name)
	return d != nil && d.ID == t.scope.Database.ID
}

func (t *transaction) Region() string { return t.session.region() }

func (t *transaction) Applied() replication.Position          { return t.session.m.Catalog.Applied() }
func (t *transaction) EmptyStore() (*graphstore.Store, error) { return t.session.m.emptyStore() }

func (t *transaction) CommitDraft() error {
	err := t.session.m.Admin.CommitDraft(t.scope.Context, t)
	if err == nil {
		t.record.CommandsCommitted()
	}
	return err
}

func (t *transaction) Principal() auth.Principal                { return t.session.principal }
func (t *transaction) Actor() string                            { return t.scope.Grants.Name() }
func (t *transaction) Grants() *auth.Grants                     { return t.scope.Grants }
func (t *transaction) Version() int                             { return t.version }
func (t *transaction) Draft() *admin.Draft                      { return t.draft }
func (t *transaction) TakeMemory(bytes int64) error             { return t.scope.Memory.Take(bytes) }
func (t *transaction) SetSystemPosition(p replication.Position) { t.system.Reached(p) }

func (t *transaction) MayChangeCatalog() error {
	return t.scope.MayCommitApart("an administration command or procedure")
}

func (t *transaction) DisableReplay() {
	if t.local != nil {
		t.local.DisableReplay()
	}
}

func (t *transaction) Transactions(ids []string) [][]graph.Value {
	return t.session.m.Activity.Show(t.scope.Grants, ids)
}

func (t *transaction) Terminate(ids []string) ([][]graph.Value, error) {
	return t.record.Terminate(t.scope.Grants, ids)
}
