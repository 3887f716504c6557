package auth

import (
	"time"

	"graticule/catalog"
	"graticule/status"
)

// ProviderNative is the provider of users whose passwords are in the catalog.
const ProviderNative = "native"

// Principal is who a session has logged in as. The zero value is the server itself, which may do everything.
type Principal struct {
	Name     string
	ID       string    // tells a user from an earlier one of the same name
	Provider string    // that vouches for the name
	Expires  time.Time // of the credentials; zero if they last as long as the session

	Home               string // database; "" for the default one
	MustChangePassword bool
}

// PrincipalOf describes a user of the catalog.
func PrincipalOf(u *catalog.User) Principal {
	return Principal{Name: u.Name, ID: u.ID, Provider: ProviderNative, Home: u.Home, MustChangePassword: u.ChangeRequired}
}

// Authorize returns the privileges of a new transaction: those of p, or of the user that p impersonates. It also
// brings p up to date with the catalog.
func (n *Authenticator) Authorize(p *Principal, impersonated string) (*Grants, error) {
	if p.Name == "" {
		return Everything, nil
	}
	if !p.Expires.IsZero() && time.Now().After(p.Expires) {
		return nil, status.New("Neo.ClientError.Security.TokenExpired", "42NFE", "Authorization info expired.")
	}
	own, err := n.Grants(p.Name)
	if err != nil {
		return nil, err
	}
	if own.User.ID != p.ID {
		return nil, Expired()
	}
	p.Home, p.MustChangePassword = own.User.Home, own.User.ChangeRequired
	if impersonated == "" || impersonated == p.Name {
		return own, nil
	}
	if own.Set == nil || own.Set.On("impersonate", "USER", impersonated) {
		if other, err := n.Grants(impersonated); err == nil {
			return other, nil
		}
	}
	return nil, Forbidden("Cannot impersonate user '%s'.", impersonated)
}

// Name returns the user whose privileges these are, or "" for the server's own.
func (g *Grants) Name() string {
	if g.User == nil {
		return ""
	}
	return g.User.Name
}

// MayExecute refuses a user-defined function that is not granted.
func (g *Grants) MayExecute(function string) error {
	if g.Set.Executes("FUNCTION", function) {
		return nil
	}
	return Forbidden("Executing user defined function '%s' is not allowed for %s.", function, g.Whoami())
}
