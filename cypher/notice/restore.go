package notice

import "graticule/status"

// Restored tells where the restore of a database from an archive has stopped.
func Restored(text string) status.Notification {
	return topology("DatabaseRestored", "00000", "database restored", "The database was restored from an archive.", text)
}

// ArchiveBehind tells that a command has taken effect, and that the archive of its database has not caught up.
func ArchiveBehind(database, why string) status.Notification {
	text := "The archive of database `" + database + "` has not caught up: " + why + ". See dbms.archive.status()."
	return waited("ArchiveBehind", "01000", "archive is behind", text, warning)
}
