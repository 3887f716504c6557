package admin

import (
	"regexp"
	"slices"
	"strings"

	"graticule/catalog"
	"graticule/cypher/ast"
	"graticule/cypher/notice"
	"graticule/graph"
	"graticule/node/internal/auth"
	"graticule/node/internal/local"
	"graticule/status"
)

func (a *administration) createUser(cmd *ast.CreateUser) (outcome, error) {
	who := a.name(cmd.Name)
	old := a.state.Users[who]
	if err := checkUserName(who); err != nil {
		return outcome{}, err
	}
	switch {
	case cmd.OrReplace && cmd.IfNotExists:
		return outcome{}, status.New(status.SyntaxError, "42N14", "Failed to create the specified user '%s': cannot have both `OR REPLACE` and `IF NOT EXISTS`.", who)
	case old != nil && cmd.IfNotExists:
		return outcome{}, nil
	case old != nil && !cmd.OrReplace:
		return outcome{}, status.New(status.ArgumentError, "42N12", "Failed to create the specified user '%s': User already exists.", who)
	case old != nil && a.isSelf(who):
		return outcome{}, status.New(status.ArgumentError, "42N99", "Failed to replace the specified user '%s': Deleting yourself is not allowed.", who)
	}
	u := catalog.User{Name: who, ID: local.NewUUID(), ChangeRequired: true}
	if err := a.changeUser(&u, &cmd.UserChange); err != nil {
		return outcome{}, err
	}
	out, err := a.change(catalog.Command{PutUsers: []*catalog.User{&u}})
	if old != nil {
		out.updates++ // one was dropped
	}
	out.notes = a.homeless(&u)
	return out, err
}

// homeless gives the hint that the home database of a user is not there, if it is not.
func (a *administration) homeless(u *catalog.User) []status.Notification {
	if u.Home == "" || a.state.Resolve(u.Home) != nil {
		return nil
	}
	return []status.Notification{notice.HomeDatabaseNotFound(u.Home)}
}

var userName = regexp.MustCompile(`^[!-~]*$`)

func checkUserName(name string) error {
	switch {
	case name == "":
		return status.New(status.ArgumentError, "50N42", "The provided username is empty.")
	case !userName.MatchString(name) || strings.ContainsAny(name, ",:"):
		return status.New(status.ArgumentError, "22N05", "Username '%s' contains illegal characters.\nUse ascii characters that are not ',', ':' or whitespaces.", name)
	}
	return nil
}

func (a *administration) alterUser(cmd *ast.AlterUser) (outcome, error) {
	who := a.name(cmd.Name)
	old := a.state.Users[who]
	switch {
	case old == nil && cmd.IfExists:
		return outcome{}, nil
	case old == nil:
		return outcome{}, status.New(status.ArgumentError, "42N09", "Failed to alter the specified user '%s': User does not exist.", who)
	case cmd.Suspended != nil && *cmd.Suspended && a.isSelf(who):
		return outcome{}, status.New(status.ArgumentError, "42N98", "Failed to alter the specified user '%s': Changing your own activation status is not allowed.", who)
	}
	u := *old
	if err := a.changeUser(&u, &cmd.UserChange); err != nil {
		return outcome{}, err
	}
	out, err := a.change(catalog.Command{PutUsers: []*catalog.User{&u}})
	if cmd.Home != nil {
		out.notes = a.homeless(&u)
	}
	return out, err
}

func (a *administration) dropUser(cmd *ast.DropUser) (outcome, error) {
	who := a.name(cmd.Name)
	switch {
	case a.isSelf(who):
		return outcome{}, status.New(status.ArgumentError, "42N99", "Failed to delete the specified user '%s': Deleting yourself is not allowed.", who)
	case a.state.Users[who] == nil && cmd.IfExists:
		return outcome{}, nil
	case a.state.Users[who] == nil:
		return outcome{}, status.New(status.ArgumentError, "42N09", "Failed to delete the specified user '%s': User does not exist.", who)
	}
	return a.change(catalog.Command{DropUser: who})
}

func (a *administration) renameUser(cmd *ast.RenameUser) (outcome, error) {
	from, to := a.name(cmd.Name), a.name(cmd.To)
	if err := checkUserName(to); err != nil {
		return outcome{}, err
	}
	switch {
	case a.state.Users[from] == nil && cmd.IfExists:
		return outcome{}, nil
	case a.state.Users[from] == nil:
		return outcome{}, status.New(status.ArgumentError, "42N09", "Failed to rename the specified user '%s' to '%s': The user '%s' does not exist.", from, to, from)
	case a.state.Users[to] != nil && to != from:
		return outcome{}, status.New(status.ArgumentError, "42N12", "Failed to rename the specified user '%s' to '%s': User '%s' already exists.", from, to, to)
	}
	return a.change(catalog.Command{RenameUser: &[2]string{from, to}})
}

