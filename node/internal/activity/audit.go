package activity

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/node/internal/auth"
	"graticule/node/internal/failure"
	"graticule/node/internal/observe"
	"graticule/node/internal/securitylog"
	"graticule/status"
)

const (
	auditedMax  = 10_000 // events of an open transaction that wait for its outcome
	recordedMax = 100    // events that a statement remembers having written
)

// Actor describes a client for the security log. ctx may carry its trace.
func (c *Client) Actor(ctx context.Context, user, provider string) securitylog.Actor {
	return securitylog.Actor{
		User: user, Provider: provider, Client: c.Client, Source: c.ID, TraceID: traceIDOf(observe.Traceparent(ctx)),
	}
}

var traceparent = regexp.MustCompile(`^[[:xdigit:]]{2}-([[:xdigit:]]{32})-`)

func traceIDOf(header string) string {
	if match := traceparent.FindStringSubmatch(header); match != nil {
		return match[1]
	}
	return ""
}

// traceID returns the id of the transaction's trace, or "" if it has none.
func (t *Transaction) traceID() string {
	return cmp.Or(t.trace.id, t.trace.root.TraceID())
}

// actor describes who runs the transaction.
func (t *Transaction) actor() securitylog.Actor {
	r := &t.request
	who := r.Client.Actor(context.Background(), r.Login, r.Provider)
	who.Impersonated, who.TraceID = r.Impersonated, cmp.Or(t.traceID(), traceIDOf(t.trace.traceparent))
	return who
}

// administrativeVerbs begin the names of the procedures in dbms.* and apoc.trigger.* that change something.
var administrativeVerbs = strings.Fields(`set kill clear reload cordon uncordon deallocate reallocate recreate pin unpin
	quarantine unquarantine secondaryreplication install drop start stop add remove pause resume`)

func administrative(c exec.Call) bool {
	if !hasPrefixFold(c.Name, "dbms.") && !hasPrefixFold(c.Name, "apoc.trigger.") {
		return false
	}
	last := strings.ToLower(c.Name[strings.LastIndexByte(c.Name, '.')+1:])
	return last == "upgrade" || slices.ContainsFunc(administrativeVerbs, func(verb string) bool { return strings.HasPrefix(last, verb) })
}

func hasPrefixFold(s, prefix string) bool {
	return strings.EqualFold(s[:min(len(s), len(prefix))], prefix)
}

// Calls notes that a procedure is about to run, or is refused. An administrative one that the statement does not name,
// because it runs within apoc.cypher.run or the like, is recorded now, by the server that runs it. Any goroutine of the
// statement may call it.
func (t *Transaction) Calls(procedure string, refused error) {
	if !administrative(exec.Call{Name: procedure}) {
		return
	}
	s := t.Statement()
	if s == nil || s.prepared == nil ||
		slices.ContainsFunc(s.prepared.Calls(), func(c exec.Call) bool { return strings.EqualFold(c.Name, procedure) }) {
		return
	}
	if !t.once(procedure) {
		return
	}
	e := securitylog.Event{Actor: t.actor(), Kind: securitylog.Command, Outcome: securitylog.Unknown, Database: t.request.Database}
	e.Message, e.Parameters = commandText(s.text, nil, s.params)
	if e.Message = procedure + " within " + e.Message; refused != nil {
		e.Outcome, e.Code = securitylog.Failure, failure.Of(refused).Code
	}
	t.tracker.Security.Record(e)
}

// logsHere reports whether this server writes the transaction's events. Those of another server's client are written
// there. A transaction without a login is the server's own, as for a trigger.
func (t *Transaction) logsHere() bool {
	return t.request.Client.Origin == Direct || t.request.Login == ""
}

// audited reports whether the statement belongs in the security log, and whether a rollback undoes it.
func (s *Statement) audited() (audited, transactional bool) {
	p, t := s.prepared, s.tx
	if p == nil || p.Explain() || t.tracker.Security == nil || !t.logsHere() {
		return false, false
	}
	switch p.Command().(type) {
	case nil:
		return slices.ContainsFunc(p.Calls(), administrative), false
	case *ast.Show:
		return false, false
	case *ast.Terminate:
		return true, false
	}
	return p.Administers(), true
}

