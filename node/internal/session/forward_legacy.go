package session

import (
	"context"
	"errors"
	"slices"

	"graticule/bolt"
	"graticule/commit"
	"graticule/graph"
	"graticule/internal/packstream"
	"graticule/node/internal/activity"
	"graticule/node/internal/auth"
	"graticule/node/internal/contention"
	"graticule/node/internal/failure"
	"graticule/node/internal/peer"
	"graticule/node/internal/txn"
	"graticule/replication"
	"graticule/status"
)

// Forwarded is the leader's reply to the RPC "run", by which servers up to 0.3.0 send a contended auto-commit
// update. This server sends it only to a leader of format level 1.
type Forwarded struct {
	Failure  *status.Error        `json:"failure,omitempty"`
	Conflict bool                 `json:"conflict,omitempty"` // nothing was done; it may be tried again
	Position replication.Position `json:"position"`
	Type     string               `json:"type"`
	Columns  []string             `json:"columns"`
	Rows     []byte               `json:"rows"` // PackStream: a list of lists
	Counters []byte               `json:"counters,omitempty"`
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
