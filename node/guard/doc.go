// Package guard is a graph as one user sees it: a layer over a transaction of
// the store that leaves out what the user may not see and refuses what the user
// may not change. Queries are planned and run on it as on the store itself.
//
// Elements that are hidden look as if they were not there, properties that are
// hidden are null. A node is seen by any of its labels, a relationship by its
// type when both its ends are seen. Where a user sees everything, the store
// answers directly.
//
// The privileges are compiled into decisions (policy.go), which a reader asks of a batch of elements at a time
// (reader.go). Verdicts are kept in a memo that a user's read-only transactions on one snapshot share (memo.go).
// It and the totals, such as counts, stay on the user's shelf (shelf.go), and follow commits by a look at the elements
// that differ between two snapshots (diff.go).
//
// Every method of exec.Graph is either answered here or named in the test as one
// that tells nothing about elements. A timer sweeps each shelf; a Graph belongs to one
// goroutine at a time, as the one below does.
package guard
