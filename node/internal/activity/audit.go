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
		User: user, Provider: provider, DN: c.DN, Client: c.Client, Source: c.ID, TraceID: traceIDOf(observe.Traceparent(ctx)),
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

// Procedures in dbms.* and apoc.trigger.* count as administrative unless the last part of their name says that they
// only read, so a new one is logged by default.
var (
	readingVerbs = strings.Fields("list show check get status plan query")
	readingNouns = strings.Fields(`clientconfig components events formatlevel info licenseagreementdetails protocols
		restores role standbys survivability upgradestatus`)
	maintenance = strings.Fields("db.checkpoint db.clearquerycaches db.prepareforreplanning")
)

// Administrative reports whether the calls of a procedure belong in the security log.
func Administrative(procedure string) bool {
	if !hasPrefixFold(procedure, "dbms.") && !hasPrefixFold(procedure, "apoc.trigger.") {
		return slices.ContainsFunc(maintenance, func(name string) bool { return strings.EqualFold(name, procedure) })
	}
	last := strings.ToLower(procedure[strings.LastIndexByte(procedure, '.')+1:])
	return !slices.Contains(readingNouns, last) &&
		!slices.ContainsFunc(readingVerbs, func(verb string) bool { return strings.HasPrefix(last, verb) })
}

func hasPrefixFold(s, prefix string) bool {
	return strings.EqualFold(s[:min(len(s), len(prefix))], prefix)
}

// Calls notes that a procedure is about to run, or is refused. Any goroutine of the statement may call it.
func (t *Transaction) Calls(procedure string, refused error) {
	if refused != nil && Administrative(procedure) && !t.names(procedure) {
		t.recordCall(procedure, "", refused)
	}
}

// Called notes that an administrative procedure has run. Its arguments go into the line of the statement. If that does
// not name the procedure, as within apoc.cypher.run, or is logged by another server, the call gets a line of its own.
func (t *Transaction) Called(p *exec.Procedure, args []graph.Value, err error) {
	call := callText(p, args, err != nil)
	if !t.logsHere() || !t.names(p.Name) || !t.Statement().did(call) {
		t.recordCall(p.Name, call, err)
	}
}

// names reports whether the current statement calls a procedure itself.
func (t *Transaction) names(procedure string) bool {
	s := t.Statement()
	return s != nil && s.prepared != nil &&
		slices.ContainsFunc(s.prepared.Calls(), func(c exec.Call) bool { return strings.EqualFold(c.Name, procedure) })
}

func (t *Transaction) recordCall(procedure, call string, err error) {
	e := securitylog.Event{Actor: t.actor(), Kind: securitylog.Command, Outcome: securitylog.Unknown, Database: t.request.Database}
	if err != nil {
		e.Outcome, e.Code = securitylog.Failure, failure.Of(err).Code
	}
	if !t.once(procedure + call + e.Code) {
		return
	}
	if s := t.Statement(); s != nil {
		e.Message, e.Parameters = queryText(s.text, s.params)
	}
	e.Message = withEffects(procedure+" within "+e.Message, call)
	t.tracker.Security.Record(e)
}

// did adds an effect to the statement's line, unless that has too many.
func (s *Statement) did(effect string) (added bool) {
	s.recording.Lock()
	defer s.recording.Unlock()
	if len(s.effects) < recordedMax && !slices.Contains(s.effects, effect) {
		s.effects = append(s.effects, effect)
	}
	return slices.Contains(s.effects, effect)
}

// withEffects appends, as a comment, what the text of a statement does not show.
func withEffects(text string, effects ...string) string {
	effects = slices.DeleteFunc(slices.Clone(effects), func(effect string) bool { return effect == "" || text == "CALL "+effect })
	if len(effects) == 0 {
		return text
	}
	return text + " // " + strings.Join(effects, "; ")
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
	case nil, *ast.Show:
		return slices.ContainsFunc(p.Calls(), func(c exec.Call) bool { return Administrative(c.Name) }) ||
			slices.ContainsFunc(p.Shown(), func(c ast.Command) bool { _, ends := c.(*ast.Terminate); return ends }), false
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
	if refusalIn(err) != nil { // anybody can send a long command, but only one that may have had an effect must be whole
		e.Message, e.Parameters = cutAt(e.Message, textMax), cutAt(e.Parameters, textMax)
	}
	s.recording.Lock()
	e.Message = withEffects(e.Message, s.effects...)
	s.recording.Unlock()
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
	told := failure.OfBatch(err)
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
				s.effects = append(s.effects, "terminated "+row[0].AsString()+" of "+nameText(row[1].AsString()))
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
