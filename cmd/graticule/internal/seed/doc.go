// Package seed builds the first state of a database without a server and writes it as a backup file, which
// CREATE DATABASE takes as its seed. `graticule import` and `graticule migrate` use it.
//
// Data flow: New, records into the Builder, optionally Open for schema commands and checks, Write.
// Progress has one goroutine, which Stop ends.
package seed
