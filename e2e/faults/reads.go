package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

// readCheck raises a counter at any server, then reads it without a bookmark in one of the ways that promise to see it.
// Backups and bulk writes meanwhile delay the state machines.
type readCheck struct {
	c                                                     *cluster
	leaderReads, boundedReads, stale, backups, bulkWrites atomic.Int64
}

func checkReads(ctx context.Context, o options) error {
	return withCluster(ctx, o, spread(o.voters+1), func(c *cluster) error {
		w, r := newWorkers(ctx), &readCheck{c: c}
		defer w.stop()
		if err := r.start(w, o.clients, 0, 200*time.Millisecond); err != nil {
			return err
		}
		for r.leaderReads.Load() < o.leaderReads || r.backups.Load() == 0 || r.bulkWrites.Load() == 0 {
			if !sleep(ctx, 100*time.Millisecond) {
				break
			}
		}
		w.stop()
		return errors.Join(r.verdict(), compareHashes(ctx, c.routed, "neo4j", len(c.servers)))
	})
}

func (r *readCheck) start(w *workers, clients int, readPause, loadPause time.Duration) error {
	for _, text := range []string{
		"CREATE INDEX IF NOT EXISTS FOR (n:Bulk) ON (n.id)",
		"UNWIND range(1, 2000) AS id MERGE (:Bulk {id: id})",
		"UNWIND range(0, $clients) AS id MERGE (:Counter {id: id, n: 0})",
	} {
		if err := ensure(w.ctx, r.c.routed, "neo4j", text, params{"clients": clients}); err != nil {
			return err
		}
	}
	for id := range clients {
		random := rand.New(rand.NewPCG(r.c.seed, uint64(1000+id)))
		w.repeat(readPause, func(ctx context.Context) error { return r.probe(ctx, random, id) })
	}
	w.repeat(loadPause, func(ctx context.Context) error {
		_, err := query(ctx, r.c.routed, "neo4j", "MATCH (n:Bulk) SET n.value = rand()", nil)
		return countSuccess(&r.bulkWrites, err)
	})
	w.repeat(2*loadPause, func(ctx context.Context) error {
		return countSuccess(&r.backups, get(ctx, r.c.leader(ctx).http, "/db/neo4j/backup", discard))
	})
	return nil
}

func countSuccess(n *atomic.Int64, err error) error {
	if err == nil {
		n.Add(1)
	}
	return err
}

func (r *readCheck) probe(ctx context.Context, random *rand.Rand, id int) error {
	const match = "MATCH (c:Counter {id: $id}) "
	p, writer := params{"id": id}, pick(random, r.c.servers)
	rows, err := query(ctx, writer.driver, "neo4j", match+"SET c.n = c.n + 1 RETURN c.n", p)
	if err != nil || len(rows) == 0 { // a replica may not have the counters yet
		return err
	}
	written, _ := rows[0].Values[0].(int64)
	driver, config, count := r.c.routed, neo4j.SessionConfig{DatabaseName: "neo4j"}, &r.leaderReads
	text, metadata := match+"RETURN c.n", params{}
	switch random.IntN(8) {
	case 0:
		driver, config.AccessMode, count = pick(random, r.c.servers).driver, neo4j.AccessModeRead, &r.boundedReads
		metadata["maxStaleness"] = 0
	case 1, 2: // an update that ends without a write
		text = "MERGE (c:Counter {id: $id}) RETURN c.n"
	}
	s := driver.NewSession(ctx, config)
	defer func() { _ = s.Close(ctx) }()
	var seen int64
	_, err = transact(ctx, s, random.IntN(2) == 0, metadata, func(run runner) error {
		rows, err := run(text, p)
		if len(rows) > 0 {
			seen, _ = rows[0].Values[0].(int64)
		}
		return err
	})
	if err == nil && seen < written && r.stale.Add(1) <= 3 {
		log.Printf("STALE: server %d acknowledged %d, then %q %v returned %d", writer.index, written, text, metadata, seen)
	}
	return countSuccess(count, err)
}

func (r *readCheck) verdict() error {
	log.Printf("%d stale among %d leader reads and %d with maxStaleness 0, beside %d backups and %d bulk writes",
		r.stale.Load(), r.leaderReads.Load(), r.boundedReads.Load(), r.backups.Load(), r.bulkWrites.Load())
	if n := r.stale.Load(); n > 0 {
		return fmt.Errorf("%d stale reads", n)
	}
	return nil
}

func pick[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }

type runner func(text string, p params) ([]*neo4j.Record, error)

// transact runs work in an explicit transaction or by auto-commit, and reports whether a commit was requested.
func transact(
	ctx context.Context, s neo4j.SessionWithContext, explicit bool, metadata params, work func(runner) error,
) (committing bool, err error) {
	if !explicit {
		return true, work(func(text string, p params) ([]*neo4j.Record, error) {
			result, err := s.Run(ctx, text, p, neo4j.WithTxMetadata(metadata))
			return neo4j.CollectWithContext(ctx, result, err)
		})
	}
	tx, err := s.BeginTransaction(ctx, neo4j.WithTxMetadata(metadata))
	if err == nil {
		err = work(func(text string, p params) ([]*neo4j.Record, error) {
			result, err := tx.Run(ctx, text, p)
			return neo4j.CollectWithContext(ctx, result, err)
		})
	}
	if err != nil {
		return false, err // closing the session rolls back
	}
	return true, tx.Commit(ctx)
}
