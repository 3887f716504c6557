package consoleapi

import (
	"cmp"
	"maps"
	"net/http"
	"slices"

	"graticule/catalog"
	"graticule/node/internal/auth"
	"graticule/node/internal/local"
)

type sessionInfo struct {
	origin
	User      string       `json:"user"`
	Version   string       `json:"version"`
	Home      string       `json:"home"`
	Databases []string     `json:"databases"`
	Servers   []serverInfo `json:"servers"`

	// The console asks for nothing that would be refused, which the security log would record.
	MayDiagnose bool     `json:"mayDiagnose"`
	MayIndexes  []string `json:"mayShowIndexes,omitempty"` // on these databases

	// Composites has the constituents that the user may enter, for those of Databases that are composite.
	Composites map[string][]string `json:"composites"`
}

type serverInfo struct {
	ID      string `json:"id"`
	Name    string `json:"name"`
	Region  string `json:"region"`
	Zone    string `json:"zone"`
	State   string `json:"state"`
	Alive   bool   `json:"alive"`
	Bolt    string `json:"bolt"`
	URL     string `json:"url"`
	Version string `json:"version"`
}

// Session describes the user and what they may see of the cluster. It asks no other server, so it works in a partition.
func (s *Service) Session(_ *http.Request, g *auth.Grants) (any, error) {
	user := cmp.Or(g.User, &catalog.User{Name: "neo4j"})
	if user.ChangeRequired {
		return map[string]bool{"passwordChangeRequired": true}, nil
	}
	state, _ := s.Catalog.State()
	info := sessionInfo{origin: s.here(), User: user.Name, Version: local.Version, Servers: []serverInfo{}}
	for _, d := range state.Sorted() {
		if g.Enter(d) == nil {
			info.Databases = append(info.Databases, d.Name)
			if g.Set == nil || g.Set.Database("show_index", d.Name, d.ID == g.Home) {
				info.MayIndexes = append(info.MayIndexes, d.Name)
			}
		}
	}
	info.Composites = visibleComposites(state, g)
	info.Databases = slices.AppendSeq(info.Databases, maps.Keys(info.Composites))
	slices.Sort(info.Databases)
	info.Databases = append(info.Databases, "system")
	info.Home = info.Databases[0]
	if home := state.Resolve(cmp.Or(user.Home, state.Default)); home != nil && g.Enter(home) == nil {
		info.Home = home.Name
	}
	info.MayDiagnose = g.DBMS("server_management") == nil
	if g.DBMS("show_server") == nil {
		info.Servers = s.describeServers(state.Roster())
	}
	return info, nil
}

func visibleComposites(state *catalog.State, g *auth.Grants) map[string][]string {
	out := map[string][]string{}
	for _, c := range state.Composites {
		if g.Enter(c.Definition()) != nil {
			continue
		}
		out[c.Name] = []string{}
		for _, alias := range state.Constituents(c.Name) {
			if d := state.Database(alias.Target); d != nil && g.Enter(d) == nil {
				out[c.Name] = append(out[c.Name], alias.Name)
			}
		}
	}
	return out
}

func (s *Service) describeServers(roster []*catalog.Server) []serverInfo {
	out := make([]serverInfo, len(roster))
	for i, server := range roster {
		out[i] = serverInfo{
			ID: server.ID, Name: server.Name, Region: server.Region, Zone: server.Zone, State: server.State,
			Alive: s.alive(server.ID), Bolt: server.Bolt, URL: "http://" + server.HTTP, Version: server.Version,
		}
		if server.HTTPS != "" {
			out[i].URL = "https://" + server.HTTPS
		}
	}
	slices.SortFunc(out, func(a, b serverInfo) int { return cmp.Compare(a.Name, b.Name) })
	return out
}
