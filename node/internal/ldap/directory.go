package ldap

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	goldap "github.com/go-ldap/ldap/v3"

	"graticule/node/internal/rolemap"
)

const (
	lookupTimeout  = 25 * time.Second // below the 30 s that Bolt allows for a login
	connectionsMax = 64
	groupsMax      = 5000 // of one user
	nameMax        = 1024 // bytes
)

var (
	// ErrRefused means that the directory has answered, and the user may not log in.
	ErrRefused = errors.New("invalid principal or credentials")
	// ErrUnavailable means that the directory gave no usable answer.
	ErrUnavailable = errors.New("the LDAP directory is unavailable")

	errUnknownUser = fmt.Errorf("%w: no such entry", ErrRefused)
)

// Directory is the configured LDAP servers.
type Directory struct {
	cfg       Config
	servers   []server
	roots     *x509.CertPool
	roles     rolemap.Map
	cache     *cache
	slots     chan struct{} // one for each open connection
	preferred atomic.Int32  // index of the server to try first
}

// User is what the directory says about someone.
type User struct {
	DN      string    // canonical
	Roles   []string  // sorted
	Expires time.Time // when the directory must be asked again; zero for never
}

// New checks cfg and contacts nobody. roots is nil for the system's certificate authorities.
func New(cfg Config, roots *x509.CertPool) (*Directory, error) {
	cfg = cfg.withDefaults()
	roles, err := rolemap.Parse(cfg.RoleMapping, CanonicalDN)
	if err != nil {
		err = fmt.Errorf("authorization.group_to_role_mapping: %w", err)
	}
	servers, badHost := cfg.servers()
	if err = errors.Join(err, badHost, cfg.validate()); err != nil {
		return nil, err
	}
	return &Directory{
		cfg: cfg, servers: servers, roots: roots, roles: roles, cache: newCache(cfg), slots: make(chan struct{}, connectionsMax),
	}, nil
}

// WithoutCache returns a Directory of the same servers that remembers nothing.
func (d *Directory) WithoutCache() *Directory {
	return &Directory{cfg: d.cfg, servers: d.servers, roots: d.roots, roles: d.roles, cache: newCache(d.cfg), slots: d.slots}
}

// Searches reports whether Lookup works, which takes the system account.
func (d *Directory) Searches() bool { return d.cfg.UseSystemAccount }

// AnswerExpiry returns when an answer that is given now must be renewed; zero for never.
func (d *Directory) AnswerExpiry() time.Time {
	if d.cache.ttl == 0 {
		return time.Time{}
	}
	return time.Now().Add(d.cache.ttl)
}

// Authenticate checks a password.
func (d *Directory) Authenticate(ctx context.Context, name, password string) (User, error) {
	// Servers take a bind with an empty password for an anonymous one, and report success.
	if password == "" || name == "" || len(name) > nameMax {
		return User{}, ErrRefused
	}
	key := d.cache.key("password", name, password)
	if u, ok := d.cache.get(key); ok && !d.cfg.NoPasswordCache {
		return u, nil
	}
	return d.ask(ctx, key, func(c *connection) (string, *entry, error) { return d.logIn(c, name, password) })
}

// Lookup finds a user without a password, by the name or the canonical distinguished name. Given only one of them, a
// user who does not exist has no roles. Given both, the name must still lead to that entry.
func (d *Directory) Lookup(ctx context.Context, name, dn string) (User, error) {
	key := d.cache.key("lookup", name, dn)
	if u, ok := d.cache.get(key); ok {
		return u, nil
	}
	base, scope, filter := d.cfg.UserSearchBase, goldap.ScopeWholeSubtree, filterFor(d.cfg.UserSearchFilter, name)
	if name == "" {
		base, scope, filter = dn, goldap.ScopeBaseObject, "(objectClass=*)"
	} else if d.cfg.SearchForAttribute {
		filter = filterFor(d.cfg.attributeFilter(), name)
	}
	return d.ask(ctx, key, func(c *connection) (string, *entry, error) {
		if err := d.bindSystem(c); err != nil {
			return "", nil, err
		}
		both := name != "" && dn != ""
		switch e, err := d.findOne(c, base, scope, filter); {
		case errors.Is(err, errUnknownUser) && !both:
			return "", nil, nil
		case err != nil:
			return "", nil, err
		case both && CanonicalDN(e.DN) != dn:
			return "", nil, errUnknownUser
		default:
			return e.DN, e, nil
		}
	})
}

// ask completes and caches the user whom find returns. find leaves the connection bound as whoever may search.
func (d *Directory) ask(ctx context.Context, key cacheKey, find func(*connection) (string, *entry, error)) (User, error) {
	var dn string
	var groups []string
	err := d.withConnection(ctx, func(c *connection) (err error) {
		var e *entry
		if dn, e, err = find(c); err == nil {
			groups, err = d.groupsOf(c, dn, e)
		}
		return err
	})
	switch permitted := d.cfg.AccessPermittedGroup; {
	case errors.Is(err, ErrRefused):
		return User{}, err
	case err != nil:
		return User{}, fmt.Errorf("%w: %w", ErrUnavailable, err)
	case permitted != "" && !slices.Contains(groups, CanonicalDN(permitted)):
		return User{}, fmt.Errorf("%w: not a member of the access permitted group", ErrRefused)
	}
	return d.cache.put(key, User{DN: CanonicalDN(dn), Roles: d.roles.Roles(groups)}), nil
}

