package apoc

import "strings"

// DeclaredOption is an option of a group in optionGroups.
type DeclaredOption struct {
	Name          string
	Refused, Hint bool
	Covers        func(procedure string) bool
}

// DeclaredOptions lists optionGroups for tests that run statements.
func DeclaredOptions() (all []DeclaredOption) {
	for _, g := range optionGroups {
		for _, o := range g.options {
			all = append(all, DeclaredOption{o.name, o.refuses != nil, o.refuses == nil && o.note != "", g.covers})
		}
	}
	return all
}

// Configurable lists the procedures and functions that take a config map.
func Configurable() (names []string) {
	for _, e := range catalog() {
		if inputs, _, _ := strings.Cut(e.signature, ") :: "); strings.Contains(inputs, "config ") || strings.Contains(inputs, "conf ") {
			names = append(names, e.name)
		}
	}
	return names
}
