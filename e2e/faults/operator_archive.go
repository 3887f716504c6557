package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"os/exec"
	"slices"
	"sync"
	"time"
)

// archiveActions join the operator's when the database is archived.
var archiveActions = []action{
	{"outage", (*operator).bucketOutage},
	{"uploader", (*operator).killUploader},
	{"leader", (*operator).killLeader},
}

// clockOffsets are those of the operator's servers, so that successive leaders disagree in both directions.
var clockOffsets = []string{"0s", "-40s", "25s", "-3s", "8s"}

// archived is what an operator knows of the archives of its database, which has a new one after each replacement.
type archived struct {
	bucket *bucket
	uris   map[string]string // by database id

	mu     sync.Mutex
	states []state
}

// checkArchive is checkOperator with an archive in a bucket that has outages. At the end, restores to random
// transactions must each give what a client read there.
func checkArchive(ctx context.Context, o options) error {
	return withBucket(ctx, o, func(b *bucket) error {
		o.clockOffsets = clockOffsets
		return operate(ctx, o, &archived{bucket: b, uris: map[string]string{}})
	})
}

// keepArchived gives the database a new archive if it has none, or has been replaced.
func (op *operator) keepArchived(ctx context.Context) error {
	if op.archive == nil {
		return nil
	}
	return retry(ctx, recoveryTimeout, "archive the database", func(ctx context.Context) error {
		rows, err := query(ctx, op.routed, "system", "SHOW DATABASE neo4j YIELD databaseID", nil)
		if err != nil {
			return err
		}
		id := rows[0].Values[0].(string)
		if op.archive.uris[id] != "" {
			return nil
		}
		uri := "s3://archives/" + id
		if _, err = query(ctx, op.routed, "system", "ALTER DATABASE neo4j SET OPTION archiveURI $uri", params{"uri": uri}); err == nil {
			_, err = query(ctx, op.routed, "system", "CALL dbms.archive.flush('neo4j', 10)", nil)
		}
		if err == nil {
			op.archive.uris[id] = uri
		}
		return err
	})
}

// watchStates changes the schema now and then, and records what a reader sees.
func (op *operator) watchStates(w *workers) {
	random := rand.New(rand.NewPCG(op.seed, 1<<35))
	w.repeat(700*time.Millisecond, func(ctx context.Context) error {
		if !op.quiet.TryRLock() {
			return nil
		}
		defer op.quiet.RUnlock()
		_, _ = query(ctx, op.routed, "neo4j", fmt.Sprintf(pick(random, []string{
			"CREATE INDEX i%d IF NOT EXISTS FOR (n:Alive) ON (n.p%[1]d)", "DROP INDEX i%d IF EXISTS",
			"CREATE CONSTRAINT c%d IF NOT EXISTS FOR (n:Cold) REQUIRE n.p%[1]d IS UNIQUE", "DROP CONSTRAINT c%d IF EXISTS",
			"MATCH (n:Alive) WITH n SKIP %d LIMIT 1 DELETE n",
		}), random.IntN(3)), nil) // faults make it fail
		s, err := readState(ctx, op.routed, "neo4j")
		if err == nil {
			op.archive.mu.Lock()
			defer op.archive.mu.Unlock()
			op.archive.states = append(op.archive.states, s)
		}
		return err
	})
}

// bucketOutage requires commits to go on while the bucket is out. Half of the time the uploader dies meanwhile.
func (op *operator) bucketOutage(ctx context.Context) error {
	kind, kills, lasts := 1+op.random.Int32N(bucketLosesAnswers), op.random.IntN(2) == 0, 3*time.Second+op.upTo(6*time.Second)
	log.Printf("      outage of kind %d for %v", kind, lasts.Round(time.Second))
	op.archive.bucket.outage.Store(kind)
	defer op.archive.bucket.outage.Store(bucketUp)
	// More than the log's usual limit, so that only the archive keeps it.
	for range 4 {
		if err := ensure(ctx, op.routed, "neo4j", "MERGE (n:Bulk) SET n.data = $data", params{"data": noise(200 << 10)}); err != nil {
			return err
		}
	}
	if kills {
		if err := op.killUploader(ctx); err != nil {
			return err
		}
	}
	sleep(ctx, lasts)
	return op.awaitCommits(ctx, 5)
}

