package admin

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"graticule/catalog"
	"graticule/cypher/ast"
	"graticule/graph"
	"graticule/graph/temporal"
	"graticule/internal/history"
	"graticule/internal/packstream"
	"graticule/node/internal/local"
	"graticule/node/internal/replica"
	"graticule/replication"
	"graticule/status"
)

func instant(nanos int64) graph.Value {
	if nanos == 0 {
		return graph.Null
	}
	return temporal.FromTime(time.Unix(0, nanos).UTC())
}

func textOrNull(s string) graph.Value {
	if s == "" {
		return graph.Null
	}
	return graph.String(s)
}

// databases gives a row for each copy of each database that the user may enter,
// or of the one that the command is about.
func (c *commander) databases(ctx context.Context, cmd *ast.Show, params *graph.Map) [][]graph.Value {
	n, g := c.n, c.t.Grants()
	state := c.view()
	st := n.Replicas.Statuses(ctx)
	all := state.Sorted()
	for _, composite := range state.Composites {
		all = append(all, composite.Definition())
	}
	slices.SortFunc(all, func(a, b *catalog.Database) int { return strings.Compare(a.Name, b.Name) })
	all = append(all, systemDatabase(state, st))
	is := func(d, other *catalog.Database) bool { return other != nil && d.ID == other.ID }
	standard, home := state.Resolve(state.Default), state.Resolve(c.homeName())
	all = slices.DeleteFunc(all, func(d *catalog.Database) bool {
		switch {
		case cmd.Kind == "DEFAULT DATABASE":
			return !is(d, standard)
		case cmd.Kind == "HOME DATABASE":
			return !is(d, home)
		case cmd.Name != nil:
			if who := name(*cmd.Name, params); !strings.EqualFold(d.Name, who) && (state.Find(who) == nil || d != state.Find(who)) {
				return true
			}
		}
		return g.Enter(d) != nil
	})
	var rows [][]graph.Value
	for _, d := range all {
		for _, row := range c.copies(state, d, st) {
			row := append(row[:12:12], append([]graph.Value{graph.Bool(is(d, standard)), graph.Bool(is(d, home))}, row[12:]...)...)
			if cmd.Kind != "DATABASES" {
				row = slices.Delete(row, 12, 14)
			}
			rows = append(rows, row)
		}
	}
	return rows
}

// systemDatabase describes the system database, which all servers hold: those that
// vote on it, and the others, which follow.
func systemDatabase(state *catalog.State, st map[string]map[string]replica.Status) *catalog.Database {
	d := &catalog.Database{ID: local.SystemGroup, Name: "system"}
	voters := replica.LeaderStatus(st, local.SystemGroup).Voters
	for _, srv := range state.Roster() {
		if st[srv.ID] != nil && st[srv.ID][local.SystemGroup].Term == 0 || len(voters) > 0 && !slices.Contains(voters, srv.ID) {
			d.Readers = append(d.Readers, srv.ID)
		} else {
			d.Voters = append(d.Voters, srv.ID)
		}
	}
	d.Primaries, d.Secondaries = len(d.Voters), len(d.Readers)
	return d
}

// homeName gives the name of the user's home database.
func (c *commander) homeName() string {
	if u := c.t.Grants().User; u != nil && u.Home != "" {
		return u.Home
	}
	state := c.view()
	return state.Default
}

