package trigger

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"graticule/catalog"
	"graticule/commit"
	"graticule/cypher"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/internal/packstream"
	"graticule/internal/testing/golden"
	"graticule/node/internal/failure"
	"graticule/replication"
	"graticule/status"
)

func TestRetryPolicy(t *testing.T) {
	gone, memory := failure.ErrNoLeader, status.New(status.MemoryPoolOutOfMemory, "51N72", "no memory")
	for name, c := range map[string]struct {
		attempt
		want outcome
	}{
		"success":             {attempt{number: 1}, succeeded},
		"lasting error":       {attempt{err: errors.New("wrong"), number: 1}, failed},
		"unknown outcome":     {attempt{err: commit.ErrOutcomeUnknown, number: 1}, failed},
		"election":            {attempt{err: gone, number: 100, age: time.Minute}, again},
		"after a long wait":   {attempt{err: gone, number: 1, age: time.Hour}, again},
		"long outage":         {attempt{err: gone, number: 1000, age: 2 * retryFor}, again},
		"no memory now":       {attempt{err: memory, number: 100, age: time.Minute}, again},
		"never enough memory": {attempt{err: memory, number: 100, age: retryFor}, failed},
		"committed":           {attempt{err: gone, number: 1, committed: true}, failed},
		"batches":             {attempt{err: gone, number: 1, batches: true}, failed},
		"batches not started": {attempt{err: errors.Join(gone, ErrNotStarted), number: 1, batches: true}, again},
	} {
		if got, pause := next(c.attempt); got != c.want || (got == again) != (pause > 0) || pause > pauseMax {
			t.Errorf("%s: %q after %v, want %q", name, got, pause, c.want)
		}
	}
}

// twoDatabases returns a Runner for the databases a and b, which have one trigger each, and their events.
func twoDatabases(phase string, transact func(context.Context, Transaction) error) (*Runner, func(string) *Event) {
	state := &catalog.State{Databases: map[string]*catalog.Database{}}
	for _, name := range []string{"a", "b"} {
		state.Databases[name] = &catalog.Database{
			ID: name, Name: name, Triggers: []catalog.Trigger{{Name: "t", Phase: phase, Statement: "RETURN 1", Language: 5}},
		}
	}
	r := New(Config{
		Catalog: func() *catalog.State { return state }, Prepare: cypher.New(nil).Prepare, Log: slog.New(slog.DiscardHandler),
		Runs:    prometheus.NewCounterVec(prometheus.CounterOpts{Name: "runs"}, []string{"database", "phase", "outcome"}),
		Waiting: prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "waiting"}, []string{"database"}),
		Transact: func(ctx context.Context, tx Transaction) (replication.Position, error) {
			return replication.Position{}, transact(ctx, tx)
		},
	})
	return r, func(name string) *Event { return &Event{database: state.Databases[name]} }
}

// value reads a counter or a gauge.
func value(t *testing.T, c prometheus.Collector) float64 {
	registry := prometheus.NewRegistry()
	registry.MustRegister(c)
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	m := families[0].GetMetric()[0]
	return m.GetCounter().GetValue() + m.GetGauge().GetValue()
}

func TestAStoppingServerFinishesABacklogThatMoves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, event := twoDatabases(afterAsync, func(ctx context.Context, _ Transaction) error {
			time.Sleep(drainTimeout / 2)
			return ctx.Err()
		})
		for range 100 {
			r.Committed(t.Context(), event("a"), replication.Position{Index: 1}, "")
		}
		r.Close()
		if done := value(t, r.cfg.Runs.WithLabelValues("a", afterAsync, "succeeded")); done != 100 {
			t.Errorf("%v of 100 have run", done)
		}
	})
}

func TestDatabasesDoNotWaitForEachOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, event := twoDatabases(afterAsync, func(ctx context.Context, tx Transaction) error {
			if tx.Database.Name == "a" {
				<-ctx.Done()
			}
			return ctx.Err()
		})
		for range 100 {
			r.Committed(t.Context(), event("a"), replication.Position{Index: 1}, "")
			r.Committed(t.Context(), event("b"), replication.Position{Index: 1}, "")
		}
		synctest.Wait()
		done, waiting := value(t, r.cfg.Runs.WithLabelValues("b", afterAsync, "succeeded")), value(t, r.cfg.Waiting.WithLabelValues("a"))
		r.Close()
		if lost := value(t, r.cfg.Runs.WithLabelValues("a", afterAsync, "dropped")); done != 100 || waiting != 100 || lost != 100 {
			t.Errorf("b has run %v triggers; of a, %v waited and %v were dropped at the end", done, waiting, lost)
		}
	})
}

