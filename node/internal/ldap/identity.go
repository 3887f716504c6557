package ldap

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	goldap "github.com/go-ldap/ldap/v3"
	"golang.org/x/text/unicode/norm"
)

// A directory accepts many spellings of a name, by rules of its own. So only its entry says who has logged in.

var errNoEntry = fmt.Errorf("%w: the password is right, but user_search_filter does not find the entry below "+
	"user_search_base, so its groups are unknown", ErrRefused)

// account is a user as far as the directory has told. entry is nil if it has none, or hides it.
type account struct {
	name, dn string
	entry    *entry
	locked   bool
}

// logIn binds as the user, and leaves the connection bound as whoever may search.
func (d *Directory) logIn(c *connection, typed, password string) (a account, err error) {
	a.dn = strings.ReplaceAll(d.cfg.UserDNTemplate, placeholder, goldap.EscapeDN(typed))
	if d.cfg.SearchForAttribute {
		if err := d.bindSystem(c); err != nil {
			return a, err
		}
		if a.entry, err = one(d.findByName(c, typed)); err != nil {
			return a, err
		}
		a.dn = a.entry.DN
	}
	if err := d.bindUser(c, a.entry, a.dn, password); refusesUser(err) {
		return a, ErrRefused
	} else if err != nil {
		return a, fmt.Errorf("bind as the user: %w", err)
	}
	if d.cfg.UseSystemAccount {
		if err := d.bindSystem(c); err != nil {
			return a, err
		}
	}
	if a.entry == nil {
		if a.dn, a.entry, err = d.findBound(c, typed, a.dn); err != nil {
			return a, err
		}
	}
	if a.entry == nil && d.usesGroups() {
		return a, errNoEntry
	}
	a.name, err = d.nameOf(c, a, typed)
	return a, err
}

// findBound returns the entry of the user who has bound, and never that of a namesake elsewhere in the tree.
func (d *Directory) findBound(c *connection, typed, bound string) (dn string, _ *entry, _ error) {
	entries, err := d.findByName(c, typed)
	switch {
	case err != nil:
		return "", nil, err
	case !d.cfg.bindsByDN() && len(entries) == 1:
		return entries[0].DN, &entries[0], nil
	case !d.cfg.bindsByDN():
		return bound, nil, nil
	}
	if e := withDN(entries, bound); e != nil {
		return e.DN, e, nil
	}
	switch own, err := one(d.findByDN(c, bound)); {
	case err == nil:
		return own.DN, withDN(entries, own.DN), nil
	case errors.Is(err, ErrRefused) || !d.usesGroups():
		return strings.ReplaceAll(d.cfg.UserDNTemplate, placeholder, goldap.EscapeDN(plainName(typed))), nil, nil
	default:
		return "", nil, err
	}
}

func (d *Directory) findByName(c *connection, name string) ([]entry, error) {
	return d.search(c, query{d.cfg.UserSearchBase, goldap.ScopeWholeSubtree, filterFor(d.cfg.userFilter(), name), d.userAttributes()})
}

func (d *Directory) findByDN(c *connection, dn string) ([]entry, error) {
	return d.search(c, query{dn, goldap.ScopeBaseObject, anyEntry, d.userAttributes()})
}

func (d *Directory) userAttributes() []string {
	attributes := slices.Concat(fields(d.cfg.GroupAttributes), fields(lockAttributes))
	if d.naming.attribute != "" {
		attributes = append(attributes, d.naming.attribute)
	}
	return attributes
}

func one(entries []entry, err error) (*entry, error) {
	switch {
	case err != nil:
		return nil, err
	case len(entries) == 0:
		return nil, errUnknownUser
	case len(entries) > 1:
		return nil, fmt.Errorf("%w: several entries have the name", ErrRefused)
	}
	return &entries[0], nil
}

func withDN(entries []entry, dn string) *entry {
	dn = CanonicalDN(dn)
	for i := range entries {
		if CanonicalDN(entries[i].DN) == dn {
			return &entries[i]
		}
	}
	return nil
}

// naming is the attribute that holds the name, with the text around it.
type naming struct{ attribute, prefix, suffix string }

var comparison = regexp.MustCompile(`\(([\w.;-]+)=([^()*]*?)\{0\}([^()*]*)\)`)

// namingOf returns the first comparison with the name in a filter.
func namingOf(filter string) naming {
	if match := comparison.FindStringSubmatch(filter); match != nil {
		return naming{match[1], match[2], match[3]}
	}
	return naming{}
}

