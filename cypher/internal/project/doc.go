// Package project compiles projections, and holds their operators: computing columns (project.go), grouping (group.go),
// DISTINCT (distinct.go), sorting (sort.go), and limits and filters (limit.go). Each takes rows, most take chunks too
// (chunksinks.go), and those that keep rows go on in temporary files when memory is short.
//
// A projection tells the pattern before it which properties it reads (inform.go), and in which order it would like its
// rows (orderedgroups.go). The package starts no goroutine; groupmerge.go merges the groups of the workers of package
// exec.
package project
