// Package composite runs a transaction on a composite database, as one child transaction for each constituent that it
// touches. It reads any number of them and writes to one, so a commit needs no coordination.
//
// A statement that begins with USE is handed to its constituent whole (whole.go). Any other runs here without a graph
// (outer.go), and the query engine starts its fragments through a host. Each such start is a stream with a goroutine
// of its own, which fetches ahead into a bounded buffer (stream.go).
//
// A Transaction belongs to the goroutine of its client. A child serves one caller at a time, the one that holds its
// turn. Locks are taken in the order: a child's turn, stream.mu, then ledger.mu or that of admission.
package composite
