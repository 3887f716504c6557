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
	"graticule/node/internal/replica"
	"graticule/replication"
	"graticule/status"
	"graticule/transport"
)

// Forwarded is the outcome of a statement that ran at the leader for another server.
type Forwarded struct {
	Failure  *status.Error        `json:"failure,omitempty"`
	Conflict bool                 `json:"conflict,omitempty"` // nothing was done; it may be tried again
	Position replication.Position `json:"position"`
	Type     string               `json:"type"`
	Columns  []string             `json:"columns"`
	Rows     []byte               `json:"rows"` // PackStream: a list of lists
	Counters []byte               `json:"counters,omitempty"`
}

// errForwardLater means that the leader did not take the statement; nothing was done.
var errForwardLater = errors.New("the leader did not take the statement")

// forward has the leader run a statement. A server far away, whose commits are
// always older than those of the leader's own clients, would otherwise lose
// every race for a contended node.
func (n *Manager) forward(d *replica.Replica, j *job) (*bufferedResult, error) {
	if j.t.route.pinned {
		return nil, errForwardLater
	}
	leader := n.Replicas.LeaderOf(j.t.ctx, d.Placement())
	m, ok := n.Members.Topology().Member(leader)
	if !ok || leader == n.ID || j.prepared.Profiled() { // a profile tells of the server asked
		return nil, errForwardLater
	}
	statement := graph.List([]graph.Value{graph.String(j.text), graph.MapOf(j.params), graph.String(j.t.token()), graph.String(j.t.Actor())})
	ctx, span := n.Traces.Start(j.t.ctx, "tx.forward")
	question, err := json.Marshal(peer.Request{Op: "run", Database: d.Def.ID, Payload: peer.Encoding.Append(nil, statement), Span: observe.SpanIDs(ctx)})
	if err != nil {
		span.End(err)
		return nil, fmt.Errorf("encode statement: %w", err)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer d.WhileLeads(leader, cancel)()
	answer, err := n.Peers.Ask(ctx, m.Cluster, leader, transport.Admin, nil, question)
	span.End(err)
	if errors.Is(err, failure.ErrNotAsked) {
		return nil, errForwardLater
	}
	var r peer.Reply
	var f Forwarded
	if err == nil {
		err = json.Unmarshal(answer, &r)
	}
	if err == nil && r.Error == "" {
		err = json.Unmarshal(r.Value, &f)
	}
	switch {
	case err != nil: // it may have run
		return nil, errors.Join(commit.ErrOutcomeUnknown, err)
	case r.Error != "", f.Conflict:
		return nil, errForwardLater
	case f.Failure != nil:
		return nil, f.Failure
	}
	j.t.position = f.Position
	rows := packstream.Decoder{B: f.Rows, UTC: true, Servers: true}
	out := &bufferedResult{}
	for _, row := range rows.Value().AsList() {
		out.rows = append(out.rows, row.AsList())
	}
	out.summary = bolt.Summary{Type: f.Type, Database: d.Def.Name, HasRows: len(out.rows) > 0, Notifications: j.prepared.Notifications()}
	if len(f.Counters) > 0 {
		counters := packstream.Decoder{B: f.Counters, UTC: true}
		out.summary.Counters = counters.Map()
		rows.Err = errors.Join(rows.Err, counters.Err)
	}
	if rows.Err != nil {
		return nil, fmt.Errorf("the statement is committed, but its rows cannot be read: %w", rows.Err)
	}
	if err := d.AwaitOwn(j.t.ctx, f.Position.Index); err != nil {
		return nil, err
	}
	out.summary.Bookmark = j.t.bookmark()
	return out, nil
}

// RunFor runs a statement for another server, in the lane of this leader.
func (n *Manager) RunFor(ctx context.Context, req peer.Request) (any, error) {
	ctx, span := n.Traces.Start(observe.WithSpan(ctx, req.Span), "tx.run")
	defer span.End(nil) // unless the transaction has ended it
	d := n.Replicas.Get(req.Database)
	if d == nil || !d.LeadsHere() {
		return nil, commit.ErrNotLeader
	}
	in := packstream.Decoder{B: req.Payload, UTC: true, Servers: true}
	statement := in.Value().AsList()
	if in.Err != nil || len(statement) < 3 || len(statement) > 4 || statement[0].Kind() != graph.KindString || statement[1].Kind() != graph.KindMap || statement[2].Kind() != graph.KindString {
		return nil, errors.New("the statement cannot be read")
	}
	cfg := bolt.TxConfig{Database: d.Def.Name}
	if token := statement[2].AsString(); token != "" {
		cfg.Metadata = graph.NewMap(1)
		cfg.Metadata.Put(tokenKey, graph.String(token))
	}
	s := &session{n: n, oneReply: true}
	if len(statement) == 4 && statement[3].Kind() == graph.KindString && statement[3].AsString() != "" {
		state, _ := n.Catalog.State()
		if s.user = state.Users[statement[3].AsString()]; s.user == nil { // this server's catalog is behind, or the user is gone
			return Forwarded{Conflict: true}, nil
		}
	}
	state, _ := n.Catalog.State()
	p, err := n.prepare(span, statement[0].AsString(), state.ByID(d.Def.ID))
	if err != nil {
		return Forwarded{Failure: failure.Of(err)}, nil
	}
	t, err := s.begin(ctx, cfg, rootSpan{Span: span})
	if err != nil {
		return Forwarded{Failure: failure.Of(err)}, nil
	}
	u, err := t.update(p, statement[0].AsString(), statement[1].AsMap())
	if err == nil {
		defer func() { _ = u.Close(ctx) }()
		err = u.advance(-1)
	}
	switch {
	case retryable(err), errors.Is(err, errLargeReply), errors.Is(err, commit.ErrNotLeader), errors.Is(err, failure.ErrNoLeader):
		return Forwarded{Conflict: true}, nil
	case err != nil:
		return Forwarded{Failure: failure.Of(err)}, nil
	}
	r := u.result
	rows := make([]graph.Value, len(r.rows))
	for i, row := range r.rows {
		rows[i] = graph.List(row)
	}
	out := Forwarded{Position: t.position, Type: r.summary.Type, Columns: p.Columns(), Rows: peer.Encoding.Append(nil, graph.List(rows))}
	if r.summary.Counters != nil {
		out.Counters = peer.Encoding.AppendMap(nil, r.summary.Counters)
	}
	return out, nil
}
