package rolemap

import (
	"fmt"
	"slices"
	"strings"
)

// Map holds the roles of each group.
type Map map[string][]string

// Parse reads "group=role,role;group=role". A group in quotes may contain semicolons. canonical gives the form in
// which groups are compared.
func Parse(text string, canonical func(group string) string) (Map, error) {
	m := Map{}
	for text = strings.TrimLeft(text, "; \t\r\n"); text != ""; text = strings.TrimLeft(text, "; \t\r\n") {
		group, roles, rest, err := cutEntry(text)
		if err != nil {
			return nil, err
		}
		key := canonical(group)
		for role := range strings.SplitSeq(roles, ",") {
			if role = strings.TrimSpace(role); role != "" {
				m[key] = append(m[key], role)
			}
		}
		if _, listed := m[key]; !listed {
			m[key] = nil // a mapping without roles is still a mapping
		}
		text = rest
	}
	return m, nil
}

func cutEntry(text string) (group, roles, rest string, err error) {
	entry, rest, _ := strings.Cut(text, ";")
	ok := false
	if quote := text[:1]; quote == `"` || quote == `'` {
		var closed bool
		if group, rest, closed = strings.Cut(text[1:], quote); !closed {
			return "", "", "", fmt.Errorf("the quote in %q is not closed", entry)
		}
		roles, rest, _ = strings.Cut(rest, ";")
		roles, ok = strings.CutPrefix(strings.TrimSpace(roles), "=")
	} else if at := strings.LastIndexByte(entry, '='); at >= 0 { // a distinguished name has equals signs of its own
		group, roles, ok = strings.TrimSpace(entry[:at]), entry[at+1:], true
	}
	if !ok || group == "" || strings.Contains(roles, "=") {
		return "", "", "", fmt.Errorf("%q is not of the form group=role,role", entry)
	}
	return group, roles, rest, nil
}

// Roles returns the sorted roles of groups, which are in canonical form.
func (m Map) Roles(groups []string) []string {
	var roles []string
	for _, group := range groups {
		roles = append(roles, m[group]...)
	}
	slices.Sort(roles)
	return slices.Compact(roles)
}
