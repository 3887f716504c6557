package netblock

import (
	"net/netip"
	"testing"
)

func TestContains(t *testing.T) {
	networks := []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("::ffff:192.0.2.0/120")}
	for ip, want := range map[string]bool{
		"127.0.0.2": true, "::ffff:127.0.0.1": true, "0.0.0.0": true, "::": true, "192.0.2.9": true, "198.51.100.1": false,
	} {
		if got := Contains(networks, netip.MustParseAddr(ip)); got != want {
			t.Errorf("%s: %v", ip, got)
		}
	}
}
