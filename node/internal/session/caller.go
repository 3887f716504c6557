package session

import (
	"graticule/catalog"
	"graticule/node/internal/admin"
	"graticule/node/internal/auth"
	"graticule/replication"
)

var _ admin.Caller = (*tx)(nil)

func (t *tx) User() *catalog.User                      { return t.s.user }
func (t *tx) Grants() *auth.Grants                     { return t.grants }
func (t *tx) Version() int                             { return t.version }
func (t *tx) Draft() *admin.Draft                      { return t.draft }
func (t *tx) TakeMemory(bytes int64) error             { return t.memory.Take(bytes) }
func (t *tx) DisableReplay()                           { t.history.lose() }
func (t *tx) SetSystemPosition(p replication.Position) { t.system = p }
