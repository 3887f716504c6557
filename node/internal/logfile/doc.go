// Package logfile writes JSON lines to a file that is rotated by size, under Neo4j's names: security.log,
// security.log.01, security.log.02. A record that cannot be written goes to another log instead. It starts no
// goroutines.
package logfile
