package notice

import "graticule/status"

// Restored tells where the restore of a database from an archive has stopped.
func Restored(text string) status.Notification {
	return topology("DatabaseRestored", "00000", "database restored", "The database was restored from an archive.", text)
}
