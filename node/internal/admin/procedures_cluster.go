package admin

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"graticule/catalog"
	"graticule/cypher/ast"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/node/internal/replica"
	"graticule/status"
)

const moveSignature = "(database :: STRING, fromServerName :: STRING, fromServerId :: STRING, toServerName :: STRING, toServerId :: STRING, mode :: STRING)"

// Procedures are those about all servers.
func (n *Service) Procedures() []*exec.Procedure {
	s := graph.String
	of := func(c *exec.ProcedureContext) *commander { return &commander{n, c.Server.(Caller)} }
	recreate := func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
		options := &graph.Map{}
		if a[1].Kind() == graph.KindMap {
			options = a[1].AsMap()
		}
		notes, err := of(c).recreate(c.Context, textOf(a[0]), options)
		c.Notify(notes...)
		return nil, err
	}
	const recreates = "(database :: STRING, options = {} :: MAP)"
	return []*exec.Procedure{
		n.unquarantine(), n.consistencyProcedure(), n.formatLevelProcedure(),
		exec.Declare("DBMS", "dbms.recreateDatabase"+recreates, "Makes a database anew from a backup or from the furthest of its copies.", recreate).ForAdmins(),
		exec.Declare("DBMS", "dbms.cluster.recreateDatabase"+recreates, "Makes a database anew from a backup or from the furthest of its copies.", recreate).ForAdmins(),
		exec.Declare("DBMS", "dbms.cluster.cordonServer(server :: STRING)", "Keeps new copies of databases away from a server.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			return nil, of(c).cordon(c.Context, textOf(a[0]), true)
		}).ForAdmins(),
		exec.Declare("DBMS", "dbms.cluster.uncordonServer(server :: STRING)", "Lets copies of databases come to a server again.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			return nil, of(c).cordon(c.Context, textOf(a[0]), false)
		}).ForAdmins(),
		exec.Declare("DBMS", "dbms.cluster.deallocateDatabaseFromServer(server :: STRING, database :: STRING, dryrun = false :: BOOLEAN) :: "+moveSignature, "Moves a database away from a server, which stays enabled.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			return of(c).moveAway(c.Context, []string{textOf(a[0])}, textOf(a[1]), 1, a[2].IsTrue())
		}).ForAdmins(),
		exec.Declare("DBMS", "dbms.cluster.deallocateDatabaseFromServers(servers :: LIST<STRING>, database :: STRING, dryrun = false :: BOOLEAN) :: "+moveSignature, "Moves a database away from servers, which stay enabled.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			var servers []string
			for _, v := range a[0].AsListOrNil() {
				servers = append(servers, textOf(v))
			}
			return of(c).moveAway(c.Context, servers, textOf(a[1]), 1, a[2].IsTrue())
		}).ForAdmins(),
		exec.Declare("DBMS", "dbms.cluster.deallocateNumberOfDatabases(server :: STRING, number :: INTEGER, dryrun = false :: BOOLEAN) :: "+moveSignature, "Moves a number of databases away from a server, which stays enabled.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			if a[1].Kind() != graph.KindInt || a[1].AsInt() < 1 {
				return nil, status.New(status.ArgumentError, "22N04", "The number of databases must be at least 1.")
			}
			return of(c).moveAway(c.Context, []string{textOf(a[0])}, "", int(a[1].AsInt()), a[2].IsTrue())
		}).ForAdmins(),
		exec.Declare("DBMS", "dbms.cluster.reallocateDatabase(database :: STRING, dryrun = false :: BOOLEAN) :: "+moveSignature, "Evens out the copies of a database.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			return of(c).evenOut(c.Context, textOf(a[0]), 0, a[1].IsTrue())
		}).ForAdmins(),
		exec.Declare("DBMS", "dbms.cluster.reallocateNumberOfDatabases(number :: INTEGER, dryrun = false :: BOOLEAN) :: "+moveSignature, "Evens out the copies of a number of databases.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			if a[0].Kind() != graph.KindInt || a[0].AsInt() < 1 {
				return nil, status.New(status.ArgumentError, "22N04", "The number of databases must be at least 1.")
			}
			return of(c).evenOut(c.Context, "", int(a[0].AsInt()), a[1].IsTrue())
		}).ForAdmins(),
		exec.Declare("DBMS", "dbms.cluster.statusCheck(databases :: LIST<STRING>, timeoutMilliseconds = null :: INTEGER) :: (database :: STRING, serverId :: STRING, serverName :: STRING, address :: STRING, replicationSuccessful :: BOOLEAN, memberStatus :: STRING, recognisedLeader :: STRING, recognisedLeaderTerm :: INTEGER, requester :: BOOLEAN, error :: STRING)",
			"Tells for each primary whether it takes part in replication.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
				return n.statusCheck(c.Context, a)
			}).ForAdmins(),
		exec.Declare("DBMS", "dbms.cluster.protocols() :: (orientation :: STRING, remoteAddress :: STRING, applicationProtocol :: STRING, applicationProtocolVersion :: INTEGER, modifierProtocols :: STRING)", "The connections to other servers.", func(*exec.ProcedureContext, []graph.Value) ([][]graph.Value, error) {
			var rows [][]graph.Value
			for _, m := range n.Members.Topology().Alive() {
				if m.ID != n.ID {
					rows = append(rows, []graph.Value{s("outbound"), s(m.Cluster), s("graticule over QUIC"), graph.Int(1), s("[TLS 1.3]")})
				}
			}
			SortByFirst(rows)
			return rows, nil
		}).ForAdmins(),
		exec.Declare("DBMS", "dbms.cluster.checkConnectivity(port-name = null :: STRING, server = null :: STRING) :: (serverId :: STRING, name :: STRING, address :: STRING, mode-constraint :: STRING, port-name :: STRING, port-address :: STRING, result :: STRING, cause :: STRING, detail :: STRING)", "Dials the cluster address of every server anew, and says why one cannot be reached.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			return n.checkConnectivity(c.Context, a), nil
		}).ForAdmins(),
		exec.Declare("DBMS", "dbms.cluster.secondaryReplicationDisable(databaseName :: STRING, pause :: BOOLEAN) :: (state :: STRING)", "Keeps the secondary of a database on this server as it is, or has it follow again.", func(_ *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			return n.Replicas.HaltSecondary(textOf(a[0]), a[1].IsTrue())
		}).ForAdmins(),
		exec.Declare("DBMS", "dbms.showTopologyGraphConfig() :: (allocator :: STRING, defaultPrimariesCount :: INTEGER, defaultSecondariesCount :: INTEGER, defaultDatabase :: STRING, autoEnableFreeServers :: BOOLEAN)", "How databases that are created without a topology are placed.", func(c *exec.ProcedureContext, _ []graph.Value) ([][]graph.Value, error) {
			state := of(c).view()
			return [][]graph.Value{{s("REGIONS"), graph.Int(int64(max(state.Allocation.Primaries, 1))), graph.Int(int64(state.Allocation.Secondaries)), s(state.Default), graph.Bool(n.System.EnablesFree(state))}}, nil
		}).ForAdmins(),
		exec.Declare("DBMS", "dbms.cluster.setAutomaticallyEnableFreeServers(autoEnable :: BOOLEAN)", "Sets whether servers that join the cluster are enabled; if so, those that are Free now are enabled too.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			return nil, of(c).enableFree(c.Context, a[0].IsTrue())
		}).ForAdmins(),
		exec.Declare("DBMS", "dbms.setDefaultAllocationNumbers(primaries :: INTEGER, secondaries :: INTEGER)", "Sets the topology of databases that are created without one.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			if a[0].Kind() != graph.KindInt || a[1].Kind() != graph.KindInt || a[0].AsInt() < 1 || a[0].AsInt() > primariesMax || a[1].AsInt() < 0 || a[1].AsInt() > secondariesMax {
				return nil, status.New(status.ArgumentError, "51N52", "A topology has 1 to %d primaries and 0 to %d secondaries.", primariesMax, secondariesMax)
			}
			return nil, of(c).setting(c.Context, catalog.Command{Allocation: &catalog.Allocation{Primaries: int(a[0].AsInt()), Secondaries: int(a[1].AsInt())}})
		}).ForAdmins(),
		exec.Declare("DBMS", "dbms.setDefaultDatabase(databaseName :: STRING) :: (result :: STRING)", "Sets the database of sessions that name none.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			d := of(c).view().Resolve(textOf(a[0]))
			if d == nil {
				return nil, status.New(status.DatabaseNotFound, "22N51", "New default database %s does not exist.", textOf(a[0]))
			}
			return [][]graph.Value{{s("Default database set to " + d.Name)}}, of(c).setting(c.Context, catalog.Command{SetDefault: d.Name})
		}).ForAdmins(),
	}
}

