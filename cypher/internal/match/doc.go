// Package match compiles patterns, and finds their solutions.
//
// A Pattern is compiled once with its statement. When a run first needs it, it is described to package plan, and the
// cheapest order becomes a list of steps. These are kept until the sizes of the graph, its schema or the parameters
// change (order.go), and are linked for a run. Linked seeks and expansions may serve later runs too (Reusable).
//
//	Compiling          pattern.go seeks.go disjunction.go pathpredicates.go demand.go
//	Planning           query.go statistics.go order.go build.go steps.go state.go
//	Scans and seeks    access.go indexes.go sources.go ordered.go vectorsearch.go
//	Expansions, joins  expand.go through.go intersect.go dense.go sides.go join.go lookup.go semijoin.go putoff.go
//	Paths              quantified.go reach.go prune.go covered.go detour.go shortest.go selector.go automaton.go
//	Counting matches   countstore.go countplan.go countpaths.go countbranches.go countpairs.go countclasses.go
//
// A Pattern may be used by many runs at once; what belongs to one run is in its State. The package starts no goroutine.
package match
