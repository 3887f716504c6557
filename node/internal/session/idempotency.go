package session

import (
	"cmp"

	"graticule/graphstore"
	"graticule/replication"
)

// commitToken returns the token under which the client's idempotency key is stored, "" if it gave none.
func (t *tx) commitToken() string {
	key := t.token()
	if key == "" || t.n.FormatLevel() < replication.Level2 {
		return graphstore.PlainToken(key)
	}
	owner := ""
	if u := t.grants.User; u != nil {
		owner = cmp.Or(u.ID, u.Name) // the id survives RENAME USER
	}
	return graphstore.ScopedToken(owner, key)
}
