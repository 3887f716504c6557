// Package migrate is the command `graticule migrate`: it copies a database from a running Neo4j into a backup file,
// which CREATE DATABASE takes as its seed.
//
// Data flow: source.go streams the nodes, then the relationships, in one read transaction. A second goroutine
// (copy.go) converts them (value.go) and gives them to graphstore.Builder. digest.go hashes what was received and,
// once the store is complete, what it holds. The queue between the two goroutines is bounded.
package migrate
