package ldap

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	goldap "github.com/go-ldap/ldap/v3"
)

const (
	membersPerSearch = 50
	rangesMax        = 100 // of one attribute
)

// usesGroups reports whether groups make a difference. If so, a login has all of them or fails, because a missing one
// could carry a DENY.
func (d *Directory) usesGroups() bool { return len(d.roles) > 0 || d.cfg.AccessPermittedGroup != "" }

// groupsOf returns the canonical names of a user's groups.
func (d *Directory) groupsOf(c *connection, e *entry) (groups []string, err error) {
	if e == nil || !d.usesGroups() {
		return nil, nil
	}
	seen, pending := map[string]bool{}, []string{e.DN}
	add := func(group string) {
		if key := CanonicalDN(group); !seen[key] {
			seen[key], groups = true, append(groups, key)
			if !strings.Contains(d.cfg.NestedGroupsFilter, inChainRule) {
				pending = append(pending, group)
			}
		}
	}
	for _, attribute := range fields(d.cfg.GroupAttributes) {
		values, err := d.allValues(c, e, attribute)
		if err != nil {
			return nil, err
		}
		for _, group := range values {
			add(group)
		}
	}
	for d.cfg.NestedGroups && len(pending) > 0 {
		if len(groups) > groupsMax {
			return nil, fmt.Errorf("the user is in more than %d groups", groupsMax)
		}
		members := pending[:min(len(pending), membersPerSearch)]
		pending = pending[len(members):]
		filter := "(|"
		for _, member := range members {
			filter += filterFor(d.cfg.NestedGroupsFilter, member)
		}
		found, err := d.search(c, query{d.cfg.UserSearchBase, goldap.ScopeWholeSubtree, filter + ")", []string{"1.1"}}) // no attributes
		if err != nil {
			return nil, err
		}
		for _, group := range found {
			add(group.DN)
		}
	}
	return groups, nil
}

// allValues returns the values of an attribute. Active Directory sends a long list in ranges, each under a name such
// as "memberOf;range=0-1499", and the last one under one that ends in "-*".
func (d *Directory) allValues(c *connection, e *entry, attribute string) ([]string, error) {
	values, next := slices.Clone(e.GetEqualFoldAttributeValues(attribute)), 0
	for range rangesMax {
		part, first, last, ranged := rangeOf(e.Entry, attribute)
		switch {
		case !ranged && next == 0:
			return values, nil
		case first == strconv.Itoa(next) && last == "*":
			return append(values, part...), nil
		case first != strconv.Itoa(next) || last != strconv.Itoa(next+len(part)-1):
			return nil, fmt.Errorf("the values of %s from number %d on are missing", attribute, next)
		}
		values, next = append(values, part...), next+len(part)
		more, err := d.search(c, query{e.DN, goldap.ScopeBaseObject, anyEntry, []string{fmt.Sprintf("%s;range=%d-*", attribute, next)}})
		if e, err = one(more, err); err != nil {
			return nil, err
		}
	}
	return nil, fmt.Errorf("%s has more than %d values", attribute, next)
}

func rangeOf(e *goldap.Entry, attribute string) (values []string, first, last string, ranged bool) {
	for _, a := range e.Attributes {
		if bounds, ok := strings.CutPrefix(strings.ToLower(a.Name), strings.ToLower(attribute)+";range="); ok {
			first, last, _ = strings.Cut(bounds, "-")
			return a.Values, first, last, true
		}
	}
	return nil, "", "", false
}
