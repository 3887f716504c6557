package admin

import (
	"maps"
	"slices"

	"graticule/catalog"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/status"
)

// PinningProcedures confine users and roles to secondaries.
func (n *Service) PinningProcedures() []*exec.Procedure {
	change := func(signature, description string, pin func(*administration, string, bool) (outcome, error), on bool) *exec.Procedure {
		return exec.Declare("DBMS", signature, description, func(c *exec.ProcedureContext, args []graph.Value) ([][]graph.Value, error) {
			_, err := (&commander{n, c.Server.(Caller)}).carryOut(c.Context, func(a *administration) (outcome, error) {
				return pin(a, textOf(args[0]), on)
			})
			return nil, err
		}).ForAdmins()
	}
	user, role := (*administration).pinUser, (*administration).pinRole
	return []*exec.Procedure{
		change("dbms.routing.pinUser(user :: STRING)", "Runs all queries of a user on secondaries.", user, true),
		change("dbms.routing.unpinUser(user :: STRING)", "Removes the pin of a user.", user, false),
		change("dbms.routing.pinRole(role :: STRING)", "Runs all queries of a role's users on secondaries.", role, true),
		change("dbms.routing.unpinRole(role :: STRING)", "Removes the pin of a role.", role, false),
		exec.Declare("DBMS", "dbms.routing.listPins() :: (type :: STRING, name :: STRING)",
			"Lists the roles and users that are pinned to secondaries.", n.listPins).ForAdmins(),
	}
}

func (a *administration) pinUser(name string, on bool) (outcome, error) {
	old := a.state.Users[name]
	if old == nil {
		return outcome{}, status.New(status.ArgumentError, "42N09", "User '%s' does not exist.", name)
	}
	user := *old
	user.Pinned = on
	return a.change(catalog.Command{PutUsers: []*catalog.User{&user}})
}

func (a *administration) pinRole(name string, on bool) (outcome, error) {
	old := a.state.Roles[name]
	if old == nil {
		return outcome{}, status.New(status.ArgumentError, "42N10", "Role '%s' does not exist.", name)
	}
	role := *old
	role.Pinned = on
	return a.change(catalog.Command{PutRoles: []*catalog.Role{&role}})
}

func (n *Service) listPins(c *exec.ProcedureContext, _ []graph.Value) (rows [][]graph.Value, _ error) {
	state := (&commander{n, c.Server.(Caller)}).view()
	for _, name := range slices.Sorted(maps.Keys(state.Roles)) {
		if state.Roles[name].Pinned {
			rows = append(rows, []graph.Value{graph.String("ROLE"), graph.String(name)})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(state.Users)) {
		if state.Users[name].Pinned {
			rows = append(rows, []graph.Value{graph.String("USER"), graph.String(name)})
		}
	}
	return rows, nil
}
