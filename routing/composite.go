package routing

import "slices"

// CompositeTable is the table of a composite database, which every server can coordinate. In servers, a primary holds a
// primary of some constituent, a leader leads one, and any other server that may be used is a secondary.
//
// Everything goes to the client's region, so that the table works while other regions are down. Writes go to leaders
// there, which saves a hop if the region has one constituent.
func (c *Config) CompositeTable(servers []Server, client Client) Table {
	plain := slices.Clone(servers)
	for i := range plain {
		plain[i].Leader = false
	}
	t := Table{Healthy: !slices.ContainsFunc(servers, func(s Server) bool { return !s.Alive && s.Role != "" })}
	t.Read = addresses(c.readers(plain, client))
	living := only(servers, Server.serves)
	near := nearest(prefer(living, Server.ordinary), client.Region)
	t.Write = addresses(prefer(prefer(near, Server.leads), Server.primary))
	if client.Pinned {
		if len(t.Read) == 0 { // the answer to a statement says which constituent lacks a secondary
			t.Read = addresses(near)
		}
		t.Write = t.Read
	}
	t.Route = addresses(near)
	candidates := make([]Candidate, len(living))
	for i, s := range living {
		candidates[i] = s.Candidate
	}
	for _, address := range routers(candidates) {
		if !slices.Contains(t.Route, address) {
			t.Route = append(t.Route, address)
		}
	}
	return t
}

func addresses(servers []Server) []string {
	var out []string
	for _, s := range servers {
		out = append(out, s.Address)
	}
	return out
}
