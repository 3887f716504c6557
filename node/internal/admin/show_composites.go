package admin

import (
	"context"
	"time"

	"graticule/catalog"
	"graticule/cypher/ast"
	"graticule/graph"
	"graticule/node/internal/local"
	"graticule/node/internal/replica"
)

// compositeRows returns a composite's rows of SHOW DATABASES, one per server, without the columns default and home.
// It lists only the constituents whose targets the user may enter.
func (c *commander) compositeRows(
	state *catalog.State, composite catalog.Composite, st map[string]map[string]replica.Status,
) [][]graph.Value {
	var constituents []string
	for _, alias := range state.Constituents(composite.Name) {
		if d := state.Database(alias.Target); d != nil && c.t.Grants().Enter(d) == nil {
			constituents = append(constituents, alias.Name)
		}
	}
	requested, language := "online", "CYPHER 5"
	if composite.Stopped {
		requested = "offline"
	}
	if composite.Language == 25 {
		language = "CYPHER 25"
	}
	s, null := graph.String, graph.Null
	var rows [][]graph.Value
	for _, srv := range state.Roster() {
		address, current, message := s(srv.Bolt), requested, ""
		if st[srv.ID] == nil {
			address, current, message = null, "unknown", "Server is unavailable"
		}
		rows = append(rows, []graph.Value{
			s(composite.Name), s("composite"), graph.List(nil), s("read-only"), s(composite.ID), s(srv.ID), address,
			null, graph.False, s(requested), s(current), s(message), null, null, null, null,
			instant(composite.Created), instant(composite.LastStart), instant(composite.LastStop), null, null, null,
			graph.Strings(constituents), s(language), null,
		})
	}
	return rows
}

// waitEverywhere is WAIT for a composite database, which a server has as soon as it has applied the command. It does
// not wait for servers that do not answer.
func (c *commander) waitEverywhere(ctx context.Context, w ast.Wait) ([]arrival, error) {
	until, err := c.beginWait(ctx, w)
	if err != nil {
		return nil, err
	}
	c.n.System.CatchUp(ctx)
	state, index := c.n.Catalog.Basis()
	for {
		st := c.n.Replicas.Statuses(ctx)
		var arrivals []arrival
		all := true
		for _, srv := range state.Roster() {
			a := arrival{name: srv.Name, address: srv.Bolt, answers: st[srv.ID] != nil}
			a.there = st[srv.ID][local.SystemGroup].Applied >= index
			arrivals, all = append(arrivals, a), all && (a.there || !a.answers)
		}
		if all || time.Now().After(until) {
			return arrivals, nil
		}
		if !local.Sleep(ctx, local.DutyInterval) {
			return nil, context.Cause(ctx)
		}
	}
}
