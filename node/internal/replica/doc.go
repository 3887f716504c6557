// Package replica owns the replicas of user databases on this server. The reconciler opens, closes and deletes them
// as package lifecycle plans. A Replica finds its leader, forwards commits to it and resolves unknown outcomes; as the leader
// it brings its Raft group to the catalog's placement.
//
// Goroutines: the reconciler with a worker per changing database, the watchers of lag, leaders and disk space, and one per replica (its feed or its
// membership). Set.mu guards the maps of replicas and is never held across a call to another server.
package replica