// nameIn returns the name within a value of the attribute, or "".
func (n naming) nameIn(value string) string {
	end := len(value) - len(n.suffix)
	if end < len(n.prefix) || !strings.EqualFold(value[:len(n.prefix)], n.prefix) || !strings.EqualFold(value[end:], n.suffix) {
		return ""
	}
	return value[len(n.prefix):end]
}

// nameOf returns the one name of an account, whatever was typed. It is "" if neither says.
func (d *Directory) nameOf(c *connection, a account, typed string) (string, error) {
	if d.cfg.bindsByDN() {
		if name := nameInDN(d.cfg.UserDNTemplate, a.dn); name != "" {
			return name, nil
		}
	}
	for _, name := range d.namesOf(a.entry) {
		if plainName(name) == plainName(typed) {
			return name, nil
		}
		// Users may be able to add values to their entries, and must not get another's name that way.
		if e, err := one(d.findByName(c, name)); err == nil && e.DN == a.entry.DN {
			return name, nil
		} else if err != nil && !errors.Is(err, ErrRefused) {
			return "", err
		}
	}
	return plainName(typed), nil
}

// namesOf returns the names in an entry: that in its distinguished name first, and then in order.
func (d *Directory) namesOf(e *entry) (names []string) {
	if e == nil {
		return nil
	}
	for _, value := range slices.Sorted(slices.Values(e.GetEqualFoldAttributeValues(d.naming.attribute))) {
		switch name := d.naming.nameIn(value); {
		case name == "":
		case strings.HasPrefix(CanonicalDN(e.DN), CanonicalDN(d.naming.attribute+"="+goldap.EscapeDN(value))+","):
			names = slices.Insert(names, 0, name)
		default:
			names = append(names, name)
		}
	}
	return names
}

// nameInDN returns what stands in dn where the template has its placeholder, or "".
func nameInDN(template, dn string) string {
	pattern, err := goldap.ParseDN(template)
	parsed, other := goldap.ParseDN(dn)
	if err != nil || other != nil || len(pattern.RDNs) != len(parsed.RDNs) {
		return ""
	}
	for i, rdn := range pattern.RDNs {
		if len(rdn.Attributes) != 1 || len(parsed.RDNs[i].Attributes) != 1 {
			continue
		}
		if prefix, suffix, found := strings.Cut(rdn.Attributes[0].Value, placeholder); found {
			return naming{prefix: prefix, suffix: suffix}.nameIn(parsed.RDNs[i].Attributes[0].Value)
		}
	}
	return ""
}

// plainName returns the usual spelling of a name. Unlike FoldName, it keeps apart what directories keep apart.
func plainName(name string) string {
	return strings.ToLower(strings.Join(strings.Fields(norm.NFKC.String(name)), " "))
}

// lockAttributes are those of OpenLDAP's password policy, 389 Directory Server and Active Directory.
const lockAttributes = "pwdAccountLockedTime pwdEndTime nsAccountLock userAccountControl msDS-User-Account-Control-Computed accountExpires"

// lockOf reports whether an administrator has ended an account, and whether it is locked in any way, which includes
// failed logins.
func lockOf(e *goldap.Entry, now time.Time) (disabled, locked bool) {
	const (
		forGood          = "00000101" // begins the pwdAccountLockedTime that only an administrator removes
		accountDisabled  = 0x2
		accountLockedOut = 0x10
		epochGap         = 11_644_473_600 // seconds from 1601, where Windows begins, to 1970
	)
	value := e.GetEqualFoldAttributeValue
	number := func(attribute string) int64 {
		n, _ := strconv.ParseInt(value(attribute), 10, 64) // 0 without one
		return n
	}
	end, err := time.Parse("20060102150405Z0700", value("pwdEndTime"))
	expires := number("accountExpires") // in steps of 100 ns
	disabled = strings.HasPrefix(value("pwdAccountLockedTime"), forGood) || err == nil && !now.Before(end) ||
		strings.EqualFold(value("nsAccountLock"), "true") || number("userAccountControl")&accountDisabled != 0 ||
		expires > 0 && expires/1e7-epochGap <= now.Unix()
	return disabled, disabled || value("pwdAccountLockedTime") != "" || number("msDS-User-Account-Control-Computed")&accountLockedOut != 0
}
