// Package archive reads and writes the continuous archive of one database: base backups and the segments of its log,
// in a bucket or a folder (docs/format/archive.md).
//
// Bases and segments are immutable and their names say what they cover (names.go), so a listing is enough to plan a restore or to
// apply retention; both are pure functions of Contents (contents.go). Segments may overlap, which makes it harmless
// that two replicas upload at once. Log entries are carried as they are. One small file is rewritten as
// a sign of life (status.go).
//
// Goroutines: Read downloads some segments ahead, and PutBase has one pack the checkpoint; they end with the call.
// There are no locks.
package archive
