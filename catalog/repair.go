package catalog

import (
	"cmp"
	"fmt"
	"slices"
)

const (
	primary   = "primary"
	secondary = "secondary"

	// analyticsTag marks servers set aside for heavy reads; they are the last to get a primary.
	analyticsTag = "analytics"

	// Store copies compete with commits for disks and links, so only this many are started at a time.
	copiesPerServer  = 2
	copiesPerCluster = 4
)

// Liveness is what the failure detector makes of a server.
type Liveness int

// A replica is taken only from a Lost server and given only to a Stable one. The two states between them are the
// hysteresis that keeps a flapping server from causing moves.
const (
	Stable   Liveness = iota // up, and has been for long enough
	Returned                 // up again, but not yet for long
	Down                     // unreachable for less than the grace period
	Lost                     // unreachable for the whole grace period
)

// GroupStatus is what the replicas of one database report.
type GroupStatus struct {
	Voters  []string // as its leader has them; none when no leader answers
	Loading []string // servers whose replica is placed but does not serve yet
	// Unfit says, by server, why it should get no replica of this database, as the rest of a sentence about it.
	Unfit map[string]string
	// Stalled are the unfit servers whose new replica is given up.
	Stalled []string
}

// Observation is the part of the cluster's condition that the catalog does not hold.
type Observation struct {
	Servers map[string]Liveness    // by id; Stable when absent
	Groups  map[string]GroupStatus // by database id
	Unfit   map[string]string      // like GroupStatus.Unfit, for all databases
}

// Settled is the observation of groups that have adopted their placement.
func (s *State) Settled(servers map[string]Liveness) Observation {
	seen := Observation{Servers: servers, Groups: map[string]GroupStatus{}}
	for _, d := range s.Databases {
		seen.Groups[d.ID] = GroupStatus{Voters: d.Voters}
	}
	return seen
}

// Displacement marks a replica that a repair had to put outside the zone of the one it replaced. Only such replicas
// are moved back, so self-healing never undoes what an operator has placed.
type Displacement struct {
	Server string `json:"server"`
	Region string `json:"region"` // where it belongs
	Zone   string `json:"zone,omitempty"`
	// Retiring is set on a secondary whose successor is placed; it goes once that one serves.
	Retiring bool `json:"retiring,omitempty"`
}

// Repair is the next step for one database.
type Repair struct {
	Move
	Reason string
	// Next is the database after the move; nil when it needs one and none is possible, which Reason explains.
	Next *Database
}

// Repairs plans at most one move per database: replacing what is lost, enforcing the policy, and taking displaced
// replicas back, in that order. It is pure and deterministic; repeating it on its own results converges.
func (s *State) Repairs(seen Observation) []Repair {
	p := planner{s: s, seen: seen, load: s.load(), loading: map[string]int{}, suspect: map[string]bool{}}
	for _, group := range seen.Groups {
		for id := range group.Unfit {
			p.suspect[id] = true
		}
		for _, id := range group.Loading {
			if seen.Servers[id] < Down {
				p.loading[id]++
				p.copies++
			}
		}
	}
	// A missing vote is more urgent than anything else, so those databases get the copy slots first.
	databases := s.Sorted()
	slices.SortStableFunc(databases, func(a, b *Database) int {
		return btoi(slices.ContainsFunc(b.Voters, p.lost)) - btoi(slices.ContainsFunc(a.Voters, p.lost))
	})
	var out []Repair
	for _, d := range databases {
		if d.Offline {
			continue
		}
		if r := p.step(d); r != nil && p.reserve(r.To) {
			out = append(out, *r)
		}
	}
	return out
}

type planner struct {
	s       *State
	seen    Observation
	load    map[string]int  // replicas by server
	loading map[string]int  // store copies under way, by receiving server
	copies  int             // their sum
	suspect map[string]bool // servers that are unfit for some database
}

// reserve takes a copy slot on the server that receives a replica, if any does.
func (p *planner) reserve(server string) bool {
	if server == "" {
		return true
	}
	if p.copies >= copiesPerCluster || p.loading[server] >= copiesPerServer {
		return false
	}
	p.copies++
	p.loading[server]++
	p.load[server]++
	return true
}

// inMaintenance reports whether an operator has cordoned the server: its replicas stay, however long it is down.
func (p *planner) inMaintenance(id string) bool {
	return p.s.Servers[id] != nil && p.s.Servers[id].State == "Cordoned"
}

