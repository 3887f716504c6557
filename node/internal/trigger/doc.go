// Package trigger runs the statements of apoc.trigger.*. They are part of their database's entry in the catalog.
//
// Every attempt to commit calls Runner.Before, which runs the before phase on the attempt's own snapshot: an attempt
// that is discarded takes the triggers' writes with it. The Event of the last attempt goes to Committed or Failed, once,
// after the transaction has released its locks. Those run the other phases, each trigger in a transaction of its own.
// Such a transaction fires only the before phase, and that fires nothing, so the depth is at most two.
//
// The later phases of an event run on a goroutine of their own, which is counted in the backlog of its database and
// which Close waits for. They belong to the server and not to the replica, so they follow a database that moves.
package trigger
