// Package logfile writes JSON lines to a file that is rotated by size, under Neo4j's names: security.log,
// security.log.01, security.log.02. A record that cannot be written goes to another log instead.
//
// A Queue stands between a log and its callers, so that a disk or a pipe that hangs does not hold them up. It has a
// goroutine while records wait.
package logfile