func (p *planner) lost(id string) bool { return p.seen.Servers[id] == Lost && !p.inMaintenance(id) }
func (p *planner) down(id string) bool { return p.seen.Servers[id] >= Down }

func (p *planner) quorate(voters []string) bool {
	return len(slices.DeleteFunc(slices.Clone(voters), p.down)) > len(voters)/2
}

func (p *planner) step(d *Database) *Repair {
	group := p.seen.Groups[d.ID]
	if !p.quorate(group.Voters) {
		if slices.ContainsFunc(d.Voters, p.lost) && !p.quorate(d.Voters) {
			return blocked(d, "no quorum: bring a majority of its primaries back, or recreate the database")
		}
		return p.evacuate(d)
	}
	// One voter at a time: while the group is still adopting the placement, only a newcomer that was lost or has
	// stalled is replaced, for the change would never finish otherwise.
	joining := without(d.Voters, group.Voters...)
	changing := len(joining) > 0 || len(group.Voters) != len(d.Voters)
	replaceable := d.Holders()
	if changing {
		replaceable = slices.Concat(joining, d.Readers)
	}
	var stuck *Repair
	for _, id := range replaceable {
		reason := p.mustLeave(d, id)
		if reason == "" {
			continue
		}
		if d.Role(id) == secondary && len(d.Readers) > d.Secondaries {
			return p.move(d, secondary, id, nil, reason)
		}
		if to := p.target(d, d.Role(id), id, nil); to != nil {
			return p.move(d, d.Role(id), id, to, reason)
		}
		if stuck == nil {
			stuck = p.noTarget(d, id, reason)
		}
	}
	if changing {
		return stuck
	}
	// Moves that are not repairs wait until all primaries are up and no replica is loading.
	calm := !slices.ContainsFunc(d.Voters, p.down) && len(slices.DeleteFunc(slices.Clone(group.Loading), p.down)) == 0
	steps := []func(*Database) *Repair{p.refill}
	if calm {
		steps = []func(*Database) *Repair{p.grow, p.retire, p.meetGoal, p.moveHome, p.refill, p.vacate}
	}
	for _, step := range steps {
		if r := step(d); r != nil {
			return r
		}
	}
	return stuck
}

func blocked(d *Database, reason string) *Repair {
	return &Repair{Move: Move{Database: d.ID}, Reason: reason}
}

// evacuate names a successor for a primary in an excluded region, when its group has no leader. That primary stays
// closed until it has one, so its vote may be the missing one.
func (p *planner) evacuate(d *Database) *Repair {
	i := slices.IndexFunc(d.Voters, func(id string) bool { return p.s.Excludes(d, id) && !p.down(id) })
	if i < 0 || !p.quorate(d.Voters) {
		return nil
	}
	id := d.Voters[i]
	if to := p.target(d, primary, id, nil); to != nil {
		return p.move(d, primary, id, to, p.mustLeave(d, id))
	}
	return p.noTarget(d, id, p.mustLeave(d, id))
}

// noTarget reports a replica that cannot be replaced, and the servers that would take it if they were fit.
func (p *planner) noTarget(d *Database, id, reason string) *Repair {
	reason = fmt.Sprintf("%s, and no server can take its %s", reason, d.Role(id))
	for _, srv := range p.s.Roster() {
		if why := p.unfit(d, srv.ID); why != "" && srv.ID != id && p.eligible(d, d.Role(id), srv) {
			reason += fmt.Sprintf("; %s %s", srv.Name, why)
		}
	}
	return blocked(d, reason)
}

func (p *planner) unfit(d *Database, id string) string {
	return cmp.Or(p.seen.Unfit[id], p.seen.Groups[d.ID].Unfit[id])
}

// eligible reports whether the catalog and the failure detector let a server get a replica in a role.
func (p *planner) eligible(d *Database, role string, srv *Server) bool {
	forbidden := "SECONDARY"
	if role == secondary {
		forbidden = "PRIMARY"
	}
	a := allocation{s: p.s, d: d}
	promotes := role == primary && d.Role(srv.ID) == secondary
	return a.takes(srv, forbidden) && p.seen.Servers[srv.ID] == Stable && (d.Role(srv.ID) == "" || promotes)
}

