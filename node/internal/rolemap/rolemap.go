package rolemap

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Map holds the roles of each group.
type Map map[string][]string

// Parse reads "group,group=role,role;group=role". A group in quotes may contain commas and semicolons. canonical gives
// the form in which groups are compared.
func Parse(text string, canonical func(group string) string) (Map, error) {
	m := Map{}
	for text = strings.TrimLeft(text, "; \t\r\n"); text != ""; text = strings.TrimLeft(text, "; \t\r\n") {
		groups, roles, rest, err := cutEntry(text)
		if err != nil {
			return nil, err
		}
		var names []string
		for role := range strings.SplitSeq(roles, ",") {
			if role = strings.TrimSpace(role); role != "" {
				names = append(names, role)
			}
		}
		for _, group := range groups {
			key := canonical(group)
			m[key] = append(m[key], names...) // a mapping without roles is still a mapping
		}
		text = rest
	}
	return m, nil
}

// cutEntry returns the groups and the roles of the first entry.
func cutEntry(text string) (groups []string, roles, rest string, err error) {
	entry, _, _ := strings.Cut(text, ";")
	malformed := fmt.Errorf("%q is not of the form group,group=role,role", entry)
	for {
		text = strings.TrimSpace(text)
		quote := text[:min(len(text), 1)]
		if quote == `"` || quote == `'` {
			group, after, closed := strings.Cut(text[1:], quote)
			if !closed {
				return nil, "", "", fmt.Errorf("the quote in %q is not closed", entry)
			}
			groups, text = append(groups, group), strings.TrimSpace(after)
		} else {
			end := endOfUnquoted(text)
			groups, text = append(groups, unquoted(strings.TrimSpace(text[:end]))...), text[end:]
		}
		var more bool
		if text, more = strings.CutPrefix(text, ","); !more {
			break
		}
	}
	roles, rest, _ = strings.Cut(text, ";")
	roles, ok := strings.CutPrefix(roles, "=")
	if !ok || slices.Contains(groups, "") || strings.Contains(roles, "=") {
		return nil, "", "", malformed
	}
	return groups, roles, rest, nil
}

var quotedNext = regexp.MustCompile(`,\s*["']`)

// endOfUnquoted returns where a quoted group follows, or else the roles. A distinguished name has equals signs of its own.
func endOfUnquoted(text string) int {
	entry, _, _ := strings.Cut(text, ";")
	if at := quotedNext.FindStringIndex(entry); at != nil {
		return at[0]
	}
	return max(strings.LastIndexByte(entry, '='), 0)
}

// unquoted returns the groups in a list. The list counts as a group too, because a name may have commas. Those of a
// distinguished name separate two groups only where its domain has ended.
func unquoted(list string) []string {
	groups, parts := []string{list}, strings.Split(list, ",")
	isDomain := func(part string) bool { return strings.HasPrefix(strings.ToLower(strings.TrimSpace(part)), "dc=") }
	from := 0
	for i := 1; i <= len(parts); i++ {
		if i == len(parts) || !strings.Contains(list, "=") || isDomain(parts[i-1]) && !isDomain(parts[i]) {
			if group := strings.TrimSpace(strings.Join(parts[from:i], ",")); group != "" && group != list {
				groups = append(groups, group)
			}
			from = i
		}
	}
	return groups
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
