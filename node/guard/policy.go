package guard

import (
	"slices"
	"strings"

	"graticule/catalog/privilege"
	"graticule/catalog/propertyrule"
	"graticule/graph"
)

// policy is what a user may see of a graph, compiled once for all statements.
type policy struct {
	nodes, rels decisions
	// relItself is rels.traverse without regard to the relationship's ends.
	relItself *decision
	tables    int             // how many decisions there are; those on nodes come first, then relItself
	labels    map[string]bool // the labels and types that clauses name
	ruleKeys  map[string]bool // the properties that rules test

	shelf shelf
}

// decisions are those on one kind of element.
type decisions struct {
	traverse *decision
	named    map[string]*decision // by property
	others   *decision
}

func (d *decisions) read(key string) *decision {
	if named := d.named[key]; named != nil {
		return named
	}
	return d.others
}

// decision says of which elements something is seen: those that a grant applies to, and no denial.
type decision struct {
	grants, denials []clause
	within          *decision // must hold too; nil for traversal
	always          bool      // it holds for every element, so none needs to be looked at
	hasRules        bool
	table           int // its place in a memo
}

type clause struct {
	names    []string // labels or types, of which an element needs one; empty for all
	property string
	test     propertyrule.Predicate // nil without a rule
}

func (c *clause) covers(name string) bool { return len(c.names) == 0 || slices.Contains(c.names, name) }

// mayHold reports whether the decision can hold for an element with just this label, or of this type. Without rules
// that is whether it holds.
func (d *decision) mayHold(name string) bool {
	return slices.ContainsFunc(d.grants, func(c clause) bool { return c.covers(name) }) &&
		!slices.ContainsFunc(d.denials, func(c clause) bool { return c.test == nil && c.covers(name) })
}

func newPolicy(r *privilege.Rights) *policy {
	p := &policy{labels: map[string]bool{}, ruleKeys: map[string]bool{}}
	traversals := r.Traversals(privilege.Node)
	named, others := r.Reads(privilege.Node)
	p.nodes = p.compile(p.decision(traversals), traversals, named, others)

	traversals = r.Traversals(privilege.Relationship)
	named, others = r.Reads(privilege.Relationship)
	p.relItself = p.decision(traversals)
	withEnds := p.decision(traversals)
	withEnds.always = withEnds.always && p.nodes.traverse.always
	p.rels = p.compile(withEnds, traversals, named, others)
	return p
}

func (p *policy) hasRules() bool { return len(p.ruleKeys) > 0 }

func (p *policy) compile(
	traverse *decision, traversals []privilege.Clause, named map[string][]privilege.Clause, others []privilege.Clause,
) decisions {
	read := func(clauses []privilege.Clause) *decision {
		if implies(traversals, clauses) {
			return traverse
		}
		d := p.decision(clauses)
		d.within, d.always = traverse, false
		return d
	}
	out := decisions{traverse: traverse, named: map[string]*decision{}, others: read(others)}
	for key, clauses := range named {
		if !slices.Equal(clauses, others) {
			out.named[key] = read(clauses)
		}
	}
	return out
}

// grantOnAll is the clause that applies to every element.
var grantOnAll privilege.Clause

// implies reports whether b evidently allows all that a allows, as when both come from one MATCH privilege.
func implies(a, b []privilege.Clause) bool {
	grantsAll := slices.Contains(b, grantOnAll)
	return !slices.ContainsFunc(a, func(c privilege.Clause) bool { return !c.Deny && !grantsAll && !slices.Contains(b, c) }) &&
		!slices.ContainsFunc(b, func(c privilege.Clause) bool { return c.Deny && !slices.Contains(a, c) })
}

func (p *policy) decision(clauses []privilege.Clause) *decision {
	d := &decision{table: p.tables}
	p.tables++
	grantsAll := slices.Contains(clauses, grantOnAll)
	for _, c := range clauses {
		switch {
		case c.Deny:
			d.denials = append(d.denials, p.clause(d, c))
		case !grantsAll || c == grantOnAll:
			d.grants = append(d.grants, p.clause(d, c))
		}
	}
	d.always = grantsAll && len(d.denials) == 0
	return d
}

func (p *policy) clause(d *decision, c privilege.Clause) clause {
	out := clause{property: c.Rule.Property}
	if c.Names != "" {
		out.names = strings.Split(c.Names, privilege.NameSeparator)
	}
	for _, name := range out.names {
		p.labels[name] = true
	}
	if c.Rule == (privilege.Rule{}) {
		return out
	}
	d.hasRules, p.ruleKeys[out.property] = true, true
	var err error
	if out.test, err = propertyrule.PredicateOf(c.Rule); err != nil { // a damaged rule shows less, never more
		out.test = func(graph.Value) bool { return c.Deny }
	}
	return out
}
