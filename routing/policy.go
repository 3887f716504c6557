package routing

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Policy chooses the servers that a client reads from. The zero value has no rules and leaves the choice to distance.
type Policy struct {
	rules []rule
	halts bool // when no rule matches, no server does
}

// rule is a chain of filters; the empty chain is all().
type rule []filter

// filter has exactly one of its fields set.
type filter struct {
	tags, roles []string
	min         int
}

const (
	roleWriter    = "writer"
	roleFollower  = "follower"
	roleSecondary = "secondary"
)

var builtinPolicies = map[string]Policy{
	"default":                    {},
	Analytics:                    {},
	"builtin_default":            {},
	"builtin_all":                {rules: []rule{{{roles: []string{roleWriter, roleFollower, roleSecondary}}}}},
	"builtin_prefer_secondaries": {rules: []rule{{{roles: []string{roleSecondary}}}}},
	"builtin_add_writer":         {rules: []rule{{{roles: []string{roleWriter, roleSecondary}}}}},
}

// ParsePolicy reads Neo4j's policy language: rules separated by ";", each a chain of tags(a,b), roles(a,b), min(n) and
// all() joined by "->", and optionally halt() as the last rule.
func ParsePolicy(text string) (Policy, error) {
	var p Policy
	for source := range strings.SplitSeq(text, ";") {
		switch compact := strings.Join(strings.Fields(source), ""); {
		case compact == "":
		case p.halts:
			return Policy{}, errors.New("no rule may follow halt()")
		case compact == "halt()":
			p.halts = true
		default:
			r, err := parseRule(source)
			if err != nil {
				return Policy{}, err
			}
			p.rules = append(p.rules, r)
		}
	}
	return p, nil
}

func parseRule(source string) (rule, error) {
	var r rule
	for call := range strings.SplitSeq(source, "->") {
		call = strings.TrimSpace(call)
		name, rest, _ := strings.Cut(call, "(")
		inner, closed := strings.CutSuffix(rest, ")")
		if !closed || strings.ContainsAny(inner, "()") {
			return nil, fmt.Errorf("filter %q: want name(arguments), with -> between filters and ; between rules", call)
		}
		if name, inner = strings.TrimSpace(name), strings.TrimSpace(inner); name == "all" && inner == "" {
			continue
		}
		f, err := parseFilter(name, inner)
		if err != nil {
			return nil, fmt.Errorf("filter %q: %w", call, err)
		}
		r = append(r, f)
	}
	return r, nil
}

func parseFilter(name, arguments string) (filter, error) {
	list := strings.Split(arguments, ",")
	for i := range list {
		list[i] = strings.TrimSpace(list[i])
	}
	switch name {
	case "tags", "groups":
		if slices.Contains(list, "") {
			return filter{}, errors.New("want one or more tags")
		}
		return filter{tags: list}, nil
	case "roles":
		for i := range list {
			if list[i] = strings.ToLower(list[i]); !slices.Contains([]string{roleWriter, roleFollower, roleSecondary}, list[i]) {
				return filter{}, errors.New("want writer, follower or secondary")
			}
		}
		return filter{roles: list}, nil
	case "min":
		n, err := strconv.Atoi(arguments)
		if err != nil || n < 0 {
			return filter{}, errors.New("want a number of servers")
		}
		return filter{min: n}, nil
	}
	return filter{}, errors.New("want tags(...), roles(...), min(n), all(), or halt() as a rule of its own")
}

// match returns the servers of the first rule that has any. A rule that names roles chooses among all replicas, any
// other among the usual readers.
func (p Policy) match(replicas, readers []Server) []Server {
	for _, r := range p.rules {
		servers := readers
		if slices.ContainsFunc(r, func(f filter) bool { return f.roles != nil }) {
			servers = replicas
		}
		for _, f := range r {
			servers = f.apply(servers)
		}
		if len(servers) > 0 {
			return servers
		}
	}
	return nil
}

// names reports whether any rule asks for a tag.
func (p Policy) names(tag string) bool {
	return slices.ContainsFunc(slices.Concat(p.rules...), func(f filter) bool { return slices.Contains(f.tags, tag) })
}

func (f filter) apply(servers []Server) []Server {
	switch {
	case f.tags != nil:
		return only(servers, func(s Server) bool { return slices.ContainsFunc(f.tags, s.tagged) })
	case f.roles != nil:
		return only(servers, func(s Server) bool { return slices.Contains(f.roles, s.policyRole()) })
	case len(servers) < f.min:
		return nil
	}
	return servers
}

func (s Server) policyRole() string {
	switch {
	case s.Leader:
		return roleWriter
	case s.secondary():
		return roleSecondary
	}
	return roleFollower
}
