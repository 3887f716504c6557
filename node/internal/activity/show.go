package activity

import (
	"context"
	"slices"
	"time"

	"graticule/graph"
	"graticule/graphstore"
	"graticule/node/internal/auth"
	"graticule/node/internal/redact"
	"graticule/status"
)

// Privileges on the transactions of other users.
const (
	ShowPrivilege      = "show_transaction"
	TerminatePrivilege = "terminate_transaction"
)

// Allows reports whether g has a privilege on the transaction. Users have all on their own.
func (t *Transaction) Allows(g *auth.Grants, privilege string) bool {
	return g.Set == nil || g.Account() == t.request.account() || g.Account() == t.account ||
		g.Set.Transactions(privilege, t.request.Database, t.user, t.databaseID == g.Home)
}

// Terminate carries out TERMINATE TRANSACTIONS and returns its rows.
func (tr *Tracker) Terminate(g *auth.Grants, ids []string) ([][]graph.Value, error) {
	for _, id := range ids {
		if _, ok := parseID(id); !ok {
			return nil, status.New(status.InvalidArguments, "50N42",
				"Could not parse id (expected format: <databasename>%s<id>)", idInfix)
		}
	}
	var rows [][]graph.Value
	for _, id := range ids {
		user, message := graph.Null, "Transaction not found."
		if t := tr.find(id); t != nil && t.Allows(g, TerminatePrivilege) {
			t.terminate(status.Ended(status.Terminated, "Explicitly terminated by the user."))
			user, message = graph.String(t.user), "Transaction terminated."
		}
		rows = append(rows, []graph.Value{graph.String(id), user, graph.String(message)})
	}
	return rows, nil
}

// TerminateOne reports whether it has found and terminated a transaction.
func (tr *Tracker) TerminateOne(g *auth.Grants, id string) bool {
	rows, err := tr.Terminate(g, []string{id})
	return err == nil && !rows[0][1].IsNull()
}

// Show returns the rows of SHOW TRANSACTIONS for the given ids, or for all.
func (tr *Tracker) Show(g *auth.Grants, ids []string) [][]graph.Value {
	var rows [][]graph.Value
	held, waits := tr.locksHeld(), tr.lockWaits()
	for _, t := range tr.Open() {
		if len(ids) > 0 && !slices.Contains(ids, t.ID()) || !t.Allows(g, ShowPrivilege) {
			continue
		}
		v := t.view()
		if w, blocked := waits[t.number]; blocked && v.status == "Running" {
			v.status, v.queryStatus = "Blocked by: ["+ID(t.request.Database, w.Lock.Transaction)+"]", "waiting"
			v.resource, v.waited = lockInformation(w), duration(time.Since(w.Since))
		}
		rows = append(rows, t.row(v, held[t.number]))
	}
	return rows
}

// view holds the columns of SHOW TRANSACTIONS that change while a transaction runs.
type view struct {
	status, details                         string
	queryID, query, queryStart, queryStatus string
	params, resource                        *graph.Map
	queryElapsed, waited                    graph.Value
}

func (t *Transaction) view() view {
	v := view{status: "Running", queryElapsed: graph.Null, waited: graph.Null}
	if context.Cause(t.ctx) != nil {
		v.status = "Terminated"
	}
	if s := t.Statement(); s != nil {
		text, secret := redact.Statement(s.text, s.params)
		took, _ := s.elapsed()
		v.queryID, v.query, v.queryStart, v.queryStatus = s.ID(), text, TimeText(s.started), "running"
		v.queryElapsed = duration(took)
		if s.params != nil && !secret {
			v.params = redact.Map(s.params)
		}
		if progress := s.progress.Load(); progress != nil {
			v.details = (*progress)()
		}
	}
	if since := t.queued.Load(); since != nil && v.status == "Running" {
		v.status, v.queryStatus, v.waited = "Queued", "waiting", duration(time.Since(*since))
		v.details = "It waits for a processor or memory that other heavy statements use."
	}
	if t.committing.Load() {
		v.details = "Its commit waits for the leader and a majority of the primaries."
	}
	if server := t.routedTo.Load(); server != nil {
		v.details = "Routed to server '" + *server + "'."
	}
	return v
}

