// Package cdc offers the change log of a replica (graphstore) as Neo4j's db.cdc.* procedures.
//
// A transaction attaches a Description to its commit. A reader turns each stored change into an event (event.go), keeps
// those that its selectors match (selector.go), and names their positions by identifiers (identifier.go). All of that is
// pure. A query reads up to its transaction's snapshot, and waits if the replica is behind its identifier (wait.go).
//
// The package holds no locks, and its only goroutine ends with the wait that has started it.
package cdc
