package config

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"graticule/node"
)

const (
	oidcPrefix = "dbms.security.oidc."
	ldapPrefix = "dbms.security.ldap."
	anyOIDC    = "<name>"

	authenticationProviders = "dbms.security.authentication_providers"
	authorizationProviders  = "dbms.security.authorization_providers"
)

func signOnSettings() []setting {
	return slices.Concat([]setting{
		{authenticationProviders, "native", "Comma-separated providers that check logins: native, ldap, oidc-<name>.",
			list(func(c *node.Config) *[]string { return &c.SignOn.Authentication })},
		{authorizationProviders, "native", "Comma-separated providers that assign roles: native, ldap, oidc-<name>.",
			list(func(c *node.Config) *[]string { return &c.SignOn.Authorization })},
		{"dbms.security.require_local_user", "false", "Whether an external login needs a user that is linked to it with SET AUTH.",
			boolean(func(c *node.Config) *bool { return &c.SignOn.RequireLocalUser })},
		{"dbms.security.provider_ca_file", "", "PEM authorities of the OIDC and LDAP providers, trusted besides the system's.",
			text(func(c *node.Config) *string { return &c.SignOn.CAFile })},
		{"dbms.security.auth_cache_ttl", "10m", "How long an answer of the LDAP directory is used; 0 turns the cache off.",
			kind{valid: aDuration, read: cacheTTL}},
		{"dbms.security.auth_cache_use_ttl", "true", "Whether the directory's answers expire at all.",
			negated(func(c *node.Config) *bool { return &c.SignOn.LDAP.NoCacheTTL })},
		{"dbms.security.auth_cache_max_capacity", "10000", "Most answers of the directory that are kept.",
			atLeast(0, func(c *node.Config) *int { return &c.SignOn.LDAP.CacheCapacity })},
	}, ldapSettings(), logSettings())
}

func cacheTTL(c *node.Config, v string) (err error) {
	if c.SignOn.LDAP.CacheTTL, err = parseDuration(v); c.SignOn.LDAP.CacheTTL == 0 {
		c.SignOn.LDAP.CacheTTL = -1
	}
	return err
}

func ldapSettings() []setting {
	type l = node.LDAP
	words := func(field func(*l) *string) kind {
		return text(func(c *node.Config) *string { return field(&c.SignOn.LDAP) })
	}
	flag := func(field func(*l) *bool) kind {
		return boolean(func(c *node.Config) *bool { return field(&c.SignOn.LDAP) })
	}
	table := []setting{
		{"host", "localhost", "HOST[:PORT], ldap://… or ldaps://…; several, separated by commas, are tried in turn.",
			words(func(c *l) *string { return &c.Host })},
		{"use_starttls", "false", "Whether an ldap:// connection is upgraded to TLS before anything is sent.",
			flag(func(c *l) *bool { return &c.StartTLS })},
		{"referral", "ignore", "What a search does with a referral: ignore, follow it with the same credentials, or throw an error.",
			words(func(c *l) *string { return &c.Referral })},
		{"connection_timeout", "30s", "Longest wait for a connection. A whole login takes at most 25 s.",
			duration(func(c *node.Config) *time.Duration { return &c.SignOn.LDAP.ConnectionTimeout })},
		{"read_timeout", "30s", "Longest wait for one answer.",
			duration(func(c *node.Config) *time.Duration { return &c.SignOn.LDAP.ReadTimeout })},
		{"authentication.user_dn_template", node.DefaultLDAPUserDNTemplate, "The name to bind as; {0} is the user's name.",
			words(func(c *l) *string { return &c.UserDNTemplate }).whileRunning()},
		{"authentication.search_for_attribute", "false", "Whether the system account finds the user by an attribute instead.",
			flag(func(c *l) *bool { return &c.SearchForAttribute })},
		{"authentication.attribute", node.DefaultLDAPAttribute, "That attribute.",
			words(func(c *l) *string { return &c.Attribute }).whileRunning()},
		{"authentication.cache_enabled", "true", "Whether a password that the directory has accepted is cached, as a keyed hash.",
			negated(func(c *node.Config) *bool { return &c.SignOn.LDAP.NoPasswordCache })},
		{"authorization.use_system_account", "false", "Whether the system account searches, instead of the user.",
			flag(func(c *l) *bool { return &c.UseSystemAccount })},
		{"authorization.system_username", "", "Distinguished name of the system account.",
			words(func(c *l) *string { return &c.SystemUsername })},
		{"authorization.system_password", "", "Its password.", words(func(c *l) *string { return &c.SystemPassword })},
		{"authorization.user_search_base", node.DefaultLDAPUserSearchBase, "Where users and nested groups are searched.",
			words(func(c *l) *string { return &c.UserSearchBase }).whileRunning()},
		{"authorization.user_search_filter", node.DefaultLDAPUserSearchFilter, "Finds the user's entry; {0} is the user's name.",
			words(func(c *l) *string { return &c.UserSearchFilter }).whileRunning()},
		{"authorization.group_membership_attributes", node.DefaultLDAPGroupAttributes, "Comma-separated attributes that list a user's groups.",
			words(func(c *l) *string { return &c.GroupAttributes }).whileRunning()},
		{"authorization.group_to_role_mapping", "", `Roles of groups: "DN"=role,role;"DN"=role.`,
			words(func(c *l) *string { return &c.RoleMapping }).whileRunning()},
		{"authorization.access_permitted_group", "", "If set, only members of this group may log in.",
			words(func(c *l) *string { return &c.AccessPermittedGroup }).whileRunning()},
		{"authorization.nested_groups_enabled", "false", "Whether the groups of groups count too.",
			flag(func(c *l) *bool { return &c.NestedGroups }).whileRunning()},
		{"authorization.nested_groups_search_filter", node.DefaultLDAPNestedGroupsFilter, "Finds the groups that have the member {0}.",
			words(func(c *l) *string { return &c.NestedGroupsFilter }).whileRunning()},
	}
	for i := range table {
		table[i].name = ldapPrefix + table[i].name
	}
	return table
}

