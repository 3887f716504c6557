package txn

import (
	"context"

	"graticule/bolt"
	"graticule/cypher"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/telemetry"
)

// largeRow is the size from which a row must find memory for its message.
const largeRow = 1 << 20

// cursorResult is the Result of a statement that runs on this server while its client fetches.
type cursorResult struct {
	scope   *Scope
	cursor  *cypher.Cursor
	span    telemetry.Span
	summary bolt.Summary
	ended   bool
}

func (r *cursorResult) Columns() []string        { return r.cursor.Columns() }
func (r *cursorResult) Rows() int64              { return r.cursor.Sent() }
func (r *cursorResult) Summary() bolt.Summary    { return r.summary }
func (r *cursorResult) Context() context.Context { return r.scope.Context }

func (r *cursorResult) Fetch(limit int64, emit func([]graph.Value) error) (bool, error) {
	more, err := r.cursor.Fetch(limit, func(row []graph.Value) error { return r.send(row, emit) })
	if err != nil || !more {
		r.end(err)
	}
	return more, err
}

func (r *cursorResult) send(row []graph.Value, emit func([]graph.Value) error) error {
	if size := exec.SizeOf(row); size > largeRow {
		if err := r.scope.Memory.Room(2 * size); err != nil {
			return err
		}
	}
	return emit(row)
}

func (r *cursorResult) Discard() error {
	r.end(nil)
	return nil
}

func (r *cursorResult) Close() {
	if !r.ended {
		r.end(context.Cause(r.scope.Context))
	}
	r.cursor.Close()
}

func (r *cursorResult) end(err error) {
	if r.ended {
		return
	}
	r.ended = true
	if err == nil {
		r.summary = summaryOf(r.cursor, r.scope.Database.Name)
	}
	endExecution(r.span, r.cursor, err)
}

func endExecution(span telemetry.Span, c *cypher.Cursor, err error) {
	span.Number("db.response.returned_rows", c.Sent())
	span.End(err)
}

func summaryOf(c *cypher.Cursor, database string) bolt.Summary {
	kind := c.Kind()
	if kind == cypher.Admin {
		kind = cypher.Schema
	}
	return bolt.Summary{
		Type: string(kind), Database: database, Counters: c.Counters().Map(), HasRows: c.Sent() > 0,
		Plan: planOf(c.Plan()), Profile: planOf(c.Profile()), Notifications: c.Notifications(),
	}
}

func planOf(p *cypher.PlanNode) *bolt.PlanNode {
	if p == nil {
		return nil
	}
	out := &bolt.PlanNode{Operator: p.Operator, Arguments: p.Arguments, Identifiers: p.Variables, Rows: p.Rows, DBHits: p.Hits}
	for _, child := range p.Children {
		out.Children = append(out.Children, planOf(child))
	}
	return out
}
