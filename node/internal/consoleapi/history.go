package consoleapi

import (
	"cmp"
	"net/http"
	"runtime"
	"strings"
	"time"

	"graticule/catalog"
	"graticule/node/internal/auth"
	"graticule/node/internal/local"
	"graticule/node/internal/timeseries"
)

// history is one server's answer to the question "history".
type history struct {
	origin
	timeseries.Chart

	// Only for a server's own page.
	Started    time.Time `json:"started,omitzero"`
	Processors int       `json:"processors,omitempty"`
}

// History returns the recent figures of the server with an id, or of a database on each server that hosts it.
func (s *Service) History(r *http.Request, g *auth.Grants) (any, error) {
	p := params{Values: r.URL.Query()}
	q := question{Kind: "history", Window: cmp.Or(p.duration("window"), time.Hour)}
	id, database := p.Get("server"), p.Get("database")
	if p.err != nil {
		return nil, p.err
	}
	if (id == "") == (database == "") {
		return nil, invalid("Give either the parameter server or the parameter database.")
	}
	if err := mayChart(g, database); err != nil {
		return nil, err
	}
	state, _ := s.Catalog.State()
	def := state.Find(database)
	return gatherFrom[history](s, r, q, func(server *catalog.Server) bool {
		return server.ID == id || strings.EqualFold(database, local.SystemGroup) || def != nil && def.Role(server.ID) != ""
	}), nil
}

func mayChart(g *auth.Grants, database string) error {
	if database == "" {
		return g.DBMS("show_server")
	}
	if g.Set == nil {
		return nil
	}
	return g.MayMonitor(database)
}

func (s *Service) localHistory(q question, g *auth.Grants) ([]history, error) {
	if err := mayChart(g, q.Database); err != nil {
		return nil, err
	}
	h, name := history{origin: s.here()}, strings.ToLower(q.Database)
	state, _ := s.Catalog.State()
	switch def := state.Find(q.Database); {
	case def != nil:
		name = def.Name
	case name == "":
		h.Started, h.Processors = s.Metrics.Began, runtime.GOMAXPROCS(0)
	case name != local.SystemGroup: // dropped, so that no privilege guards its series
		return nil, nil
	}
	h.Chart = s.Series.Read(name, q.Window)
	return []history{h}, nil
}
