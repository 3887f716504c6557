// Package rejoin keeps a server that was down from committing to databases that were replaced or dropped meanwhile.
//
// A starting server opens its replicas from its own copy of the catalog, so that it serves without a quorum of system.
// That copy may be old, and a majority of a replaced database's primaries can elect a leader before it catches up.
// Their commits would be deleted with their replicas. So the server first asks the others which of its databases are
// gone, and commits wait for the answers.
//
// Run is the only goroutine of the package, with one more for each question in flight.
package rejoin
