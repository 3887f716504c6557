package rewrite

import (
	"slices"

	"graticule/cypher/internal/logical"
)

// pass rewrites one pipeline.
type pass struct {
	name string
	run  func(*logical.Statement, *logical.Pipeline) *logical.Pipeline
}

// optional are the passes that only save work, in their order.
var optional = []pass{
	{"simplify", simplify},
	{"inline-calls", inlineCalls},
	{"drop-projections", dropProjections},
	{"push-predicates", pushPredicates},
	{"merge-matches", mergeMatches},
	{"push-limits", pushLimits},
	{"demand", noteDemand},
}

// lookahead is how many operators a pass examines from each one, so that planning stays linear in their number.
const lookahead = 16

// Optional returns the names of the passes that may be switched off, in their order.
func Optional() (names []string) {
	for _, p := range optional {
		names = append(names, p.name)
	}
	return names
}

// Options choose the passes. The zero value runs all passes.
type Options struct {
	Without []string // optional passes to leave out, in tests
	// Stepwise leaves out all optional passes and puts Eager between all operators, as the language defines it.
	Stepwise bool
	// Composite says that this is the outer scope of a statement on a composite database. Its fragments are sent as
	// text and planned where they run, so no optional pass applies, and a subquery may touch anything.
	Composite bool
}

// Run returns the plan that is executed.
func Run(st *logical.Statement, o Options) *logical.Statement {
	for _, p := range optional {
		if !o.Stepwise && !o.Composite && !slices.Contains(o.Without, p.name) {
			st = st.Transform(p.run)
		}
	}
	if !o.Stepwise && !st.Root.Writes() && !commits(st.Root) {
		return st
	}
	return st.Transform(newEagerness(st, o).place)
}
