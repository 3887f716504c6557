package netblock

import (
	"net/netip"
	"slices"
)

// Contains reports whether dialing ip reaches one of the networks, however either is spelled.
func Contains(networks []netip.Prefix, ip netip.Addr) bool {
	reached := []netip.Addr{ip.Unmap().WithZone("")}
	if reached[0].IsUnspecified() { // the kernel connects it to this host
		reached = append(reached, netip.AddrFrom4([4]byte{127, 0, 0, 1}), netip.IPv6Loopback())
	}
	return slices.ContainsFunc(networks, func(p netip.Prefix) bool {
		if p.Addr().Is4In6() && p.Bits() >= 96 {
			p = netip.PrefixFrom(p.Addr().Unmap(), p.Bits()-96)
		}
		return slices.ContainsFunc(reached, p.Contains)
	})
}
