package gds_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"

	"graticule/cypher/cyphertest"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/node/internal/gds"
)

// server is a service with a database of its own. Servers that share a network find each other.
type server struct {
	*gds.Service
	t       *testing.T
	db      *cyphertest.Database
	id      string
	network map[string]*server
	caller  gds.Caller

	exported  *server
	commanded func() // called within each command; may be nil
	commands  []string
}

func user(name string) gds.Caller {
	return gds.Caller{Owner: gds.Owner{DatabaseID: "db", UserID: name}, Database: "neo4j", User: name, Admin: name == "admin"}
}

func newServer(t *testing.T, limits gds.Limits) *server {
	return join(t, map[string]*server{}, "a", limits)
}

func join(t *testing.T, network map[string]*server, id string, limits gds.Limits) *server {
	s := &server{t: t, id: id, network: network, caller: user("ada")}
	s.Service = gds.New(gds.Config{Limits: limits, Cluster: s, Session: func(any) gds.Session { return s }})
	procedures := exec.Procedures{}
	for _, p := range s.Procedures() {
		procedures[strings.ToLower(p.Name)] = p
	}
	var err error
	s.db, err = cyphertest.New(procedures)
	must(t, err)
	t.Cleanup(func() { must(t, s.db.Close()) })
	s.db.Engine.AddFunctions(s.Functions())
	network[id] = s
	return s
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (s *server) Caller() gds.Caller            { return s.caller }
func (s *server) Statement() (string, string)   { return "neo4j-transaction-1", "" }
func (s *server) AwaitReplicas(context.Context) {}
func (s *server) Commits() uint64               { return s.db.Store.Commits() }
func (s *server) Self() string                  { return s.id }
func (s *server) Name(id string) string         { return "server-" + id }

// Runner records the statements for the database `system`, and runs all others on s.exported.
func (s *server) Runner() gds.Runner {
	return func(ctx context.Context, database, statement string, params *graph.Map) (column []graph.Value, _ error) {
		if database == "system" {
			s.commands = append(s.commands, statement)
			if s.commanded != nil {
				s.commanded()
			}
			return nil, ctx.Err()
		}
		if s.exported == nil {
			return nil, errors.New("unreachable")
		}
		res, err := s.exported.db.Run(ctx, statement, params)
		for i := 0; err == nil && i < len(res.Rows); i++ {
			column = append(column, res.Rows[i][0])
		}
		return column, err
	}
}

func (s *server) Track(*gds.Job) (func(error), error) {
	return func(error) {}, nil
}

func (s *server) Peers() (ids []string) {
	for id := range s.network {
		if id != s.id {
			ids = append(ids, id)
		}
	}
	return ids
}

func (s *server) Call(_ context.Context, id string, req gds.Request) (gds.Reply, error) {
	if s.network[id] == nil {
		return gds.Reply{}, errors.New("unreachable")
	}
	reply, err := s.network[id].Handle(overJSON(req))
	return overJSON(reply), err
}

func overJSON[T any](in T) (out T) {
	text, err := json.Marshal(in)
	if err := errors.Join(err, json.Unmarshal(text, &out)); err != nil {
		panic(err)
	}
	return out
}

func (s *server) run(ctx context.Context, query string, params map[string]any) (rows []any, _ error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	res, err := s.db.Run(ctx, query, cyphertest.Value(params).AsMap())
	if err != nil {
		return nil, err
	}
	for _, row := range res.Rows {
		rows = append(rows, plain(graph.List(row)))
	}
	return rows, nil
}

// rows returns the rows of a statement as text.
func (s *server) rows(query string) string {
	s.t.Helper()
	rows, err := s.run(s.t.Context(), query, nil)
	if err != nil {
		s.t.Fatalf("%s: %v", query, err)
	}
	return fmt.Sprint(rows)
}

func (s *server) expect(query, want string) {
	s.t.Helper()
	if got := s.rows(query); got != want {
		s.t.Errorf("%s: got %s, want %s", query, got, want)
	}
}

func (s *server) refuses(query, reason string) {
	s.t.Helper()
	if _, err := s.run(s.t.Context(), query, nil); err == nil || !strings.Contains(err.Error(), reason) {
		s.t.Errorf("%s: got %v, want an error with %q", query, err, reason)
	}
}

// plain gives a value in the types of JSON, with floats rounded to nine places.
func plain(v graph.Value) any {
	switch v.Kind() {
	case graph.KindBool:
		return v.AsBool()
	case graph.KindInt, graph.KindFloat:
		if x := v.Number(); math.Abs(x) < 1e15 {
			return math.Round(x*1e9)/1e9 + 0
		}
		return fmt.Sprint(v.Number())
	case graph.KindString:
		return v.AsString()
	case graph.KindList:
		out := []any{}
		for _, x := range v.AsList() {
			out = append(out, plain(x))
		}
		return out
	case graph.KindMap:
		out := map[string]any{}
		for i := range v.AsMap().Len() {
			if key, x := v.AsMap().At(i); key != "jobId" {
				out[key] = plain(x)
			}
		}
		return out
	}
	return nil
}
