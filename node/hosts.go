package node

import (
	"net"
	"os"
	"strings"
)

// hostsAllowed gives the host names that the HTTP port answers to: those that
// were configured, or this machine's own and those told to clients. Addresses
// are always answered: no stranger can give one a meaning of their own.
func (c *Config) hostsAllowed() []string {
	if len(c.AllowedHosts) > 0 {
		return c.AllowedHosts
	}
	out := []string{"localhost"}
	for _, a := range []string{c.HTTP.Advertised, c.Bolt.Advertised, c.HTTP.Listen} {
		if host, _, err := net.SplitHostPort(a); err == nil {
			out = append(out, host)
		}
	}
	if own, err := os.Hostname(); err == nil {
		short, _, _ := strings.Cut(own, ".")
		out = append(out, own, short)
	}
	return out
}
