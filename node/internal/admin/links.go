package admin

import (
	"maps"
	"slices"

	"graticule/catalog"
	"graticule/cypher/ast"
	"graticule/graph"
	"graticule/node/internal/auth"
	"graticule/replication"
	"graticule/status"
)

// isSelf reports whether a user of the catalog is the one who has logged in.
func (a *administration) isSelf(user string) bool {
	p := a.t.Principal()
	return p.Account() == user
}

// changeLinks carries out REMOVE AUTH and SET AUTH for external providers.
func (a *administration) changeLinks(u *catalog.User, c *ast.UserChange) error {
	links := map[string]string{}
	if !c.RemoveAllAuth {
		maps.Copy(links, u.Links)
	}
	for _, provider := range names(c.RemoveAuth, a.params) {
		delete(links, provider)
	}
	for _, link := range c.Links {
		if err := a.state.Require(replication.Level3, "SET AUTH with an external provider"); err != nil {
			return err
		}
		id := literal(link.ID, a.params)
		switch {
		case link.Provider == "":
			return status.New(status.ArgumentError, "22N05", "Invalid input. Auth provider is not allowed to be an empty string.")
		case id.Kind() != graph.KindString:
			return status.New(status.ArgumentError, "22N00", "An auth id must be a string.")
		case id.AsString() == "":
			return status.New(status.ArgumentError, "22N05", "Invalid input. Auth id is not allowed to be an empty string.")
		case a.linkTaken(u.Name, link.Provider, id.AsString()):
			return status.New(status.ArgumentError, "42N95",
				"Failed to change the specified user '%s': The combination of provider and id is already in use.", u.Name)
		}
		links[link.Provider] = id.AsString()
	}
	if u.Links = links; len(links) == 0 {
		u.Links = nil
	}
	return nil
}

func (a *administration) linkTaken(user, provider, id string) bool {
	key := auth.LinkKey(provider, id)
	for _, other := range a.state.Users {
		if theirs, linked := other.Links[provider]; linked && other.Name != user && auth.LinkKey(provider, theirs) == key {
			return true
		}
	}
	return false
}

// authColumns returns the columns provider and auth of SHOW USERS WITH AUTH, once for each of a user's providers.
func authColumns(u *catalog.User) (rows [][]graph.Value) {
	if u.Hash != "" {
		m := graph.NewMap(2)
		m.Put("password", graph.String("***"))
		m.Put("changeRequired", graph.Bool(u.ChangeRequired))
		rows = append(rows, []graph.Value{graph.String(native), graph.MapOf(m)})
	}
	for _, provider := range slices.Sorted(maps.Keys(u.Links)) {
		m := graph.NewMap(1)
		m.Put("id", graph.String(u.Links[provider]))
		rows = append(rows, []graph.Value{graph.String(provider), graph.MapOf(m)})
	}
	return rows
}