// copies gives the rows of one database without the columns default and home:
// its copies where they belong, and those that are about to leave.
func (c *commander) copies(state *catalog.State, d *catalog.Database, st map[string]map[string]replica.Status) [][]graph.Value {
	if composite, ok := state.Composite(d.Name); ok {
		return c.compositeRows(state, composite, st)
	}
	holders := d.Holders()
	for _, srv := range state.Roster() {
		if _, there := st[srv.ID][d.ID]; there && !slices.Contains(holders, srv.ID) {
			holders = append(holders, srv.ID)
		}
	}
	var newest uint64
	online := map[string]int64{}
	for _, h := range holders {
		cs := st[h][d.ID]
		newest = max(newest, cs.Applied)
		if cs.Status == "online" || cs.Status == replica.Leaderless {
			online[d.Role(h)]++
		}
	}
	var rows [][]graph.Value
	for _, h := range holders {
		cs, known := st[h][d.ID]
		requested, current, message, role := "online", cs.Status, "", graph.String(d.Role(h))
		address := graph.Null
		if srv := state.Servers[h]; srv != nil {
			address = graph.String(srv.Bolt)
		}
		switch {
		case d.Offline:
			if requested, current, role = "offline", "offline", graph.String("unknown"); known {
				current = "stopping"
			}
		case !known && st[h] == nil:
			current, message, address, role = "unknown", "Server is unavailable", graph.Null, graph.String("unknown")
		case !known && state.Excludes(d, h):
			current, role = "offline", graph.String("unknown")
			message = fmt.Sprintf("The database does not allow region '%s' of this server", state.Servers[h].Region)
		case !known:
			current, role = "starting", graph.String("unknown")
			if why := st[h][local.SystemGroup].Unopened[d.ID]; why != "" {
				current, message = "quarantined", "The copy cannot be opened, which is tried again each second: "+why
				if strings.HasPrefix(why, history.ErrDiverged.Error()) || strings.HasPrefix(why, replica.ErrPrimaryBehind.Error()) {
					message = "The copy is closed and unchanged, because " + why
				} else if strings.HasPrefix(why, replication.ErrStopped.Error()) {
					message = "The copy is closed until the server restarts or dbms.unquarantineDatabase is called: " + why
				}
			}
		case cs.Restored:
			message = "This primary runs on an older copy of its data folder, and votes only after it has caught up with a " +
				"leader: start the other primaries, also those of system. If all are up, see dbms.recreateDatabase; " +
				"for a copy of a cluster, dbms.cluster.clone_name"
		case cs.Status == replica.Leaderless:
			message = "This primary knows no leader and takes no writes: a majority of the primaries must reach each other"
		case cs.Halted:
			message = "Replication is paused"
		case cs.Copying.Active:
			message = "Copied " + cs.Copying.String()
		case d.Role(h) == "":
			role = graph.String("unknown")
		}
		access, kind := "read-write", "standard"
		if d.ReadOnly || h == c.n.ID && c.n.Config.ReadOnly(d.Name) {
			access = "read-only"
		}
		if d.ID == local.SystemGroup {
			kind = "system"
		}
		store, last, lag := graph.Null, graph.Null, graph.Null
		if known && !d.Offline {
			store, last, lag = graph.String("graticule-1"), graph.Int(int64(cs.Applied)), graph.Int(int64(cs.Applied)-int64(newest))
		}
		language := "CYPHER 5"
		if d.Language == 25 {
			language = "CYPHER 25"
		}
		rows = append(rows, []graph.Value{
			graph.String(d.Name), graph.String(kind), graph.Strings(state.AliasesOf(d.Name)), graph.String(access), graph.String(d.ID), graph.String(h), address, role, graph.Bool(cs.Leader), graph.String(requested), graph.String(current), graph.String(message),
			graph.Int(online["primary"]), graph.Int(online["secondary"]), graph.Int(int64(d.Primaries)), graph.Int(int64(d.Secondaries)),
			instant(d.Created), instant(d.Started), instant(d.Stopped), store, last, lag, graph.List(nil), graph.String(language), shownOptions(d),
		})
	}
	return rows
}

func (c *commander) aliases(cmd *ast.Show, params *graph.Map) ([][]graph.Value, error) {
	state := c.view()
	var rows [][]graph.Value
	for _, a := range state.Aliases {
		if cmd.Name != nil && !strings.EqualFold(a.Name, name(*cmd.Name, params)) {
			continue
		}
		properties := graph.MapOf(graph.NewMap(0))
		if len(a.Properties) > 0 {
			d := packstream.Decoder{B: a.Properties, UTC: true, Servers: true}
			if properties = d.Value(); d.Err != nil {
				return nil, status.New(status.UnknownError, "50N42", "The properties of alias '%s' cannot be read.", a.Name)
			}
		}
		rows = append(rows, []graph.Value{graph.String(a.Name), textOrNull(a.Composite), graph.String(a.Target), graph.String("local"), graph.Null, graph.Null, graph.Null, graph.Null, properties})
	}
	SortByFirst(rows)
	return rows, nil
}

// SortByFirst orders rows by the text in their first column.
func SortByFirst(rows [][]graph.Value) {
	slices.SortStableFunc(rows, func(a, b []graph.Value) int { return strings.Compare(a[0].AsString(), b[0].AsString()) })
}

func (c *commander) servers(ctx context.Context) [][]graph.Value {
	n := c.n
	state := c.view()
	st := n.Replicas.Statuses(ctx)
	var rows [][]graph.Value
	for _, srv := range state.Roster() {
		health := "Available"
		if st[srv.ID] == nil {
			health = "Unavailable"
		}
		var hosting, requested []string
		for _, d := range state.Sorted() {
			if d.Role(srv.ID) != "" && !d.Offline {
				requested = append(requested, d.Name)
			}
			if _, ok := st[srv.ID][d.ID]; ok {
				hosting = append(hosting, d.Name)
			}
		}
		if requested = append(requested, "system"); st[srv.ID] != nil {
			hosting = append(hostingComposites(state, hosting), "system")
		}
		rows = append(rows, []graph.Value{
			graph.String(srv.ID), graph.String(srv.Name), graph.String(srv.Bolt), graph.String(srv.HTTP), textOrNull(srv.HTTPS), graph.String(srv.State), graph.String(health), graph.Strings(hosting),
			graph.Strings(requested), graph.Strings(srv.Tags), graph.Strings(srv.Allowed), graph.Strings(srv.Denied), graph.String(srv.Mode), graph.String(local.Neo4jVersion), graph.String(srv.Region), graph.String(srv.Zone),
		})
	}
	return rows
}
