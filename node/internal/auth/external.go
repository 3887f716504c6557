package auth

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"graticule/catalog"
	"graticule/catalog/privilege"
	"graticule/node/internal/ldap"
	"graticule/node/internal/oidc"
)

const externalGrantsMax = 10_000

// External is what a principal has from outside the catalog.
type External struct {
	Roles        []string `json:"roles,omitempty"`        // some may not exist
	InCatalog    bool     `json:"inCatalog,omitempty"`    // it is a native or a linked user
	CatalogRoles bool     `json:"catalogRoles,omitempty"` // the roles granted to that user apply too
	Link         string   `json:"link,omitempty"`         // the id at the provider, which that user must keep

	// Of the directory's answer, from format level 4 on.
	DN            string    `json:"dn,omitempty"`
	AnswerExpires time.Time `json:"answerExpires,omitzero"`

	// The rest refers to the providers of this server.
	standing  standing
	issuer    *oidc.Provider
	directory *directoryEntry
}

// directoryEntry says how the directory was asked about a principal.
type directoryEntry struct {
	asked    *ldap.Directory
	name, dn string
	loggedIn bool      // the directory has vouched for the login, which so ends with the entry
	expires  time.Time // zero for never
}

// login is an identity that its provider has vouched for.
type login struct {
	provider, name string
	subject        string // the id that a link names
	roles          []string
	expires        time.Time     // of a token
	renew          time.Time     // of the directory's answer
	user           *catalog.User // of a native login
}

// admit finds the linked user and the roles of a login. Roles never follow from a mere equality of names with a user of
// the catalog, because a provider's users can often choose their names.
func (n *Authenticator) admit(ctx context.Context, ps *providers, who login) (Principal, error) {
	x := &External{standing: checkedHere, issuer: ps.issuer(who.provider)}
	p := Principal{Name: who.name, ID: who.provider + ":" + who.name, Provider: who.provider, Expires: who.expires, External: x}
	u := who.user
	if u == nil && ps.RequireLocalUser {
		if u = n.cache().linked(who.provider, who.subject); u == nil {
			return Principal{}, &LoginError{who.name, who.provider, errNotLinked}
		} else if u.Suspended {
			return Principal{}, &LoginError{u.Name, who.provider, errSuspended}
		}
		x.Link = u.Links[who.provider]
	}
	if u != nil {
		p.Name, p.ID, p.Home, x.InCatalog, x.CatalogRoles = u.Name, u.ID, u.Home, true, ps.authorizes(ProviderNative)
		p.MustChangePassword = who.user != nil && u.ChangeRequired
	}
	if ps.authorizes(who.provider) {
		x.Roles = who.roles
	}
	if x.directory = ps.entryFor(&p, u, who.subject); who.provider == ProviderLDAP {
		x.directory.name, x.directory.asked, x.directory.expires = who.name, ps.directory, who.renew
		n.noteAnswer(x, who.subject, who.renew)
		return p, nil
	}
	if x.directory != nil {
		if err := n.askDirectory(ctx, ps, &p); err != nil {
			return Principal{}, &LoginError{p.Name, ProviderLDAP, err}
		}
	} else if who.user != nil && x.CatalogRoles {
		p.External = nil
	}
	return p, nil
}

// entryFor returns how to ask the directory about a principal, or nil if it has no say. u is the user of the catalog
// with its name, and dn the entry that has logged in, if that is known.
func (ps *providers) entryFor(p *Principal, u *catalog.User, dn string) *directoryEntry {
	linked := ps.RequireLocalUser && p.InCatalog() && u != nil && u.Links[ProviderLDAP] != ""
	switch {
	case p.Provider == ProviderLDAP && linked:
		return &directoryEntry{dn: ldap.CanonicalDN(u.Links[ProviderLDAP]), loggedIn: true}
	case p.Provider == ProviderLDAP:
		return &directoryEntry{name: p.Name, dn: dn, loggedIn: true}
	case !ps.authorizes(ProviderLDAP) || !ps.directory.Searches():
	case linked && (p.Provider == ProviderNative || !ps.authorizes(p.Provider)):
		return &directoryEntry{dn: ldap.CanonicalDN(u.Links[ProviderLDAP])}
	case !ps.RequireLocalUser && !ps.authorizes(p.Provider):
		return &directoryEntry{name: p.Name}
	}
	return nil
}

