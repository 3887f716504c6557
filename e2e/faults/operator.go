package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	operatorServers = 5
	// The topology that an operator's cluster returns to: one server is spare.
	usualPrimaries, usualSecondaries = 3, 1
)

// operator administers a cluster under a checked load, and suffers the faults of disks. No action may lose a write, so
// each that destroys data waits for the usual topology first. The others follow each other without a pause.
type operator struct {
	*cluster
	random *rand.Rand
	load   *history
	quiet  sync.RWMutex // held exclusively while clients must not write

	archive *archived // nil unless the database is archived
}

type action struct {
	name string
	run  func(*operator, context.Context) error
}

// actions lists what an operator does or suffers. A feature that stores data adds its own.
var actions = []action{
	{"stop", (*operator).stopAndStart},
	{"alter", (*operator).alter},
	{"cordon", (*operator).cordon},
	{"deallocate", (*operator).deallocate},
	{"drop", (*operator).createAndDrop},
	{"recreate", (*operator).recreate},
	{"restore", (*operator).backUpAndRestore},
	{"composite", (*operator).composite},
	{"flip", damageWith(flipBit)},
	{"cut", damageWith(cutFile)},
	{"remove", damageWith(removeFile)},
	{"full", (*operator).fillDisk},
	{"old-folder", (*operator).restoreFolder},
}

func checkOperator(ctx context.Context, o options) error { return operate(ctx, o, nil) }

func operate(ctx context.Context, o options, archive *archived) error {
	actions := actions
	if archive != nil {
		actions = slices.Concat(actions, archiveActions)
	}
	random := rand.New(rand.NewPCG(o.seed, 1<<34))
	sequence, err := chooseActions(random, actions, o.only, o.steps)
	if err != nil {
		return err
	}
	o.voters, o.spares = usualPrimaries, operatorServers-usualPrimaries-usualSecondaries
	o.settings = []string{
		"initial.server.mode_constraint=NONE", "dbms.cluster.self_healing.grace_period=10s", "dbms.routing.max_lag=2s",
		"server.disk.reserve=1m",
	}
	return withCluster(ctx, o, spread(operatorServers), func(c *cluster) error {
		op := &operator{cluster: c, random: random, archive: archive, load: &history{c: c, began: time.Now(), failures: map[string]int{}}}
		w := newWorkers(ctx)
		defer w.stop()
		if err := errors.Join(op.keepArchived(ctx), op.startLoad(w)); err != nil {
			return err
		}
		consumer := op.startConsumer(w)
		if archive != nil {
			op.watchStates(w)
		}
		for _, a := range sequence {
			log.Printf("%5d committed; %s", op.load.committed.Load(), a.name)
			if err := a.run(op, ctx); err != nil {
				return fmt.Errorf("%s: %w", a.name, err)
			}
			if err := op.keepArchived(ctx); err != nil {
				return err
			}
		}
		if err := op.settle(ctx); err != nil {
			return err
		}
		w.stop()
		return errors.Join(
			compareHashes(ctx, c.routed, "neo4j", usualPrimaries+usualSecondaries),
			compareHashes(ctx, c.routed, "system", operatorServers),
			op.load.judge(ctx), consumer.judge(ctx), op.judgeArchives(ctx))
	})
}

func chooseActions(random *rand.Rand, actions []action, only string, steps int) (sequence []action, err error) {
	kinds := actions
	if only != "" {
		kinds = nil
		for name := range strings.SplitSeq(only, ",") {
			i := slices.IndexFunc(actions, func(a action) bool { return a.name == name })
			if i < 0 {
				return nil, fmt.Errorf("no action %q; see docs/fault-testing.md", name)
			}
			kinds = append(kinds, actions[i])
		}
	}
	if steps == 0 {
		for _, i := range random.Perm(len(kinds)) {
			sequence = append(sequence, kinds[i])
		}
	}
	for range steps {
		sequence = append(sequence, pick(random, kinds))
	}
	return sequence, nil
}

