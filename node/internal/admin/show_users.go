package admin

import (
	"maps"
	"slices"
	"strings"

	"graticule/catalog"
	"graticule/catalog/privilege"
	"graticule/cypher/ast"
	"graticule/graph"
	"graticule/node/internal/auth"
)

// users gives the users, or the one whose rights the transaction has.
func (c *commander) users(current, withAuth bool) [][]graph.Value {
	state := c.view()
	shown := slices.Sorted(maps.Keys(state.Users))
	if current {
		shown = []string{c.t.Actor()}
	}
	var rows [][]graph.Value
	for _, name := range shown {
		u := state.Users[name]
		if current {
			u = c.userNamed(state, name)
		}
		if u == nil {
			continue
		}
		changeRequired := graph.Null
		if u.Hash != "" {
			changeRequired = graph.Bool(u.ChangeRequired)
		}
		row := []graph.Value{graph.String(u.Name), graph.Strings(shownRoles(state, u)), changeRequired, graph.Bool(u.Suspended), textOrNull(u.Home)}
		if !withAuth {
			rows = append(rows, row)
			continue
		}
		for _, columns := range authColumns(u) {
			rows = append(rows, slices.Concat(row, columns))
		}
	}
	return rows
}

// userNamed returns a user of the catalog or, for the caller's own name, the caller with the roles that an external
// provider has given.
func (c *commander) userNamed(state *catalog.State, name string) *catalog.User {
	if p, g := c.t.Principal(), c.t.Grants(); p.External != nil && name == p.Name && g.Account() == p.Account() {
		return g.User
	}
	return state.Users[name]
}

// shownRoles gives the roles of a user; before there are any, everybody is admin.
func shownRoles(state *catalog.State, u *catalog.User) []string {
	if state.Roles == nil {
		return []string{privilege.Public, privilege.Admin}
	}
	return auth.RolesOf(u)
}

func (c *commander) roles(cmd *ast.Show) [][]graph.Value {
	state := c.view()
	var rows [][]graph.Value
	for _, name := range slices.Sorted(maps.Keys(state.Roles)) {
		var members []string
		for _, u := range slices.Sorted(maps.Keys(state.Users)) {
			if slices.Contains(auth.RolesOf(state.Users[u]), name) {
				members = append(members, u)
			}
		}
		row := []graph.Value{graph.String(name), graph.Bool(state.Roles[name].Immutable)}
		switch {
		case cmd.With != "USERS":
			if cmd.Filter != "POPULATED" || len(members) > 0 {
				rows = append(rows, row)
			}
		case len(members) == 0 && cmd.Filter != "POPULATED":
			rows = append(rows, append(row, graph.Null))
		default:
			for _, m := range members {
				rows = append(rows, append(slices.Clone(row), graph.String(m)))
			}
		}
	}
	return rows
}

// privileges gives the privileges of all roles, of some, or of users.
func (c *commander) privileges(cmd *ast.Show, params *graph.Map) ([][]graph.Value, error) {
	state := c.view()
	var whose []string
	for _, t := range cmd.Whose {
		whose = append(whose, name(t, params))
	}
	roles := slices.Sorted(maps.Keys(state.Roles))
	users := []string{""}
	switch {
	case cmd.Of == "ROLE":
		roles = slices.DeleteFunc(roles, func(r string) bool { return !slices.Contains(whose, r) })
	case cmd.Of == "USER":
		if users = whose; len(whose) == 0 {
			users = []string{c.t.Actor()}
		}
		own := len(users) == 1 && users[0] == c.t.Actor()
		if err := c.t.Grants().DBMS("show_privilege"); err != nil && !own {
			return nil, err
		}
	}
	var rows [][]graph.Value
	seen := map[string]bool{}
	for _, who := range users {
		u := c.userNamed(state, who)
		if cmd.Of == "USER" && u == nil {
			continue
		}
		for _, r := range roles {
			if u != nil && !slices.Contains(auth.RolesOf(u), r) {
				continue
			}
			for _, p := range state.Roles[r].Privileges {
				if cmd.As != "" {
					text := p.Command(r, cmd.As == "REVOKE COMMANDS")
					if u != nil { // of a user's privileges the roles are left open, for others to be granted them
						text = p.Command("$role", cmd.As == "REVOKE COMMANDS")
					}
					if !seen[text] {
						seen[text] = true
						rows = append(rows, []graph.Value{graph.String(text), graph.Bool(p.Immutable)})
					}
					continue
				}
				access := "GRANTED"
				if p.Deny {
					access = "DENIED"
				}
				row := []graph.Value{graph.String(access), graph.String(p.Action), graph.String(p.Resource), graph.String(p.Graph), graph.String(p.Segment), graph.String(r), graph.Bool(p.Immutable)}
				if cmd.Of == "USER" {
					row = append(row, graph.String(who))
				}
				rows = append(rows, row)
			}
		}
	}
	slices.SortStableFunc(rows, func(a, b []graph.Value) int {
		if cmd.As != "" {
			return strings.Compare(a[0].AsString(), b[0].AsString())
		}
		return strings.Compare(a[5].AsString()+"\x00"+a[1].AsString()+"\x00"+a[4].AsString(), b[5].AsString()+"\x00"+b[1].AsString()+"\x00"+b[4].AsString())
	})
	return rows, nil
}

func supportedPrivileges() [][]graph.Value {
	var rows [][]graph.Value
	for _, s := range privilege.Supported() {
		scope := graph.Null
		if len(s.Scope) > 0 {
			scope = graph.Strings(s.Scope)
		}
		rows = append(rows, []graph.Value{graph.String(s.Action), textOrNull(s.Qualifier), graph.String(s.Target), scope, graph.String(s.Description)})
	}
	return rows
}
