// Package analytics holds graph algorithms over compressed sparse rows, one algorithm a file. It knows nothing of
// Cypher, the store or the cluster: nodes are the numbers 0..n-1, and results are slices indexed by them.
//
// Every algorithm takes a Job, which bounds its goroutines, counts its progress and ends it when its context is
// cancelled. Call algorithms only inside Job.Run: cancellation unwinds to there, so they have no error results.
//
// A Graph is immutable once built and may be shared by any number of jobs. Where the literature leaves a choice
// (self-loops, parallel relationships, normalisation), results follow the observed behaviour of Neo4j GDS 2.13.
package analytics
