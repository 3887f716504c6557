package session

import (
	"cmp"
	"context"
	"errors"
	"time"

	"graticule/bolt"
	"graticule/graph"
	"graticule/node/internal/activity"
	"graticule/node/internal/failure"
	"graticule/node/internal/proxy"
	"graticule/node/internal/trigger"
	"graticule/node/internal/txn"
	"graticule/replication"
	"graticule/routing"
	"graticule/status"
)

const triggerConnection = "apoc-trigger"

func unseen([]graph.Value) error { return nil }

// TransactForTrigger runs a trigger with all privileges: on this server's replica or, if that has moved, on another's.
func (m *Manager) TransactForTrigger(ctx context.Context, work trigger.Transaction) (at replication.Position, err error) {
	s := &session{
		m: m, trigger: true, language: work.Statement.Version(), constituent: work.Database.ID,
		client: activity.Client{Origin: activity.Forwarded, ConnInfo: bolt.ConnInfo{ID: triggerConnection, Began: time.Now()}},
	}
	cfg := bolt.TxConfig{Database: work.Database.Name, Metadata: work.Metadata}
	if work.Bookmark != "" {
		cfg.Bookmarks = []string{work.Bookmark}
	}
	own := m.Replicas.Get(work.Database.ID)
	if own == nil {
		return m.routeTrigger(ctx, work, cfg.Bookmarks)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(own.Life, func() { cancel(notHosted(own.Def.Name)) })() // a commit on its way goes on
	t := s.newTransaction(ctx, cfg, txn.AutoCommit)
	t.scope.SingleReply = false
	r, err := t.Run(ctx, work.Statement.Source(), work.Params())
	if err == nil {
		_, err = r.Fetch(ctx, -1, unseen)
		err = cmp.Or(err, r.Close(ctx))
	}
	if t.local == nil {
		return at, notStarted(err)
	}
	if err != nil && own.Life.Err() != nil && failure.Of(err).Code != status.TransactionCommitFailed {
		err = notHosted(own.Def.Name) // whatever a closed store has answered
	}
	return t.local.Position(), err
}

func notStarted(err error) error {
	if err == nil {
		return nil
	}
	return errors.Join(err, trigger.ErrNotStarted)
}

// routeTrigger runs a trigger on the first server that takes it.
func (m *Manager) routeTrigger(ctx context.Context, work trigger.Transaction, bookmarks []string) (replication.Position, error) {
	state, _ := m.Catalog.State()
	def := state.ByID(work.Database.ID)
	err := unavailable("No server that hosts database '%s' takes its triggers.", work.Database.Name)
	if def.ID == "" || state.Level() < replication.Level4 {
		return replication.Position{}, notStarted(err)
	}
	req := proxy.Request{
		Database: def.ID, CatalogIndex: m.Catalog.Applied().Index, Bookmarks: bookmarks, Region: m.Config.Region,
		Metadata: proxy.Map{Values: work.Metadata}, Connection: triggerConnection, Trigger: work.Statement.Version(),
	}
	client := routing.Client{Region: m.Config.Region}
	for _, server := range m.Routing().Executors(m.replicasOf(def), client, m.ID, false, m.gateway.turn.Add(1)) {
		if server == m.ID {
			continue
		}
		var executor proxy.Executor
		if executor, err = m.dial(ctx, server, false); err != nil {
			continue
		}
		var at replication.Position
		if at, err = sendTrigger(proxy.NewTransaction(ctx, executor, req), work); !errors.Is(err, proxy.ErrNotStarted) {
			return at, err
		}
	}
	return replication.Position{}, notStarted(err)
}

func sendTrigger(stream *proxy.Transaction, work trigger.Transaction) (at replication.Position, err error) {
	defer stream.Close()
	effect := proxy.Writes
	if work.Statement.Batches() {
		effect = proxy.CommitsItself
	}
	rows, err := stream.Run(work.Statement.Source(), work.Pack(), effect)
	if err == nil {
		_, err = rows.Fetch(-1, unseen)
	}
	if err != nil {
		return at, err
	}
	marks := routing.Bookmarks{}
	_ = marks.Parse(rows.Summary().Bookmark) // without it, the client's bookmark covers only its own commit
	return marks[work.Database.ID], nil
}

// routedTrigger is the proxy.Session of a trigger that another server has sent.
type routedTrigger struct{ *session }

func (s routedTrigger) Run(ctx context.Context, cfg bolt.TxConfig, text string, event *graph.Map) (bolt.Result, error) {
	params, err := trigger.Unpack(text, event)
	if err != nil {
		return nil, err
	}
	return s.session.Run(trigger.Enter(ctx), cfg, text, params)
}

// StatedLanguage returns the version of Cypher that the running statement asks for by its prefix, or 0.
func (t *transaction) StatedLanguage() int {
	other := 25
	if t.version == 25 {
		other = 5
	}
	if p, err := t.session.m.Engine.Prepare(t.record.Statement().Text(), other); err == nil && p.Version() == t.version {
		return t.version
	}
	return 0
}
