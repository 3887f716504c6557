package catalog

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// FailureDomain is a set of servers that can fail together.
type FailureDomain string

// The failure domains, from smallest to largest.
const (
	NoDomain     FailureDomain = ""
	ServerDomain FailureDomain = "server"
	ZoneDomain   FailureDomain = "zone"
	RegionDomain FailureDomain = "region"
)

var domains = []FailureDomain{NoDomain, ServerDomain, ZoneDomain, RegionDomain}

// Size orders the domains: 0 for none, 3 for a region, -1 for a name that is no domain.
func (f FailureDomain) Size() int { return slices.Index(domains, f) }

// of names the domain of this kind that contains a server. Zone names are local to their region.
func (f FailureDomain) of(srv *Server) string {
	switch f {
	case RegionDomain:
		return srv.Region
	case ZoneDomain:
		return srv.Region + "/" + srv.Zone
	default:
		return srv.ID
	}
}

// Policy constrains where the replicas of a database are placed. The zero value allows everything.
type Policy struct {
	// Survive is the failure that a quorum of the primaries must outlive.
	Survive FailureDomain `json:"survive,omitempty"`
	// AllowedRegions are the only regions that may store a replica. Not even a repair goes beyond them.
	AllowedRegions []string `json:"allowedRegions,omitempty"`
	// SecondariesPerRegion, when set, accounts for all secondaries of the database.
	SecondariesPerRegion map[string]int `json:"secondariesPerRegion,omitempty"`
}

// IsZero reports whether the policy constrains nothing.
func (p Policy) IsZero() bool {
	return p.Survive == NoDomain && len(p.AllowedRegions) == 0 && len(p.SecondariesPerRegion) == 0
}

// Allows reports whether a region may store a replica.
func (p Policy) Allows(region string) bool {
	return len(p.AllowedRegions) == 0 || slices.Contains(p.AllowedRegions, region)
}

// Excludes reports whether a server is in a region that a database does not allow.
func (s *State) Excludes(d *Database, server string) bool {
	srv := s.Servers[server]
	return srv != nil && !d.Policy.Allows(srv.Region)
}

// ResidencyViolation names the replicas of a database that are placed outside its allowed regions, as they are after
// a server has changed its region; "" when there are none.
func (s *State) ResidencyViolation(d *Database) string {
	var all []string
	for _, id := range d.Holders() {
		if srv := s.Servers[id]; s.Excludes(d, id) {
			all = append(all, fmt.Sprintf("region '%s' of %s is not allowed", srv.Region, srv.Name))
		}
	}
	return strings.Join(all, ", ")
}

// PolicyError says what the cluster lacks to satisfy the policy of a database.
type PolicyError struct{ Missing string }

func (e *PolicyError) Error() string { return e.Missing }

// tolerated is how many of n voters can fail without costing the quorum.
func tolerated(n int) int { return (n - 1) / 2 }

// sharing counts the servers among ids that are in the same domain as srv.
func (s *State) sharing(domain FailureDomain, srv *Server, ids []string) int {
	n := 0
	for _, id := range ids {
		if other := s.Servers[id]; other != nil && domain.of(other) == domain.of(srv) {
			n++
		}
	}
	return n
}

// admitsPrimary reports whether srv can join the chosen primaries, n in the end, within the survival goal.
func (s *State) admitsPrimary(p Policy, srv *Server, chosen []string, n int) bool {
	return p.Survive == NoDomain || s.sharing(p.Survive, srv, chosen) < tolerated(n)
}

// admitsSecondary reports whether the region of srv should have a secondary besides the chosen ones.
func (s *State) admitsSecondary(p Policy, srv *Server, chosen []string) bool {
	return len(p.SecondariesPerRegion) == 0 || s.sharing(RegionDomain, srv, chosen) < p.SecondariesPerRegion[srv.Region]
}

// admitsMove reports whether the policy of d lets a replica move between two servers.
func (s *State) admitsMove(d *Database, from string, to *Server) bool {
	if d.Role(from) == primary {
		return s.admitsPrimary(d.Policy, to, without(d.Voters, from), len(d.Voters))
	}
	return s.admitsSecondary(d.Policy, to, without(d.Readers, from))
}

