package session

import (
	"errors"
	"fmt"
	"time"

	"graticule/graph"
	"graticule/node/internal/failure"
	"graticule/node/internal/gds"
	"graticule/node/internal/proxy"
	"graticule/node/internal/txn"
	"graticule/replication"
	"graticule/routing"
	"graticule/status"
)

// formerLeaderGrace is how long a server that no longer leads gets to finish a forwarded update. If it is silent, the
// outcome is unknown sooner than the stream's heartbeats would tell.
const formerLeaderGrace = time.Second

// Forward implements txn.Client. It routes the statement to the leader, as a gateway would.
func (t *transaction) Forward(s txn.Statement, emit func([]graph.Value) error) (txn.ForwardReply, error) {
	// A profile describes the server that was asked, and projected graphs are here.
	if t.pinned || s.Profiled() || gds.NeedsOf(s.Calls(), nil).Any() || !t.session.routable() || t.scope.SingleReply {
		return txn.ForwardReply{}, txn.ErrNotForwarded
	}
	m := t.session.m
	leader := m.Replicas.LeaderOf(t.scope.Context, t.replica.Placement())
	member, known := m.Members.Topology().Member(leader)
	if !known || leader == m.ID {
		return txn.ForwardReply{}, txn.ErrNotForwarded
	}
	if member.FormatLevel < int(replication.Level2) {
		return t.forwardAtLevel1(member, s, emit)
	}
	executor, err := m.dial(t.scope.Context, leader, true)
	if err != nil {
		return txn.ForwardReply{}, txn.ErrNotForwarded
	}
	ctx, span := m.Traces.Start(t.scope.Context, "tx.forward")
	stream := proxy.NewTransaction(ctx, executor, t.proxyRequest(ctx))
	defer stream.Close()
	defer t.replica.WhileLeads(leader, func() { time.AfterFunc(formerLeaderGrace, stream.Close) })()
	t.record.RouteTo(executor.Name)
	rows, err := stream.RunAndFetch(s.Text, s.Params, proxy.Writes, -1)
	if err == nil {
		_, err = rows.Fetch(-1, emit)
	}
	span.End(err)
	if err != nil {
		if leftUndone(err) {
			t.record.RouteTo("")
			err = txn.ErrNotForwarded
		}
		return txn.ForwardReply{}, err
	}
	reply, marks := txn.ForwardReply{Summary: rows.Summary()}, routing.Bookmarks{}
	if err := marks.Parse(reply.Summary.Bookmark); err != nil {
		return reply, fmt.Errorf("the statement is committed, but its bookmark cannot be read: %w", err)
	}
	reply.Position, reply.Summary.Bookmark = marks[t.scope.Database.ID], ""
	_ = t.replica.AwaitOwn(t.scope.Context, reply.Position.Index) // the commit holds without it
	return reply, nil
}

// leftUndone reports whether the leader's error says that the statement had no effect, and may yet succeed here.
func leftUndone(err error) bool {
	switch failure.Of(err).Code {
	case status.Outdated, status.DeadlockDetected, status.LeaderSwitch, status.DatabaseUnavailable:
		return true
	}
	return errors.Is(err, proxy.ErrNotStarted)
}