// oidcSettings returns the settings of one provider.
func oidcSettings(provider string) []setting {
	type p = node.OIDCProvider
	of := func(k func(*p) kind) kind {
		return kind{valid: k(&p{}).valid, live: true, read: func(c *node.Config, v string) error {
			changed := c.SignOn.OIDC[provider]
			err := k(&changed).read(c, v)
			providers := map[string]p{} // the running server may be reading the old map
			maps.Copy(providers, c.SignOn.OIDC)
			providers[provider], c.SignOn.OIDC = changed, providers
			return err
		}}
	}
	words := func(field func(*p) *string) kind {
		return of(func(c *p) kind { return text(func(*node.Config) *string { return field(c) }) })
	}
	flag := func(field func(*p) *bool) kind {
		return of(func(c *p) kind { return boolean(func(*node.Config) *bool { return field(c) }) })
	}
	table := []setting{
		{"display_name", "", "Text of the console's login button.", words(func(c *p) *string { return &c.DisplayName })},
		{"well_known_discovery_uri", "", "Address of the discovery document, which gives the issuer and the endpoints.",
			words(func(c *p) *string { return &c.DiscoveryURI })},
		{"issuer", "", "Required value of the claim iss.", words(func(c *p) *string { return &c.Issuer })},
		{"jwks_uri", "", "Address of the signing keys.", words(func(c *p) *string { return &c.JWKSURI })},
		{"auth_endpoint", "", "Where browsers log in.", words(func(c *p) *string { return &c.AuthEndpoint })},
		{"token_endpoint", "", "Where browsers get tokens.", words(func(c *p) *string { return &c.TokenEndpoint })},
		{"user_info_uri", "", "Address of the user info.", words(func(c *p) *string { return &c.UserInfoURI })},
		{"audience", "", "Comma-separated values, one of which the claim aud must hold. Required.",
			words(func(c *p) *string { return &c.Audience })},
		{"claims.username", "sub", "Claim with the user's name.", words(func(c *p) *string { return &c.UsernameClaim })},
		{"claims.groups", "", "Claim with the user's groups, or a path such as realm_access.roles.",
			words(func(c *p) *string { return &c.GroupsClaim })},
		{"get_username_from_user_info", "false", "Whether the name comes from the user info instead of the token.",
			flag(func(c *p) *bool { return &c.UsernameFromUserInfo })},
		{"get_groups_from_user_info", "false", "Whether the groups do.", flag(func(c *p) *bool { return &c.GroupsFromUserInfo })},
		{"authorization.group_to_role_mapping", "", "Roles of groups: group=role,role;group=role. Unset, groups are names of roles.",
			words(func(c *p) *string { return &c.RoleMapping })},
		{"auth_flow", "pkce", "Published flow, pkce or implicit. The console offers only pkce.",
			words(func(c *p) *string { return &c.AuthFlow })},
		{"params", "", "Published client parameters: client_id=…;response_type=code;scope=openid.",
			words(func(c *p) *string { return &c.Params })},
		{"client_id", "", "Published client id, unless params has one.", words(func(c *p) *string { return &c.ClientID })},
		{"auth_params", "", "Published parameters for auth_endpoint alone.", words(func(c *p) *string { return &c.AuthParams })},
		{"token_params", "", "Published parameters for token_endpoint alone.", words(func(c *p) *string { return &c.TokenParams })},
		{"config", "", "Published client options; token_type_authentication=id_token makes the console send the ID token.",
			words(func(c *p) *string { return &c.ClientConfig })},
	}
	for i := range table {
		table[i].name = oidcPrefix + provider + "." + table[i].name
	}
	return table
}

