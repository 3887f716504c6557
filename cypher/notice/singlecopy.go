package notice

import "graticule/status"

// SingleCopy warns that a database in a cluster is stored on one server only.
func SingleCopy(database string) status.Notification {
	text := "Database `" + database + "` has one copy and is lost with its server. Give it TOPOLOGY 3 PRIMARIES."
	return waited("SingleCopyDatabase", "01000", "database has a single copy", text, warning)
}
