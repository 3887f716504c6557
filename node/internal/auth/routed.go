package auth

import (
	"time"

	"graticule/replication"
)

// standing says who answers for an external principal being still valid.
type standing uint8

const (
	// arrived has been decoded, and is not yet bound to this server's providers.
	arrived standing = iota
	// checkedHere is a login of this server, or a routed one whose gateway is no longer involved.
	checkedHere
	// checkedByGateway lasts for the transaction that the gateway has sent, so clocks need not agree.
	checkedByGateway
)

// Unattended returns the principal for work that outlives the transaction that began it. This server then checks it
// with its own providers, even if another one took the login.
func (p Principal) Unattended() Principal {
	if p.External != nil && p.External.standing == checkedByGateway {
		x := *p.External
		x.standing, p.External = checkedHere, &x
	}
	return p
}

// adopt binds a principal from another server to the providers of this one, so that renew has something to check.
func (n *Authenticator) adopt(ps *providers, p *Principal) {
	x := *p.External
	x.standing, x.issuer = checkedByGateway, ps.issuer(p.Provider)
	state, _ := n.Catalog.State()
	if entry := ps.entryFor(p, state.Users[p.Name], x.DN); entry != nil {
		entry.asked, entry.expires = ps.directory, x.AnswerExpires
		if entry.expires.IsZero() && ps.directory != nil { // below format level 4 it does not travel
			entry.expires = ps.directory.AnswerExpiry()
		}
		if ps.directory != nil && ps.directory.Searches() { // the answer may be from before this server's cache was cleared
			entry.asked = nil
		}
		x.directory = entry
	}
	p.External = &x
}

// noteAnswer fills in what other servers are told of the directory's answer.
func (n *Authenticator) noteAnswer(x *External, dn string, expires time.Time) {
	if n.FormatLevel() >= replication.Level4 {
		x.DN, x.AnswerExpires = dn, expires.UTC()
	}
}
