package project

import (
	"slices"
	"strings"
)

// computes tells whether a projection does more than to pass variables on under
// their names.
func (p *Projection) computes() bool {
	for i, name := range p.Names {
		if !p.passes[i] || p.before.Slots[name] != p.Slots[i] {
			return true
		}
	}
	return slices.ContainsFunc(p.Order, func(k sortKey) bool { return k.item < 0 })
}

// Operators names the parts of a projection, first to last.
func (p *Projection) Operators(sorted bool, rows float64, on func(name, details string, estimated float64)) {
	names := strings.Join(p.Names, ", ")
	switch {
	case p.Groups && len(p.keys) > 0:
		rows = max(1, rows/4)
		on("EagerAggregation", names, rows)
	case p.Groups:
		rows = 1
		on("EagerAggregation", names, rows)
	case p.Distinct:
		on("Distinct", names, rows)
	case p.computes():
		on("Projection", names, rows)
	}
	if p.Groups && p.Distinct {
		on("Distinct", names, rows)
	}
	switch {
	case sorted && len(p.Order) > 1:
		on("PartialTop", names, min(rows, 10))
	case sorted:
	case len(p.Order) > 0 && p.Limit != nil:
		on("Top", names, min(rows, 10))
	case len(p.Order) > 0:
		on("Sort", names, rows)
	}
	if p.Skip != nil {
		on("Skip", "", rows)
	}
	if p.Limit != nil && (sorted && len(p.Order) == 1 || len(p.Order) == 0) {
		on("Limit", "", min(rows, 10))
	}
	if p.where != nil {
		on("Filter", "", rows/2)
	}
}