// mustLeave says why a replica cannot stay on its server; "" when it can.
func (p *planner) mustLeave(d *Database, id string) string {
	switch srv := p.s.Servers[id]; {
	case srv == nil:
		return ""
	case p.lost(id):
		return srv.Name + " is lost"
	case !d.Policy.Allows(srv.Region):
		return fmt.Sprintf("region '%s' of %s is not allowed", srv.Region, srv.Name)
	case slices.Contains(p.seen.Groups[d.ID].Stalled, id) && !p.inMaintenance(id):
		return srv.Name + " " + p.unfit(d, id)
	}
	return ""
}

// grow adds a primary whose server was not there yet when the database was placed.
func (p *planner) grow(d *Database) *Repair {
	if len(d.Voters) >= d.Primaries {
		return nil
	}
	to := p.target(d, primary, "", nil)
	if to == nil {
		return nil
	}
	return p.move(d, primary, "", to, fmt.Sprintf("%d of %d primaries are placed", len(d.Voters), d.Primaries))
}

// refill adds a secondary in place of one that was promoted, or whose server was late.
func (p *planner) refill(d *Database) *Repair {
	if len(d.Readers) >= d.Secondaries {
		return nil
	}
	to := p.target(d, secondary, "", nil)
	if to == nil {
		return nil
	}
	return p.move(d, secondary, "", to, fmt.Sprintf("%d of %d secondaries are placed", len(d.Readers), d.Secondaries))
}

// vacate moves a primary off the only kind of server that could take a missing secondary. Promotions lead there.
func (p *planner) vacate(d *Database) *Repair {
	returning := slices.ContainsFunc(p.s.Roster(), func(srv *Server) bool { return p.seen.Servers[srv.ID] == Returned })
	if len(d.Readers) >= d.Secondaries || returning {
		return nil
	}
	eligible := allocation{s: p.s, d: d}
	for _, id := range d.Voters {
		at := p.s.Servers[id]
		if at == nil || !eligible.takes(at, "PRIMARY") || !p.s.admitsSecondary(d.Policy, at, d.Readers) {
			continue
		}
		to := p.target(d, primary, id, func(srv *Server) bool {
			// The spread over regions is worth more than a secondary.
			return d.Role(srv.ID) == "" && srv.Region == at.Region && p.s.admitsMove(d, id, srv)
		})
		if to != nil {
			r := p.move(d, primary, id, to, at.Name+" is needed for a secondary")
			r.Next.Readers = append(r.Next.Readers, id)
			return r
		}
	}
	return nil
}

// retire removes a displaced secondary once its successor serves.
func (p *planner) retire(d *Database) *Repair {
	for _, away := range d.Displaced {
		if away.Retiring && !p.inMaintenance(away.Server) && !slices.ContainsFunc(d.Readers, p.down) {
			return p.move(d, secondary, away.Server, nil, "its successor is online")
		}
	}
	return nil
}

// meetGoal moves a primary out of a domain that holds too many for the survival goal. Displaced ones go first.
func (p *planner) meetGoal(d *Database) *Repair {
	voters := slices.Clone(d.Voters)
	slices.SortStableFunc(voters, func(a, b string) int { return d.displacement(b) - d.displacement(a) })
	for _, id := range voters {
		fits := func(srv *Server) bool { return p.s.admitsMove(d, id, srv) }
		if srv := p.s.Servers[id]; srv == nil || fits(srv) || p.inMaintenance(id) {
			continue
		}
		if to := p.target(d, primary, id, fits); to != nil {
			return p.move(d, primary, id, to, fmt.Sprintf("the goal is to survive the loss of a %s", d.Policy.Survive))
		}
	}
	return nil
}

// moveHome moves a displaced replica back to its region, or to its zone where that spreads the replicas further.
func (p *planner) moveHome(d *Database) *Repair {
	for i, away := range d.Displaced {
		role, at := d.Role(away.Server), p.s.Servers[away.Server]
		if role == "" || at == nil || p.inMaintenance(at.ID) || role == secondary && len(d.Readers) > d.Secondaries {
			continue
		}
		others := without(d.inRole(role), at.ID)
		to := p.target(d, role, at.ID, func(srv *Server) bool {
			spreads := p.s.sharing(ZoneDomain, srv, others) < p.s.sharing(ZoneDomain, at, others)
			better := at.Region != away.Region || spreads && d.Role(srv.ID) == ""
			return srv.Region == away.Region && better && p.s.admitsMove(d, at.ID, srv)
		})
		if to == nil {
			continue
		}
		reason := fmt.Sprintf("region '%s' can hold it again", away.Region)
		if role == primary { // its group adds the new voter before it removes the old one
			return p.move(d, role, at.ID, to, reason)
		}
		r := p.move(d, role, "", to, reason)
		if len(r.Next.Readers) > d.Secondaries {
			r.Next.Displaced[i].Retiring = true
		} else { // it stays, in place of one that was missing
			r.Next.Displaced = slices.Delete(r.Next.Displaced, i, i+1)
		}
		return r
	}
	return nil
}

