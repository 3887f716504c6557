// Package projection holds in-memory copies of parts of a database for the algorithms of package analytics: node ids,
// labels, numeric node properties, and one compressed sparse row graph for each relationship type.
//
// Load reads a projection from one snapshot; a Builder collects one from rows. A Projection is immutable. Changing it
// means changing a Clone, which shares the data, so a running algorithm never sees a change and needs no lock.
//
// Error messages are written for users and are passed on to them as they are.
package projection
