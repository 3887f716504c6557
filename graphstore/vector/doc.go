// Package vector finds the nearest neighbours of a vector: a hierarchical navigable small world graph (HNSW; Malkov and
// Yashunin, 2018) that forks cheaply.
//
// Data flow. PutAll links a batch of vectors to near ones on each of their levels (insert.go). The level comes from a
// hash of the id, so one sequence of batches makes one graph, with any number of workers. Find (search.go) either walks
// the graph (walk.go) or scans what a filter passes (scan.go), whichever costs less (cost.go).
//
// A graph holds either its vectors or, if it was trained, only codes of 4 or 8 bits per dimension (quantiser.go). It is
// then built and walked on the codes, and the caller supplies the exact vectors by which the candidates are ranked.
//
// Equal and almost equal vectors are linked once, and the others are listed as copies of that one (copies.go). Removed
// vectors stay as waypoints until the graph is built anew (successor.go).
//
// Goroutines: the workers of PutAll, which end with the call. A Graph in use by readers must not be changed; Fork it: the
// fork copies the pages and links it changes, and shares the rest.
package vector
