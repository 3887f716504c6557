package auth

import (
	"maps"
	"slices"

	"graticule/catalog"
	"graticule/catalog/privilege"
	"graticule/cypher"
)

// RoutineRights tells who may execute procedures and functions. Asking about another user needs SHOW USER, and the
// roles are listed only to those with SHOW ROLE.
func (g *Grants) RoutineRights(user string) (func(cypher.Routine) cypher.RoutineRights, error) {
	if g.Set == nil {
		return func(cypher.Routine) cypher.RoutineRights { return cypher.RoutineRights{Executable: true} }, nil
	}
	asked := g
	if user != "" && user != g.User.Name {
		if err := g.DBMS("show_user"); err != nil {
			return nil, err
		}
		var roles []string // a user who does not exist has none
		if u := g.state.Users[user]; u != nil {
			roles = RolesOf(u)
		}
		asked = g.ofRoles(roles...)
	}
	var roles []*Grants
	if g.Set.DBMS("show_role") {
		for _, name := range slices.Sorted(maps.Keys(g.state.Roles)) {
			roles = append(roles, g.ofRoles(name))
		}
	}
	return func(r cypher.Routine) cypher.RoutineRights {
		rights := cypher.RoutineRights{Executable: asked.executes(r)}
		if roles != nil {
			rights.Roles = []string{}
		}
		for _, role := range roles {
			if !role.executes(r) {
				continue
			}
			if rights.Roles = append(rights.Roles, role.Roles[0]); role.boosts(r) {
				rights.BoostedRoles = append(rights.BoostedRoles, role.Roles[0])
			}
		}
		return rights
	}, nil
}

// ofRoles returns what a user with exactly these roles may do.
func (g *Grants) ofRoles(roles ...string) *Grants {
	var lists [][]privilege.Privilege
	for _, name := range roles {
		if role := g.state.Roles[name]; role != nil {
			lists = append(lists, role.Privileges)
		}
	}
	return &Grants{state: g.state, User: &catalog.User{}, Roles: roles, Set: privilege.NewSet(lists...)}
}

func (g *Grants) executes(r cypher.Routine) bool {
	if r.Procedure != nil {
		return g.MayCall(r.Procedure) == nil
	}
	return r.BuiltIn || g.Set.Executes("FUNCTION", r.Name)
}

func (g *Grants) boosts(r cypher.Routine) bool {
	if r.Procedure != nil {
		return r.Procedure.Admin || g.Set.On("execute_boosted", "PROCEDURE", r.Name)
	}
	return r.BuiltIn || g.Set.On("execute_boosted", "FUNCTION", r.Name)
}