func (op *operator) killUploader(ctx context.Context) error {
	victim, down := op.victim(ctx), op.upTo(5*time.Second)
	rows, _ := query(ctx, op.routed, "system", "CALL dbms.archive.status() YIELD uploader", nil) // any server will do without it
	for _, s := range op.servers {
		if len(rows) > 0 && rows[0].Values[0] == fmt.Sprint("server", s.index) {
			victim = s
		}
	}
	return errors.Join(whileDown(func() { sleep(ctx, down) }, victim), op.awaitReady(ctx, victim))
}

// killLeader has three clocks stamp commits, one after the other.
func (op *operator) killLeader(ctx context.Context) error {
	for range 2 {
		if err := op.settle(ctx); err != nil {
			return err
		}
		var err error
		leader := op.leader(ctx)
		if err = errors.Join(whileDown(func() { err = op.awaitCommits(ctx, 20) }, leader), err, op.awaitReady(ctx, leader)); err != nil {
			return err
		}
	}
	return nil
}

// inspection is what `graticule backup inspect` prints.
type inspection struct {
	Windows []struct{ FirstTxn, LastTxn uint64 }
	Commits []struct {
		Txn  uint64
		Time time.Time
	}
}

func (c *cluster) inspect(ctx context.Context, uri string) (found inspection, _ error) {
	out, err := exec.CommandContext(ctx, c.binary, "backup", "inspect", uri, "--format", "json", "--commits", "1000000").CombinedOutput()
	if err == nil {
		err = json.Unmarshal(out, &found)
	}
	if err != nil || len(found.Windows) != 1 {
		return found, fmt.Errorf("%s must have one window: %v: %.2000s", uri, err, out)
	}
	return found, nil
}

func (c *cluster) drill(ctx context.Context, uri string) error {
	out, err := exec.CommandContext(ctx, c.binary, "backup", "drill", uri, "--scratch", c.dir).CombinedOutput()
	if err != nil {
		return fmt.Errorf("drill: %w: %s", err, out)
	}
	return nil
}

// judgeArchives runs after the clients have stopped.
func (op *operator) judgeArchives(ctx context.Context) error {
	if op.archive == nil {
		return nil
	}
	if err := ensure(ctx, op.routed, "system", "CALL dbms.archive.flush('neo4j')", nil); err != nil {
		return err
	}
	inspections := map[string]inspection{}
	for id, uri := range op.archive.uris {
		found, err := op.inspect(ctx, uri)
		if err = errors.Join(err, op.drill(ctx, uri)); err != nil {
			return err
		}
		inspections[id] = found
	}
	// What was read before an archive began, or just before its database was destroyed, is not in it.
	states := slices.DeleteFunc(slices.Compact(op.archive.states), func(s state) bool {
		w := inspections[s.database].Windows
		return len(w) == 0 || s.txn < w[0].FirstTxn || s.txn > w[0].LastTxn
	})
	if len(states) < op.restores {
		return fmt.Errorf("only %d states were read; add -steps", len(states))
	}
	byTime := 0
	for n, i := range op.random.Perm(len(states))[:op.restores] {
		want := states[i]
		var until any = int64(want.txn + 1)
		for _, c := range inspections[want.database].Commits {
			if n%2 == 0 && c.Txn > want.txn {
				until, byTime = c.Time, byTime+1
				break
			}
		}
		got, err := restoredState(ctx, op.routed, op.archive.uris[want.database], until)
		if err != nil || got.digest != want.digest {
			return fmt.Errorf("the restore of %s until %v has %s (%v), and a client read %s after transaction %d",
				want.database, until, got.digest, err, want.digest, want.txn)
		}
	}
	log.Printf("%d restores from %d archives, %d of them by time, equal what clients read", op.restores, len(inspections), byTime)
	return nil
}
