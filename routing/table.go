package routing

import (
	"slices"
	"time"
)

// Candidate is one server as the table's maker sees it.
type Candidate struct {
	ID, Address, Region string
	Alive               bool
	Role                string // of its copy: "primary", "secondary" or ""
	Leader              bool
	Behind              bool          // its copy is older than others
	RTT                 time.Duration // from the client's region, as far as known
}

// Table is what drivers are told.
type Table struct {
	Route, Read, Write []string
	Healthy            bool
}

// MakeTable chooses servers for a client in a region. Drivers ignore order, so
// Read holds only the nearest: the client's region if it has a copy, else the
// copies of the nearest one. A copy that is behind reads where nothing else can. The leader reads only where nothing else can.
// Route holds one server of each region: those of a region fail together, and a
// driver may wait long for each that is frozen or cut off. It is the leader where
// there is one, whose failure drivers notice first, else a primary. Where there are
// few regions it holds more of each.
// Write is the leader, or, for a client that names another region, a copy in its
// own, where the transaction runs before it commits at the leader. With
// analytics, Read holds secondaries only.
func MakeTable(all []Candidate, region string, named, analytics bool) Table {
	servers := make([]Server, len(all))
	for i, c := range all {
		servers[i].Candidate = c
	}
	client := Client{Region: region, LocalWrites: named}
	if analytics {
		client.Policy = Analytics
	}
	return new(Config).Table(servers, client)
}

// Table is MakeTable under these settings and the client's policy. A pinned client also writes on its readers.
func (c *Config) Table(servers []Server, client Client) Table {
	t := Table{Healthy: true}
	eligible := servers
	if Pins(client.Policy) {
		eligible = only(servers, Server.secondary)
	}
	candidates := make([]Candidate, len(servers))
	for i, s := range servers {
		candidates[i] = s.Candidate
		t.Healthy = t.Healthy && (s.Alive || s.Role == "")
	}
	t.Route = routers(candidates)
	for _, s := range c.readers(servers, client) {
		t.Read = append(t.Read, s.Address)
	}
	leader := only(servers, func(s Server) bool { return s.Alive && s.Leader })
	lagging := slices.ContainsFunc(eligible, func(s Server) bool { return s.serves() && s.Behind })
	t.Healthy = t.Healthy && len(leader) > 0 && !lagging
	switch {
	case client.Pinned:
		t.Write = t.Read
	case len(leader) > 0:
		t.Write = []string{writer(eligible, leader[0], client).Address}
	}
	return t
}

func writer(servers []Server, leader Server, client Client) Server {
	if client.LocalWrites && leader.Region != client.Region {
		if best := writers(servers, client.Region); len(best) > 0 && best[0].Region == client.Region && best[0].current() {
			return best[0]
		}
	}
	return leader
}

// SingleAddress returns the table of a client that leaves routing to the servers behind one address.
func SingleAddress(address string) Table {
	one := []string{address}
	return Table{Route: one, Read: one, Write: one, Healthy: true}
}

// routersMin is how many servers a driver is told to ask for tables, where there are
// as many: with one alone it would wait for that one to come back.
const routersMin = 3

// routers gives the address of the living server of each region that suits best
// to be asked for tables, in the order of all, then others until there are routersMin.
func routers(all []Candidate) []string {
	rank := func(c Candidate) int {
		switch {
		case c.Leader:
			return 3
		case c.Role == "primary":
			return 2
		case c.Role != "":
			return 1
		}
		return 0
	}
	var best, others []Candidate
	for _, c := range all {
		if !c.Alive {
			continue
		}
		i := slices.IndexFunc(best, func(b Candidate) bool { return b.Region == c.Region })
		if i < 0 {
			best = append(best, c)
			continue
		}
		if rank(c) > rank(best[i]) {
			best[i], c = c, best[i]
		}
		others = append(others, c)
	}
	slices.SortStableFunc(others, func(a, b Candidate) int { return rank(b) - rank(a) })
	best = append(best, others[:min(len(others), max(0, routersMin-len(best)))]...)
	var out []string
	for _, c := range best {
		out = append(out, c.Address)
	}
	return out
}
