package routing

import (
	"cmp"
	"slices"
	"strings"
)

// Server is a Candidate with its tags.
type Server struct {
	Candidate
	Tags []string
}

func (s Server) tagged(tag string) bool { return slices.Contains(s.Tags, tag) }
func (s Server) analytics() bool        { return s.tagged(Analytics) }
func (s Server) ordinary() bool         { return !s.analytics() }
func (s Server) secondary() bool        { return s.Role == roleSecondary }
func (s Server) primary() bool          { return s.Role == "primary" }
func (s Server) leads() bool            { return s.Leader }
func (s Server) follows() bool          { return !s.Leader }
func (s Server) current() bool          { return !s.Behind }
func (s Server) serves() bool           { return s.Alive && s.Role != "" }

// Client is what routing knows of a client.
type Client struct {
	Region      string
	LocalWrites bool // it named its region, where its write transactions then run before they commit at the leader
	Policy      string
	Pinned      bool // everything it sends runs on secondaries
}

// ClientOf reads a driver's routing context. A client that names no region is in that of the server it dialled, or
// else in fallback.
func ClientOf(context map[string]string, servers []Server, fallback string) Client {
	c := Client{Region: context["region"], Policy: context["policy"], Pinned: Pins(context["policy"])}
	if c.LocalWrites = c.Region != ""; c.LocalWrites {
		return c
	}
	c.Region = fallback
	for _, s := range servers {
		if s.Address == context["address"] {
			c.Region = s.Region
		}
	}
	return c
}

// Pins reports whether a policy confines its clients to secondaries.
func Pins(policy string) bool { return strings.EqualFold(policy, Analytics) }

// readers returns the replicas that are equally good for a client's reads.
func (c *Config) readers(servers []Server, client Client) []Server {
	policy, _ := c.policy(client.Policy)
	replicas := only(servers, Server.serves)
	secondariesOnly := client.Pinned || Pins(client.Policy)
	if secondariesOnly {
		replicas = only(replicas, Server.secondary)
	}
	current := prefer(replicas, Server.current)
	suited := prefer(current, Server.ordinary)
	if secondariesOnly {
		suited = prefer(current, Server.analytics)
	}
	offered := suited
	if policy.names(Analytics) || Pins(client.Policy) {
		offered = current
	}
	if matched := policy.match(offered, c.spareLeader(c.sparePrimaries(offered))); len(matched) > 0 {
		return matched
	}
	if policy.halts { // preferences give way before the client is left without a server
		return prefer(policy.match(replicas, replicas), Server.current)
	}
	return c.spareLeader(nearest(c.sparePrimaries(suited), client.Region))
}

func (c *Config) sparePrimaries(servers []Server) []Server {
	if !c.NoReadsOnPrimaries {
		return servers
	}
	return prefer(servers, func(s Server) bool { return s.secondary() || s.Leader && c.ReadsOnWriters })
}

func (c *Config) spareLeader(servers []Server) []Server {
	if c.ReadsOnWriters {
		return servers
	}
	return prefer(servers, Server.follows)
}

// writers returns the best replicas for write transactions from a region: its own, else the leader, else the nearest.
func writers(servers []Server, region string) []Server {
	replicas := prefer(only(servers, Server.serves), Server.current)
	replicas = prefer(replicas, func(s Server) bool { return s.Leader || s.ordinary() })
	replicas = prefer(replicas, func(s Server) bool { return s.Region == region })
	return nearest(prefer(prefer(replicas, Server.leads), Server.primary), region)
}

// Executors returns the ids of the servers that may run a transaction received by the server gateway, best first.
// client.Region is the gateway's. turn rotates equally good readers.
func (c *Config) Executors(servers []Server, client Client, gateway string, read bool, turn uint64) []string {
	servers = slices.Clone(servers)
	if c.suits(servers, client, gateway, read) {
		return []string{gateway}
	}
	var ids []string
	for {
		var best []Server
		if read || client.Pinned {
			best = c.readers(servers, client)
		} else {
			best, turn = writers(servers, client.Region), 0 // writers on one server queue instead of conflicting
		}
		if len(best) == 0 {
			return ids
		}
		for i := range best {
			ids = append(ids, best[(turn+uint64(i))%uint64(len(best))].ID)
		}
		servers = slices.DeleteFunc(servers, func(s Server) bool { return slices.Contains(ids, s.ID) })
	}
}

// suits reports whether the gateway's own replica is good enough. Relaying costs the gateway about as much as a short
// transaction, so being or not being the leader is no reason for it.
func (c *Config) suits(servers []Server, client Client, gateway string, read bool) bool {
	isGateway := func(s Server) bool { return s.ID == gateway }
	if !read && !client.Pinned {
		return slices.ContainsFunc(servers, func(s Server) bool {
			return isGateway(s) && s.serves() && s.current() && s.ordinary()
		})
	}
	relaxed := *c
	relaxed.ReadsOnWriters = c.ReadsOnWriters || !c.NoReadsOnPrimaries
	return slices.ContainsFunc(relaxed.readers(servers, client), isGateway)
}

// nearest returns the servers of a region or, if it has none, of the region with the lowest latency.
func nearest(servers []Server, region string) []Server {
	inRegion := func(s Server) bool { return s.Region == region }
	if len(servers) > 0 && !slices.ContainsFunc(servers, inRegion) {
		region = slices.MinFunc(servers, func(a, b Server) int { return cmp.Compare(a.RTT, b.RTT) }).Region
	}
	return only(servers, inRegion)
}

// only filters servers. The result may share their memory.
func only(servers []Server, keep func(Server) bool) []Server {
	drop := func(s Server) bool { return !keep(s) }
	if !slices.ContainsFunc(servers, drop) {
		return servers
	}
	return slices.DeleteFunc(slices.Clone(servers), drop)
}

// prefer is only, unless that leaves no server.
func prefer(servers []Server, keep func(Server) bool) []Server {
	if !slices.ContainsFunc(servers, keep) {
		return servers
	}
	return only(servers, keep)
}