func (a *administration) setOwnPassword(from, to graph.Value) (outcome, error) {
	if p := a.t.Principal(); p.Provider != auth.ProviderNative && p.Provider != "" {
		return outcome{}, status.New(status.ArgumentError, "42NFF",
			"User '%s' failed to alter their own password: it is kept by the auth provider '%s'.", p.Name, p.Provider)
	}
	if a.state.Users[a.t.Principal().Name] == nil {
		return outcome{}, status.New(status.ArgumentError, "22N00", "Nobody is logged in whose password could be changed.")
	}
	if from.Kind() != graph.KindString || to.Kind() != graph.KindString {
		return outcome{}, status.New(status.ArgumentError, "22N00", "The passwords must be strings.")
	}
	u := *a.state.Users[a.t.Principal().Name]
	if err := a.checkPassword(to); err != nil {
		return outcome{}, err
	}
	switch {
	case !a.n.Auth.VerifyPassword(u.Hash, from.AsString()):
		return outcome{}, status.New(status.ArgumentError, "42NFF", "User '%s' failed to alter their own password: Invalid principal or credentials.", u.Name)
	case from.AsString() == to.AsString():
		return outcome{}, samePassword(&u, "User '%s' failed to alter their own password")
	}
	if err := a.setPassword(&u, to); err != nil {
		return outcome{}, err
	}
	u.ChangeRequired = false
	return a.change(catalog.Command{PutUsers: []*catalog.User{&u}})
}

func (a *administration) setPassword(u *catalog.User, v graph.Value) error {
	if err := a.checkPassword(v); err != nil {
		return err
	}
	if a.step.hash == "" {
		a.step.hash = catalog.HashPassword(v.AsString())
	}
	u.Hash = a.step.hash
	return nil
}

// takePassword takes a password over that Neo4j has hashed, as its backups of users tell it.
func (a *administration) takePassword(u *catalog.User, v graph.Value) error {
	if a.step.hash == "" {
		var ok bool
		if a.step.hash, ok = catalog.HashTakenOver(textOf(v)); !ok {
			return status.New(status.ArgumentError, "", "Incorrect format of encrypted password. Correct format is '<encryption-version>,<hash>,<salt>'.").
				With("42001", status.Because("22N04", "Invalid input '*' for password format. Expected ''<encryption-version>,<hash>,<salt>''."))
		}
	}
	u.Hash = a.step.hash
	return nil
}

// samePassword is the error of a new password that is the old one; failed says of whom.
func samePassword(u *catalog.User, failed string) error {
	return status.New(status.ArgumentError, "", failed+": Old password and new password cannot be the same.", u.Name).Explained("Invalid input '***' for "+u.Name+" password.").
		With("22N05", status.Because("22N89", "Expected the new password to be different from the old password."))
}

// checkPassword refuses what cannot be a password.
func (a *administration) checkPassword(v graph.Value) error {
	passwordMin := a.n.Config.LoginsPasswordMin
	switch {
	case v.Kind() != graph.KindString:
		return status.New(status.ArgumentError, "22N00", "A password must be a string.")
	case v.AsString() == "":
		return status.New(status.ArgumentError, "50N42", "A password cannot be empty.")
	case len([]rune(v.AsString())) < passwordMin:
		return status.New(status.ArgumentError, "", "A password must be at least %d characters.", passwordMin).Explained("Invalid input '***' for password.").
			With("22N05", status.Because("22N85", "Expected the string to be at least %d characters long.", passwordMin))
	}
	return nil
}

const native = auth.ProviderNative

func (a *administration) changeUser(u *catalog.User, c *ast.UserChange) error {
	if err := a.changeLinks(u, c); err != nil {
		return err
	}
	if c.RemoveAllAuth || slices.Contains(names(c.RemoveAuth, a.params), native) {
		u.Hash, u.ChangeRequired = "", true
	}
	if c.Password != nil {
		v := literal(c.Password, a.params)
		if c.Encrypted {
			if err := a.takePassword(u, v); err != nil {
				return err
			}
		} else if a.step.hash == "" && u.Hash != "" && v.Kind() == graph.KindString && a.n.Auth.VerifyPassword(u.Hash, v.AsString()) {
			return samePassword(u, "Failed to alter the specified user '%s'")
		} else if err := a.setPassword(u, v); err != nil {
			return err
		}
	}
	if c.ChangeRequired != nil {
		u.ChangeRequired = *c.ChangeRequired
	}
	if c.Suspended != nil {
		u.Suspended = *c.Suspended
	}
	if c.RemoveHome {
		u.Home = ""
	}
	if c.Home != nil {
		u.Home = a.name(*c.Home)
	}
	if u.Hash == "" && c.ChangeRequired != nil && len(u.Links) > 0 {
		return status.New(status.ArgumentError, "42N97", "Clause `SET PASSWORD` is mandatory for auth provider `native`.")
	}
	if u.Hash == "" && len(u.Links) == 0 {
		return status.New(status.ArgumentError, "42N96", "User has no auth provider. Add at least one auth provider for the user or consider suspending them.")
	}
	return nil
}
