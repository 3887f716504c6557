package admin

import (
	"cmp"
	"slices"
	"time"

	"graticule/catalog"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/node/internal/replica"
	"graticule/routing"
	"graticule/status"
)

// PlacementProcedures report what happened to the replicas, what they would survive, and what other placements
// would cost.
func (n *Service) PlacementProcedures() []*exec.Procedure {
	return []*exec.Procedure{
		exec.Declare("DBMS", "dbms.cluster.events() :: "+
			"(time :: ZONED DATETIME, kind :: STRING, database :: STRING, server :: STRING, message :: STRING)",
			"Lists the recent elections, server failures and replica moves, the oldest first.", n.events).ForAdmins(),
		exec.Declare("DBMS", "dbms.cluster.survivability() :: "+
			"(database :: STRING, goal :: STRING, survives :: STRING, satisfied :: BOOLEAN, reason :: STRING)",
			"Gives the largest failure that each database would stay writable through now.", n.survivability).OnSystem(),
		exec.Declare("DBMS", "dbms.cluster.planTopology(primaries :: LIST<STRING>, secondaries = [] :: LIST<STRING>) :: "+
			"(leaderRegion :: STRING, clientRegion :: STRING, commitMillis :: FLOAT, readMillis :: FLOAT, "+
			"strictReadMillis :: FLOAT)",
			"Predicts latency from measured round trips, given the region of each replica.", n.planTopology).ForAdmins(),
	}
}

func (n *Service) events(c *exec.ProcedureContext, _ []graph.Value) (rows [][]graph.Value, _ error) {
	state, _ := n.Catalog.State()
	byTime := func(a, b catalog.Event) int { return cmp.Compare(a.Time, b.Time) }
	for _, e := range slices.SortedStableFunc(slices.Values(state.Events), byTime) {
		if c.Server.(Caller).Grants().MayMonitor(e.Database) == nil {
			rows = append(rows, []graph.Value{
				instant(e.Time), graph.String(e.Kind), textOrNull(e.Database), textOrNull(e.Server), graph.String(e.Message),
			})
		}
	}
	return rows, nil
}

func (n *Service) survivability(c *exec.ProcedureContext, _ []graph.Value) (rows [][]graph.Value, _ error) {
	state, _ := n.Catalog.State()
	statuses := n.Replicas.Statuses(c.Context)
	for _, d := range append(state.Sorted(), systemDatabase(state, statuses)) {
		if c.Server.(Caller).Grants().MayMonitor(d.Name) != nil {
			continue
		}
		voters := replica.LeaderStatus(statuses, d.ID).Voters // during a move they are not yet those of the catalog
		if len(voters) == 0 {
			voters = d.Voters
		}
		down := slices.DeleteFunc(slices.Clone(voters), func(id string) bool {
			s, open := statuses[id][d.ID]
			return open && !s.Copying.Active
		})
		survives, reason := state.Survives(voters, down)
		if d.Offline {
			reason = "the database is stopped"
		}
		violation := state.ResidencyViolation(d)
		if violation != "" {
			reason = violation + "; " + reason
		}
		rows = append(rows, []graph.Value{
			graph.String(d.Name), textOrNull(string(d.Policy.Survive)), graph.String(cmp.Or(string(survives), "nothing")),
			graph.Bool(survives.Size() >= d.Policy.Survive.Size() && violation == ""), graph.String(reason),
		})
	}
	return rows, nil
}

func (n *Service) planTopology(c *exec.ProcedureContext, args []graph.Value) (rows [][]graph.Value, err error) {
	state, _ := n.Catalog.State()
	var plan routing.Plan
	if plan.Primaries, err = regionList(state, "primaries", args[0]); err != nil {
		return nil, err
	}
	if !args[1].IsNull() {
		if plan.Secondaries, err = regionList(state, "secondaries", args[1]); err != nil {
			return nil, err
		}
	}
	if len(plan.Primaries) < 1 || len(plan.Primaries) > primariesMax {
		return nil, invalidArgument("A topology has 1 to %d primaries, not %d.", primariesMax, len(plan.Primaries))
	}
	trips := n.Replicas.RegionRTTs(c.Context)
	plan.RTT = func(a, b string) time.Duration {
		rtt, measured := trips[[2]string{a, b}]
		if !measured {
			err = status.New(status.ProcedureCallFailed, "50N42",
				"No round trip between regions '%s' and '%s' is measured: both need an available server.", a, b)
		}
		return rtt
	}
	millis := func(d time.Duration) graph.Value { return graph.Float(float64(d.Microseconds()/100) / 10) }
	for _, plan.Leader = range slices.Compact(slices.Sorted(slices.Values(plan.Primaries))) {
		for _, client := range regions(state) {
			if _, up := trips[[2]string{client, client}]; up {
				l := plan.Predict(client)
				rows = append(rows, []graph.Value{
					graph.String(plan.Leader), graph.String(client), millis(l.Commit), millis(l.Read), millis(l.StrictRead),
				})
			}
		}
	}
	return rows, err
}
