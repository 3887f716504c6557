package notice

import "graticule/status"

// CompositeHasNoGraph tells that a privilege on the graph of a composite database has no effect.
func CompositeHasNoGraph(database string) status.Notification {
	text := "The privilege has no effect, because the composite database `" + database + "` has no graph of its own. " +
		"Name the databases that its constituents stand for."
	return notification("Security.CommandHasNoEffect", "01000", "The privilege has no effect.", text, warning, "SECURITY", text,
		status.Position{})
}
