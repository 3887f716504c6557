package session

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"graticule/bolt"
	"graticule/commit"
	"graticule/graph"
	"graticule/internal/packstream"
	"graticule/node/internal/activity"
	"graticule/node/internal/auth"
	"graticule/node/internal/contention"
	"graticule/node/internal/failure"
	"graticule/node/internal/gds"
	"graticule/node/internal/observe"
	"graticule/node/internal/peer"
	"graticule/node/internal/txn"
	"graticule/replication"
	"graticule/status"
	"graticule/transport"
)

// Forwarded is the leader's reply to the RPC "run", which carries one contended auto-commit update.
type Forwarded struct {
	Failure  *status.Error        `json:"failure,omitempty"`
	Conflict bool                 `json:"conflict,omitempty"` // nothing was done; it may be tried again
	Position replication.Position `json:"position"`
	Type     string               `json:"type"`
	Columns  []string             `json:"columns"`
	Rows     []byte               `json:"rows"` // PackStream: a list of lists
	Counters []byte               `json:"counters,omitempty"`
}

// Forward implements txn.Client.
func (t *transaction) Forward(s txn.Statement) (txn.ForwardReply, error) {
	// A profile describes the server that was asked, and projected graphs are here.
	if t.pinned || s.Profiled() || gds.NeedsOf(s.Calls(), nil).Any() {
		return txn.ForwardReply{}, txn.ErrNotForwarded
	}
	fields := []graph.Value{
		graph.String(s.Text), graph.MapOf(s.Params), graph.String(t.record.MetadataText(txn.IdempotencyKey)),
		graph.String(t.Grants().Account()),
	}
	if t.replica.Store.Capture().On() {
		fields = append(fields, graph.Bytes(t.scope.Describe()))
	}
	if p := t.Principal(); p.External != nil && t.Grants().Account() == p.Account() { // not impersonating
		if !t.session.routable() {
			return txn.ForwardReply{}, txn.ErrNotForwarded
		}
		fields = append(fields, graph.String(string(p.Encode())))
	}
	f, err := t.askLeader(graph.List(fields))
	if err != nil {
		return txn.ForwardReply{}, err
	}
	reply, err := f.decode()
	if err != nil {
		return reply, fmt.Errorf("the statement is committed, but its rows cannot be read: %w", err)
	}
	reply.Summary.Database, reply.Summary.Notifications = t.Database(), s.Notifications()
	return reply, t.replica.AwaitOwn(t.scope.Context, f.Position.Index)
}

func (t *transaction) askLeader(statement graph.Value) (f Forwarded, err error) {
	m := t.session.m
	leader := m.Replicas.LeaderOf(t.scope.Context, t.replica.Placement())
	member, ok := m.Members.Topology().Member(leader)
	if !ok || leader == m.ID {
		return f, txn.ErrNotForwarded
	}
	ctx, span := m.Traces.Start(t.scope.Context, "tx.forward")
	request, err := json.Marshal(peer.Request{
		Op: "run", Database: t.scope.Database.ID, Payload: peer.Encoding.Append(nil, statement), Span: observe.SpanIDs(ctx),
	})
	if err != nil {
		span.End(err)
		return f, fmt.Errorf("encode statement: %w", err)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer t.replica.WhileLeads(leader, cancel)()
	answer, err := m.Peers.Ask(ctx, member.Cluster, leader, transport.Admin, nil, request)
	span.End(err)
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
	case err != nil: // it may have run
		return f, errors.Join(commit.ErrOutcomeUnknown, err)
	case reply.Error != "", f.Conflict:
		return f, txn.ErrNotForwarded
	case f.Failure != nil:
		return f, f.Failure
	}
	return f, nil
}

func (f *Forwarded) decode() (txn.ForwardReply, error) {
	reply := txn.ForwardReply{Position: f.Position}
	rows := packstream.Decoder{B: f.Rows, UTC: true, Servers: true}
	for _, row := range rows.Value().AsList() {
		reply.Rows = append(reply.Rows, row.AsList())
	}
	reply.Summary = bolt.Summary{Type: f.Type, HasRows: len(reply.Rows) > 0}
	counters := packstream.Decoder{B: f.Counters, UTC: true}
	if len(f.Counters) > 0 {
		reply.Summary.Counters = counters.Map()
	}
	return reply, errors.Join(rows.Err, counters.Err)
}

