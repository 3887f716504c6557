package resolve

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"time"
)

// firstHedge is how long a lookup may be unanswered before a second one starts. The interval doubles.
const firstHedge = 500 * time.Millisecond

// Lookup returns the IP addresses of a name. Each call must send a query of its own.
type Lookup func(ctx context.Context, name string) ([]string, error)

// UDP returns all addresses that host:port stands for, those of IPv4 first. Without an error there is at least one.
func UDP(ctx context.Context, lookup Lookup, hostport string) ([]*net.UDPAddr, error) {
	host, port, err := net.SplitHostPort(hostport)
	if err != nil {
		return nil, err
	}
	ips := []string{host}
	if _, err := netip.ParseAddr(host); err != nil && host != "" {
		if ips, err = hedged(ctx, host, lookup); err != nil {
			return nil, err
		}
	}
	var v4, v6 []*net.UDPAddr
	for _, ip := range ips {
		switch a, err := net.ResolveUDPAddr("udp", net.JoinHostPort(ip, port)); {
		case err != nil:
			return nil, err
		case a.IP.To4() != nil:
			v4 = append(v4, a)
		default:
			v6 = append(v6, a)
		}
	}
	return slices.Concat(v4, v6), nil
}

// hedged returns the first answer. No lookup is given up early, since a slow one may be the only kind that succeeds.
func hedged(ctx context.Context, host string, lookup Lookup) ([]string, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type answer struct {
		ips []string
		err error
	}
	answers := make(chan answer)
	for pause := firstHedge; ; pause *= 2 {
		go func() {
			ips, err := lookup(ctx, host)
			select {
			case answers <- answer{ips, err}:
			case <-ctx.Done():
			}
		}()
		select {
		case a := <-answers:
			return a.ips, a.err
		case <-ctx.Done():
			return nil, &net.DNSError{Name: host, Err: "no answer", UnwrapErr: context.Cause(ctx)}
		case <-time.After(pause):
		}
	}
}
