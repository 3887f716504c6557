// Package fragment cuts a statement on a composite database at its USE clauses.
//
// A fragment is a part of a query that begins with USE, and runs on one constituent as a statement of its own. The rest
// is the outer scope, which has no graph. Cut finds the fragments and refuses what cannot run, and a Fragment gives the
// text that its constituent receives. The package works on syntax alone: it has no state and does no I/O.
package fragment
