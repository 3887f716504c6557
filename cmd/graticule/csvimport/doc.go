// Package csvimport is the command `graticule import`: it makes the first state of a
// database from CSV files as neo4j-admin reads them, and writes it as a backup file,
// which CREATE DATABASE takes as its seed.
//
// Data flow: arguments.go and options.go read the flags, files.go finds the files,
// internal/csvgraph reads them, and load.go gives the records to
// graphstore.Builder: all nodes first, whose ids the relationships then name.
package csvimport
