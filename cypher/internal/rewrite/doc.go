// Package rewrite turns the logical plan of a statement into one that gives the same rows and effects with less work.
//
// Run applies the passes of passes.go in order. A pass is a pure function from one pipeline to another, in a file of
// its own, with before-and-after tests in testdata. All but the last, which places Eager, are optional: a plan is
// correct without them, which tests use by switching them off.
//
// A pass keeps the errors that a statement guards against: it never lets an expression fail on a row that would not
// have reached it. It may spare a statement an error, by not evaluating what cannot change the result.
//
// Passes do not look at the graph. The package has no state, does no I/O and starts no goroutine.
package rewrite
