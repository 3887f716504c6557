package seedsource

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"graticule/internal/host"
	"graticule/internal/idle"
	"graticule/internal/netblock"
	"graticule/internal/safeurl"
)

// IdleTimeout is how long a source may be silent. A server that is asked for a backup may first wait a minute for its
// replica to catch up.
const IdleTimeout = 90 * time.Second

// ErrConfined replaces the cause of a failure for confined users, to whom it would reveal files and open ports.
var ErrConfined = errors.New("it is not a readable backup in the import folder or at an allowed address " +
	"(other sources need the SERVER MANAGEMENT privilege); the server's log has the cause")

// Limits are those of the user who names a seed. They travel with the URI to the server that reads it.
type Limits struct {
	Confined bool           `json:"confined,omitempty"` // to the import folder, and by the blocklist
	Denied   []netip.Prefix `json:"denied,omitempty"`   // by DENY LOAD ON CIDR
	Barred   []string       `json:"barred,omitempty"`   // databases that the seed must not be of; from format level 4
}

// ErrBarred refuses a seed whose copy would escape a DENY of the user.
var ErrBarred = errors.New("the seed is of a database with data that is denied to the user")

// Admit returns ErrBarred if the user may not have a seed of the database.
func (l Limits) Admit(database string) error {
	if slices.ContainsFunc(l.Barred, func(name string) bool { return strings.EqualFold(name, database) }) {
		return ErrBarred
	}
	return nil
}

// Opener opens seeds for one user on one server.
type Opener struct {
	Limits
	ImportDir   string
	Blocklist   []netip.Prefix
	IdleTimeout time.Duration
	Host        *host.Host
}

// File opens a file by its absolute path.
func (o Opener) File(path string) (io.ReadCloser, error) {
	if !o.Confined {
		return os.Open(path)
	}
	if o.ImportDir == "" {
		return nil, errors.New("no import folder is set")
	}
	dir, err := filepath.Abs(o.ImportDir)
	if err != nil {
		return nil, err
	}
	name, err := filepath.Rel(dir, path)
	if err != nil {
		return nil, err
	}
	return os.OpenInRoot(dir, name)
}

// HTTP fetches a URL. Every address that is dialed is checked, after redirects too. Errors do not repeat the URL.
func (o Opener) HTTP(ctx context.Context, u *url.URL) (io.ReadCloser, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		return nil, errors.New("its URI cannot be read")
	}
	resp, err := (&http.Client{Transport: o.transport()}).Do(req)
	if err != nil {
		return nil, safeurl.Cause(err)
	}
	if resp.StatusCode != http.StatusOK {
		_ = resp.Body.Close()
		return nil, fmt.Errorf("the server there answers %s", resp.Status)
	}
	return resp.Body, nil
}

func (o Opener) transport() *http.Transport {
	blocked := o.Denied
	if o.Confined {
		blocked = slices.Concat(blocked, o.Blocklist)
	}
	dialer := net.Dialer{Timeout: o.IdleTimeout, Control: func(_, address string, _ syscall.RawConn) error {
		to, err := netip.ParseAddrPort(address)
		if err == nil && netblock.Contains(blocked, to.Addr()) {
			err = errors.New("the address is blocked for this user")
		}
		return err
	}}
	t := &http.Transport{DisableKeepAlives: true}
	t.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		c, err := o.Host.Dialer(dialer.DialContext)(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return idle.Conn{Conn: c, Timeout: o.IdleTimeout}, nil
	}
	if len(blocked) == 0 { // a proxy would hide the address
		t.Proxy = http.ProxyFromEnvironment
	}
	return t
}
