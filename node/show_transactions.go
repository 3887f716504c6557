package node

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"sync/atomic"
	"time"

	"graticule/cypher"
	"graticule/cypher/ast"
	"graticule/graph"
	"graticule/node/internal/redact"
)

// statement is what a transaction runs, or ran last.
type statement struct {
	id     uint64
	text   string
	params *graph.Map
	began  time.Time
	ended  atomic.Int64 // Unix nanoseconds; 0 while it runs
}

var passwordWord = regexp.MustCompile(`(?i)password`)

// withoutPassword gives the text and the parameters of a statement as others may see
// them: a command that sets a password ends before it.
func withoutPassword(p *cypher.Prepared, params *graph.Map) (string, *graph.Map) {
	var sets bool
	switch cmd := p.Command().(type) {
	case *ast.CreateUser:
		sets = cmd.Password != nil
	case *ast.AlterUser:
		sets = cmd.Password != nil
	case *ast.SetOwnPassword:
		sets = true
	}
	if !sets {
		return p.Source(), params
	}
	if at := passwordWord.FindStringIndex(p.Source()); at != nil {
		return p.Source()[:at[1]] + " '******'", nil
	}
	return "", nil
}

// username is who the transaction runs as.
func (t *tx) username() string {
	if actor := t.actor(); actor != "" || t.s.user == nil {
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

// timeText is how SHOW TRANSACTIONS and procedures write times.
func timeText(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }

// transactions gives those open on this server that the user may see. What is not
// counted here is null.
func (c *commander) transactions(wanted []string) [][]graph.Value {
	s := graph.String
	var rows [][]graph.Value
	held, blocked := c.t.n.locksHeld(), c.t.n.blocked()
	for _, id := range c.t.n.txs.names() {
		x := c.t.n.txs.get(id)
		if x == nil || len(wanted) > 0 && !slices.Contains(wanted, id) || !c.sees(x, "show_transaction") {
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
			queryID, text, queryBegan, queryElapsed, queryState = x.queryID(), redacted, timeText(q.began), duration(time.Since(q.began)), "running"
			if q.params != nil && !secret {
				params = graph.MapOf(redact.Map(q.params))
			}
			if ended := q.ended.Load(); ended != 0 {
				queryElapsed = duration(time.Unix(0, ended).Sub(q.began))
			}
		}
		details := ""
		if x.commits.Load() {
			details = "Its commit waits for the leader and a majority of the primaries."
		}
		waitsFor, waitTime := graph.MapOf(nil), graph.Null
		if w, waits := blocked[number]; waits && state == "Running" {
			state, queryState = "Blocked by: ["+transactionName(x.def.Name, w.Lock.Transaction)+"]", "waiting"
			waitsFor, waitTime = graph.MapOf(waitInformation(w)), duration(time.Since(w.Since))
		}
		rows = append(rows, []graph.Value{
			s(x.def.Name), s(id), s(queryID), s(""), s(x.s.info.ID), s(x.s.info.Client), s(x.username()), metadata, s(text), params, s("cost"), s("slotted"), graph.List(nil), s(timeText(x.began)), s(queryBegan),
			s("bolt"), s(x.s.info.Server), s(state), s(queryState), s(details), waitsFor, graph.Int(held[number]), graph.Null, duration(time.Since(x.began)), graph.Null, waitTime, graph.Null, queryElapsed,
			graph.Null, graph.Null, graph.Null, graph.Null, graph.Null, graph.Null, graph.Null, graph.Null, graph.Null, graph.Null, s(""),
		})
	}
	return rows
}
