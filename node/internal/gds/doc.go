// Package gds serves the gds.* procedures and functions, with the names, configuration keys and columns of Neo4j Graph
// Data Science 2.13, on top of packages analytics and analytics/projection.
//
//   - catalog.go keeps the graphs of this server; cluster.go finds those of others; route.go chooses the server on
//     which a statement runs.
//   - scheduler.go admits jobs by threads and memory; call.go runs one.
//   - project*.go, generate.go and subgraphs.go make graphs; graphs.go, properties.go, labels.go and undirected.go
//     list, read, change, write back and drop them.
//   - algorithm.go turns the description of an algorithm (centrality.go, community.go, partitions.go, structure.go,
//     paths.go, walks.go, similarity.go, embedding.go, scale.go) into a procedure for each mode.
//   - export.go copies a graph into a new database; deprecated.go adds old names.
//
// A job computes on behalf of its statement and ends with it. The package starts no lasting goroutine; its owner calls
// Service.Maintain. Lock order: Service.mu, then scheduler.mu. Neither is held across a call to another server.
package gds
