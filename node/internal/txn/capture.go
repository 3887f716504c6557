package txn

import (
	"strings"

	"graticule/commit"
	"graticule/graphstore"
	"graticule/node/internal/activity"
	"graticule/node/internal/cdc"
	"graticule/node/internal/trigger"
)

// Snapshot returns the store's transaction of the current attempt, or nil.
func (t *Local) Snapshot() *graphstore.Tx { return t.store }

// captures reports whether the replica captures changes. Its leader may have begun to earlier.
func (t *Local) captures() bool { return t.db.Store.Capture().On() }

// describe tells readers of a commit's changes who made them. It fails with commit.ErrUndescribed if that is not known
// here; the statements then run again where it is.
func (t *Local) describe(c *graphstore.Commit) error {
	description := t.Description
	// A trigger's own transaction counts as forwarded, but no other server knows more about it.
	if description == nil && (t.Activity.Client().Origin != activity.Forwarded || trigger.Within(t.Context)) {
		description = t.Describe()
	}
	if description == nil || t.batched {
		return commit.ErrUndescribed
	}
	return c.Describe(description)
}

// Describe returns the encoded cdc.Description of the transaction.
func (s *Scope) Describe() []byte {
	a := s.Activity
	client := a.Client()
	return cdc.Description{
		AuthenticatedUser: a.Login(), ExecutingUser: a.User(), Server: a.ServerID(),
		ConnectionType: connectionType(client.ID), ConnectionClient: client.Client, ConnectionServer: client.Server,
		Started: a.Started().UnixNano(), Metadata: a.Metadata(),
	}.Encode()
}

// connectionType reads the id of a connection, which a routed transaction keeps.
func connectionType(id string) string {
	switch protocol, _, _ := strings.Cut(strings.TrimPrefix(id, "routed-"), "-"); protocol {
	case "bolt", "http":
		return protocol
	}
	return "embedded"
}
