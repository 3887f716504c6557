package session

import (
	"context"
	"time"

	"graticule/node/internal/auth"
	"graticule/node/internal/redact"
)

// Activity describes an open transaction for the console.
type Activity struct {
	ID            string `json:"id"`
	Database      string `json:"database"`
	User          string `json:"user"`
	Statement     string `json:"statement"`
	Status        string `json:"status"`
	ElapsedMillis int64  `json:"elapsedMillis"`
}

// Activity lists the open transactions that visible admits.
func (n *Manager) Activity(visible func(database, user string) bool) []Activity {
	var out []Activity
	blocked := n.blocked()
	for _, id := range n.txs.names() {
		x := n.txs.get(id)
		if x == nil || x.span.hidden() || !visible(x.def.Name, x.username()) {
			continue
		}
		a := Activity{ID: id, Database: x.def.Name, User: x.username(), ElapsedMillis: time.Since(x.began).Milliseconds()}
		q := x.current.Load()
		if q != nil {
			text, _ := redact.Statement(q.text)
			a.Statement = cut(text)
		}
		number, _ := transactionNumber(id)
		switch wait, waits := blocked[number]; {
		case context.Cause(x.ctx) != nil:
			a.Status = "Terminated"
		case x.routedTo.Load() != nil:
			a.Status = "Routed to " + *x.routedTo.Load()
		case waits:
			a.Status = "Blocked by " + transactionName(x.def.Name, wait.Lock.Transaction)
		case x.commits.Load():
			a.Status = "Committing"
		case q == nil || q.ended.Load() != 0:
			a.Status = "Idle"
		default:
			a.Status = "Running"
		}
		out = append(out, a)
	}
	return out
}

// Terminate is TERMINATE TRANSACTION for a user without a session here. It reports whether it found the transaction.
func (n *Manager) Terminate(g *auth.Grants, id string) bool {
	rows, err := (&tx{n: n, grants: g}).Terminate([]string{id})
	return err == nil && !rows[0][1].IsNull() // the owner's name
}
