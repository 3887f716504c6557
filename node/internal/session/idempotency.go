package session

import (
	"cmp"
	"slices"

	"graticule/bolt"
	"graticule/cypher"
	"graticule/graphstore"
	"graticule/replication"
	"graticule/status"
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

// commitSummary describes a committed auto-commit update. The rows and counters of a duplicate are those of a run that
// was discarded, so it says that.
func (t *tx) commitSummary(c *cypher.Cursor) bolt.Summary {
	sum := summaryOf(c, t.def.Name, t.bookmark())
	if t.duplicate && t.token() != "" {
		const text = "A transaction with this idempotencyKey was already committed, and is not applied again."
		sum.Notifications = append(slices.Clip(sum.Notifications), status.Notification{
			Code: "Neo.ClientNotification.Transaction.AlreadyCommitted", GQLStatus: "03N42", Severity: "INFORMATION",
			Category: "GENERIC", Title: "The transaction is a duplicate.", Description: text,
			StatusDescription: "info: " + text,
		})
	}
	return sum
}
