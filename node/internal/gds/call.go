package gds

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"graticule/analytics"
	"graticule/analytics/projection"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/status"
)

// failure is an error as clients of GDS know it: with the name of a Java class.
type failure struct{ class, text string }

func (e *failure) Error() string { return e.text }

const illegalArgument = "java.lang.IllegalArgumentException"

func invalid(format string, args ...any) error {
	return &failure{illegalArgument, fmt.Sprintf(format, args...)}
}

// clientError gives the errors of this package their status code. kind is "procedure" or "function".
func clientError(kind, name string, err error) error {
	f, ours := errors.AsType[*failure](err)
	if text, ok := errors.AsType[projection.Error](err); ok {
		f, ours = &failure{illegalArgument, string(text)}, true
	}
	if !ours {
		return err
	}
	return status.New(status.ProcedureCallFailed, "50N42", "Failed to invoke %s `%s`: Caused by: %s: %s",
		kind, name, f.class, f.text)
}

// procedure describes a procedure.
type procedure struct {
	name, description string
	alias             string // an old name under which it is declared, unlisted
	inputs            string // as in a signature
	columns           string // names, with types from columnTypes
	writes            bool   // to the database
	run               func(c *call) error
}

// call is one call of a procedure or function. Arguments that were left out are null.
type call struct {
	*exec.ProcedureContext
	service *Service
	session Session
	caller  Caller
	name    string
	args    []graph.Value
	writes  bool // to the database

	columns    []string
	row        []graph.Value
	sink       func([]graph.Value) error
	downstream error // of sink, such as the end of a LIMIT: no failure of the job

	job      *Job
	cleanups []func(error)
}

func (s *Service) newCall(pc *exec.ProcedureContext, name string, args []graph.Value, inputs int) *call {
	session := s.cfg.Session(pc.Server)
	c := &call{ProcedureContext: pc, service: s, session: session, caller: session.Caller(), name: name}
	c.args = make([]graph.Value, inputs)
	copy(c.args, args)
	return c
}

func (s *Service) declare(p procedure) *exec.Procedure {
	name := cmp.Or(p.alias, p.name)
	mode, signature := "READ", fmt.Sprintf("%s(%s) :: (%s)", name, p.inputs, declareColumns(p.columns))
	if p.writes {
		mode = "WRITE"
	}
	out := exec.Declare(mode, signature, p.description, nil)
	out.Call, out.Batches, out.Hidden = nil, p.writes, p.alias != ""
	out.Stream = func(pc *exec.ProcedureContext, args []graph.Value, emit func([]graph.Value) error) (err error) {
		c := s.newCall(pc, p.name, args, len(out.Inputs))
		c.columns, c.sink, c.writes = out.Outputs, emit, p.writes
		defer func() { c.end(err) }()
		for i, v := range args {
			kind, checked := argumentKinds[out.InputTypes[i]]
			if checked && !v.IsNull() && v.Kind() != kind {
				return status.New(status.TypeError, "22N01", "The argument `%s` of %s must be of type %s but was %s.",
					out.Inputs[i], name, out.InputTypes[i], projection.TypeName(v))
			}
		}
		return clientError("procedure", name, p.run(c))
	}
	return out
}

var argumentKinds = map[string]graph.Kind{"STRING": graph.KindString, "MAP": graph.KindMap, "BOOLEAN": graph.KindBool}

// end releases what the call holds.
func (c *call) end(err error) {
	if err == c.downstream {
		err = nil
	}
	for _, cleanup := range c.cleanups {
		cleanup(err)
	}
}

// emit sends one row.
func (c *call) emit(row ...graph.Value) error {
	if c.Context.Err() != nil {
		return context.Cause(c.Context)
	}
	c.row = append(c.row[:0], row...) // a copy, so that the arguments stay on the caller's stack
	c.downstream = c.sink(c.row)
	return c.downstream
}

// emitFields sends the row of those fields that are columns.
func (c *call) emitFields(f fields) error {
	row := make([]graph.Value, len(c.columns))
	for i, name := range c.columns {
		row[i] = value(f[name])
	}
	return c.emit(row...)
}

// text returns a string argument, "" if it is null.
func (c *call) text(i int) string {
	if c.args[i].Kind() != graph.KindString {
		return ""
	}
	return c.args[i].AsString()
}

// nameMax is the length of graph names and job ids, which other servers are told.
const nameMax = 1024

func graphName(v graph.Value) (string, error) {
	switch {
	case v.Kind() != graph.KindString:
		return "", invalid("`graphName` must be a String but was %s.", projection.TypeName(v))
	case strings.TrimSpace(v.AsString()) == "":
		return "", invalid("`graphName` can not be null or blank.")
	case len(v.AsString()) > nameMax:
		return "", invalid("`graphName` can not be longer than %d bytes.", nameMax)
	}
	return strings.Clone(v.AsString()), nil
}

// jobOptions are the keys that all jobs take.
type jobOptions struct {
	id      string
	workers int
}

// start makes the call a job.
func (c *call) start(o jobOptions) error {
	s, j := c.service.scheduler, &Job{ID: o.id, Procedure: c.name, caller: c.caller, began: time.Now()}
	j.transaction, _ = c.session.Statement()
	j.work.Workers = c.workers(o)
	j.work.Reserve = func(bytes int64) error { return s.reserve(j, bytes) }
	end, err := c.session.Track(j)
	if err != nil {
		return err
	}
	s.add(j)
	c.job, c.cleanups = j, append(c.cleanups, func(error) { s.remove(j) }, end)
	return nil
}

func (c *call) workers(o jobOptions) int { return max(min(o.workers, c.service.cfg.Threads), 1) }

// compute runs the work of the job when its turn comes.
func (c *call) compute(bytes int64, work func(j *analytics.Job) error) error {
	return c.service.scheduler.compute(c.Context, c.job, bytes, func() error { return work(&c.job.work) })
}
