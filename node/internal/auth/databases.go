package auth

import (
	"strings"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/status"
)

// DatabaseOf finds a database by the name, or alias, that a client gave; without
// one it is the user's home database.
func (n *Authenticator) DatabaseOf(name string, g *Grants) (*catalog.Database, error) {
	d, err := n.named(name, g)
	if err == nil && d.Offline {
		return nil, status.New(status.DatabaseUnavailable, "08N09", "Database '%s' is unavailable: it is offline. Start it with START DATABASE.", d.Name)
	}
	return d, err
}

// VisibleDatabase is databaseOf for those who ask where a database is: one that the
// user may not enter does not exist for them.
func (n *Authenticator) VisibleDatabase(name string, g *Grants) (*catalog.Database, error) {
	state, _ := n.Catalog.State()
	name = g.meant(name, state.Default)
	if d, err := n.named(name, g); err != nil || g.Enter(d) != nil {
		return nil, unroutable(name)
	}
	return n.DatabaseOf(name, g)
}

// named is databaseOf for databases that are offline, too.
func (n *Authenticator) named(name string, g *Grants) (*catalog.Database, error) {
	state, _ := n.Catalog.State()
	name = g.meant(name, state.Default)
	if strings.EqualFold(name, "system") {
		return &catalog.Database{ID: local.SystemGroup, Name: "system"}, nil
	}
	if d := state.Find(name); d != nil {
		return d, nil
	}
	return nil, status.New(status.DatabaseNotFound, "22N51", "Graph not found: %s", name)
}

// unroutable is what drivers are told that ask where a database is that they cannot see.
func unroutable(name string) error {
	return status.New(status.DatabaseNotFound, "22N51", "Unable to get a routing table for database '%s' because this database does not exist", name)
}
