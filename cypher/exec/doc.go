// Package exec compiles a bound query to a Plan, and runs it over a Graph.
//
// Compile builds the logical plan of the statement (cypher/internal/logical), has it rewritten
// (cypher/internal/rewrite), and makes a stage of each operator. Expressions, patterns and projections are compiled by
// the packages eval, match and project in cypher/internal. This package has the operators that put these together or
// change the graph, and what procedures and servers see of a run.
//
// A Result belongs to one goroutine at a time. The package starts goroutines for the batches of CALL … IN CONCURRENT
// TRANSACTIONS and for the workers that share a heavy MATCH, each with a run of its own, and for coroutines, which run
// while their reader waits.
//
// # Files
//
//	Interface        compile.go environment.go graph.go constant.go calls.go functionaccess.go profile.go memory.go
//	Query structure  compose.go clause.go sinks.go reuse.go subquery.go transactions.go tail.go unwind.go search.go
//	Updates          create.go write.go append.go delete.go mergecheck.go refusal.go
//	Concurrency      parallel.go coroutine.go
//	Procedures       procedure.go declare.go nested.go within.go
//	Composites       constituents.go remote.go lookahead.go
//	Files and URLs   csv.go csvreader.go csvdoubts.go fetch.go exportfile.go
package exec
