package auth

import (
	"encoding/json"
	"errors"
	"strings"
	"time"

	"graticule/catalog"
)

// Names of providers. Those of OpenID Connect begin with ProviderOIDC.
const (
	ProviderNative = "native"
	ProviderLDAP   = "ldap"
	ProviderOIDC   = "oidc-"
)

// Principal is who a session has logged in as. The zero value is the server itself, which may do everything. A copy
// carries all that is needed to act for the user; its JSON form does so between servers (docs/format/proxy.md).
type Principal struct {
	Name     string    `json:"name"`
	ID       string    `json:"id"`               // tells a user from an earlier one of the same name
	Provider string    `json:"provider"`         // that vouches for the name
	Expires  time.Time `json:"expires,omitzero"` // of the credentials; zero if they last as long as the session

	// External is nil if the catalog alone says who the user is and what the user may do. It is replaced, never changed.
	External *External `json:"external,omitempty"`

	Home               string `json:"-"` // database; "" for the default one
	MustChangePassword bool   `json:"-"`
}

// Encode returns the form in which another server gets the principal.
func (p *Principal) Encode() []byte {
	b, _ := json.Marshal(p) // only a year past 9999 would fail, and no token has one
	return b
}

// DecodePrincipal reads the result of Encode.
func DecodePrincipal(b []byte) (p Principal, err error) {
	if err = json.Unmarshal(b, &p); err == nil && p.Name == "" { // it would be the server itself
		err = errors.New("the principal has no name")
	}
	return p, err
}

// InCatalog reports whether the principal is the catalog's user of its name, and no namesake from elsewhere.
func (p *Principal) InCatalog() bool { return p.External == nil || p.External.InCatalog }

// Account identifies the owner of transactions and connections. It is the name of a user of the catalog, and
// "provider:name" otherwise. Names in the catalog have no colon.
func (p *Principal) Account() string {
	if p.InCatalog() {
		return p.Name
	}
	return p.ID
}

// DN returns the distinguished name of the directory's entry that has logged in, or "".
func (p *Principal) DN() string {
	if p.Provider != ProviderLDAP || p.External == nil {
		return ""
	}
	if entry := p.External.directory; entry != nil && entry.dn != "" {
		return entry.dn
	}
	return p.External.DN
}

// NameOf returns the user's name in an account.
func NameOf(account string) string {
	if _, name, external := strings.Cut(account, ":"); external {
		return name
	}
	return account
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
		return nil, tokenExpired()
	}
	own, err := n.grantsOf(p)
	if err != nil {
		return nil, err
	}
	p.Home, p.MustChangePassword = own.User.Home, own.User.ChangeRequired
	if impersonated == "" || impersonated == p.Account() {
		return own, nil
	}
	if own.Set == nil || own.Set.On("impersonate", "USER", impersonated) {
		if other, err := n.Grants(impersonated); err == nil {
			return other, nil
		}
	}
	return nil, Forbidden("Cannot impersonate user '%s'.", impersonated)
}

func (n *Authenticator) grantsOf(p *Principal) (*Grants, error) {
	if p.External != nil {
		return n.externalGrants(p)
	}
	g, err := n.Grants(p.Name)
	if err == nil && g.User.ID != p.ID {
		return nil, Expired()
	}
	return g, err
}

// Account is Principal.Account of the user whose privileges these are, or "" for the server's own.
func (g *Grants) Account() string {
	if g.User != nil && strings.Contains(g.User.ID, ":") {
		return g.User.ID
	}
	return g.Name()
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