// oidcTable returns the settings of every provider that the assignments name.
func oidcTable(all []assignment) (table []setting) {
	seen := map[string]bool{}
	for _, a := range all {
		rest, isOIDC := strings.CutPrefix(a.name, oidcPrefix)
		if provider, _, _ := strings.Cut(rest, "."); isOIDC && provider != "" && !seen[provider] {
			seen[provider], table = true, append(table, oidcSettings(provider)...)
		}
	}
	return table
}

// noteIdleProviders warns of providers whose settings have less effect than an operator would think.
func (in *inspection) noteIdleProviders() {
	s, noted := in.cfg.SignOn, map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(in.from)) {
		provider := "ldap"
		if rest, isOIDC := strings.CutPrefix(name, oidcPrefix); isOIDC {
			provider, _, _ = strings.Cut("oidc-"+rest, ".")
		} else if !strings.HasPrefix(name, ldapPrefix) {
			continue
		}
		authenticates, authorizes := slices.Contains(s.Authentication, provider), slices.Contains(s.Authorization, provider)
		switch {
		case noted[provider]:
		case !authenticates && (!authorizes || provider != "ldap"):
			in.note(slog.LevelWarn, honoured, in.from[name], "%s is configured, but not listed in %s", provider, authenticationProviders)
		case !authorizes && !s.RequireLocalUser && !slices.Contains(s.Authorization, "ldap"):
			in.note(slog.LevelWarn, honoured, in.from[name], "users of %s get only the role PUBLIC: list it in %s, or link them to "+
				"users with SET AUTH and set dbms.security.require_local_user=true", provider, authorizationProviders)
		}
		noted[provider] = true
	}
}

func logSettings() []setting {
	return []setting{
		{"server.directories.logs", "", "Folder of security.log and query.log; unset means logs in the data folder.",
			text(func(c *node.Config) *string { return &c.Logs.Dir })},
		{"server.logs.security.destination", "FILE", "FILE writes the security log to security.log, STREAM into the server's log.",
			destination(func(c *node.Config) *node.LogDestination { return &c.Logs.Security }, node.LogToFile, node.LogToStream, node.LogOff)},
		{"server.logs.query.destination", "", "The same for the query log; unset means FILE if server.directories.logs is set.",
			destination(func(c *node.Config) *node.LogDestination { return &c.Logs.Query }, node.LogToFile, node.LogToStream)},
		{"server.logs.rotation.size", "20m", "Size at which either file is rotated.", kind{valid: aSize, read: rotationSize}},
		{"server.logs.rotation.keep_number", "7", "Rotated files that are kept of each log.", kind{valid: aNumber, read: rotationKeep}},
		{"dbms.security.log_successful_authentication", "true", "Whether the security log has successful logins too.",
			negated(func(c *node.Config) *bool { return &c.Logs.NoSuccessfulLogins })},
		{"db.logs.query.obfuscate_literals", "false", "Whether the query log masks the literals of statements. Parameters stay.",
			boolean(func(c *node.Config) *bool { return &c.QueryLog.ObfuscateLiterals }).whileRunning()},
	}
}

func destination(field func(*node.Config) *node.LogDestination, allowed ...node.LogDestination) kind {
	choices := strings.ReplaceAll(fmt.Sprint(allowed), " ", ", ")
	return kind{valid: "One of " + choices + ".", read: func(c *node.Config, v string) error {
		if *field(c) = node.LogDestination(strings.ToUpper(v)); v != "" && !slices.Contains(allowed, *field(c)) {
			return fmt.Errorf("%q is not one of %s", v, choices)
		}
		return nil
	}}
}

func rotationSize(c *node.Config, v string) (err error) {
	if c.Logs.RotationSize, err = parseSize(v); err == nil && c.Logs.RotationSize < 1<<10 {
		err = errors.New("want at least 1k")
	}
	return err
}

func rotationKeep(c *node.Config, v string) error {
	err := integer(func(c *node.Config) *int { return &c.Logs.RotationKeep }).read(c, v)
	if err == nil && (c.Logs.RotationKeep < 1 || c.Logs.RotationKeep > 1000) {
		err = errors.New("want 1 to 1000")
	}
	return err
}
