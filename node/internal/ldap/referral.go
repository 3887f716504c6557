package ldap

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"strings"

	goldap "github.com/go-ldap/ldap/v3"
)

// What a search does when a server refers to another.
const (
	ReferralIgnore = "ignore"
	ReferralFollow = "follow"
	ReferralThrow  = "throw"
)

// referralsMax is how many one search may follow.
const referralsMax = 16

// query is a search below a base.
type query struct {
	base       string
	scope      int
	filter     string
	attributes []string
}

// entry is a result of a search, with the server that holds it.
type entry struct {
	*goldap.Entry
	at server
}

// search runs q on c and wherever that refers to, with the credentials of c. A referral that cannot be followed fails
// the search, because a missing group could be one with a DENY.
func (d *Directory) search(c *connection, q query) ([]entry, error) {
	type place struct{ address, base string }
	entries, pending, err := c.search(q)
	visited := map[place]bool{{c.server.address, CanonicalDN(q.base)}: true}
	switch {
	case d.cfg.Referral == ReferralIgnore || len(pending) == 0:
		return entries, err
	case d.cfg.Referral == ReferralThrow:
		return nil, fmt.Errorf("search below %s: it refers to %s", q.base, pending[0].address)
	}
	for ; len(pending) > 0; pending = pending[1:] {
		to, base, err := pending[0].target()
		if err != nil {
			return nil, err
		}
		at := place{to.address, CanonicalDN(base)}
		if visited[at] {
			continue
		}
		if visited[at] = true; len(visited) > 1+referralsMax {
			return nil, fmt.Errorf("search below %s: more than %d referrals", q.base, referralsMax)
		}
		more, next, err := d.searchAt(c, to, query{base, q.scope, q.filter, q.attributes})
		if err != nil {
			return nil, fmt.Errorf("follow the referral to %s: %w", to.address, err)
		}
		entries, pending = append(entries, more...), append(pending, next...)
	}
	return entries, nil
}

func (d *Directory) searchAt(c *connection, to server, q query) ([]entry, []referral, error) {
	other, err := d.bindAt(c, to, c.boundAs, c.password)
	if err != nil {
		return nil, nil, err
	}
	defer other.close()
	entries, referrals, err := other.search(q)
	if len(referrals) > 0 {
		err = nil
	}
	return entries, referrals, err
}

// bindAt returns a further connection for the login that c serves.
func (d *Directory) bindAt(c *connection, to server, dn, password string) (*connection, error) {
	other, err := d.dial(c.ctx, to, d.cfg.ConnectionTimeout)
	if err != nil {
		return nil, err
	}
	if err := other.bind(dn, password); err != nil {
		other.close()
		return nil, err
	}
	return other, nil
}

// referral is a server's advice to continue a search elsewhere.
type referral struct {
	address string // an LDAP URL
	from    server
	base    string // of the search
}

// target returns where to continue. Credentials that have been protected by TLS stay so.
func (r referral) target() (to server, base string, _ error) {
	u, err := url.Parse(r.address)
	if err != nil || !namesServer(u) {
		return to, "", fmt.Errorf("the referral %q names no LDAP server", r.address)
	}
	return serverAt(u, r.from.tls || r.from.startTLS), cmp.Or(strings.TrimPrefix(u.Path, "/"), r.base), nil
}

// referralIn returns the address in the error of a search whose base is on another server, or "". The library has no
// accessor for it; RFC 4511 puts it behind the three fields that every result has.
func referralIn(err error) string {
	e, ok := errors.AsType[*goldap.Error](err)
	if !ok || e.ResultCode != goldap.LDAPResultReferral || e.Packet == nil || len(e.Packet.Children) < 2 {
		return ""
	}
	if fields := e.Packet.Children[1].Children; len(fields) > 3 && len(fields[3].Children) > 0 {
		return fields[3].Children[0].Data.String()
	}
	return ""
}
