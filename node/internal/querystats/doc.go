// Package querystats sums up a server's statements by database, user and fingerprint. Statements that differ only in
// literals, comments or the amount of white space share a fingerprint, and no literal is kept.
//
// It starts no goroutines. Table.mu is a leaf lock, taken once for a statement whose text was seen before.
package querystats
