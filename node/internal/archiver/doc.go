// Package archiver keeps the archives of databases (docs/archive.md) up to date.
//
// Every replica of an archived database is a member (member.go). Members are ranked, secondaries first, and one runs an
// uploader unless it hears from a healthy one that ranks higher (elect.go). That needs no agreement, because two
// uploaders write the same entries. Their reports also tell the primaries how much log to keep (board.go). An uploader
// ships the log (uploader.go), confirms it with a sign of life (confirm.go) and, apart from that so as not to delay it, takes bases, records hashes and applies
// retention (upkeep.go). The leader of the system database archives users, roles and aliases (system.go), and marks the
// archives that their databases have left (ending.go). location.go decides whether an archive may be begun.
//
// Goroutines: one per open replica, which waits for the catalog unless the database is archived; three per uploader;
// one for the system database; one for endings, and one per ending under way.
// Each mutex guards only its struct and is never held during I/O.
package archiver
