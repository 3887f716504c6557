package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"
)

const (
	gracePeriod = 3 * time.Second
	// commandTimeout is how long an administration command may take to succeed or fail.
	commandTimeout = 45 * time.Second
)

// healing is a cluster in which any server may hold any replica, with the topology that it has to come back to.
type healing struct {
	*cluster
	primaries, secondaries int
}

// withHealing runs disturb under a checked load, and then expects the cluster to restore itself.
func withHealing(ctx context.Context, o options, servers int, disturb func(*healing) error) error {
	o.voters = 3
	o.settings = []string{
		"initial.server.mode_constraint=NONE", "dbms.cluster.self_healing.grace_period=" + gracePeriod.String(),
	}
	return withCluster(ctx, o, spread(servers), func(c *cluster) error {
		h := &healing{c, 3, servers - 3 - o.spares}
		if err := errors.Join(
			ensure(ctx, c.routed, "neo4j", "CREATE INDEX IF NOT EXISTS FOR (n:Key) ON (n.k)", nil),
			ensure(ctx, c.routed, "system", "ALTER DATABASE neo4j SET OPTION survive 'region'", nil),
			h.await(ctx, "region"),
		); err != nil {
			return err
		}
		w, load := newWorkers(ctx), &history{c: c, began: time.Now(), failures: map[string]int{}}
		for client := range o.clients {
			random := rand.New(rand.NewPCG(o.seed, uint64(client)))
			w.repeat(100*time.Millisecond, func(ctx context.Context) error { return load.attempt(ctx, random) })
		}
		err := disturb(h)
		if err == nil {
			err = h.await(ctx, "region")
		}
		if w.stop(); err != nil {
			return err
		}
		return errors.Join(compareHashes(ctx, c.routed, "neo4j", h.primaries+h.secondaries), load.judge(ctx))
	})
}

// await waits until neo4j and system survive the loss of a domain, all replicas are online, and no running server
// keeps the files of another one.
func (h *healing) await(ctx context.Context, domain string) error {
	return retry(ctx, recoveryTimeout, "survive a "+domain, func(ctx context.Context) error {
		sleep(ctx, 500*time.Millisecond) // each look asks every server
		rows, err := query(ctx, h.routed, "system", "CALL dbms.cluster.survivability()", nil)
		for _, row := range rows {
			if survives, _ := row.Get("survives"); survives != domain {
				return fmt.Errorf("%v", row.Values)
			}
		}
		want, stored := h.primaries+h.secondaries, 0
		for _, s := range h.servers {
			if copies, _ := os.ReadDir(filepath.Join(h.data(s), "databases")); s.process != nil {
				stored += len(copies)
			}
		}
		if stored != want {
			return fmt.Errorf("%d copies on disk, want %d", stored, want)
		}
		return errors.Join(err, awaitOnline(ctx, h.routed, "neo4j", want, clientTimeout))
	})
}

// checkRegionLoss loses a server, then the leader's region, and brings them back, without any operator command.
func checkRegionLoss(ctx context.Context, o options) error {
	o.spares, o.wan = 4, true
	return withHealing(ctx, o, 9, func(h *healing) error {
		first := h.leader(ctx)
		if err := h.lose(ctx, "region", first); err != nil {
			return err
		}
		leader := h.leader(ctx)
		lost := slices.DeleteFunc(slices.Clone(h.servers), func(s *server) bool {
			return s != first && s.index%3 != leader.index%3
		})
		err := h.lose(ctx, "server", lost...)
		for _, s := range lost {
			err = errors.Join(err, s.start())
		}
		return err
	})
}

// lose kills servers and waits for the repair.
func (h *healing) lose(ctx context.Context, survives string, servers ...*server) (err error) {
	killed := time.Now()
	for _, s := range servers {
		err = errors.Join(err, s.kill())
	}
	if err := errors.Join(err, h.await(ctx, survives)); err != nil {
		return err
	}
	log.Printf("%d servers killed, grace period %v:", len(servers), gracePeriod)
	rows, err := query(ctx, h.routed, "system", "CALL dbms.cluster.events() YIELD time, database, message", nil)
	for _, row := range rows {
		if after := row.Values[0].(time.Time).Sub(killed); after > 0 {
			log.Printf("%6.1f s %v", after.Seconds(), row.Values[1:])
		}
	}
	return err
}

// checkChurn plays one of each kind of disturbance in a seeded order. Outages last up to four grace periods, and the
// next step does not wait for the repair.
func checkChurn(ctx context.Context, o options) error {
	o.spares, o.unstarted = 3, 1
	return withHealing(ctx, o, 7, func(h *healing) error {
		random := rand.New(rand.NewPCG(o.seed, 1<<33))
		steps := []string{"kill", "pause", "partition", "wipe", "join", "topology"}
		for _, i := range random.Perm(len(steps)) {
			if err := h.disturb(ctx, steps[i], random); err != nil {
				return fmt.Errorf("%s: %w", steps[i], err)
			}
		}
		log.Printf("%d moves so far", h.logged("kind=move"))
		return nil
	})
}

func (h *healing) disturb(ctx context.Context, step string, random *rand.Rand) error {
	newcomer := h.servers[len(h.servers)-1]
	f := fault{h.cluster, pick(random, h.servers[:newcomer.index]), random}
	if random.IntN(2) == 0 {
		f.victim = h.leader(ctx)
	}
	lasts := gracePeriod + time.Duration(random.Int64N(int64(3*gracePeriod)))
	log.Printf("%s, server %d, %v", step, f.victim.index, lasts.Round(time.Second))
	during, cancel := context.WithTimeout(ctx, lasts)
	defer cancel()
	switch step {
	case "kill":
		return whileDown(func() { <-during.Done() }, f.victim)
	case "pause":
		return f.pause(during)
	case "partition":
		return f.partition(during)
	case "wipe":
		return errors.Join(f.victim.kill(), os.RemoveAll(h.data(f.victim)), f.victim.start())
	case "join":
		return newcomer.start()
	}
	h.primaries = 3 + 2*random.IntN(2)
	h.secondaries = random.IntN(7 - h.primaries)
	var hung error
	err := retry(ctx, recoveryTimeout, "change the topology", func(ctx context.Context) error {
		ctx, cancel := context.WithTimeoutCause(ctx, commandTimeout, errors.New("the command hangs"))
		defer cancel()
		_, err := query(ctx, h.routed, "system", topology(h.primaries, h.secondaries), nil)
		hung = errors.Join(hung, context.Cause(ctx))
		return err
	})
	return errors.Join(err, hung)
}
