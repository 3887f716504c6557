// Package txn runs a transaction on one database. A client's transaction has one or more participants, each a
// Transaction: Local on this server's replica, Remote on another server's, and System on the catalog. They share a Scope.
//
// Local executes on a snapshot and is validated by the leader at its commit. After a conflict it asks contention.Next
// what to do: it replays its history (replay.go), or hands an auto-commit update to the queue of its Database (queue.go).
// That queue waits for no client: updates that need a lock which stays taken move to a lane for it (lanes.go).
//
// A participant belongs to one goroutine at a time, usually its client's, with three exceptions. The queue's
// goroutine owns it while its update runs there, a leader read is confirmed by a goroutine that Commit waits for, and
// concurrent inner transactions use only what Local.inner guards.
package txn