// startLoad stores values that nothing reads again, so that there are cold tables and snapshots, and starts the clients.
func (op *operator) startLoad(w *workers) error {
	if err := ensure(w.ctx, op.routed, "neo4j", "CREATE INDEX IF NOT EXISTS FOR (n:Key) ON (n.k)", nil); err != nil {
		return err
	}
	for range 4 {
		if err := ensure(w.ctx, op.routed, "neo4j", "CREATE (:Cold {data: $data})", params{"data": noise(200 << 10)}); err != nil {
			return err
		}
	}
	for client := range op.clients {
		random := rand.New(rand.NewPCG(op.seed, uint64(client)))
		w.repeat(50*time.Millisecond, func(ctx context.Context) error {
			if !op.quiet.TryRLock() {
				return nil
			}
			defer op.quiet.RUnlock()
			return op.load.attempt(ctx, random)
		})
	}
	return nil
}

// settle brings the database back to the usual topology, with every replica online and clients committing.
func (op *operator) settle(ctx context.Context) error {
	if err := op.crashed(); err != nil {
		return err
	}
	if err := setTopology(ctx, op.routed, usualPrimaries, usualSecondaries); err != nil {
		return errors.Join(err, op.crashed())
	}
	return op.awaitCommits(ctx, 5)
}

func (op *operator) awaitCommits(ctx context.Context, n int64) error {
	want := op.load.committed.Load() + n
	if err := ensure(ctx, op.routed, "neo4j", "CREATE (:Alive)", nil); err != nil {
		return errors.Join(err, op.crashed())
	}
	return retry(ctx, recoveryTimeout, "wait for commits", func(context.Context) error {
		if op.load.committed.Load() < want {
			return errors.New("clients make no progress")
		}
		return nil
	})
}

func (op *operator) crashed() (err error) {
	for _, s := range op.servers {
		if s.exited() {
			err = errors.Join(err, s.kill())
		}
	}
	return err
}

// withoutWrites runs an action that replaces the database, and with it the meaning of bookmarks.
func (op *operator) withoutWrites(ctx context.Context, replace func() error) error {
	if err := op.settle(ctx); err != nil {
		return err
	}
	op.quiet.Lock()
	defer op.quiet.Unlock()
	err := replace()
	op.load.mu.Lock()
	defer op.load.mu.Unlock()
	op.load.bookmarks = nil
	return err
}

// victim is the leader half of the time. The seed decides the same whoever that is.
func (op *operator) victim(ctx context.Context) *server {
	s := pick(op.random, op.servers)
	if op.random.IntN(2) == 0 {
		return op.leader(ctx)
	}
	return s
}

func (op *operator) upTo(limit time.Duration) time.Duration {
	return time.Duration(op.random.Int64N(int64(limit)))
}

// interrupted runs a step, and half of the time kills a server during or right after it. It returns the step's error
// apart from a failure of the test.
func (op *operator) interrupted(ctx context.Context, step func(context.Context) error) (outcome, failure error) {
	victims := []*server{op.victim(ctx), op.leaderOf(ctx, "system")}
	victim, kills := pick(op.random, victims), op.random.IntN(2) == 0
	after, down := op.upTo(60*time.Millisecond), op.upTo(2*time.Second)
	var killing sync.WaitGroup
	if kills && victim.process != nil {
		log.Printf("      server %d is killed after %v", victim.index, after.Round(time.Millisecond))
		killing.Go(func() {
			sleep(ctx, after)
			failure = whileDown(func() { sleep(ctx, down) }, victim)
		})
	}
	within, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	outcome = step(within)
	hangs := within.Err() != nil
	if killing.Wait(); hangs {
		failure = errors.Join(failure, fmt.Errorf("no answer in %v: %w", commandTimeout, outcome))
	}
	return outcome, failure
}

// try sends an administration command once, perhaps interrupted. It may be refused.
func (op *operator) try(ctx context.Context, text string) (outcome, failure error) {
	outcome, failure = op.interrupted(ctx, func(ctx context.Context) error {
		_, err := query(ctx, op.routed, "system", text, nil)
		return err
	})
	log.Printf("      %s: %v", text, outcome)
	return outcome, failure
}

// insist is try, repeated without interruptions until the command succeeds.
func (op *operator) insist(ctx context.Context, text string) error {
	outcome, failure := op.try(ctx, text)
	if outcome == nil || failure != nil {
		return failure
	}
	return ensure(ctx, op.routed, "system", text, nil)
}
