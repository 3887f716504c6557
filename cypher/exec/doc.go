// Package exec compiles a parsed query into a tree of operators and runs it
// over the Graph seam that it declares.
//
// Compile resolves names to slots of one flat frame per row, so that reading a
// variable is an array access; expressions become closures. At run time rows
// are pushed: an operator changes the frame in place and calls the next one, so
// that streaming operators allocate nothing per row; only those that must keep
// rows (sorting, grouping, eager writes) copy the frame. The order in which a
// MATCH is solved is chosen by package plan when a run starts, from the sizes in
// the graph it runs on, and kept until they change (order.go).
//
// Beside rows there are chunks (chunk.go): rows that share a frame and differ in
// a node or a relationship, held as arrays of ids, as scans, index seeks and
// expansions make them. Filters, projections, DISTINCT and aggregates compute on
// columns of a chunk (vector.go); any other operator gets it row by row. Statements
// that write, and profiled ones, use rows only.
//
// Rows that do not fit into the statement's memory go to temporary files
// (overflow.go, putoff.go). The rows of a heavy MATCH that are aggregated may be
// made by several workers (parallel.go).
//
// A Run belongs to one goroutine at a time. The package starts goroutines for the
// batches of CALL … IN CONCURRENT TRANSACTIONS and for workers, each with a run of
// its own, and for coroutines, which run while their reader waits.
//
// # Files
//
//	Interface          compile.go run.go graph.go constant.go calls.go profile.go
//	Query structure    compose.go clause.go scope.go subquery.go transactions.go tail.go unwind.go
//	Expressions        expression.go call.go comparison.go in.go list.go label.go factor.go
//	                   within.go functionaccess.go property.go borrow.go
//	Pattern planning   pattern.go query.go statistics.go order.go build.go steps.go disjunction.go joinmatches.go
//	                   demand.go pathpredicates.go listsizes.go
//	Scans and seeks    access.go indexes.go seeks.go either.go ordered.go search.go
//	Expansions, joins  expand.go intersect.go join.go hashjoin.go rescan.go dense.go revisits.go
//	Paths              quantified.go every.go reach.go prune.go covered.go detour.go shortest.go selector.go automaton.go
//	Counting matches   countstore.go countplan.go countpaths.go countpairs.go countsieve.go countclasses.go countlabel.go
//	Projection         project.go sinks.go sort.go distinct.go group.go orderedgroups.go fold.go
//	Updates            create.go write.go delete.go mergecheck.go refusal.go
//	Eager barriers     eagerness.go matched.go written.go mergeeager.go settle.go
//	Vectorization      chunk.go vector.go arithmetic.go callvector.go seekchunks.go chunksinks.go
//	Memory, spilling   memory.go keep.go overflow.go kept.go putoff.go
//	Concurrency        parallel.go giveway.go groupmerge.go coroutine.go
//	Procedures         procedure.go declare.go nested.go
//	Composites         constituents.go remote.go lookahead.go
//	Files and URLs     csv.go csvreader.go csvdoubts.go fetch.go exportfile.go
package exec