// row has Neo4j's columns in Neo4j's order. What is not counted here is null.
func (t *Transaction) row(v view, locks int64) []graph.Value {
	s, null, client := graph.String, graph.Null, t.request.Client
	return []graph.Value{
		s(t.request.Database), s(t.ID()), s(v.queryID), s(""), s(client.ID), s(client.Client), s(t.user),
		graph.MapOf(redact.Map(t.Metadata())), s(v.query), graph.MapOf(v.params), s("cost"), s("slotted"), graph.List(nil),
		s(TimeText(t.started)), s(v.queryStart), s("bolt"), s(client.Server),
		s(v.status), s(v.queryStatus), s(v.details), graph.MapOf(v.resource), graph.Int(locks), null,
		duration(time.Since(t.started)), null, v.waited, null, v.queryElapsed,
		null, null, null, null, null, null, null, null, null, null, s(""),
	}
}

func lockInformation(w graphstore.Wait) *graph.Map {
	m := graph.NewMap(5)
	m.Put("waitTimeMillis", graph.Int(time.Since(w.Since).Milliseconds()))
	m.Put("transactionId", graph.Int(int64(w.Transaction)))
	m.Put("resourceIds", graph.List([]graph.Value{graph.Int(int64(w.Lock.ID))}))
	m.Put("lockMode", graph.String("EXCLUSIVE"))
	m.Put("resourceType", graph.String(w.Lock.Resource))
	return m
}

func duration(d time.Duration) graph.Value {
	return graph.DurationOf(graph.Duration{Seconds: int64(d / time.Second), Nanos: int32(d % time.Second)})
}

// TimeText formats a time as SHOW TRANSACTIONS and procedures do.
func TimeText(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }

// Summary describes an open transaction for the console.
type Summary struct {
	ID            string `json:"id"`
	Database      string `json:"database"`
	User          string `json:"user"`
	Statement     string `json:"statement"`
	Status        string `json:"status"`
	ElapsedMillis int64  `json:"elapsedMillis"`
	Locks         int64  `json:"locks"`
	BlockedBy     string `json:"blockedBy,omitempty"` // a transaction on the same server
	WaitMillis    int64  `json:"waitMillis,omitempty"`
}

// Summaries lists the open transactions that visible admits.
func (tr *Tracker) Summaries(visible func(database, account string) bool) []Summary {
	var all []Summary
	held, waits := tr.locksHeld(), tr.lockWaits()
	for _, t := range tr.Open() {
		database := t.request.Database
		if t.hidden() || !visible(database, t.account) {
			continue
		}
		sum := Summary{ID: t.ID(), Database: database, User: t.user, ElapsedMillis: time.Since(t.started).Milliseconds()}
		sum.Locks = held[t.number]
		idle := true
		if s := t.Statement(); s != nil {
			text, _ := redact.Statement(s.text, s.params)
			sum.Statement = truncate(text)
			_, idle = s.elapsed()
		}
		wait, blocked := waits[t.number]
		switch server := t.routedTo.Load(); {
		case context.Cause(t.ctx) != nil:
			sum.Status = "Terminated"
		case server != nil:
			sum.Status = "Routed to " + *server
		case blocked:
			sum.BlockedBy, sum.WaitMillis = ID(database, wait.Lock.Transaction), time.Since(wait.Since).Milliseconds()
			sum.Status = "Blocked by " + sum.BlockedBy
		case t.queued.Load() != nil:
			sum.Status = "Queued"
		case t.committing.Load():
			sum.Status = "Committing"
		case idle:
			sum.Status = "Idle"
		default:
			sum.Status = "Running"
		}
		all = append(all, sum)
	}
	return all
}
