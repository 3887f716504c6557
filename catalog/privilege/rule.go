package privilege

import (
	"slices"
	"strings"
)

// Rule limits a privilege to the elements whose property meets a condition. The zero Rule is none. Package
// propertyrule makes and evaluates rules.
//
// The segment of such a privilege is FOR(pattern). It only serves display, and matches nothing in code that looks for
// NODE(…) or RELATIONSHIP(…).
type Rule struct {
	Relationship bool   `json:"relationship,omitempty"`
	Names        string `json:"names,omitempty"` // sorted labels or types, joined by NameSeparator; empty for all
	Property     string `json:"property"`
	Operator     string `json:"operator"`
	Value        string `json:"value,omitempty"` // PackStream in base64
}

// NameSeparator cannot occur in a label or type.
const NameSeparator = "\x00"

// HasRule reports whether the privilege depends on a property's value.
func (p *Privilege) HasRule() bool { return p.Rule != Rule{} }

// Clause is a GRANT or DENY of seeing elements or their properties. An element is seen if a GRANT applies to it and
// no DENY does.
type Clause struct {
	Deny  bool
	Names string // as in Rule
	Rule  Rule
}

// Traversals returns the clauses that decide whether an element of the kind is seen.
func (r *Rights) Traversals(kind element) []Clause {
	return r.clauses(kind, func(p *Privilege) bool {
		hidesOnlyProperty := p.Deny && covers(p.Action, "read") && strings.HasPrefix(p.Resource, "property(")
		return covers(p.Action, "traverse") && !hidesOnlyProperty
	})
}

// Reads returns the clauses that decide whether a property is seen: for each property that a privilege names, and for
// all others.
func (r *Rights) Reads(kind element) (named map[string][]Clause, others []Clause) {
	others = r.clauses(kind, func(p *Privilege) bool {
		return covers(p.Action, "read") && !strings.HasPrefix(p.Resource, "property(")
	})
	named = map[string][]Clause{}
	for _, p := range r.privileges {
		if key := inside(p.Resource); strings.HasPrefix(p.Resource, "property(") && named[key] == nil {
			named[key] = r.clauses(kind, func(q *Privilege) bool { return covers(q.Action, "read") && q.about("property", key) })
		}
	}
	return named, others
}

func (r *Rights) clauses(kind element, relevant func(*Privilege) bool) []Clause {
	if r.all {
		return []Clause{{}}
	}
	var out []Clause
	for i := range r.privileges {
		p := &r.privileges[i]
		name, ofKind := p.names(kind)
		switch {
		case p.HasRule():
			name, ofKind = p.Rule.Names, p.Rule.Relationship == (kind == Relationship)
		case name == "*":
			name = ""
		case name == "": // no label is empty
			continue
		}
		if c := (Clause{p.Deny, name, p.Rule}); ofKind && relevant(p) && !slices.Contains(out, c) {
			out = append(out, c)
		}
	}
	return out
}