// admits reports whether the policy lets srv join the servers chosen so far for a role.
func (a *allocation) admits(role string, srv *Server, chosen []string, n int) bool {
	p := a.d.Policy
	if role == "secondaries" {
		return a.s.admitsSecondary(p, srv, chosen)
	}
	// Primaries are chosen first, and must leave each region the servers for its secondaries.
	if wanted := p.SecondariesPerRegion[srv.Region]; wanted > 0 && srv.Mode != "PRIMARY" {
		left := 0
		for _, other := range a.s.Servers {
			keeps := a.d.Role(other.ID) == secondary && a.stays(other, "PRIMARY")
			if other.Region == srv.Region && (keeps || a.takes(other, "PRIMARY")) {
				left++
			}
		}
		if left == wanted {
			return false
		}
	}
	return a.s.admitsPrimary(p, srv, chosen, n)
}

// shortage explains why only the chosen servers, and not n, were found for a role.
func (a *allocation) shortage(role string, chosen []string, n, possible int) error {
	p := a.d.Policy
	var missing string
	switch {
	case p.IsZero():
		return &TopologyError{Role: role, Wanted: n, Possible: possible}
	case role == "secondaries" && len(p.SecondariesPerRegion) > 0:
		var short []string
		for _, region := range slices.Sorted(maps.Keys(p.SecondariesPerRegion)) {
			have, want := a.s.sharing(RegionDomain, &Server{Region: region}, chosen), p.SecondariesPerRegion[region]
			if have < want {
				short = append(short, fmt.Sprintf("region '%s' has servers for %d of its %d secondaries", region, have, want))
			}
		}
		missing = strings.Join(short, ", ")
	case role == "primaries" && p.Survive != NoDomain && tolerated(n) == 0:
		return &PolicyError{fmt.Sprintf("surviving the loss of a %s takes at least 3 primaries, not %d", p.Survive, n)}
	case role == "primaries" && p.Survive.Size() > ServerDomain.Size():
		var used []string
		for _, id := range chosen {
			used = append(used, p.Survive.of(a.s.Servers[id]))
		}
		slices.Sort(used)
		missing = fmt.Sprintf("to survive the loss of a %s, none may hold more than %d of the %d primaries; "+
			"only %d can be placed that way (in '%s'), so %d more server(s) are needed in other %ss",
			p.Survive, tolerated(n), n, len(chosen), strings.Join(slices.Compact(used), "', '"), n-len(chosen), p.Survive)
	default:
		missing = fmt.Sprintf("there are servers for %d of the %d %s", len(chosen), n, role)
	}
	if role == "primaries" && len(p.SecondariesPerRegion) > 0 {
		missing += ", besides those that secondariesPerRegion takes"
	}
	if len(p.AllowedRegions) > 0 {
		missing += fmt.Sprintf("; the allowed regions are '%s'", strings.Join(p.AllowedRegions, "', '"))
	}
	return &PolicyError{missing + "; servers count when they are Enabled and Available (SHOW SERVERS YIELD *)"}
}

// Survives gives the largest domain whose loss, whichever one it is, leaves a quorum of the voters, and what stands
// in the way of the next larger one. Voters that are down count as lost already.
func (s *State) Survives(voters, down []string) (FailureDomain, string) {
	up := slices.DeleteFunc(without(voters, down...), func(id string) bool { return s.Servers[id] == nil })
	quorum := len(voters)/2 + 1
	if len(up) < quorum {
		return NoDomain, fmt.Sprintf("no quorum: %d of %d primaries are available", len(up), len(voters))
	}
	for smaller, domain := range domains[1:] {
		for _, id := range up {
			srv := s.Servers[id]
			if left := len(up) - s.sharing(domain, srv, up); left < quorum {
				name := strings.TrimSuffix(domain.of(srv), "/")
				if domain == ServerDomain {
					name = srv.Name
				}
				return domains[smaller], fmt.Sprintf("losing %s '%s' leaves %d of %d primaries, and a quorum is %d",
					domain, name, left, len(voters), quorum)
			}
		}
	}
	return RegionDomain, "a quorum remains after the loss of any one region"
}

// without gives a copy of ids that lacks some.
func without(ids []string, drop ...string) []string {
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return slices.Contains(drop, id) })
}
