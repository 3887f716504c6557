package consoleapi

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"graticule/catalog"
	"graticule/node/internal/peer"
	"graticule/region"
	"graticule/replication"
	"graticule/telemetry"
)

const (
	// Operation is the name under which Inspect is registered.
	Operation = "inspect"

	gatherTimeout = 2 * time.Second
	itemsMax      = 100
)

// question is the payload of the peer operation.
type question struct {
	Kind string `json:"kind"`
	caller
	Database string          `json:"database,omitempty"`
	ID       string          `json:"id,omitempty"` // of a trace or a transaction
	Stage    string          `json:"stage,omitempty"`
	Search   telemetry.Query `json:"search,omitzero"`
	Window   time.Duration   `json:"window,omitempty"`
}

// origin says where an item comes from.
type origin struct {
	Server string `json:"server"`
	Region string `json:"region"`
}

// gathered holds the answers of all servers, and the names of those that gave none.
type gathered[T any] struct {
	Items       []T      `json:"items"`
	Unreachable []string `json:"unreachable"`
}

// Inspect answers another server's question.
func (s *Service) Inspect(_ context.Context, req peer.Request) (any, error) {
	var q question
	if err := json.Unmarshal(req.Payload, &q); err != nil {
		return nil, fmt.Errorf("decode the question: %w", err)
	}
	return s.answer(q)
}

func (s *Service) answer(q question) (any, error) {
	g, err := s.grants(q.caller)
	if err != nil {
		return nil, err
	}
	wanted := func(database string) bool { return q.Database == "" || strings.EqualFold(database, q.Database) }
	visible := func(database, user string) bool { return wanted(database) && g.MaySeeActivity(database, user) }
	switch q.Kind {
	case "traces":
		return s.Traces.Traces().Search(q.Search, visible), nil
	case "spans": // filtered by the asking server, which alone sees whose they are
		return s.Traces.Traces().Trace(q.ID), nil
	case "latency":
		return s.localLatency(q, func(database string) bool { return wanted(database) && g.MayAccess(database) }), nil
	case "statements":
		return s.Metrics.Queries.List(visible), nil
	case "transactions":
		return s.localTransactions(visible), nil
	case "round-trips":
		return s.localRoundTrips(), g.DBMS("show_server")
	case "history":
		return s.localHistory(q, g)
	case "facts":
		if err := g.DBMS("server_management"); err != nil {
			return nil, err
		}
		return s.localFacts(g), nil
	case "terminate":
		return s.Sessions.TerminateOne(g, q.ID), nil
	}
	return nil, fmt.Errorf("unknown question %q", q.Kind)
}

// ask puts a question to one server. T is the type that answer returns for its kind.
func ask[T any](ctx context.Context, s *Service, server *catalog.Server, q question) (out T, err error) {
	if server.ID == s.ID {
		v, err := s.answer(q)
		out, _ = v.(T)
		return out, err
	}
	if !s.alive(server.ID) {
		return out, fmt.Errorf("server %s is unavailable", server.Name)
	}
	if state, _ := s.Catalog.State(); q.Principal != nil && state.Level() < replication.Level3 {
		return out, state.Require(replication.Level3, "asking other servers for a user of OIDC or LDAP")
	}
	if state, _ := s.Catalog.State(); (q.Kind == "history" || q.Kind == "facts") && state.Level() < replication.Level4 {
		return out, state.Require(replication.Level4, "asking other servers for their history and problems")
	}
	payload, err := json.Marshal(q)
	if err != nil {
		return out, fmt.Errorf("encode the question: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, gatherTimeout)
	defer cancel()
	err = s.Peers.Call(ctx, server.ID, peer.Request{Op: Operation, Payload: payload}, &out)
	return out, err
}

func (s *Service) alive(server string) bool {
	m, known := s.Members.Topology().Member(server)
	return known && m.State == region.Alive
}

// gather asks all servers as the request's user, within the request's region and database filters.
func gather[T any](s *Service, r *http.Request, q question) gathered[T] {
	only := r.URL.Query().Get("region")
	return gatherFrom[T](s, r, q, func(server *catalog.Server) bool { return only == "" || only == server.Region })
}

func gatherFrom[T any](s *Service, r *http.Request, q question, include func(*catalog.Server) bool) gathered[T] {
	q.caller, q.Database = callerOf(r), r.URL.Query().Get("database")
	out := gathered[T]{Items: []T{}, Unreachable: []string{}}
	var mu sync.Mutex
	var wg sync.WaitGroup
	state, _ := s.Catalog.State()
	for _, server := range state.Roster() {
		if !include(server) {
			continue
		}
		wg.Go(func() {
			items, err := ask[[]T](r.Context(), s, server, q)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				s.Log.Debug("inspect a server", "server", server.Name, "error", err)
				out.Unreachable = append(out.Unreachable, server.Name)
			}
			out.Items = append(out.Items, items...)
		})
	}
	wg.Wait()
	slices.Sort(out.Unreachable)
	return out
}

// here names this server as the catalog does, which knows of renames.
func (s *Service) here() origin {
	if state, _ := s.Catalog.State(); state.Servers[s.ID] != nil {
		return origin{state.Servers[s.ID].Name, s.Region}
	}
	return origin{s.Name(), s.Region}
}
