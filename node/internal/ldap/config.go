package ldap

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode"

	goldap "github.com/go-ldap/ldap/v3"
	"golang.org/x/text/unicode/norm"
)

// Neo4j's defaults.
const (
	DefaultUserDNTemplate     = "uid={0},ou=users,dc=example,dc=com"
	DefaultAttribute          = "samaccountname"
	DefaultUserSearchBase     = "ou=users,dc=example,dc=com"
	DefaultUserSearchFilter   = "(&(objectClass=*)(uid={0}))"
	DefaultGroupAttributes    = "memberOf"
	DefaultNestedGroupsFilter = "(&(objectclass=group)(member:" + inChainRule + ":={0}))"
)

const (
	// inChainRule is Active Directory's matching rule that follows nested groups by itself.
	inChainRule = "1.2.840.113556.1.4.1941"
	placeholder = "{0}"
	anyEntry    = "(objectClass=*)"
)

// Config holds the settings dbms.security.ldap.* and dbms.security.auth_cache_*. Zero values mean Neo4j's defaults.
type Config struct {
	Host                           string // comma-separated servers, tried in order
	StartTLS                       bool
	Referral                       string // default ReferralIgnore, unlike in Neo4j: following passes passwords on
	ConnectionTimeout, ReadTimeout time.Duration

	UserDNTemplate     string
	SearchForAttribute bool // find the user by Attribute instead of UserDNTemplate
	Attribute          string

	UseSystemAccount               bool // search with it instead of as the user
	SystemUsername, SystemPassword string

	UserSearchBase, UserSearchFilter string
	GroupAttributes                  string // comma-separated
	RoleMapping                      string
	AccessPermittedGroup             string
	NestedGroups                     bool
	NestedGroupsFilter               string

	NoPasswordCache bool          // every login binds
	CacheTTL        time.Duration // below 0: nothing is cached
	NoCacheTTL      bool          // entries do not expire
	CacheCapacity   int           // below 0: nothing is cached
}

func (c Config) withDefaults() Config {
	c.Host = cmp.Or(c.Host, "localhost")
	c.Referral = cmp.Or(strings.ToLower(c.Referral), ReferralIgnore)
	c.ConnectionTimeout, c.ReadTimeout = cmp.Or(c.ConnectionTimeout, 30*time.Second), cmp.Or(c.ReadTimeout, 30*time.Second)
	c.UserDNTemplate = cmp.Or(c.UserDNTemplate, DefaultUserDNTemplate)
	c.Attribute = cmp.Or(c.Attribute, DefaultAttribute)
	c.UserSearchBase = cmp.Or(c.UserSearchBase, DefaultUserSearchBase)
	c.UserSearchFilter = parenthesized(cmp.Or(c.UserSearchFilter, DefaultUserSearchFilter))
	c.GroupAttributes = cmp.Or(c.GroupAttributes, DefaultGroupAttributes)
	c.NestedGroupsFilter = parenthesized(cmp.Or(c.NestedGroupsFilter, DefaultNestedGroupsFilter))
	c.CacheTTL, c.CacheCapacity = cmp.Or(c.CacheTTL, 10*time.Minute), cmp.Or(c.CacheCapacity, 10_000)
	return c
}

func parenthesized(filter string) string {
	if strings.HasPrefix(filter, "(") {
		return filter
	}
	return "(" + filter + ")"
}

