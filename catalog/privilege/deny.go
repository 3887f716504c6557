package privilege

import (
	"net/netip"
	"slices"
	"strings"
)

// The methods here are for what several privileges can allow: a DENY of one must win over a GRANT of another.

func (s *Set) denies(action string, match func(*Privilege) bool) bool {
	return s != nil && slices.ContainsFunc(s.privileges, func(p Privilege) bool {
		return p.Deny && covers(p.Action, action) && match(&p)
	})
}

// Denies reports whether an action is denied on anything.
func (s *Set) Denies(action string) bool {
	return s.denies(action, func(*Privilege) bool { return true })
}

// Denies reports whether an action is denied on any part of the graph.
func (r *Rights) Denies(action string) bool { return (&Set{r.privileges}).Denies(action) }

// DeniesOn reports whether an action is denied on a user, procedure, function or setting; see On.
func (s *Set) DeniesOn(action, kind, name string) bool {
	return s.denies(action, func(p *Privilege) bool { return named(p.Segment, kind, name) })
}

// Hides reports whether a DENY hides a database or any part of its graph.
func (s *Set) Hides(database string, home bool) bool {
	on := func(p *Privilege) bool { return p.on(database, home) }
	return s.denies("access", on) || s.denies("traverse", on) || s.denies("read", on)
}

// Executes reports whether a "PROCEDURE" or "FUNCTION" that is not reserved for administrators may be executed.
func (s *Set) Executes(kind, name string) bool {
	listsSchema := name == "apoc.schema.nodes" || name == "apoc.schema.relationships"
	if listsSchema && (s.Denies("show_index") || s.Denies("show_constraint")) {
		return false
	}
	return s.On("execute", kind, name) || s.On("execute_boosted", kind, name) && !s.DeniesOn("execute", kind, name)
}

// SeesAllTransactions reports whether the transactions of every user on every database may be shown.
func (s *Set) SeesAllTransactions() bool {
	return !s.Denies("show_transaction") && !s.Denies("access") && s.decide(func(p *Privilege) bool {
		return covers(p.Action, "show_transaction") && p.Graph == AllGraphs && p.Segment == "USER(*)"
	})
}

// DeniedNetworks returns the networks of DENY LOAD ON CIDR.
func (s *Set) DeniedNetworks() []netip.Prefix {
	if s == nil {
		return nil
	}
	var out []netip.Prefix
	for i := range s.privileges {
		if p := &s.privileges[i]; p.Deny && p.Action == "load" && strings.HasPrefix(p.Resource, "cidr(") {
			if network, err := netip.ParsePrefix(inside(p.Resource)); err == nil { // DENY has validated it
				out = append(out, network)
			}
		}
	}
	return out
}

// DeniesAllLoads reports whether there is a DENY LOAD ON ALL DATA.
func (s *Set) DeniesAllLoads() bool {
	return s.denies("load", func(p *Privilege) bool { return p.Resource == "all_data" })
}