// audit records a statement that has ended. A command of an open transaction waits for the outcome of that.
func (s *Statement) audit(err error) {
	t := s.tx
	audited, transactional := s.audited()
	if !audited {
		return
	}
	e := securitylog.Event{Kind: securitylog.Command, Outcome: securitylog.Success, Database: t.accountedTo(s.prepared)}
	e.Message, e.Parameters = commandText(s.text, s.prepared.Command(), s.params)
	if err != nil { // its message may quote a secret
		e.Outcome, e.Code = securitylog.Failure, failure.Of(err).Code
	}
	if t.request.Explicit && transactional && err == nil {
		if len(t.uncommitted) < auditedMax && !t.ended {
			t.uncommitted = append(t.uncommitted, e)
			return
		}
		e.Outcome = securitylog.Unknown
	}
	e.Actor = t.actor()
	t.tracker.Security.Record(e)
}

// CommandsCommitted notes that the transaction's administration commands have taken effect.
func (t *Transaction) CommandsCommitted() { t.commandsCommitted = true }

// auditEnd records the commands of a transaction that has ended, and a refusal that has ended it.
func (t *Transaction) auditEnd(err error) {
	for _, e := range t.uncommitted {
		if e.Actor = t.actor(); !t.commandsCommitted {
			e.Outcome = securitylog.RolledBack
			if err != nil && failure.Of(err).Code == status.TransactionCommitFailed {
				e.Outcome = securitylog.Unknown
			}
		}
		t.tracker.Security.Record(e)
	}
	t.uncommitted, t.ended = nil, true
	if told := refusalIn(err); told != nil && t.logsHere() && !t.request.Constituent && t.once(told.Message) {
		t.tracker.Refused(t.actor(), t.request.Database, err)
	}
}

// InnerFailed returns the error of an inner transaction as a client sees it. A refusal is recorded now, because ON ERROR
// and apoc.periodic.* go on without the statement failing. Any goroutine of the statement may call it.
func (t *Transaction) InnerFailed(err error) error {
	told := failure.Of(err)
	if refusalIn(told) != nil && t.once(told.Message) {
		t.tracker.Refused(t.actor(), t.request.Database, told)
	}
	return told
}

// once reports whether the current statement has not yet recorded an event, so that none is written for each row.
func (t *Transaction) once(event string) bool {
	s := t.Statement()
	if s == nil {
		return true
	}
	s.recording.Lock()
	defer s.recording.Unlock()
	if slices.Contains(s.recorded, event) {
		return false
	}
	if len(s.recorded) < recordedMax { // past it events repeat, and none is lost
		s.recorded = append(s.recorded, event)
	}
	return true
}

// Terminate is Tracker.Terminate within a statement, whose line in the security log then names the transactions.
func (t *Transaction) Terminate(g *auth.Grants, ids []string) ([][]graph.Value, error) {
	rows, err := t.tracker.Terminate(g, ids)
	if s := t.Statement(); s != nil {
		s.recording.Lock()
		defer s.recording.Unlock()
		for _, row := range rows {
			if !row[1].IsNull() {
				s.terminated = append(s.terminated, row[0].AsString())
			}
		}
	}
	return rows, err
}

// refusalIn returns the error that refuses a user, if err is one.
func refusalIn(err error) *status.Error {
	if told := status.As(err); told != nil && strings.Contains(told.Code, ".Security.") {
		return told
	}
	return nil
}

// Refused records err if it refuses a user who has logged in.
func (tr *Tracker) Refused(who securitylog.Actor, database string, err error) {
	told := refusalIn(err)
	if told == nil {
		return
	}
	message, _, _ := strings.Cut(told.Message, "\n")
	e := securitylog.Event{
		Actor: who, Kind: securitylog.Refusal, Outcome: securitylog.Failure, Message: message, Database: database, Code: told.Code,
	}
	if login, ok := errors.AsType[*auth.LoginError](err); ok {
		e.Reason = login.Reason.Error()
	}
	tr.Security.Record(e)
}