// askDirectory replaces the roles that p has from the directory.
func (n *Authenticator) askDirectory(ctx context.Context, ps *providers, p *Principal) error {
	x, entry := *p.External, *p.External.directory
	u, err := ps.directory.Lookup(ctx, entry.name, entry.dn)
	if err == nil && entry.loggedIn && entry.name == "" && u.Name != "" { // the search filter must still find the user
		entry.name = u.Name
		u, err = ps.directory.Lookup(ctx, entry.name, entry.dn)
	}
	if err != nil {
		return err
	} else if entry.loggedIn && (u.DN == "" || u.Locked) {
		return ldap.ErrRefused
	}
	n.noteAnswer(&x, u.DN, u.Expires)
	if ps.authorizes(ProviderLDAP) {
		x.Roles = u.Roles
	}
	entry.asked, entry.expires = ps.directory, u.Expires
	x.directory, p.External = &entry, &x
	return nil
}

// renew refuses a principal whose provider has changed, and asks the directory again when its answer is too old.
func (n *Authenticator) renew(p *Principal) error {
	ps, x := n.providers.Load(), p.External
	if x.standing == arrived {
		n.adopt(ps, p)
	}
	if x.standing != checkedHere {
		return nil
	}
	if x.issuer != nil && x.issuer != ps.issuer(p.Provider) {
		return Expired()
	}
	entry := x.directory
	if entry == nil || entry.asked == ps.directory && (entry.expires.IsZero() || time.Now().Before(entry.expires)) {
		return nil
	}
	if ps.directory == nil || !ps.directory.Searches() { // only the user's password opens it, and that is not kept
		return Expired()
	}
	switch err := n.askDirectory(context.Background(), ps, p); {
	case errors.Is(err, ldap.ErrRefused):
		return Expired()
	case err != nil:
		return &LoginError{p.Name, ProviderLDAP, err}
	}
	return nil
}

func (n *Authenticator) externalGrants(p *Principal) (*Grants, error) {
	if err := n.renew(p); err != nil {
		return nil, err
	}
	cache, x := n.cache(), p.External
	u := &catalog.User{Name: p.Name, ID: p.ID}
	if x.InCatalog {
		u = cache.state.Users[p.Name]
		if u == nil || u.ID != p.ID || u.Suspended || u.Links[p.Provider] != x.Link {
			return nil, Expired()
		}
	}
	key := externalKey{p.ID, p.Provider, strings.Join(x.Roles, "\x00"), x.CatalogRoles}
	if g, ok := cache.grants.Load(key); ok {
		return g.(*Grants), nil
	}
	acting := *u
	acting.ChangeRequired = u.ChangeRequired && p.Provider == ProviderNative
	acting.Roles = slices.DeleteFunc(slices.Clone(x.Roles), func(role string) bool { return cache.state.Roles[role] == nil })
	if x.CatalogRoles {
		acting.Roles = append(acting.Roles, u.Roles...)
	}
	g := newGrants(cache.state, &acting)
	if g.Set == nil { // the roles are not set up yet
		g.Set, g.Roles = privilege.NewSet(), RolesOf(&acting)
	}
	if cache.size.Add(1)%externalGrantsMax == 0 {
		cache.grants.Clear()
	}
	cache.grants.Store(key, g)
	return g, nil
}

// externalCache holds what follows from one state of the catalog.
type externalCache struct {
	state  *catalog.State
	links  func() map[[2]string]*catalog.User // by provider and LinkKey
	grants sync.Map                           // *Grants by externalKey
	size   atomic.Int64
}

type externalKey struct {
	id, provider, roles string
	catalogRoles        bool
}

func (n *Authenticator) cache() *externalCache {
	state, _ := n.Catalog.State()
	if c := n.external.Load(); c != nil && c.state == state {
		return c
	}
	c := &externalCache{state: state, links: sync.OnceValue(func() map[[2]string]*catalog.User {
		links := map[[2]string]*catalog.User{}
		for _, u := range state.Users {
			for provider, id := range u.Links {
				key := [2]string{provider, LinkKey(provider, id)}
				if _, taken := links[key]; taken { // only a restore can do that; neither user is meant
					links[key] = nil
				} else {
					links[key] = u
				}
			}
		}
		return links
	})}
	n.external.Store(c)
	return c
}

func (c *externalCache) linked(provider, id string) *catalog.User {
	return c.links()[[2]string{provider, LinkKey(provider, id)}]
}

// LinkKey returns the form in which the ids of a provider are compared.
func LinkKey(provider, id string) string {
	if provider == ProviderLDAP {
		return ldap.CanonicalDN(id)
	}
	return id
}
