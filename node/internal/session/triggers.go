package session

import (
	"cmp"
	"context"
	"time"

	"graticule/bolt"
	"graticule/graph"
	"graticule/node/internal/activity"
	"graticule/node/internal/trigger"
	"graticule/node/internal/txn"
	"graticule/replication"
)

// TransactForTrigger runs a trigger on this server's replica, with all privileges.
func (m *Manager) TransactForTrigger(ctx context.Context, work trigger.Transaction) (at replication.Position, err error) {
	if err := context.Cause(ctx); err != nil { // the replica is closed, and the name may be another database's
		return at, err
	}
	s := &session{m: m, trigger: true, client: activity.Client{
		Origin: activity.Forwarded, ConnInfo: bolt.ConnInfo{ID: "apoc-trigger", Began: time.Now()},
	}}
	cfg := bolt.TxConfig{Database: work.Database.Name, Metadata: work.Metadata}
	if work.Bookmark != "" {
		cfg.Bookmarks = []string{work.Bookmark}
	}
	t := s.newTransaction(ctx, cfg, txn.AutoCommit)
	t.scope.SingleReply = false
	r, err := t.Run(ctx, work.Statement, work.Params)
	if err == nil {
		_, err = r.Fetch(ctx, -1, func([]graph.Value) error { return nil })
		err = cmp.Or(err, r.Close(ctx))
	}
	if t.local != nil {
		at = t.local.Position()
	}
	return at, err
}
