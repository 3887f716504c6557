package catalog

import (
	"fmt"
	"slices"
)

// SystemGroup is the Raft group of the system database as its leader sees it. Its members are not in the catalog.
type SystemGroup struct {
	Leader   string
	Voters   []string
	Learners []string
	// Bootstrap is how many voters the cluster started with; the group never shrinks below that.
	Bootstrap int
	// Healing allows votes to be taken away; without it the group only grows.
	Healing bool
}

// systemVotersMax bounds the voters of the system database: more make its commands slower, and hardly safer.
const systemVotersMax = 7

// systemVoters gives how many of the eligible servers should vote on the system database: all, for a
// cluster of five that loses two must still take commands, but an odd number.
func (s *State) systemVoters(bootstrap int, eligible func(*Server) bool) int {
	n := 0
	for _, srv := range s.Servers {
		n += btoi(eligible(srv))
	}
	n = min(n, systemVotersMax)
	return max(n-1+n%2, bootstrap)
}

func (srv *Server) mayVote() bool {
	return srv.State == "Enabled" && srv.Mode != "SECONDARY" && !srv.SystemSecondary
}

// HasSystemCandidate reports whether any server could be given a vote on the system database.
func (s *State) HasSystemCandidate() bool { return slices.ContainsFunc(s.Roster(), (*Server).mayVote) }

// SystemRepair plans the next change of the system database's voters; nil when there is none. A replacement takes
// two calls: the first adds a voter, which brings the group over its limit, and the second removes one.
func (s *State) SystemRepair(g SystemGroup, servers map[string]Liveness) *Repair {
	p := planner{s: s, seen: Observation{Servers: servers}}
	if !p.quorate(g.Voters) {
		return nil
	}
	standing := slices.DeleteFunc(slices.Clone(g.Voters), p.lost)
	// The group grows to size and shrinks to limit. They differ by the voters that could not be chosen today
	// (cordoned, deallocated) and keep their vote until they are dropped.
	eligible := func(srv *Server) bool { return srv.mayVote() && !p.lost(srv.ID) }
	size := s.systemVoters(g.Bootstrap, eligible)
	limit := s.systemVoters(max(g.Bootstrap, 3), func(srv *Server) bool {
		return eligible(srv) || slices.Contains(standing, srv.ID)
	})
	crowding := func(srv *Server, among []string) []int {
		return []int{s.sharing(RegionDomain, srv, among), s.sharing(ZoneDomain, srv, among)}
	}
	var candidates, removable []*Server
	for _, srv := range s.Roster() {
		switch {
		case slices.Contains(g.Voters, srv.ID):
			if srv.ID != g.Leader && !p.inMaintenance(srv.ID) {
				removable = append(removable, srv)
			}
		case srv.mayVote() && servers[srv.ID] == Stable:
			candidates = append(candidates, srv)
		}
	}
	best := first(candidates, func(srv *Server) []int {
		return append(crowding(srv, standing), btoi(!slices.Contains(g.Learners, srv.ID)))
	})
	worst := first(removable, func(srv *Server) []int {
		crowd := crowding(srv, standing)
		return []int{btoi(!p.lost(srv.ID)), -crowd[0], -crowd[1]}
	})
	change := func(from, to, reason string) *Repair {
		return &Repair{Move: Move{Database: "system", From: from, To: to, Mode: primary}, Reason: reason}
	}
	calm := !slices.ContainsFunc(g.Voters, p.down)
	leaving := slices.IndexFunc(g.Voters, func(id string) bool { return s.Servers[id] != nil && s.Servers[id].State == "Deallocated" })
	switch {
	case best != nil && len(g.Voters) < size:
		return change("", best.ID, fmt.Sprintf("the cluster is large enough for %d voters", size))
	case best != nil && !slices.ContainsFunc(g.Voters, s.stays):
		return change("", best.ID, "all voters are being removed")
	case leaving >= 0 && len(g.Voters)%2 == 0 && p.quorate(without(g.Voters, g.Voters[leaving])):
		// An even group survives no more than the next smaller one, and may need the process that is about to be stopped.
		return change(g.Voters[leaving], "", s.ServerName(g.Voters[leaving])+" is deallocated")
	case !g.Healing || worst == nil:
		return nil
	case len(g.Voters) > limit && p.lost(worst.ID) && (best == nil || len(standing) >= size || len(g.Voters)%2 == 0):
		return change(worst.ID, "", worst.Name+" is lost")
	case len(g.Voters) > limit && calm:
		return change(worst.ID, "", fmt.Sprintf("%d voters are enough", limit))
	case best == nil:
		return nil
	case p.lost(worst.ID):
		return change("", best.ID, worst.Name+" is lost")
	case calm && len(g.Voters) == limit:
		// Only a swap that lets the group survive more is worth the slower commits it may bring.
		rest := without(g.Voters, worst.ID)
		for _, domain := range []FailureDomain{RegionDomain, ZoneDomain} {
			most := tolerated(len(g.Voters))
			if s.sharing(domain, worst, g.Voters) > most && s.sharing(domain, best, rest) < most &&
				slices.Compare(crowding(best, rest), crowding(worst, rest)) < 0 {
				return change("", best.ID, fmt.Sprintf("too many voters share the %s of %s", domain, worst.Name))
			}
		}
	}
	return nil
}

// stays reports whether a server is not on its way out of the cluster. One that has not registered yet stays.
func (s *State) stays(id string) bool {
	srv := s.Servers[id]
	return srv == nil || srv.State != "Deallocating" && srv.State != "Deallocated"
}

// first gives the server of the lowest rank, the earliest of equals; nil when there is none.
func first(servers []*Server, rank func(*Server) []int) *Server {
	if len(servers) == 0 {
		return nil
	}
	return slices.MinFunc(servers, func(a, b *Server) int { return slices.Compare(rank(a), rank(b)) })
}
