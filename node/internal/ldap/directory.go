package ldap

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	goldap "github.com/go-ldap/ldap/v3"

	"graticule/node/internal/rolemap"
)

const (
	lookupTimeout  = 25 * time.Second // below the 30 s that Bolt allows for a login
	connectionsMax = 64
	groupsMax      = 5000 // of one user
	// NameMax is the most bytes that a user's name may have.
	NameMax = 1024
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
	naming    naming
	cache     *cache
	slots     chan struct{} // one for each open connection
	preferred atomic.Int32  // index of the server to try first
}

// User is what the directory says about someone.
type User struct {
	Name    string    // as the entry spells it
	DN      string    // canonical
	Locked  bool      // by failed logins; only Lookup says so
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
		cfg: cfg, servers: servers, roots: roots, roles: roles, naming: namingOf(cfg.userFilter()),
		cache: newCache(cfg), slots: make(chan struct{}, connectionsMax),
	}, nil
}

// WithoutCache returns a Directory of the same servers that remembers nothing.
func (d *Directory) WithoutCache() *Directory {
	return &Directory{
		cfg: d.cfg, servers: d.servers, roots: d.roots, roles: d.roles, naming: d.naming, cache: newCache(d.cfg), slots: d.slots,
	}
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
	if password == "" || name == "" || len(name) > NameMax {
		return User{}, ErrRefused
	}
	key := d.cache.key("password", name, password)
	if u, ok := d.cache.get(key); ok && !d.cfg.NoPasswordCache {
		return u, nil
	}
	return d.ask(ctx, key, func(c *connection) (account, error) { return d.logIn(c, name, password) })
}

// Lookup finds a user without a password, by the name or the canonical distinguished name. Given only one of them, a
// user who does not exist has no DN and no roles. Given both, the name must still lead to that entry. A disabled
// account is refused.
func (d *Directory) Lookup(ctx context.Context, name, dn string) (User, error) {
	key := d.cache.key("lookup", name, dn)
	if u, ok := d.cache.get(key); ok {
		return u, nil
	}
	return d.ask(ctx, key, func(c *connection) (account, error) {
		if err := d.bindSystem(c); err != nil {
			return account{}, err
		}
		e, err := d.find(c, name, dn)
		if errors.Is(err, errUnknownUser) && (name == "" || dn == "") {
			return account{}, nil
		} else if err != nil {
			return account{}, err
		}
		a := account{name: name, dn: e.DN, entry: e}
		var disabled bool
		if disabled, a.locked = lockOf(e.Entry, time.Now()); disabled {
			return account{}, fmt.Errorf("%w: the account is disabled", ErrRefused)
		}
		if name == "" {
			a.name, err = d.nameOf(c, a, "")
		}
		return a, err
	})
}

func (d *Directory) find(c *connection, name, dn string) (*entry, error) {
	if name == "" {
		return one(d.findByDN(c, dn))
	}
	entries, err := d.findByName(c, name)
	if dn == "" || err != nil {
		return one(entries, err)
	}
	if e := withDN(entries, dn); e != nil {
		return e, nil
	}
	return nil, errUnknownUser
}

// ask completes and caches the user whom find returns. find leaves the connection bound as whoever may search.
func (d *Directory) ask(ctx context.Context, key cacheKey, find func(*connection) (account, error)) (User, error) {
	var a account
	var groups []string
	err := d.withConnection(ctx, func(c *connection) (err error) {
		if a, err = find(c); err == nil {
			groups, err = d.groupsOf(c, a.entry)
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
	return d.cache.put(key, User{Name: a.name, DN: CanonicalDN(a.dn), Roles: d.roles.Roles(groups), Locked: a.locked}), nil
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
	err = use(c)
	abandoned := errors.Is(ctx.Err(), context.Canceled)
	if err != nil && !errors.Is(err, ErrRefused) && !abandoned { // it accepts connections but does not work
		d.preferred.CompareAndSwap(used, (used+1)%int32(len(d.servers)))
	}
	return err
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
