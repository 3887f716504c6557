package admin

import (
	"slices"

	"graticule/catalog"
	"graticule/node/internal/auth"
	"graticule/node/internal/local"
)

// mayExport refuses a change of the catalog that sends a database to a new place or to other readers, unless the user
// may get its data out. It looks at the effect, so it holds for every command and procedure that can have it.
func mayExport(g *auth.Grants, before, after *catalog.State) error {
	if g.Set == nil || before == after {
		return nil
	}
	for _, d := range append(after.Sorted(), systemDefinition(after)) {
		old := before.SystemArchive
		if d.ID != local.SystemGroup {
			old = catalog.Archive{}
			if known := before.Database(d.Name); known != nil {
				old = known.Archive
			}
		}
		if now := d.Archive; now.URI != "" && (now.URI != old.URI || !slices.Equal(now.Recipients, old.Recipients)) {
			if err := g.MayExport(auth.Copy{Outlet: auth.Archive, Database: d.Name}); err != nil {
				return err
			}
		}
	}
	return nil
}
