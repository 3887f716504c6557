// Package lifecycle decides what happens next to a replica (Plan) and to the members of its Raft group (NextChange).
// Both are pure functions over small state spaces, which the tests enumerate to assert that:
//
//   - data is deleted only after a committed removal, or with its database;
//   - a server whose vote the group may still need runs the group;
//   - a log never outlives the role that it belongs to;
//   - repeated steps reach the desired state, or a status that names what blocks it.
//
// Package replica gathers the input and carries the steps out. This package has no I/O, clock or goroutine.
package lifecycle
