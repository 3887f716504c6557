package admin

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"graticule/catalog"
	"graticule/node/internal/lifecycle"
	"graticule/node/internal/local"
	"graticule/node/internal/replica"
	"graticule/replication"
	"graticule/status"
)

// silencePatience is how long a command waits for a server that gossip calls available and that does not answer.
const silencePatience = 3 * time.Second

// handoverPatience is how long DROP SERVER waits for a successor to get a vote, an election, and the loss of the old vote.
const handoverPatience = 15 * time.Second

// statuses are the answers of all servers, by server and database.
type statuses = map[string]map[string]replica.Status

// checkMoves refuses placements that could not be carried out, or that would cost a database its quorum.
func (a *administration) checkMoves(places ...catalog.Placement) error {
	for _, p := range places {
		d := a.state.ByID(p.Database)
		if sameServers(d.Voters, p.Voters) && (d.Offline || sameServers(d.Readers, p.Readers)) {
			continue
		}
		if err := a.checkMovable(d); err != nil {
			return err
		}
	}
	return a.patiently(func(answers statuses) error {
		for _, p := range places {
			d := a.state.ByID(p.Database)
			up := slices.DeleteFunc(slices.Clone(p.Voters), func(id string) bool {
				return answers[id] == nil || d.Role(id) != "" && answers[id][local.SystemGroup].Unopened[d.ID] != ""
			})
			if !sameServers(d.Voters, p.Voters) && !lifecycle.Quorate(p.Voters, up) {
				return status.New(invalidServer, "51N49", "Database '%s' would lose its quorum: only %d of its %d primaries "+
					"would be available. Unavailable or quarantined: %s.", d.Name, len(up), len(p.Voters), a.others(p.Voters, up))
			}
		}
		return nil
	})
}

// checkMovable refuses to move replicas of a database whose group cannot commit the change.
func (a *administration) checkMovable(d *catalog.Database) error {
	if state, _ := a.n.Catalog.State(); state.ByID(d.ID).ID == "" {
		return status.New(invalidServer, "51N49",
			"The copies of database '%s' cannot be moved in the transaction that makes it. Commit it first.", d.Name)
	}
	// Stopped and excluded replicas are closed, and will run to hand over.
	closed := d.Offline || slices.ContainsFunc(d.Voters, func(id string) bool { return a.state.Excludes(d, id) })
	if closed && a.electable(d) {
		return nil
	}
	if d.Offline {
		return status.New(invalidServer, "51N49", "The primaries of database '%s' cannot be changed while it is stopped: "+
			"no majority of the present ones answers that has its data. Start it first.", d.Name)
	}
	for until := time.Now().Add(local.ElectionPatience); a.n.Replicas.MembersOf(a.ctx, d) == nil; {
		if time.Now().After(until) {
			return status.New(invalidServer, "51N49",
				"The copies of database '%s' cannot be moved: it has no leader now, for too many of its primaries are away.", d.Name)
		}
		if !local.Sleep(a.ctx, local.DutyInterval) {
			return context.Cause(a.ctx)
		}
	}
	return nil
}

// electable reports whether the group of a database would elect a leader if its closed replicas ran.
func (a *administration) electable(d *catalog.Database) bool {
	if a.state.Level() < replication.Level3 {
		silent := a.n.Replicas.Silent(a.ctx, a.state)
		return lifecycle.Quorate(d.Voters, slices.DeleteFunc(slices.Clone(d.Voters), func(id string) bool {
			return slices.Contains(silent, id)
		}))
	}
	_, quorate := a.n.Replicas.Holdings(a.ctx, d.ID).Group()
	return quorate
}

// checkSystemQuorum returns once the system database does without a server, whose process may be stopped as soon as it is
// dropped. If that takes a change of voters, it waits for the leader to make it.
func (a *administration) checkSystemQuorum(srv *catalog.Server) error {
	applied := a.n.Catalog.Applied().Index
	for until := time.Now().Add(handoverPatience); ; {
		var pending bool
		err := a.patiently(func(answers statuses) (err error) {
			// A voter whose disk hangs still answers, but acknowledges nothing.
			current := maps.Clone(answers)
			maps.DeleteFunc(current, func(_ string, s map[string]replica.Status) bool {
				return s[local.SystemGroup].Applied < applied
			})
			pending, err = a.systemNeeds(srv, current)
			pending = pending || err != nil && len(current) < len(answers)
			return err
		})
		if !pending || time.Now().After(until) || !local.Sleep(a.ctx, local.DutyInterval) {
			return err
		}
	}
}

// systemNeeds returns why the system database needs a server, and whether that is about to end.
func (a *administration) systemNeeds(srv *catalog.Server, answers statuses) (pending bool, _ error) {
	voters := replica.LeaderStatus(answers, local.SystemGroup).Voters
	if len(voters) == 0 {
		return true, status.New(status.LeaderSwitch, "51N34", "The system database has no leader now, and nothing was changed. "+
			"Run the command again.")
	}
	rest := slices.DeleteFunc(slices.Clone(voters), func(id string) bool { return id == srv.ID || a.state.Servers[id] == nil })
	up := slices.DeleteFunc(slices.Clone(rest), func(id string) bool { return answers[id] == nil })
	switch {
	case !slices.Contains(voters, srv.ID), lifecycle.Quorate(voters, up):
		return false, nil
	case lifecycle.Quorate(rest, up) && (srv.State == "Free" || a.state.Level() < replication.Level4):
		return false, nil // its vote is taken only after the drop
	case lifecycle.Quorate(rest, up):
		return true, status.New(status.LeaderSwitch, "51N34", "Server '%s' still hands over its vote on the system database, "+
			"and nothing was changed. Run the command again.", srv.Name)
	case len(rest) == 0:
		return a.state.HasSystemCandidate(), status.New(invalidServer, "51N44", "Unable to drop server '%s': it is the only "+
			"primary of the system database. Enable a server that may host primaries, and wait until it has become one.", srv.Name)
	}
	return false, status.New(invalidServer, "51N44", "Unable to drop server '%s': the system database would lose its quorum. "+
		"Start or drop these servers first: %s.", srv.Name, a.others(rest, up))
}

// patiently repeats a check of the servers' statuses for a moment before it accepts a refusal: a busy server answers
// late.
func (a *administration) patiently(check func(statuses) error) error {
	for until := time.Now().Add(silencePatience); ; {
		answers := a.n.Replicas.Statuses(a.ctx)
		err := check(answers)
		allAnswered := len(answers)+len(a.n.Unavailable(a.state)) >= len(a.state.Servers)
		elected := replica.LeaderStatus(answers, local.SystemGroup).Leader
		if err == nil || allAnswered && elected || time.Now().After(until) || !local.Sleep(a.ctx, local.DutyInterval) {
			return err
		}
	}
}

// others names the servers among all that are not among some.
func (a *administration) others(all, some []string) string {
	var names []string
	for _, id := range all {
		if !slices.Contains(some, id) {
			names = append(names, "'"+a.state.ServerName(id)+"'")
		}
	}
	return strings.Join(names, ", ")
}

func sameServers(a, b []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}
