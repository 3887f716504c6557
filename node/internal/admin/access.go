package admin

import (
	"graticule/cypher/ast"
	"graticule/node/internal/auth"
)

// permitted refuses an administration command that is not granted.
func (a *administration) permitted(cmd ast.Command) error {
	g := a.t.Grants()
	if g.Set == nil {
		return nil
	}
	all := func(actions ...string) error {
		for _, action := range actions {
			if err := g.DBMS(action); err != nil {
				return err
			}
		}
		return nil
	}
	onDatabase := func(action string, t ast.Text) error {
		d := a.state.Resolve(a.name(t))
		if d == nil || g.Set.Database(action, d.Name, d.ID == g.Home) {
			return nil
		}
		return auth.Forbidden("Permission has not been granted for %s.", g.Whoami())
	}
	if actions := a.compositeActions(cmd); actions != nil {
		return all(actions...)
	}
	switch cmd := cmd.(type) {
	case *ast.CreateDatabase:
		if cmd.OrReplace {
			return all("create_database", "drop_database")
		}
		return all("create_database")
	case *ast.AlterDatabase:
		switch {
		case cmd.Access != "" && g.Set.Denies("set_database_access"):
			return all("set_database_access")
		case cmd.Language != 0 && g.Set.Denies("set_database_default_language"):
			return all("set_database_default_language")
		case cmd.Topology != nil || len(cmd.Options) > 0:
			return all("alter_database")
		case cmd.Access != "" && cmd.Language != 0:
			return all("set_database_access", "set_database_default_language")
		case cmd.Access != "":
			return all("set_database_access")
		}
		return all("set_database_default_language")
	case *ast.DropDatabase:
		return all("drop_database")
	case *ast.StartDatabase:
		return onDatabase("start_database", cmd.Name)
	case *ast.StopDatabase:
		return onDatabase("stop_database", cmd.Name)
	case *ast.CreateAlias:
		if cmd.OrReplace {
			return all("create_alias", "drop_alias")
		}
		return all("create_alias")
	case *ast.AlterAlias:
		return all("alter_alias")
	case *ast.DropAlias:
		return all("drop_alias")
	case *ast.CreateUser:
		if cmd.OrReplace {
			return all("create_user", "drop_user")
		}
		return all("create_user")
	case *ast.AlterUser:
		if (cmd.Password != nil || cmd.ChangeRequired != nil) && g.Set.Denies("set_passwords") { // also within SET AUTH
			return all("set_passwords")
		}
		return all(userActions(&cmd.UserChange)...)
	case *ast.DropUser:
		return all("drop_user")
	case *ast.RenameUser:
		return all("rename_user")
	case *ast.SetOwnPassword:
		return nil
	case *ast.CreateRole:
		if cmd.OrReplace {
			return all("create_role", "drop_role")
		}
		return all("create_role")
	case *ast.DropRole:
		return all("drop_role")
	case *ast.RenameRole:
		return all("rename_role")
	case *ast.GrantRoles:
		if cmd.Revoke {
			return all("remove_role")
		}
		return all("assign_role")
	case *ast.GrantPrivilege:
		if cmd.Verb == "REVOKE" {
			return all("remove_privilege")
		}
		return all("assign_privilege")
	}
	return all("server_management")
}

// userActions gives the actions that a change of a user needs.
func userActions(c *ast.UserChange) []string {
	var out []string
	switch {
	case c.RemoveAllAuth || len(c.RemoveAuth) > 0 || len(c.Auth) > 0:
		out = append(out, "set_auth")
	case c.Password != nil || c.ChangeRequired != nil:
		out = append(out, "set_passwords")
	}
	if c.Suspended != nil {
		out = append(out, "set_user_status")
	}
	if c.Home != nil || c.RemoveHome {
		out = append(out, "set_user_home_database")
	}
	return out
}
