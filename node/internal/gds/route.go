package gds

import (
	"cmp"
	"context"
	"hash/crc32"
	"slices"
	"strings"
	"time"

	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/status"
)

// Needs is what the gds.* calls of a statement ask of the server that runs it.
type Needs struct {
	Projects bool // it reads the database into a graph

	uses    []use
	unnamed bool // it uses a graph whose name is known only at run time, or estimates
}

type use struct{ procedure, graph string }

// anywhere begins the names of calls that need no graph: they give constants, read the database, or ask the servers
// concerned.
var anywhere = []string{
	"gds.version", "gds.list", "gds.listProgress", "gds.license.state", "gds.debug.arrow", "gds.debug.sysInfo",
	"gds.graph.list", "gds.graph.exists", "gds.graph.drop", "gds.util.asNode", "gds.util.asNodes",
	"gds.model.", "gds.pipeline.", linkPrediction,
}

// projects tells whether a procedure or function makes a graph that is not part of another.
func projects(name string) bool {
	return strings.HasPrefix(name, projectFunction) || name == generateProcedure
}

// NeedsOf looks at the calls of a statement.
func NeedsOf(calls []exec.Call, params *graph.Map) (n Needs) {
	for _, c := range calls {
		if !strings.HasPrefix(c.Name, "gds.") {
			continue
		}
		c.Name = presentName(c.Name)
		if slices.ContainsFunc(anywhere, func(prefix string) bool { return strings.HasPrefix(c.Name, prefix) }) {
			continue
		}
		at := 0
		if c.Name == filterProcedure || c.Name == rwrProcedure || c.Name == cnarwProcedure {
			at = 1 // a subgraph is made where its source is
		}
		switch name, err := graphName(c.Argument(at, params)); {
		case projects(c.Name):
			n.Projects = true
		case err == nil:
			n.uses = append(n.uses, use{c.Name, name})
		default:
			n.unnamed = true
		}
	}
	return n
}

// Any tells whether the statement is one for Route.
func (n Needs) Any() bool { return n.Projects || n.unnamed || len(n.uses) > 0 }

// Candidate is a server that may hold new graphs of a database.
type Candidate struct {
	Server   string
	Tagged   bool // for analytics
	Distance time.Duration
}

// Route chooses the server for a statement: the holder of the graph that it names, or else the best candidate that
// answers. A tagged one comes first; then one that has graphs of the caller, so that a statement can use several; then
// the nearest. Users are spread over equal candidates.
func (s *Service) Route(ctx context.Context, caller Caller, needs Needs, candidates []Candidate) (string, error) {
	var missing error
	for _, u := range needs.uses {
		at, err := s.locate(ctx, query{Caller: caller, Name: u.graph})
		if !isNotFound(err) { // if the name is ambiguous, the procedure sees whether `username` decides
			return at.Server, context.Cause(ctx)
		}
		if at.Server != "" {
			missing = clientError("procedure", u.procedure, err)
		}
	}
	var servers []string
	for _, c := range candidates {
		servers = append(servers, c.Server)
	}
	if needs.unnamed {
		servers = s.everyone()
	}
	q := query{Caller: Caller{Owner: caller.Owner}}
	replies := s.ask(ctx, servers, Request{Op: opFind, Query: q})
	var held []Location
	for _, reply := range replies {
		held = append(held, reply.Held...)
	}
	if needs.unnamed && !needs.Projects && len(held) > 0 {
		newest, err := q.pick(held)
		return newest.Server, err
	}
	candidates = slices.DeleteFunc(slices.Clone(candidates), func(c Candidate) bool {
		_, answered := replies[c.Server]
		return !answered
	})
	if len(candidates) == 0 {
		return "", cmp.Or(context.Cause(ctx), missing, error(status.New(status.DatabaseUnavailable, "08N09",
			"Graph analytics on database '%s' runs on its secondaries, and none is available. Try again.", caller.Database)))
	}
	spread := func(c Candidate) uint32 { return crc32.ChecksumIEEE([]byte(c.Server + caller.UserID)) }
	return slices.MinFunc(candidates, func(a, b Candidate) int {
		return cmp.Or(
			trueFirst(a.Tagged, b.Tagged), trueFirst(len(replies[a.Server].Held) > 0, len(replies[b.Server].Held) > 0),
			cmp.Compare(a.Distance, b.Distance), cmp.Compare(spread(a), spread(b)))
	}).Server, nil
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

func isNotFound(err error) bool {
	f, ok := err.(*failure)
	return ok && f.class == graphNotFound
}
