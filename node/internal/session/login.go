package session

import (
	"graticule/cypher"
	"graticule/cypher/ast"
	"graticule/node/internal/local"
	"graticule/status"
)

// changesPassword tells whether a statement may run while the password must be changed.
func changesPassword(p *cypher.Prepared) bool {
	_, ok := p.Command().(*ast.SetOwnPassword)
	return ok
}

// mustChangePassword refuses every other statement.
func (t *tx) mustChangePassword() error {
	denied := "Permission denied."
	if t.def.ID != local.SystemGroup {
		denied = "ACCESS on database '" + t.def.Name + "' is not allowed."
	}
	e := status.New(status.CredentialsExpired, "42NFF", "%s\n\nThe credentials you provided were valid, but must be changed before you can use this instance. If this is the first time you are using Neo4j, this is to ensure you are not using the default credentials in production. If you are not using default credentials, you are getting this message because an administrator requires a password change.\nTo change your password, issue an `ALTER CURRENT USER SET PASSWORD FROM 'current password' TO 'new password'` statement against the system database.", denied)
	return e.Explained("Access denied, see the security logs for details.").
		With("42NFF", status.Because("42NFD", "Permission denied. The credentials you provided were valid, but must be changed before you can use this instance."))
}