// target chooses the server that takes over the replica on from ("" for an additional one), among those that accept
// lets through; nil when there is none. A lost primary may be replaced against the survival goal, since a full
// group in two regions is safer than an incomplete one; it is never replaced against the allowed regions.
func (p *planner) target(d *Database, role, from string, accept func(*Server) bool) *Server {
	others, home := without(d.inRole(role), from), p.home(d, from)
	others = slices.DeleteFunc(others, func(id string) bool { return role == primary && p.lost(id) })
	analytics := role == secondary && from != "" && slices.Contains(p.s.Servers[from].Tags, analyticsTag)
	var candidates []*Server
	for _, srv := range p.s.Roster() {
		switch {
		case !p.eligible(d, role, srv), p.unfit(d, srv.ID) != "", accept != nil && !accept(srv):
			continue
		case role == secondary && !p.s.admitsSecondary(d.Policy, srv, others):
			continue
		}
		candidates = append(candidates, srv)
	}
	return first(candidates, func(srv *Server) []int {
		return []int{
			btoi(role == primary && !p.s.admitsPrimary(d.Policy, srv, others, len(d.Voters))),
			btoi(p.suspect[srv.ID]),
			btoi(slices.Contains(srv.Tags, analyticsTag) != analytics),
			btoi(from != "" && srv.Region != home.Region),
			p.s.sharing(RegionDomain, srv, others),
			p.s.sharing(ZoneDomain, srv, others),
			btoi(d.Role(srv.ID) != secondary), // a secondary has the data already
			btoi(p.loading[srv.ID] >= copiesPerServer),
			p.load[srv.ID],
		}
	})
}

// home gives the place where the replica on a server belongs.
func (p *planner) home(d *Database, id string) Displacement {
	if i := d.displacement(id); i >= 0 {
		return d.Displaced[i]
	}
	if srv := p.s.Servers[id]; srv != nil {
		return Displacement{Region: srv.Region, Zone: srv.Zone}
	}
	return Displacement{}
}

// move builds the repair that takes a replica off from and puts one on to; either may be absent.
func (p *planner) move(d *Database, role, from string, to *Server, reason string) *Repair {
	next := *d
	r := &Repair{Move: Move{Database: d.ID, From: from, Mode: role}, Reason: reason, Next: &next}
	if to != nil {
		r.To = to.ID
	}
	next.Founders = nil // a server that comes back must not bootstrap the group again
	next.Voters, next.Readers = without(d.Voters, from), without(d.Readers, from, r.To)
	next.Displaced = slices.DeleteFunc(slices.Clone(d.Displaced), func(x Displacement) bool {
		return x.Server == from || x.Server == r.To
	})
	switch {
	case to == nil:
	case role == secondary:
		next.Readers = append(next.Readers, to.ID)
	default:
		next.Voters = append(next.Voters, to.ID)
		if d.Role(to.ID) == secondary {
			r.Reason += "; the secondary there is promoted"
		}
	}
	if len(next.Readers) <= d.Secondaries { // the successor is gone, so nothing retires
		for i := range next.Displaced {
			next.Displaced[i].Retiring = false
		}
	}
	home := p.home(d, from)
	forced := p.lost(from) || d.displacement(from) >= 0
	if to != nil && forced && (to.Region != home.Region || to.Zone != home.Zone) {
		next.Displaced = append(next.Displaced, Displacement{Server: to.ID, Region: home.Region, Zone: home.Zone})
	}
	return r
}

// displacement gives the index in Displaced of the replica on a server, or -1.
func (d *Database) displacement(server string) int {
	return slices.IndexFunc(d.Displaced, func(x Displacement) bool { return x.Server == server })
}

// staying counts the secondaries without one that is retiring.
func (d *Database) staying() int {
	return len(d.Readers) - btoi(slices.ContainsFunc(d.Displaced, func(x Displacement) bool { return x.Retiring }))
}

func (d *Database) inRole(role string) []string {
	if role == primary {
		return d.Voters
	}
	return d.Readers
}

func btoi(b bool) int {
	if b {
		return 1
	}
	return 0
}
