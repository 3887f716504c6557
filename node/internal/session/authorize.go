package session

import (
	"slices"

	"graticule/cypher"
	"graticule/cypher/ast"
	"graticule/node/internal/auth"
	"graticule/node/internal/local"
	"graticule/node/internal/txn"
	"graticule/status"
)

// authorize refuses a statement that may not run in this transaction, on this server, or for this user. A gateway and
// its executor both check. What a query does to the graph is checked as it happens.
func (t *transaction) authorize(s txn.Statement) error {
	def := t.scope.Database
	if s.Alone() {
		if err := t.scope.MayRunBatches(); err != nil {
			return err
		}
	}
	if s.Batches() || s.Alone() {
		if err := t.scope.MayCommitApart(txn.Batches); err != nil {
			return err
		}
	}
	if err := t.checkMixing(s.Prepared); err != nil {
		return err
	}
	if _, changes := s.Command().(*ast.SetOwnPassword); t.session.principal.MustChangePassword && !changes {
		return t.passwordExpired()
	}
	if t.onComposite && s.Cut().Whole != nil {
		return nil // the rest is for the constituents to check
	}
	if def.ID == local.SystemGroup {
		if err := s.CheckSystem(); err != nil {
			return err
		}
	}
	if err := t.checkWritable(s); err != nil {
		return err
	}
	if t.scope.Grants.Set == nil {
		return nil
	}
	for _, c := range append(slices.Clip(s.Shown()), s.Command()) {
		if show, ok := c.(*ast.Show); ok {
			if err := t.mayShow(show); err != nil {
				return err
			}
		}
	}
	return nil
}

func (t *transaction) checkWritable(s txn.Statement) error {
	const code = "Neo.ClientError.General.WriteOnReadOnlyAccessDatabase"
	switch def := t.scope.Database; {
	case s.Kind() == cypher.Admin && t.config.Read:
		return status.InVersion(s.Version(), status.ReadAccess("system"))
	case !s.Updates(), t.onComposite:
	case def.IsStandby():
		return status.New(code, "42N18", "Database '%s' is read only: it is a replica database until it is promoted.", def.Name)
	case def.ReadOnly:
		return status.New(code, "42N18", "Database '%s' is read only: %s.", def.Name, def.ReadOnlyReason())
	case t.session.m.Config.ReadOnly(def.Name):
		return status.New(code, "42N18",
			"Database '%s' is read only on this server: see server.databases.default_to_read_only and read_only.", def.Name)
	}
	return nil
}

// mayShow refuses what the user may not list.
func (t *transaction) mayShow(show *ast.Show) error {
	g, def := t.scope.Grants, t.scope.Database
	database := func(action string) error {
		if t.onComposite || g.Set.Database(action, def.Name, def.ID == g.Home) { // a constituent checks its own
			return nil
		}
		return auth.Forbidden("Permission has not been granted for %s.", g.Whoami())
	}
	switch show.Kind {
	case "INDEXES":
		return database("show_index")
	case "CONSTRAINTS", "GRAPH TYPE":
		return database("show_constraint")
	case "SERVERS":
		return g.DBMS("show_server")
	case "USERS":
		return g.DBMS("show_user")
	case "ROLES":
		if show.With == "USERS" {
			if err := g.DBMS("show_user"); err != nil {
				return err
			}
		}
		return g.DBMS("show_role")
	case "ALIASES":
		return g.DBMS("show_alias")
	case "PRIVILEGES":
		own := show.Of == "USER" && (len(show.Whose) == 0 || len(show.Whose) == 1 && show.Whose[0].Value == g.User.Name)
		if !own {
			return g.DBMS("show_privilege")
		}
	}
	return nil
}

func (t *transaction) passwordExpired() error {
	const reason = "The credentials you provided were valid, but must be changed before you can use this instance."
	denied := "Permission denied."
	if t.scope.Database.ID != local.SystemGroup {
		denied = "ACCESS on database '" + t.Database() + "' is not allowed."
	}
	e := status.New(status.CredentialsExpired, "42NFF", "%s\n\n%s If this is the first time you are using Neo4j, this is "+
		"to ensure you are not using the default credentials in production. If you are not using default credentials, "+
		"you are getting this message because an administrator requires a password change.\nTo change your password, "+
		"issue an `ALTER CURRENT USER SET PASSWORD FROM 'current password' TO 'new password'` statement against the "+
		"system database.", denied, reason)
	return e.Explained("Access denied, see the security logs for details.").
		With("42NFF", status.Because("42NFD", "Permission denied. "+reason))
}
