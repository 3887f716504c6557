package replica

import "graticule/status"

// Withheld reports whether this replica runs only to hand its data over: it was opened in a region that its database
// does not allow. One that was open when the allowed regions were narrowed serves until it has moved.
func (d *Replica) Withheld() bool {
	region := d.n.Config.Region
	return !d.Def.Policy.Allows(region) && !d.Placement().Policy.Allows(region)
}

func (d *Replica) withheldError() error {
	return status.New(status.DatabaseUnavailable, "08N09",
		"Database '%s' is unavailable on this server: it does not allow region '%s'. Use another server.",
		d.Def.Name, d.n.Config.Region)
}
