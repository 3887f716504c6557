package composite

import (
	"slices"
	"strings"

	"graticule/catalog"
	"graticule/cypher/fragment"
	"graticule/graph"
	"graticule/internal/packstream"
	"graticule/node/internal/failure"
	"graticule/status"
)

// Directory lists the constituents of a composite database in one state of the catalog. It does not change.
type Directory struct {
	state   *catalog.State
	name    string
	aliases []*alias          // by name
	byName  map[string]*alias // lower case
	byID    map[string]*constituent
}

type alias struct {
	name       string
	properties *graph.Map
	target     *constituent
}

// constituent is a database within a composite. It has the name of its first alias.
type constituent struct {
	name     string
	database *catalog.Database
	entities graph.Constituent
}

// NewDirectory reads the constituents of a composite database.
func NewDirectory(state *catalog.State, composite string) *Directory {
	d := &Directory{state: state, name: composite, byName: map[string]*alias{}, byID: map[string]*constituent{}}
	for _, entry := range state.Constituents(composite) {
		db := state.Database(entry.Target)
		if db == nil {
			continue
		}
		if d.byID[db.ID] == nil {
			d.byID[db.ID] = &constituent{entry.Name, db, graph.Constituent{Number: uint64(len(d.byID) + 1), Database: db.ID}}
		}
		a := &alias{name: entry.Name, properties: &graph.Map{}, target: d.byID[db.ID]}
		if len(entry.Properties) > 0 {
			a.properties = (&packstream.Decoder{B: entry.Properties, UTC: true, Servers: true}).Map()
		}
		d.aliases, d.byName[strings.ToLower(a.name)] = append(d.aliases, a), a
	}
	return d
}

// Current reports whether the directory was read from state.
func (d *Directory) Current(state *catalog.State) bool { return d.state == state }

// Databases returns the targets of the constituents, in no order.
func (d *Directory) Databases() []*catalog.Database {
	all := make([]*catalog.Database, 0, len(d.byID))
	for _, c := range d.byID {
		all = append(all, c.database)
	}
	return all
}

// allows reports whether all that a statement may read can be stored in a region.
func (d *Directory) allows(cut *fragment.Statement, region string) bool {
	excludes := func(a *alias) bool { return a != nil && !a.target.database.Policy.Allows(region) }
	for _, f := range cut.Parts {
		if f.Graph.Lookup != fragment.Direct {
			return !slices.ContainsFunc(d.aliases, excludes)
		}
	}
	return !slices.ContainsFunc(cut.Names, func(name string) bool { return excludes(d.byName[strings.ToLower(name)]) })
}

func (d *Directory) find(lookup fragment.Lookup, key string) (*constituent, error) {
	if lookup != fragment.ByElementID {
		a, err := d.alias(lookup, key)
		if err != nil {
			return nil, err
		}
		return a.target, nil
	}
	parts := strings.Split(key, ":")
	if len(parts) != 3 || parts[0] != "4" && parts[0] != "5" {
		return nil, status.New(status.ArgumentError, "22N04", "'%s' is not the element id of a node or relationship.", key)
	}
	if c := d.byID[parts[1]]; c != nil {
		return c, nil
	}
	return nil, d.outside(status.EntityNotFound, "42N01", parts[1])
}

func (d *Directory) alias(lookup fragment.Lookup, name string) (*alias, error) {
	if a := d.byName[strings.ToLower(name)]; a != nil {
		return a, nil
	}
	switch exists := d.state.Resolve(name) != nil || strings.EqualFold(name, "system"); {
	case exists && lookup == fragment.Direct:
		return nil, d.outside(status.SemanticError, "42N05", name)
	case exists:
		return nil, d.outside(status.EntityNotFound, "42N05", name)
	case lookup == fragment.Direct:
		return nil, status.New(status.DatabaseNotFound, "42N01", "Graph not found: %s", name)
	}
	return nil, d.outside(status.EntityNotFound, "42N01", name)
}

func (d *Directory) outside(code, gql, name string) error {
	return status.New(code, gql, "When connected to a composite database, access is allowed only to its constituents. "+
		"Attempted to access '%s' while connected to '%s'", name, d.name)
}

// named adds the constituent's name to an error that is about reaching it. The code stays, as drivers act on it.
func (c *constituent) named(err error) error {
	if err == nil {
		return nil
	}
	e := *failure.Of(err)
	switch e.Code {
	case status.DatabaseUnavailable, status.LeaderSwitch, status.NotALeader, status.BookmarkTimeout,
		status.TransactionCommitFailed:
		e.Message = "Constituent '" + c.name + "': " + e.Message
		return &e
	}
	return err
}
