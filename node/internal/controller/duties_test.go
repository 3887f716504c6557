package controller

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/node/internal/replica"
	"graticule/replication"
)

// busyServer has a trigger to run, and applies events to its state.
type busyServer struct {
	Replicas
	System
	state *catalog.State
}

func (busyServer) LocalStatus() map[string]replica.Status {
	return map[string]replica.Status{local.SystemGroup: {Triggers: 1}}
}

func (b busyServer) Change(_ context.Context, c catalog.Command) error {
	b.state.Events = append(b.state.Events, c.Events...)
	return nil
}

func leaderOf(state *catalog.State, id string, grace time.Duration) *Controller {
	return &Controller{Deps: Deps{
		Resources:   &local.Resources{ID: id, Log: slog.New(slog.DiscardHandler)},
		Replicas:    busyServer{},
		System:      busyServer{state: state},
		GracePeriod: func() time.Duration { return grace },
	}}
}

func deallocating() (*catalog.State, *catalog.Server) {
	srv := &catalog.Server{ID: "a", Name: "db1", State: "Deallocating"}
	return &catalog.State{FormatLevel: replication.Level4, Servers: map[string]*catalog.Server{"a": srv}}, srv
}

func TestAPausedServerWithTriggersStaysDeallocating(t *testing.T) {
	for grace, patience := range map[time.Duration]time.Duration{time.Hour: time.Hour, time.Second: time.Minute, -1: time.Minute} {
		state, srv := deallocating()
		next := leaderOf(state, "b", grace)
		next.detector.observe([]string{"a"}, 0, grace)
		if !next.idle(t.Context(), state, srv, true) {
			t.Errorf("grace %s: a dead server without triggers is waited for", grace)
		}
		if leaderOf(state, "a", grace).idle(t.Context(), state, srv, false) {
			t.Fatal("a server with triggers counts as empty")
		}
		next.detector.observe([]string{"a"}, patience-time.Second, grace)
		if next.idle(t.Context(), state, srv, true) {
			t.Errorf("grace %s: it is given up before %s", grace, patience)
		}
		next.detector.observe([]string{"a"}, time.Second, grace)
		if !next.idle(t.Context(), state, srv, true) {
			t.Errorf("grace %s: it is still waited for after %s", grace, patience)
		}
	}
}

func TestTheEventAboutTriggersAllowsForSlowOnes(t *testing.T) {
	state, srv := deallocating()
	leaderOf(state, "a", -1).idle(t.Context(), state, srv, false)
	const want = "db1 stays Deallocating: it has triggers to run, which are still running or wait"
	if len(state.Events) != 1 || !strings.HasPrefix(state.Events[0].Message, want) {
		t.Errorf("got %+v", state.Events)
	}
}