// setting writes what does not depend on the state.
func (c *commander) setting(ctx context.Context, cmd catalog.Command) error {
	_, err := c.carryOut(ctx, func(a *administration) (outcome, error) { return a.change(cmd) })
	return err
}

// plan carries out, or only shows, moves that think works out on the newest state.
func (c *commander) plan(ctx context.Context, dry bool, think func(s *catalog.State) ([]catalog.Placement, []catalog.Move, error)) ([][]graph.Value, error) {
	out, err := c.carryOut(ctx, func(a *administration) (outcome, error) {
		places, moves, err := think(a.state)
		if err != nil {
			return outcome{}, err
		}
		out := a.movesOf(moves)
		if dry || len(places) == 0 {
			return out, nil
		}
		if err := a.checkMoves(places...); err != nil {
			return outcome{}, err
		}
		_, err = a.change(catalog.Command{Place: places})
		return out, err
	})
	return out.rows, err
}

// moveAway moves copies of a database (of number databases, when it is "") away from servers.
func (c *commander) moveAway(ctx context.Context, servers []string, database string, number int, dry bool) ([][]graph.Value, error) {
	return c.plan(ctx, dry, func(s *catalog.State) ([]catalog.Placement, []catalog.Move, error) {
		var ids []string
		for _, who := range servers {
			srv, err := s.Server(who)
			if err != nil {
				return nil, nil, err
			}
			ids = append(ids, srv.ID)
		}
		only := ""
		if database != "" {
			d := s.Find(database)
			if d == nil {
				return nil, nil, catalog.ErrDatabaseNotFound
			}
			only = d.ID
		}
		places, moves, err := s.Deallocate(only, ids, c.n.Unavailable(s)...)
		if err != nil || only != "" {
			return places, moves, err
		}
		if len(places) > number {
			places = places[:number]
		}
		var wanted []string
		for _, p := range places {
			wanted = append(wanted, p.Database)
		}
		return onlyOf(places, moves, wanted...)
	})
}

