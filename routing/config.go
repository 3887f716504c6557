package routing

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"path"
	"slices"
	"strings"
	"time"
)

// Analytics names the policy that pins a client to secondaries, and the tag of the servers set aside for such clients.
const Analytics = "analytics"

const (
	defaultTTL    = 5 * time.Minute
	degradedTTL   = 10 * time.Second
	defaultMaxLag = 10 * time.Second
)

// Config holds a server's routing settings. The zero value is the default.
type Config struct {
	NoServerSide bool // never run a client's transaction on another server
	// ServerRouter makes routing tables hold only the address that the client dialled, unless its host matches one of
	// ClientSideDomains, in which * stands for any characters.
	ServerRouter      bool
	ClientSideDomains []string

	NoReadsOnPrimaries bool              // primaries serve reads only if no secondary can
	ReadsOnWriters     bool              // the leader serves reads like any other replica
	TTL                time.Duration     // of a routing table; default 5 minutes
	MaxLag             time.Duration     // beyond which a replica is avoided; default 10 s
	Policies           map[string]Policy // by lower-case name; "default" applies to clients that name none

	// FailoverTimeout is how long routing drivers wait for a silent server; default 6 s.
	FailoverTimeout time.Duration
	// RemoteFailoverTimeout, unless 0, replaces it for drivers in other regions; see ReceiveTimeout.
	RemoteFailoverTimeout time.Duration
}

// LagLimit returns MaxLag or its default.
func (c *Config) LagLimit() time.Duration { return cmp.Or(c.MaxLag, defaultMaxLag) }

// TTLOf returns how long drivers may keep a table. One made during a failure is refreshed soon.
func (c *Config) TTLOf(t Table) time.Duration {
	ttl := cmp.Or(c.TTL, defaultTTL)
	if !t.Healthy {
		return min(ttl, degradedTTL)
	}
	return ttl
}

// RoutesOnServer reports whether a client that dialled address leaves routing to the servers.
func (c *Config) RoutesOnServer(address string) bool {
	if !c.ServerRouter || c.NoServerSide {
		return false
	}
	if host, _, err := net.SplitHostPort(address); err == nil {
		address = host
	}
	return !slices.ContainsFunc(c.ClientSideDomains, func(pattern string) bool {
		matches, _ := path.Match(strings.ToLower(pattern), strings.ToLower(address))
		return matches
	})
}

// policy returns the named policy and whether it exists. An unknown name gets the default policy.
func (c *Config) policy(name string) (Policy, bool) {
	name = strings.ToLower(cmp.Or(name, "default"))
	if p, ok := c.Policies[name]; ok {
		return p, true
	}
	if p, ok := builtinPolicies[name]; ok {
		return p, true
	}
	return c.Policies["default"], false
}

// Warnings describes the names in a driver's routing context that mean nothing to this cluster.
func (c *Config) Warnings(context map[string]string, regions []string) []string {
	var out []string
	if _, ok := c.policy(context["policy"]); !ok {
		known := slices.AppendSeq(slices.Collect(maps.Keys(c.Policies)), maps.Keys(builtinPolicies))
		out = append(out, fmt.Sprintf("Unknown routing policy %.64q; the default policy applies. Known policies: %s.",
			context["policy"], nameList(known)))
	}
	if region := context["region"]; region != "" && !slices.Contains(regions, region) {
		out = append(out, fmt.Sprintf("Unknown region %.64q; the nearest replicas are used. Known regions: %s.",
			region, nameList(regions)))
	}
	return out
}

func nameList(names []string) string {
	names = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(names))), func(s string) bool { return s == "" })
	return cmp.Or(strings.Join(names, ", "), "none")
}
