package notice

import (
	"strings"

	"graticule/status"
)

// Restored tells where the restore of a database from an archive or a backup has stopped.
func Restored(text string) status.Notification {
	return topology("DatabaseRestored", "00000", "database restored", "The database was restored.", text)
}

// ArchiveBehind tells that a command has taken effect, and that the archive of its database has not caught up.
func ArchiveBehind(database, why string) status.Notification {
	text := "The archive of database `" + database + "` has not caught up: " + why + ". See dbms.archive.status()."
	return waited("ArchiveBehind", "01000", "archive is behind", text, warning)
}

// RestoreIncomplete tells that the archive may end before the time that a database was restored to.
func RestoreIncomplete(database, until, why string) status.Notification {
	text := "Database `" + database + "` may lack commits from before " + until + ", because " + why + "."
	return waited("RestoreIncomplete", "01000", "restore may be incomplete", text, warning)
}

// LossAccepted tells which commits a command has discarded because it was told to.
func LossAccepted(database, loss string) status.Notification {
	text := "Commits of database `" + database + "` are lost: " + loss + "."
	return waited("LossAccepted", "01000", "commits are lost", text, warning)
}

// PropertiesDropped tells what a database does not keep, or does not take over from its source.
func PropertiesDropped(database string, what []string) status.Notification {
	text := "Database `" + database + "` goes on without " + strings.Join(what, "; and without ") + "."
	return waited("PropertiesDropped", "01000", "properties are dropped", text, warning)
}