// RunFor answers the RPC "run" on the leader.
func (m *Manager) RunFor(ctx context.Context, req peer.Request) (any, error) {
	r := m.Replicas.Get(req.Database)
	if r == nil || !r.LeadsHere() || r.Withheld() {
		return nil, commit.ErrNotLeader
	}
	in := packstream.Decoder{B: req.Payload, UTC: true, Servers: true}
	fields := in.Value().AsList() // text, parameters, idempotency key and, from all but the first servers, the user
	var description []byte        // follows them while changes are captured
	var principal []byte          // comes last, for a user with an external provider
	if last := len(fields) - 1; last >= 4 && fields[last].Kind() == graph.KindString {
		fields, principal = fields[:last], []byte(fields[last].AsString())
	}
	if len(fields) == 5 && fields[4].Kind() == graph.KindBytes {
		fields, description = fields[:4], fields[4].AsBytes()
	}
	if in.Err != nil || len(fields) < 3 || len(fields) > 4 ||
		fields[0].Kind() != graph.KindString || fields[1].Kind() != graph.KindMap || fields[2].Kind() != graph.KindString {
		return nil, errors.New("the statement cannot be read")
	}
	cfg := bolt.TxConfig{Database: r.Def.Name}
	if fields[2].AsString() != "" {
		cfg.Metadata = graph.NewMap(1)
		cfg.Metadata.Put(txn.IdempotencyKey, fields[2])
	}
	s := &session{m: m, client: activity.Client{Origin: activity.Forwarded, Parent: req.Span}}
	if principal != nil {
		var err error
		if s.principal, err = auth.DecodePrincipal(principal); err != nil {
			return nil, err
		}
	} else if len(fields) == 4 && fields[3].Kind() == graph.KindString && fields[3].AsString() != "" {
		state, _ := m.Catalog.State()
		user := state.Users[fields[3].AsString()]
		if user == nil { // this server's catalog is behind, or the user is gone
			return Forwarded{Conflict: true}, nil
		}
		s.principal = auth.PrincipalOf(user)
	}
	f, err := s.runForwarded(ctx, cfg, fields[0].AsString(), fields[1].AsMap(), description)
	switch {
	case contention.CauseOf(err).Retryable(), errors.Is(err, txn.ErrLargeReply), errors.Is(err, commit.ErrUndescribed):
		return Forwarded{Conflict: true}, nil
	case errors.Is(err, commit.ErrOutcomeUnknown): // whatever it wraps
		return Forwarded{Failure: failure.Of(err)}, nil
	case errors.Is(err, commit.ErrNotLeader), errors.Is(err, failure.ErrNoLeader):
		return Forwarded{Conflict: true}, nil
	case err != nil:
		return Forwarded{Failure: failure.Of(err)}, nil
	}
	return f, nil
}

func (s *session) runForwarded(
	ctx context.Context, cfg bolt.TxConfig, text string, params *graph.Map, description []byte,
) (Forwarded, error) {
	t := s.newTransaction(ctx, cfg, txn.AutoCommit)
	t.description = description
	r, err := t.Run(ctx, text, params)
	if err != nil {
		return Forwarded{}, err
	}
	defer func() { _ = r.Close(ctx) }()
	var rows []graph.Value
	_, err = r.Fetch(ctx, -1, func(row []graph.Value) error {
		rows = append(rows, graph.List(slices.Clone(row)))
		return nil
	})
	if err != nil {
		return Forwarded{}, err
	}
	sum := r.Summary()
	f := Forwarded{Type: sum.Type, Columns: r.Columns(), Rows: peer.Encoding.Append(nil, graph.List(rows))}
	if t.local != nil {
		f.Position = t.local.Position()
	}
	if sum.Counters != nil {
		f.Counters = peer.Encoding.AppendMap(nil, sum.Counters)
	}
	return f, nil
}
