package exec

import (
	"slices"

	"graticule/cypher/ast"
)

// Whether to start a pattern from `n.key IN list` depends on the length of the list, which may be five or fifty
// thousand. So a MATCH with such a condition is planned when its first row comes.

// isHeld tells whether e only names a value that is already there: a variable, a parameter, or an entry of these.
func isHeld(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.Variable, *ast.Parameter:
		return true
	case *ast.Property:
		return isHeld(e.Subject)
	}
	return false
}

// noteLists notes the lists of a conjunct's seeks that are known before the pattern is solved.
func (p *pattern) noteLists() {
	for _, n := range p.noted {
		if n.seek.list == 0 {
			continue
		}
		early := true
		for slot := range p.ownSlots() {
			early = early && !n.seek.deps[slot]
		}
		if early {
			p.lists = append(p.lists, n.seek)
		}
	}
}

// measureLists notes the lengths of the lists for the run, once. Without a row, it measures only parameters.
func (p *pattern) measureLists(r *run, f frame) {
	for _, s := range p.lists {
		if r.listSizes[s.list] > 0 || f == nil && len(s.deps) > 0 {
			continue
		}
		if v, err := s.value(r, f); err == nil {
			if r.listSizes == nil {
				r.listSizes = map[int]int{}
			}
			r.listSizes[s.list] = max(1, len(v.AsListOrNil()))
		}
	}
}

// listsFit tells whether the lists of a run are about as long as those that a plan was made for.
func (pl *planned) listsFit(r *run, p *pattern) bool {
	return !slices.ContainsFunc(p.lists, func(s seek) bool {
		now, then := r.listSizes[s.list], max(1, pl.listSizes[s.list])
		return now > 0 && (now > paramsFactor*then || then > paramsFactor*now)
	})
}