func (c Config) validate() error {
	var errs []error
	if !slices.Contains([]string{ReferralIgnore, ReferralFollow, ReferralThrow}, c.Referral) {
		errs = append(errs, fmt.Errorf("referral %q: want ignore, follow or throw", c.Referral))
	}
	if !strings.Contains(c.UserDNTemplate, placeholder) {
		errs = append(errs, errors.New("authentication.user_dn_template must contain {0}"))
	}
	for _, s := range [][2]string{
		{"authentication.attribute", c.attributeFilter()}, {"authorization.user_search_filter", c.UserSearchFilter},
		{"authorization.nested_groups_search_filter", c.NestedGroupsFilter},
	} {
		if _, err := goldap.CompileFilter(filterFor(s[1], "name")); err != nil || !strings.Contains(s[1], placeholder) {
			errs = append(errs, fmt.Errorf("%s: %q is not an LDAP filter with {0}", s[0], s[1]))
		}
	}
	if _, err := goldap.ParseDN(c.UserSearchBase); err != nil {
		errs = append(errs, fmt.Errorf("authorization.user_search_base: %q is not a distinguished name", c.UserSearchBase))
	}
	if c.UseSystemAccount && (c.SystemUsername == "" || c.SystemPassword == "") {
		errs = append(errs, errors.New("authorization.use_system_account needs system_username and system_password"))
	}
	if c.SearchForAttribute && !c.UseSystemAccount {
		errs = append(errs, errors.New("authentication.search_for_attribute needs authorization.use_system_account"))
	}
	return errors.Join(errs...)
}

func (c Config) attributeFilter() string { return "(" + c.Attribute + "=" + placeholder + ")" }

// userFilter finds a user by name.
func (c Config) userFilter() string {
	if c.SearchForAttribute {
		return c.attributeFilter()
	}
	return c.UserSearchFilter
}

// bindsByDN reports whether the template gives the user's entry. Active Directory also binds {0}@example.com.
func (c Config) bindsByDN() bool {
	return !c.SearchForAttribute && strings.Contains(c.UserDNTemplate, "=")
}

func filterFor(template, value string) string {
	return strings.ReplaceAll(template, placeholder, goldap.EscapeFilter(value))
}

func fields(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' })
}

type server struct {
	host, address string
	tls           bool // from the first byte
	startTLS      bool
}

func namesServer(u *url.URL) bool {
	return u.Hostname() != "" && u.User == nil && (u.Scheme == "ldap" || u.Scheme == "ldaps")
}

// serverAt returns the server of a URL, with StartTLS if it must be secure and would not be otherwise.
func serverAt(u *url.URL, secure bool) server {
	s, port := server{host: u.Hostname(), tls: u.Scheme == "ldaps"}, goldap.DefaultLdapPort
	if s.tls {
		port = goldap.DefaultLdapsPort
	}
	s.address, s.startTLS = net.JoinHostPort(s.host, cmp.Or(u.Port(), port)), secure && !s.tls
	return s
}

func (c Config) servers() ([]server, error) {
	var out []server
	for _, text := range fields(c.Host) {
		if !strings.Contains(text, "://") {
			text = "ldap://" + text
		}
		u, err := url.Parse(text)
		if err != nil || !namesServer(u) || strings.Trim(u.Path, "/") != "" {
			return nil, errors.New("host: want HOST[:PORT], ldap://HOST[:PORT] or ldaps://HOST[:PORT]")
		}
		if u.Scheme == "ldaps" && c.StartTLS {
			return nil, errors.New("use_starttls cannot be combined with ldaps://")
		}
		out = append(out, serverAt(u, c.StartTLS))
	}
	if out == nil {
		return nil, errors.New("host names no server")
	}
	return out, nil
}

// CanonicalDN returns the form in which distinguished names are compared: without case and insignificant spaces.
func CanonicalDN(dn string) string {
	parsed, err := goldap.ParseDN(dn)
	if err != nil {
		return strings.ToLower(dn)
	}
	for _, rdn := range parsed.RDNs {
		for _, attribute := range rdn.Attributes {
			attribute.Value = strings.ToLower(attribute.Value) // String would escape letters outside ASCII
		}
	}
	return parsed.String()
}

// FoldName returns one form for the spellings of a user's name that a directory takes for the same (RFC 4518).
func FoldName(name string) string {
	visible := strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || unicode.In(r, unicode.C, unicode.Mn) {
			return -1
		}
		return r
	}, norm.NFKD.String(name))
	return strings.ToLower(visible)
}
