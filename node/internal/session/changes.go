package session

import (
	"graticule/node/internal/cdc"
	"graticule/node/internal/txn"
)

var _ cdc.Caller = (*transaction)(nil)

// ChangeReader implements cdc.Caller.
func (t *transaction) ChangeReader() (cdc.Reader, error) {
	if t.local == nil {
		return cdc.Reader{}, notHosted(t.Database())
	}
	return cdc.Reader{Database: t.changeLog(), Snapshot: t.local.Snapshot(), ToldCurrent: &t.toldCurrent}, nil
}

func (t *transaction) changeLog() cdc.Database {
	return cdc.Database{
		ID: t.scope.Database.ID, Name: t.Database(), Store: t.replica.Store, Replica: t.replica,
		Timeout: t.session.m.Dynamic().BookmarkTimeout,
	}
}

// awaitChanges holds a statement that reads the change log until the local replica can answer it.
func (t *transaction) awaitChanges(s *txn.Statement) error {
	if !cdc.Uses(s.Calls()) || s.Explain() {
		return nil
	}
	return t.changeLog().Prepare(t.scope.Context, s.Calls(), s.Params)
}
