package exec

import (
	"context"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"syscall"

	"graticule/internal/netblock"
	"graticule/status"
)

// A blockedError says that an address may not be fetched from.
type blockedError struct{ address netip.Addr }

func (e blockedError) Error() string {
	return fmt.Sprintf("access to /%s is blocked via the configuration property internal.dbms.cypher_ip_blocklist", e.address)
}

// Request is what is sent to an HTTP(S) address. The zero value is a GET.
type Request struct {
	Method string
	Header http.Header
	Body   string
}

// fetch asks for a resource over HTTP(S) and refuses every connection into a
// blocked network. The address that is dialled is checked, not the name, and
// that for each redirect anew: neither a name that resolves to another address
// the second time nor a redirect leads inside. No proxy is used, since one
// would hide the address.
func fetch(ctx context.Context, from Imports, address string, request Request) (*http.Response, error) {
	dialer := net.Dialer{Timeout: csvTimeout, Control: func(_, address string, _ syscall.RawConn) error {
		to, err := netip.ParseAddrPort(address)
		if err != nil {
			return err
		}
		ip := to.Addr().Unmap().WithZone("")
		if netblock.Contains(from.Denied, ip) {
			return status.New(status.Forbidden, "42NFF", "LOAD on the address %s is denied to this user.", ip)
		}
		if netblock.Contains(from.Blocked, ip) {
			return blockedError{ip}
		}
		return nil
	}}
	client := &http.Client{Transport: &http.Transport{DialContext: dialer.DialContext, ResponseHeaderTimeout: csvTimeout, DisableKeepAlives: true}}
	req, err := http.NewRequestWithContext(ctx, request.Method, address, strings.NewReader(request.Body))
	if err != nil {
		return nil, err
	}
	maps.Copy(req.Header, request.Header)
	return client.Do(req)
}