func (c *commander) evenOut(ctx context.Context, database string, number int, dry bool) ([][]graph.Value, error) {
	return c.plan(ctx, dry, func(s *catalog.State) ([]catalog.Placement, []catalog.Move, error) {
		places, moves := s.Reallocate(c.n.Unavailable(s)...)
		if database != "" {
			d := s.Find(database)
			if d == nil {
				return nil, nil, catalog.ErrDatabaseNotFound
			}
			return onlyOf(places, moves, d.ID)
		}
		var wanted []string
		for _, p := range places[:min(number, len(places))] {
			wanted = append(wanted, p.Database)
		}
		return onlyOf(places, moves, wanted...)
	})
}

// onlyOf leaves the moves of some databases.
func onlyOf(places []catalog.Placement, moves []catalog.Move, databases ...string) ([]catalog.Placement, []catalog.Move, error) {
	places = slices.DeleteFunc(places, func(p catalog.Placement) bool { return !slices.Contains(databases, p.Database) })
	moves = slices.DeleteFunc(moves, func(m catalog.Move) bool { return !slices.Contains(databases, m.Database) })
	return places, moves, nil
}

// statusPatience is how long statusCheck waits unless it is told.
const statusPatience = time.Second

// statusCheck asks every primary of the databases (of all, when none is named)
// how far it is, twice: one that keeps up with the leader replicates.
func (n *Service) statusCheck(ctx context.Context, a []graph.Value) ([][]graph.Value, error) {
	patience := statusPatience
	if a[1].Kind() == graph.KindInt && a[1].AsInt() > 0 {
		patience = time.Duration(a[1].AsInt()) * time.Millisecond
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	state, _ := n.Catalog.State()
	wanted := names([]ast.Expr{&ast.Literal{Value: a[0]}}, nil)
	for _, w := range wanted {
		if state.Find(w) == nil && !strings.EqualFold(w, "system") {
			return nil, status.New(status.DatabaseNotFound, "22N51", "Database does not exist. Database name: '%s'.", w)
		}
	}
	st := n.Replicas.Statuses(ctx)
	var rows [][]graph.Value
	for _, d := range append(state.Sorted(), systemDatabase(state, st)) {
		if d.Offline || len(wanted) > 0 && !slices.ContainsFunc(wanted, func(w string) bool { return state.Find(w) == d || strings.EqualFold(w, d.Name) }) {
			continue
		}
		leader, term := "", uint64(0)
		var newest uint64
		for _, v := range d.Voters {
			if st[v][d.ID].Leader {
				leader, newest, term = v, st[v][d.ID].Applied, st[v][d.ID].Term
			}
		}
		for _, v := range d.Voters {
			cs, ok := st[v][d.ID]
			memberStatus, replicates, failure := "UNAVAILABLE", graph.Null, graph.Null
			switch {
			case !ok:
				failure = graph.String("The server does not answer, or has not opened its copy.")
			case leader == "":
				memberStatus, replicates, failure = "APPLYING", graph.False, graph.String("There is no leader.")
			case cs.Applied+replica.CatchUpMax >= newest:
				memberStatus, replicates = "REPLICATING", graph.True
			default:
				memberStatus, replicates, failure = "APPLYING", graph.False, graph.String(fmt.Sprintf("It lacks %d entries.", newest-cs.Applied))
			}
			name, address := graph.Null, graph.Null
			if srv := state.Servers[v]; srv != nil {
				name, address = graph.String(srv.Name), graph.String(srv.Bolt)
			}
			rows = append(rows, []graph.Value{graph.String(d.Name), graph.String(v), name, address, replicates, graph.String(memberStatus), textOrNull(leader), graph.Int(int64(term)), graph.Bool(v == n.ID), failure})
		}
	}
	return rows, nil
}
