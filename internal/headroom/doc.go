// Package headroom keeps work that cannot be refused, such as replicating a large commit, within the process's memory
// limit (debug.SetMemoryLimit). That limit is soft: a few large allocations in a row overshoot it before the collector
// has finished a cycle. Allocate therefore collects first, then shrinks caches, then waits for earlier buffers.
//
// Its state is global because the heap is. It starts no goroutines.
package headroom
