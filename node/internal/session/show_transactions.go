package session

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"graticule/graph"
	"graticule/node/internal/gds"
	"graticule/node/internal/redact"
	"graticule/status"
)

// statement is what a transaction runs, or ran last.
type statement struct {
	id     uint64
	text   string
	params *graph.Map
	began  time.Time
	ended  atomic.Int64 // Unix nanoseconds; 0 while it runs

	job atomic.Pointer[gds.Job] // that it runs now
}

// username is who the transaction runs as.
func (t *tx) username() string {
	if actor := t.Actor(); actor != "" || t.s.user == nil {
		return actor
	}
	return t.s.user.Name
}

// queryID names the statement that the transaction runs, or ran last.
func (t *tx) queryID() string {
	if q := t.current.Load(); q != nil {
		return fmt.Sprint("query-", q.id)
	}
	return ""
}

func duration(d time.Duration) graph.Value {
	return graph.DurationOf(graph.Duration{Seconds: int64(d / time.Second), Nanos: int32(d % time.Second)})
}

// TimeText is how SHOW TRANSACTIONS and procedures write times.
func TimeText(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }

// Transactions gives those open on this server that the user may see. What is not
// counted here is null.
func (t *tx) Transactions(wanted []string) [][]graph.Value {
	s := graph.String
	var rows [][]graph.Value
	held, blocked := t.n.locksHeld(), t.n.blocked()
	for _, id := range t.n.txs.names() {
		x := t.n.txs.get(id)
		if x == nil || len(wanted) > 0 && !slices.Contains(wanted, id) || !t.sees(x, "show_transaction") {
			continue
		}
		number, _ := transactionNumber(id)
		state := "Running"
		if context.Cause(x.ctx) != nil {
			state = "Terminated"
		}
		metadata := graph.MapOf(redact.Map(x.cfg.Metadata))
		queryID, text, params, queryBegan, queryElapsed, queryState := "", "", graph.MapOf(nil), "", graph.Null, ""
		if q := x.current.Load(); q != nil {
			redacted, secret := redact.Statement(q.text)
			queryID, text, queryBegan, queryElapsed, queryState = x.queryID(), redacted, TimeText(q.began), duration(time.Since(q.began)), "running"
			if q.params != nil && !secret {
				params = graph.MapOf(redact.Map(q.params))
			}
			if ended := q.ended.Load(); ended != 0 {
				queryElapsed = duration(time.Unix(0, ended).Sub(q.began))
			}
		}
		details := ""
		if q := x.current.Load(); q != nil {
			if job := q.job.Load(); job != nil {
				details = job.Status()
			}
		}
		if x.commits.Load() {
			details = "Its commit waits for the leader and a majority of the primaries."
		}
		if server := x.routedTo.Load(); server != nil {
			details = "Routed to server '" + *server + "'."
		}
		waitsFor, waitTime := graph.MapOf(nil), graph.Null
		if w, waits := blocked[number]; waits && state == "Running" {
			state, queryState = "Blocked by: ["+transactionName(x.def.Name, w.Lock.Transaction)+"]", "waiting"
			waitsFor, waitTime = graph.MapOf(waitInformation(w)), duration(time.Since(w.Since))
		}
		rows = append(rows, []graph.Value{
			s(x.def.Name), s(id), s(queryID), s(""), s(x.s.info.ID), s(x.s.info.Client), s(x.username()), metadata, s(text), params, s("cost"), s("slotted"), graph.List(nil), s(TimeText(x.began)), s(queryBegan),
			s("bolt"), s(x.s.info.Server), s(state), s(queryState), s(details), waitsFor, graph.Int(held[number]), graph.Null, duration(time.Since(x.began)), graph.Null, waitTime, graph.Null, queryElapsed,
			graph.Null, graph.Null, graph.Null, graph.Null, graph.Null, graph.Null, graph.Null, graph.Null, graph.Null, graph.Null, s(""),
		})
	}
	return rows
}

// Terminate ends the transactions that the user may end: their own, and those of
// others by privilege.
func (t *tx) Terminate(ids []string) ([][]graph.Value, error) {
	var rows [][]graph.Value
	for _, id := range ids {
		if _, ok := transactionNumber(id); !ok {
			return nil, status.New(status.InvalidArguments, "50N42", "Could not parse id (expected format: <databasename>%s<id>)", numberInfix)
		}
	}
	for _, id := range ids {
		x := t.n.txs.get(id)
		if x == nil || !t.sees(x, "terminate_transaction") {
			rows = append(rows, []graph.Value{graph.String(id), graph.Null, graph.String("Transaction not found.")})
			continue
		}
		x.cancel(status.Ended(status.Terminated, "Explicitly terminated by the user."))
		rows = append(rows, []graph.Value{graph.String(id), graph.String(x.username()), graph.String("Transaction terminated.")})
	}
	return rows, nil
}

// sees tells whether an action on a transaction is allowed.
func (t *tx) sees(x *tx, action string) bool {
	g := t.grants
	return g.Set == nil || x.s.user != nil && x.s.user.Name == g.User.Name || x.Actor() == g.User.Name || g.Set.Transactions(action, x.def.Name, x.username(), x.def.ID == g.Home)
}
