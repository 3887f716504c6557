// Package history identifies a log, where a position only names a place in one (docs/format/history.md).
//
// After a restore or a copy of a data folder, two logs can have different entries at the same term and index. So a
// History lists the epochs of a log: the runs of entries of one leader, each named after the one before and a random number.
// A leader tags each entry with its epoch. Next refuses an entry of another log before it is applied,
// and Compare tells how two histories are related. Replicas, uploaders and standbys all decide by these two.
//
// Everything here is a pure function.
package history
