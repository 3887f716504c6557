// Package ddl writes the commands that create indexes and constraints, for SHOW and for exports.
//
// Goroutines and locks: none.
package ddl
