package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Severities, which sort by name.
const (
	Critical = "critical"
	Warning  = "warning"
)

const system = "system"

// Problem is one thing that is wrong.
type Problem struct {
	Kind      Kind     `json:"kind"`
	Severity  string   `json:"severity"`
	Text      string   `json:"text"`
	Remedy    string   `json:"remedy"`
	Servers   []string `json:"servers,omitempty"` // by name
	Databases []string `json:"databases,omitempty"`
	// Consequences are expected to end with this problem. They have none of their own.
	Consequences []Problem `json:"consequences,omitempty"`
}

// Problems returns what is wrong with a cluster: the causes, the most urgent first, each with its consequences.
func Problems(c *Cluster) []Problem {
	f := findings{Cluster: c}
	f.databases()
	f.availability()
	f.links()
	f.membership()
	f.clocks()
	f.certificates()
	f.backups()
	for _, s := range c.Servers {
		f.resources(s)
		f.replication(s)
		f.transactions(s)
		f.log(s)
	}
	f.gaps()
	return order(c, f.found)
}

type findings struct {
	*Cluster
	found []Problem
}

// add records a problem. One with the same text, which another server has reported, gains its servers instead.
func (f *findings) add(p Problem, format string, args ...any) {
	p.Text = fmt.Sprintf(format, args...)
	if i := slices.IndexFunc(f.found, func(q Problem) bool { return q.Text == p.Text }); i >= 0 {
		f.found[i].Servers = slices.Compact(slices.Concat(f.found[i].Servers, p.Servers))
		return
	}
	f.found = append(f.found, p)
}

func critical(kind Kind, remedy string) Problem {
	return Problem{Kind: kind, Severity: Critical, Remedy: remedy}
}

func warning(kind Kind, remedy string) Problem {
	return Problem{Kind: kind, Severity: Warning, Remedy: remedy}
}

func (p Problem) on(servers ...string) Problem {
	p.Servers = servers
	return p
}

func (p Problem) of(databases ...string) Problem {
	p.Databases = databases
	return p
}

// order puts each problem under the first one that explains it, or under the cause of that one. A cause is as severe as
// its worst consequence.
func order(c *Cluster, found []Problem) []Problem {
	table := causes()
	rank := func(p Problem) int { return slices.IndexFunc(table, func(c cause) bool { return c.kind == p.Kind }) }
	slices.SortStableFunc(found, func(a, b Problem) int { return cmp.Compare(rank(a), rank(b)) })
	type explanation struct {
		cause
		servers, databases []string
		root               int
	}
	var known []explanation
	roots := []Problem{}
	for _, p := range found {
		e := explanation{table[rank(p)], p.Servers, p.Databases, len(roots)}
		if len(p.Databases) == 0 {
			e.databases = c.hostedBy(p.Servers)
		}
		if i := slices.IndexFunc(known, func(k explanation) bool {
			return slices.Contains(k.onServer, p.Kind) && covers(k.servers, p.Servers) ||
				slices.Contains(k.onDatabase, p.Kind) && covers(k.databases, p.Databases)
		}); i < 0 {
			roots = append(roots, p)
		} else {
			e.root = known[i].root
			root, nested := &roots[e.root], p.Consequences
			p.Consequences = nil
			root.Consequences = append(append(root.Consequences, p), nested...)
			root.Severity = min(root.Severity, p.Severity)
		}
		if len(e.onServer)+len(e.onDatabase) > 0 {
			known = append(known, e)
		}
	}
	slices.SortStableFunc(roots, func(a, b Problem) int { return cmp.Compare(a.Severity, b.Severity) })
	return roots
}

// covers reports whether there are some names, and all are among all.
func covers(all, some []string) bool {
	return len(some) > 0 && !slices.ContainsFunc(some, func(name string) bool { return !slices.Contains(all, name) })
}

// subject returns "server a is" or "servers a, b are", for the two forms of a verb.
func subject(names []string, singular, plural string) string {
	if len(names) == 1 {
		return "server " + names[0] + " " + singular
	}
	return "servers " + strings.Join(names, ", ") + " " + plural
}
