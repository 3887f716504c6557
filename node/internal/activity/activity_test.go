package activity

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"graticule/catalog"
	"graticule/catalog/privilege"
	"graticule/cypher"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/node/internal/auth"
	"graticule/node/internal/local"
	"graticule/node/internal/observe"
)

type server struct {
	Tracker
	log   strings.Builder
	waits []graphstore.Wait
}

func (s *server) Locks() []graphstore.Lock { return nil }
func (s *server) Waits() []graphstore.Wait { return s.waits }

func newServer() *server {
	s := &server{}
	s.Server = &local.Resources{Metrics: observe.NewMetrics(), Log: slog.New(slog.NewTextHandler(&s.log, nil))}
	s.LockTables = func() []LockTable { return []LockTable{s} }
	return s
}

func (s *server) begin(t *testing.T, user string, origin Origin) *Transaction {
	tx := &Transaction{}
	request := Request{Client: &Client{Origin: origin}, Login: user, QueryLog: QueryLog{Enabled: true, Parameters: true}}
	ctx, cancel := context.WithCancelCause(tx.Start(t.Context(), &s.Tracker, request))
	tx.SetDatabase(&catalog.Database{ID: "d", Name: "neo4j"})
	tx.List(ctx, cancel, "")
	return tx
}

func run(t *testing.T, tx *Transaction, text string, params *graph.Map) *Statement {
	p, err := cypher.New(nil).Prepare(text, 5)
	if err != nil {
		t.Fatal(err)
	}
	s := &Statement{}
	s.Start(tx, text, params)
	s.Prepared(p)
	s.Running()
	return s
}

func everything(string, string) bool { return true }

func TestUsersSeeAndTerminateOnlyTheirOwn(t *testing.T) {
	s := newServer()
	own, other := s.begin(t, "alice", Direct), s.begin(t, "bob", Direct)
	alice := &auth.Grants{User: &catalog.User{Name: "alice"}, Set: privilege.NewSet()}
	if rows := s.Show(alice, nil); len(rows) != 1 || rows[0][1].AsString() != own.ID() {
		t.Errorf("alice sees %v", rows)
	}
	if s.TerminateOne(alice, other.ID()) || other.ctx.Err() != nil {
		t.Error("alice has terminated bob's transaction")
	}
	if !s.TerminateOne(alice, own.ID()) || own.ctx.Err() == nil {
		t.Error("alice's transaction goes on")
	}
	own.End(nil)
	if rows := s.Show(auth.Everything, nil); len(rows) != 1 {
		t.Errorf("%d transactions are listed after one of two has ended", len(rows))
	}
}

func TestStatus(t *testing.T) {
	s := newServer()
	tx := s.begin(t, "alice", Direct)
	expect := func(want string) {
		t.Helper()
		if got := s.Summaries(everything)[0].Status; got != want {
			t.Errorf("status %q, want %q", got, want)
		}
	}
	expect("Idle")
	statement := run(t, tx, "RETURN 1", nil)
	expect("Running")
	s.waits = []graphstore.Wait{{Transaction: tx.Number(), Lock: graphstore.Lock{Transaction: 9}}}
	expect("Blocked by neo4j-transaction-9")
	s.waits = nil
	admitted := tx.Queued()
	expect("Queued")
	admitted(nil)
	statement.End(1, nil)
	expect("Idle")
	_ = tx.Commit(t.Context(), func(context.Context) error { expect("Committing"); return nil })
	tx.RouteTo("b")
	expect("Routed to b")
}

func TestOnlyTheClientsServerAccounts(t *testing.T) {
	for origin, want := range map[Origin]int{Direct: 1, Routed: 0, Forwarded: 0} {
		s := newServer()
		run(t, s.begin(t, "alice", origin), "RETURN 1", nil).End(0, errors.New("failed"))
		logged, counted := strings.Count(s.log.String(), "error="), len(s.Server.Metrics.Queries.List(everything))
		if logged != want || counted != want {
			t.Errorf("origin %d: logged %d and counted %d, want %d", origin, logged, counted, want)
		}
	}
}

func TestPasswordsAreNeitherLoggedNorShown(t *testing.T) {
	s := newServer()
	params := graph.NewMap(1)
	params.Put("p", graph.String("hunter2"))
	run(t, s.begin(t, "alice", Direct), "ALTER CURRENT USER SET PASSWORD FROM 'hunter2' TO $p", params).End(0, nil)
	row := s.Show(auth.Everything, nil)[0]
	shown := s.log.String() + row[8].AsString() + s.Summaries(everything)[0].Statement
	if strings.Contains(shown, "hunter2") || row[9].AsMap().Len() > 0 || strings.Count(shown, "ALTER CURRENT USER") != 3 {
		t.Errorf("shown: %s", shown)
	}
}
