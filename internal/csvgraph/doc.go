// Package csvgraph reads nodes and relationships from CSV files with the headers of neo4j-admin, for
// `graticule import` and apoc.import.csv.
//
// Data flow: header.go reads the first record of a group of files, values.go turns fields into values, group.go
// gives a Record for each row, and diagnose.go names the usual reasons why a file is not what the options say.
//
// Goroutines and locks: none.
package csvgraph
