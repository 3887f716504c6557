package session

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"graticule/bolt"
	"graticule/commit"
	"graticule/graph"
	"graticule/internal/packstream"
	"graticule/node/internal/failure"
	"graticule/node/internal/observe"
	"graticule/node/internal/peer"
	"graticule/node/internal/txn"
	"graticule/region"
	"graticule/transport"
)

// forwardAtLevel1 is Forward for a leader that may be 0.1.0, which takes no routed transactions. Without it a distant
// follower would lose every conflict during that upgrade. Level 1 is closed, so this request never gains a field.
func (t *transaction) forwardAtLevel1(leader region.Member, s txn.Statement, emit func([]graph.Value) error) (txn.ForwardReply, error) {
	f, err := t.callRun(leader, graph.List([]graph.Value{
		graph.String(s.Text), graph.MapOf(s.Params), graph.String(t.record.MetadataText(txn.IdempotencyKey)),
		graph.String(t.Grants().Account()),
	}))
	if err != nil {
		return txn.ForwardReply{}, err
	}
	rows, counters := packstream.Decoder{B: f.Rows, UTC: true, Servers: true}, packstream.Decoder{B: f.Counters, UTC: true}
	all := rows.Value().AsListOrNil()
	summary := bolt.Summary{Type: f.Type, HasRows: len(all) > 0, Database: t.Database(), Notifications: s.Notifications()}
	if len(f.Counters) > 0 {
		summary.Counters = counters.Map()
	}
	if err := errors.Join(rows.Err, counters.Err); err != nil {
		return txn.ForwardReply{}, fmt.Errorf("the statement is committed, but its rows cannot be read: %w", err)
	}
	for _, row := range all {
		if err := emit(row.AsListOrNil()); err != nil {
			return txn.ForwardReply{}, err
		}
	}
	_ = t.replica.AwaitOwn(t.scope.Context, f.Position.Index) // the commit holds without it
	return txn.ForwardReply{Position: f.Position, Summary: summary}, nil
}

// callRun sends the RPC "run". Unlike peer.RPC.Call, it tells a lost reply from a refusal.
func (t *transaction) callRun(leader region.Member, statement graph.Value) (f Forwarded, err error) {
	m := t.session.m
	ctx, span := m.Traces.Start(t.scope.Context, "tx.forward")
	defer func() { span.End(err) }()
	request, err := json.Marshal(peer.Request{
		Op: "run", Database: t.scope.Database.ID, Payload: peer.Encoding.Append(nil, statement), Span: observe.SpanIDs(ctx),
	})
	if err != nil {
		return f, fmt.Errorf("encode statement: %w", err)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer t.replica.WhileLeads(leader.ID, cancel)()
	answer, err := m.Peers.Ask(ctx, leader.Cluster, leader.ID, transport.Admin, nil, request)
	var reply peer.Reply
	if err == nil {
		err = json.Unmarshal(answer, &reply)
	}
	if err == nil && reply.Error == "" {
		err = json.Unmarshal(reply.Value, &f)
	}
	switch {
	case errors.Is(err, failure.ErrNotAsked):
		return f, txn.ErrNotForwarded
	case err != nil: // it may have run, so the cause must not lend its status code
		return f, fmt.Errorf("%w: %v", commit.ErrOutcomeUnknown, err)
	case reply.Error != "", f.Conflict:
		return f, txn.ErrNotForwarded
	case f.Failure != nil:
		return f, f.Failure
	}
	return f, nil
}
