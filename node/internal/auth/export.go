package auth

import (
	"slices"
	"strings"

	"graticule/catalog/privilege"
	"graticule/cypher/exec"
	"graticule/node/internal/local"
)

// Outlet is a way for data to leave a database.
type Outlet string

// The outlets. The text names them in errors.
const (
	Backup      Outlet = "A backup"
	Archive     Outlet = "An archive"
	Seed        Outlet = "A seed" // a backup or an archive that a new database begins with, or that a standby follows
	Changes     Outlet = "The change log"
	Export      Outlet = "An export"
	Diagnostics Outlet = "Diagnostics"
)

// Copy describes data that is about to leave a database.
type Copy struct {
	Outlet   Outlet
	Database string // name or alias of the source, which need not exist; "" for diagnostics
	Target   string // of a seed: the name of the new database
}

// systemReaders are the privileges that show what a copy of the system database holds.
var systemReaders = []string{"show_user", "show_role", "show_privilege", "show_alias"}

// MayExport is the one rule for getting data out: a copy that the user's privileges do not filter must hold nothing
// that is denied to the user. Whatever hands out stored data must ask it.
func (g *Grants) MayExport(c Copy) error {
	if g.Set == nil {
		return nil
	}
	var needs []string
	var hidden bool
	name, home := g.resolve(c.Database)
	switch c.Outlet {
	case Backup, Archive:
		needs = []string{"server_management"}
		if strings.EqualFold(name, local.SystemGroup) {
			needs = append(needs, systemReaders...)
		} else {
			hidden = g.Set.Hides(name, home)
		}
	case Seed: // package seedsource limits where it may come from
		hidden = g.lostIn(c.Target).Hides(name, home)
	case Changes:
		hidden = g.Set.Hides(name, home)
	case Export: // it reads through the guard, as any query does
	case Diagnostics: // they hold no graph data
		needs = []string{"server_management"}
	default:
		return Forbidden("There is no rule for the outlet '%s'.", c.Outlet)
	}
	if hidden {
		return Forbidden("%s of database '%s' holds data that is denied to %s.", c.Outlet, name, g.Whoami())
	}
	for _, action := range needs {
		if err := g.DBMS(action); err != nil {
			return err
		}
	}
	return nil
}

// resolve returns the name that privileges have for a database, and whether it is the user's home.
func (g *Grants) resolve(name string) (_ string, home bool) {
	if d := g.state.Find(name); d != nil {
		return d.Name, d.ID == g.Home
	}
	return name, false
}

// lostIn returns the user's denials that have no equal on the target, and so would not protect a copy there.
func (g *Grants) lostIn(target string) *privilege.Set {
	var denials []privilege.Privilege
	for _, name := range g.Roles {
		if role := g.state.Roles[name]; role != nil {
			denials = append(denials, role.Privileges...)
		}
	}
	denials = slices.DeleteFunc(denials, func(p privilege.Privilege) bool { return !p.Deny })
	target, home := g.resolve(target)
	lost := slices.DeleteFunc(slices.Clone(denials), func(p privilege.Privilege) bool {
		return slices.ContainsFunc(denials, func(q privilege.Privilege) bool {
			return q.Action == p.Action && q.Resource == p.Resource && q.Segment == p.Segment && q.Rule == p.Rule &&
				privilege.NewSet([]privilege.Privilege{q}).Hides(target, home)
		})
	})
	return privilege.NewSet(lost)
}

// BarredSeeds returns the databases whose backups and archives the user may not restore as the target. Which database
// a seed is of shows only on the server that reads it.
func (g *Grants) BarredSeeds(target string) (names []string) {
	for _, d := range g.state.Sorted() {
		if g.Set.Hides(d.Name, d.ID == g.Home) && g.MayExport(Copy{Seed, d.Name, target}) != nil {
			names = append(names, d.Name)
		}
	}
	return names
}

// MayCallOn is MayCall, and MayExport for a procedure that hands out the data of the database.
func (g *Grants) MayCallOn(p *exec.Procedure, database string) error {
	switch err := g.MayCall(p); {
	case err != nil:
		return err
	case p.Name == "db.cdc.query" || p.Name == "cdc.query":
		return g.MayExport(Copy{Outlet: Changes, Database: database})
	case strings.HasPrefix(p.Name, "apoc.export."):
		return g.MayExport(Copy{Outlet: Export, Database: database})
	}
	return nil
}
