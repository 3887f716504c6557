package ldap

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"time"

	goldap "github.com/go-ldap/ldap/v3"
)

// connection is a session with one server.
type connection struct {
	ldap    *goldap.Conn
	socket  net.Conn
	ctx     context.Context
	timeout time.Duration // of each operation
	unwatch func() bool
	server  server

	boundAs, password string // for following referrals
}

// connect returns a connection to the first server that answers, beginning with the one that did last.
func (d *Directory) connect(ctx context.Context) (*connection, error) {
	var errs []error
	first := int(d.preferred.Load())
	for i := range d.servers {
		at := (first + i) % len(d.servers)
		deadline, _ := ctx.Deadline()
		share := time.Until(deadline) / time.Duration(len(d.servers)-i) // a silent server leaves time for the others
		c, err := d.dial(ctx, d.servers[at], min(d.cfg.ConnectionTimeout, share))
		if err == nil {
			d.preferred.Store(int32(at))
			return c, nil
		}
		errs = append(errs, fmt.Errorf("connect to %s: %w", d.servers[at].address, err))
	}
	return nil, errors.Join(errs...)
}

func (d *Directory) dial(ctx context.Context, s server, timeout time.Duration) (*connection, error) {
	dialing, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	socket, err := new(net.Dialer).DialContext(dialing, "tcp", s.address)
	if err != nil {
		return nil, err
	}
	secure, stream := &tls.Config{ServerName: s.host, RootCAs: d.roots}, socket
	if s.tls {
		encrypted := tls.Client(socket, secure)
		if err := encrypted.HandshakeContext(dialing); err != nil {
			_ = socket.Close()
			return nil, err
		}
		stream = encrypted
	}
	c := &connection{ldap: goldap.NewConn(stream, s.tls), socket: socket, ctx: ctx, timeout: d.cfg.ReadTimeout, server: s}
	c.unwatch = context.AfterFunc(ctx, func() { _ = socket.Close() })
	c.ldap.Start()
	if s.startTLS {
		deadline, _ := dialing.Deadline()
		if err := c.within(time.Until(deadline), func() error { return c.ldap.StartTLS(secure) }); err != nil {
			c.close()
			return nil, err
		}
	}
	return c, nil
}

func (c *connection) close() {
	c.unwatch()
	_ = c.socket.Close()
	_ = c.ldap.Close()
}

// within runs an operation, and closes the socket if that takes too long. The library's own timeout covers neither
// writes nor the TLS handshake.
func (c *connection) within(timeout time.Duration, operation func() error) error {
	timer := time.AfterFunc(timeout, func() { _ = c.socket.Close() })
	err := operation()
	switch timedOut := !timer.Stop(); {
	case err != nil && timedOut:
		return context.DeadlineExceeded
	case err != nil && c.ctx.Err() != nil:
		return c.ctx.Err()
	}
	return err
}

func (c *connection) bind(dn, password string) error {
	c.boundAs, c.password = dn, password
	return c.within(c.timeout, func() error { return c.ldap.Bind(dn, password) })
}

// search returns no entries for a base that does not exist or is hidden, and both a referral and an error for one that
// is on another server.
func (c *connection) search(q query) (entries []entry, referrals []referral, err error) {
	result, err := c.searchPages(q, nil)
	if goldap.IsErrorWithCode(err, goldap.LDAPResultSizeLimitExceeded) { // not at first: some servers refuse pages
		if result, err = c.searchPages(q, goldap.NewControlPaging(pageSize)); err != nil {
			err = fmt.Errorf("the directory's size limit is too low for the account that searches, also in pages: %w", err)
		}
	}
	if goldap.IsErrorWithCode(err, goldap.LDAPResultNoSuchObject) {
		return nil, nil, nil
	} else if err != nil {
		if address := referralIn(err); address != "" {
			referrals = []referral{{address, c.server, q.base}}
		}
		return nil, referrals, fmt.Errorf("search below %s: %w", q.base, err)
	}
	for _, e := range result.Entries {
		entries = append(entries, entry{e, c.server})
	}
	for _, address := range result.Referrals {
		referrals = append(referrals, referral{address, c.server, q.base})
	}
	return entries, referrals, nil
}

// pageSize is below the default limits of OpenLDAP and Active Directory.
const pageSize = 250

// searchPages returns a whole result or an error. paging is nil to ask for all at once.
func (c *connection) searchPages(q query, paging *goldap.ControlPaging) (*goldap.SearchResult, error) {
	all := &goldap.SearchResult{}
	for {
		request := goldap.NewSearchRequest(q.base, q.scope, goldap.NeverDerefAliases, groupsMax, 0, false, q.filter, q.attributes, nil)
		if request.EnforceSizeLimit = true; paging != nil {
			request.Controls = []goldap.Control{paging}
		}
		var page *goldap.SearchResult
		if err := c.within(c.timeout, func() (err error) {
			page, err = c.ldap.Search(request)
			return err
		}); err != nil {
			return nil, err
		}
		all.Entries, all.Referrals = append(all.Entries, page.Entries...), append(all.Referrals, page.Referrals...)
		next, _ := goldap.FindControl(page.Controls, goldap.ControlTypePaging).(*goldap.ControlPaging)
		switch {
		case len(all.Entries) > groupsMax:
			return nil, fmt.Errorf("more than %d entries match", groupsMax)
		case next == nil || len(next.Cookie) == 0:
			return all, nil
		}
		paging = &goldap.ControlPaging{PagingSize: pageSize, Cookie: next.Cookie}
	}
}
