// Package vectorindex keeps one vector index in step with the entities of a store.
//
// Data flow. Linking a vector into a graph is too slow for a transaction and for Apply, so a change only notes the id as
// recent (index.go). In the background, Work moves recent changes into forks of the graphs, and scans the entities that
// a new index has not seen yet; After then puts the result into the newest version of the index (work.go). Every version
// is complete and can be saved (storage.go), so a build resumes after a restart. A graph that is outdated gets a
// successor in the same way, and answers until that is complete.
//
// A search (search.go) asks the graph for ids that are not recent, and compares recent and unscanned entities one by one.
// So it sees exactly its snapshot, also during a build. Exact vectors always come from the Source: for an id that is in
// a graph and not recent, that is the vector which was linked.
//
// Goroutines: none of its own. An Index that readers use must not be changed; Fork it.
package vectorindex
