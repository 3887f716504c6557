package node

import (
	"context"

	"golang.org/x/sync/errgroup"

	"graticule/node/internal/auth"
	"graticule/node/internal/ldap"
	"graticule/node/internal/oidc"
	"graticule/node/internal/redact"
)

type (
	// SignOn says who checks logins and who assigns roles. The zero value allows native users alone.
	SignOn = auth.SignOn
	// OIDCProvider holds the settings of one OpenID Connect provider.
	OIDCProvider = oidc.Config
	// LDAP holds the settings of the directory.
	LDAP = ldap.Config
)

// Defaults of LDAP, as in Neo4j.
const (
	DefaultLDAPUserDNTemplate     = ldap.DefaultUserDNTemplate
	DefaultLDAPAttribute          = ldap.DefaultAttribute
	DefaultLDAPUserSearchBase     = ldap.DefaultUserSearchBase
	DefaultLDAPUserSearchFilter   = ldap.DefaultUserSearchFilter
	DefaultLDAPGroupAttributes    = ldap.DefaultGroupAttributes
	DefaultLDAPNestedGroupsFilter = ldap.DefaultNestedGroupsFilter
)

// ShownValue returns a setting's value without the secrets in parts of the form client_secret=….
func ShownValue(value string) string { return redact.Setting(value) }

func (n *Node) startKeyRefresh(group *errgroup.Group, work context.Context) (func(), error) {
	if !n.cfg.NoAuth {
		n.auth.RestoreKeys()
		group.Go(func() error { n.auth.RefreshKeys(work); return nil })
	}
	return nil, nil
}