func TestLaterPhasesOutlastReadOnlyWithoutDelayingTheirClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		r, event := twoDatabases(after, func(context.Context, Transaction) error {
			if time.Since(began) < time.Minute {
				return status.New(status.WriteOnReadOnlyDatabase, "42N18", "read only")
			}
			return nil
		})
		defer r.Close()
		r.Committed(t.Context(), event("a"), replication.Position{Index: 1}, "")
		waited := time.Since(began)
		time.Sleep(retryFor)
		if runs := value(t, r.cfg.Runs.WithLabelValues("a", after, "succeeded")); waited != 0 || runs != 1 {
			t.Errorf("the client has waited %v, and the trigger has run %v times", waited, runs)
		}
	})
}

func TestAfterOutlastsAnOutageAndItsClient(t *testing.T) {
	for _, timeout := range []time.Duration{time.Second, time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			var runs atomic.Int64
			began := time.Now()
			r, event := twoDatabases(after, func(context.Context, Transaction) error {
				if time.Since(began) < 5*time.Minute {
					return failure.ErrNoLeader
				}
				runs.Add(1)
				return nil
			})
			defer r.Close()
			client, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			if r.Committed(client, event("a"), replication.Position{Index: 1}, ""); time.Since(began) > min(timeout, 13*time.Second) {
				t.Errorf("a client with a timeout of %v waited %v", timeout, time.Since(began))
			}
			if time.Sleep(retryFor); runs.Load() != 1 {
				t.Errorf("%d runs", runs.Load())
			}
		})
	}
}

var wire = packstream.Options{UTC: true, Servers: true, UUIDs: true}

const everyParameter = "createdNodes deletedNodes deletedRelationships assignedLabels removedNodeProperties"

func sampleTransaction(phase string) Transaction {
	properties := graph.NewMap(1)
	properties.Put("k", graph.Int(1))
	state := &graphstore.EntityState{Labels: []string{"L"}, Properties: properties}
	return Transaction{
		trigger: catalog.Trigger{Name: "t", Phase: phase, Statement: everyParameter, Params: wire.AppendMap(nil, properties)},
		event: &Event{position: 7, time: 8, metadata: properties, changes: []*graphstore.Change{
			{ID: 1, After: state}, {ID: 2, Before: state},
			{
				Relationship: true, ID: 3, Before: &graphstore.EntityState{Properties: properties}, Type: "R",
				Start: graphstore.Endpoint{ID: 2}, End: graphstore.Endpoint{ID: 4},
			},
		}},
	}
}

func TestAnEventGivesTheSameParametersElsewhere(t *testing.T) {
	golden.Check(t, "event.golden", golden.Bytes{Name: "event", Data: wire.AppendMap(nil, sampleTransaction(after).Pack())})
	for _, phase := range []string{after, afterAsync, rollback} {
		tx := sampleTransaction(phase)
		got, err := Unpack(everyParameter, Decode(wire.AppendMap(nil, tx.Pack())).AsMap())
		if err != nil || !slices.Equal(wire.AppendMap(nil, got), wire.AppendMap(nil, tx.Params())) {
			t.Fatalf("%s: %v, error %v", phase, got, err)
		}
		if created, _ := got.Get("createdNodes"); (created.AsList()[0].AsNode() == nil) != (phase != rollback) {
			t.Errorf("%s: a created node is %v", phase, created)
		}
	}
}

func FuzzUnpack(f *testing.F) {
	f.Add(wire.AppendMap(nil, sampleTransaction(after).Pack()))
	f.Fuzz(func(t *testing.T, data []byte) {
		if v := Decode(data); v.Kind() == graph.KindMap {
			if params, err := Unpack(everyParameter, v.AsMap()); (err == nil) == (params == nil) {
				t.Errorf("parameters %v with the error %v", params, err)
			}
		}
	})
}