func (d *Directory) withConnection(ctx context.Context, use func(*connection) error) error {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	select {
	case d.slots <- struct{}{}:
		defer func() { <-d.slots }()
	case <-ctx.Done():
		return ctx.Err()
	}
	c, err := d.connect(ctx)
	if err != nil {
		return err
	}
	defer c.close()
	used := d.preferred.Load()
	if err = use(c); err != nil && !errors.Is(err, ErrRefused) { // it accepts connections but does not work
		d.preferred.CompareAndSwap(used, (used+1)%int32(len(d.servers)))
	}
	return err
}

// logIn binds as the user. The entry is nil if the search for groups does not find it.
func (d *Directory) logIn(c *connection, name, password string) (dn string, e *entry, err error) {
	dn = strings.ReplaceAll(d.cfg.UserDNTemplate, placeholder, goldap.EscapeDN(name))
	if d.cfg.SearchForAttribute {
		if err := d.bindSystem(c); err != nil {
			return "", nil, err
		}
		e, err = d.findOne(c, d.cfg.UserSearchBase, goldap.ScopeWholeSubtree, filterFor(d.cfg.attributeFilter(), name))
		if err != nil {
			return "", nil, err
		}
		dn = e.DN
	}
	if err := d.bindUser(c, e, dn, password); refusesUser(err) {
		return "", nil, ErrRefused
	} else if err != nil {
		return "", nil, fmt.Errorf("bind as the user: %w", err)
	}
	if d.cfg.UseSystemAccount {
		if err := d.bindSystem(c); err != nil {
			return "", nil, err
		}
	}
	if e == nil {
		if e, err = d.findBound(c, name, dn); e != nil {
			dn = e.DN
		}
	}
	return dn, e, err
}

// bindUser binds at the server that holds the user's entry, if a search has found that.
func (d *Directory) bindUser(c *connection, e *entry, dn, password string) error {
	if e == nil || e.at == c.server {
		return c.bind(dn, password)
	}
	other, err := d.bindAt(c, e.at, dn, password)
	if err == nil {
		other.close()
	}
	return err
}

func refusesUser(err error) bool {
	return goldap.IsErrorAnyOf(err, goldap.LDAPResultInvalidCredentials, goldap.LDAPResultNoSuchObject,
		goldap.LDAPResultInvalidDNSyntax, goldap.LDAPResultInappropriateAuthentication,
		goldap.LDAPResultConstraintViolation, goldap.LDAPResultUnwillingToPerform)
}

func (d *Directory) bindSystem(c *connection) error {
	if err := c.bind(d.cfg.SystemUsername, d.cfg.SystemPassword); err != nil {
		return fmt.Errorf("bind as the system account: %w", err)
	}
	return nil
}

// findBound returns the entry of the user who has bound, and never that of a namesake elsewhere in the tree.
func (d *Directory) findBound(c *connection, name, bound string) (*entry, error) {
	filter := filterFor(d.cfg.UserSearchFilter, name)
	entries, err := d.search(c, query{d.cfg.UserSearchBase, goldap.ScopeWholeSubtree, filter, fields(d.cfg.GroupAttributes)})
	if !strings.Contains(d.cfg.UserDNTemplate, "=") && len(entries) == 1 { // Active Directory binds {0}@example.com
		return &entries[0], nil
	}
	for _, e := range entries {
		if CanonicalDN(e.DN) == CanonicalDN(bound) {
			return &e, nil
		}
	}
	return nil, err
}

func (d *Directory) findOne(c *connection, base string, scope int, filter string) (*entry, error) {
	switch entries, err := d.search(c, query{base, scope, filter, fields(d.cfg.GroupAttributes)}); {
	case err != nil:
		return nil, err
	case len(entries) == 0:
		return nil, errUnknownUser
	case len(entries) > 1:
		return nil, fmt.Errorf("%w: several entries have the name", ErrRefused)
	default:
		return &entries[0], nil
	}
}

// groupsOf returns the canonical names of a user's groups.
func (d *Directory) groupsOf(c *connection, dn string, e *entry) (groups []string, err error) {
	if e == nil {
		return nil, nil
	}
	seen, pending := map[string]bool{}, []string{dn}
	add := func(group string) {
		if key := CanonicalDN(group); !seen[key] {
			seen[key], groups = true, append(groups, key)
			if !strings.Contains(d.cfg.NestedGroupsFilter, inChainRule) {
				pending = append(pending, group)
			}
		}
	}
	for _, attribute := range fields(d.cfg.GroupAttributes) {
		for _, group := range e.GetEqualFoldAttributeValues(attribute) {
			add(group)
		}
	}
	for d.cfg.NestedGroups && len(pending) > 0 {
		if len(groups) > groupsMax {
			return nil, fmt.Errorf("the user is in more than %d groups", groupsMax)
		}
		const membersPerSearch = 50
		members := pending[:min(len(pending), membersPerSearch)]
		pending = pending[len(members):]
		filter := "(|"
		for _, member := range members {
			filter += filterFor(d.cfg.NestedGroupsFilter, member)
		}
		found, err := d.search(c, query{d.cfg.UserSearchBase, goldap.ScopeWholeSubtree, filter + ")", []string{"1.1"}}) // no attributes
		if err != nil {
			return nil, err
		}
		for _, group := range found {
			add(group.DN)
		}
	}
	return groups, nil
}
