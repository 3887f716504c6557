package clusterkey

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"
)

const (
	lookupTimeout = 2 * time.Second
	// lookupTTL is short because a restarted container comes back under its name with another address. It still keeps
	// strangers from causing a DNS query per handshake.
	lookupTTL = time.Second
)

func (c Config) lookup(ctx context.Context, name string) (ips []netip.Addr, err error) {
	texts, err := c.Host.LookupHost(ctx, name)
	for _, text := range texts {
		if ip, err := netip.ParseAddr(text); err == nil {
			ips = append(ips, ip)
		}
	}
	return ips, err
}

// hostSet matches IP addresses against host names.
type hostSet struct {
	lookup func(ctx context.Context, host string) ([]netip.Addr, error)

	mu      sync.Mutex
	answers map[string]func() []netip.Addr // each looks its host up once
	expires time.Time
}

// contains reports whether ip belongs to one of the addresses (host:port). Ports are ignored, as NAT changes them.
// Names are resolved in parallel, so that the name of a stopped server does not delay the others.
func (h *hostSet) contains(addresses []string, ip netip.Addr) bool {
	same := func(a netip.Addr) bool { return a.Unmap().WithZone("") == ip }
	found := make(chan bool, len(addresses))
	for _, address := range addresses {
		host, _, _ := net.SplitHostPort(address)
		if literal, err := netip.ParseAddr(host); err == nil || host == "" {
			found <- same(literal)
			continue
		}
		resolve := h.resolver(host)
		go func() { found <- slices.ContainsFunc(resolve(), same) }()
	}
	for range addresses {
		if <-found {
			return true
		}
	}
	return false
}

func (h *hostSet) resolver(host string) func() []netip.Addr {
	h.mu.Lock()
	defer h.mu.Unlock()
	if now := time.Now(); now.After(h.expires) {
		h.answers, h.expires = map[string]func() []netip.Addr{}, now.Add(lookupTTL)
	}
	if h.answers[host] == nil {
		h.answers[host] = sync.OnceValue(func() []netip.Addr {
			ctx, cancel := context.WithTimeout(context.Background(), lookupTimeout)
			defer cancel()
			ips, _ := h.lookup(ctx, host) // a name that does not resolve admits nobody
			return ips
		})
	}
	return h.answers[host]
}
