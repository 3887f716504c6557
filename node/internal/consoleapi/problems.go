package consoleapi

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"

	"graticule/internal/diagnosis"
	"graticule/node/internal/auth"
)

// facts is one server's answer to the question "facts".
type facts struct {
	Report  diagnosis.Report   `json:"report"`
	Metrics []diagnosis.Sample `json:"metrics"`
}

// Rows runs a statement on the system database as the user of a request.
type Rows func(r *http.Request, statement string) ([]diagnosis.Row, error)

// Problems returns what `graticule diagnose` would find, as far as that needs no connection to a server's client ports.
func (s *Service) Problems(rows Rows) Endpoint {
	return func(r *http.Request, _ *auth.Grants) (any, error) {
		c := &diagnosis.Cluster{Taken: s.Host.Now(), Tables: map[string][]diagnosis.Row{}}
		var wg sync.WaitGroup
		state, _ := s.Catalog.State()
		for _, server := range state.Roster() {
			known := &diagnosis.Server{ID: server.ID, Name: server.Name}
			c.Servers = append(c.Servers, known)
			wg.Go(func() {
				asked := s.Host.Now()
				f, err := ask[facts](r.Context(), s, server, question{Kind: "facts", caller: callerOf(r)})
				if err != nil {
					known.Failure = err.Error()
					return
				}
				known.Report, known.Metrics, known.Offset = f.Report, f.Metrics, f.Report.ClockOffset(asked, s.Host.Now())
			})
		}
		wg.Go(func() {
			for _, l := range gather[roundTrip](s, r, question{Kind: "round-trips"}).Items {
				c.Links = append(c.Links, diagnosis.Link{
					From: l.From, To: l.To, Loss: l.Loss, PacketsLost: l.PacketsLost, Cause: l.Cause, Detail: l.Detail,
				})
			}
		})
		var mu sync.Mutex
		statements := diagnosis.Statements()
		for _, name := range []string{"servers", "databases", "survivability", "connectivity"} {
			wg.Go(func() {
				table, err := rows(r, statements[name])
				mu.Lock()
				defer mu.Unlock()
				if c.Tables[name] = table; err != nil {
					c.Gaps = append(c.Gaps, fmt.Sprintf("%s: %v", name, err))
				}
			})
		}
		wg.Wait()
		slices.Sort(c.Gaps)
		return gathered[diagnosis.Problem]{Items: diagnosis.Problems(c), Unreachable: []string{}}, nil
	}
}

// localFacts is polled, so it leaves out what no rule reads.
func (s *Service) localFacts(g *auth.Grants) facts {
	f := facts{Report: s.Diagnose(g)}
	f.Report.Settings = nil
	latest := map[[2]string]diagnosis.LogEntry{}
	for _, e := range f.Report.Log {
		if e.Level != "INFO" {
			latest[[2]string{e.Message, e.Attrs["database"]}] = e
		}
	}
	f.Report.Log = slices.SortedFunc(maps.Values(latest), func(a, b diagnosis.LogEntry) int { return a.Time.Compare(b.Time) })
	families, _ := s.Gatherer().Gather() // after an error it still returns what could be gathered
	for _, family := range families {
		name := strings.TrimPrefix(family.GetName(), "graticule_")
		if !diagnosis.Reads(name) {
			continue
		}
		for _, m := range family.Metric {
			sample := diagnosis.Sample{Name: name, Value: m.GetGauge().GetValue()}
			for _, label := range m.Label {
				if label.GetName() == "database" {
					sample.Database = label.GetValue()
				}
			}
			if g.Set == nil || g.MayMonitor(sample.Database) == nil {
				f.Metrics = append(f.Metrics, sample)
			}
		}
	}
	return f
}
