// Package paged provides copy-on-write collections that may be larger than memory: Table (rows by id), Tree (ordered
// keys with ranks) and Queue (temporary records).
//
// Data flow. A collection keeps its content in immutable, pointer-free pages, plus a bounded number of recent changes
// (deltas) that are packed into new pages from time to time. Its directory of pages stays in memory. A page is born in
// the Cache and written to its File when it is evicted or when a manifest refers to it. Pages are never overwritten, so
// a fork is a snapshot. A page's space is reused once the garbage collector has found it unreachable and the last
// manifest does not refer to it; Trim gives such space back to the device.
// Page buffers are never recycled: strings returned by reads stay valid.
//
// Errors. Reads return no error. A page that cannot be read back with its checksum calls FileConfig.OnFault and then
// panics with a *Fault; see Catch. A page that cannot be written stays in memory.
//
// Goroutines: one at most, which runs the garbage collector (Collect).
// Any number may read or fork a collection that nobody changes. Locks: frame.mu before File.mu;
// Cache.mu is held alone. A cache hit takes no lock.
//
// It must not import anything that knows about graphs.
package paged
