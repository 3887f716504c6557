package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"sync/atomic"
	"syscall"
	"time"
)

// fault disturbs the cluster until ctx ends, and undoes that. Replicas may still be recovering when the next one begins.
type fault struct {
	*cluster
	victim *server
	random *rand.Rand
}

var faultKinds = []struct {
	name   string
	inject func(fault, context.Context) error
}{
	{"kill", func(f fault, ctx context.Context) error { return whileDown(func() { <-ctx.Done() }, f.victim) }},
	{"kill a majority", fault.killMajority},
	{"pause", fault.pause},
	{"partition", fault.partition},
	{"one-way partition", fault.oneWay},
	{"cut random links", fault.cutLinks},
	{"packet loss", fault.packetLoss},
	{"slow apply", fault.slowApply},
	{"membership change", fault.changeMembers},
	{"outrun the log", fault.outrun},
}

// injectFaults goes through all kinds of faults, in a new order each round, until all quotas are met.
func injectFaults(ctx context.Context, c *cluster, committed *atomic.Int64) (count int64, err error) {
	for _, s := range c.servers { // from now on secondaries may be promoted
		text := fmt.Sprintf("ALTER SERVER 'server%d' SET OPTIONS {modeConstraint: 'NONE'}", s.index)
		if err := ensure(ctx, c.routed, "system", text, nil); err != nil {
			return 0, err
		}
	}
	random := rand.New(rand.NewPCG(c.seed, 1<<32))
	began := time.Now()
	more := func() bool {
		return count < c.faults || committed.Load() < c.transactions || time.Since(began) < c.duration
	}
	for order := []int(nil); more(); order, count = order[1:], count+1 {
		if len(order) == 0 {
			order = random.Perm(len(faultKinds))
		}
		kind, f := faultKinds[order[0]], fault{c, pick(random, c.servers), random}
		if random.IntN(2) == 0 {
			f.victim = c.leader(ctx)
		}
		lasts := time.Duration(300+random.IntN(2500)) * time.Millisecond
		log.Printf("%6d committed; %s, server %d, %v", committed.Load(), kind.name, f.victim.index, lasts)
		during, cancel := context.WithTimeout(ctx, lasts)
		err := kind.inject(f, during)
		if cancel(); err == nil {
			err = awaitProgress(ctx, c, committed)
		}
		if err != nil {
			return count, fmt.Errorf("%s: %w", kind.name, err)
		}
	}
	return count, nil
}

// awaitProgress checks liveness: after each fault the database commits again.
func awaitProgress(ctx context.Context, c *cluster, committed *atomic.Int64) error {
	want := committed.Load() + c.transactions/max(1, 2*c.faults)
	if err := ensure(ctx, c.routed, "neo4j", "CREATE (:Alive)", nil); err != nil {
		return err
	}
	return retry(ctx, recoveryTimeout, "recover", func(context.Context) error {
		if committed.Load() < want {
			return errors.New("clients make no progress")
		}
		return nil
	})
}

func whileDown(meanwhile func(), servers ...*server) (err error) {
	for _, s := range servers {
		err = errors.Join(err, s.kill())
	}
	meanwhile()
	for _, s := range servers {
		err = errors.Join(err, s.start())
	}
	return err
}

// killMajority leaves too few servers for a quorum, wherever the voters are.
func (f fault) killMajority(ctx context.Context) error {
	var victims []*server
	for _, i := range f.random.Perm(len(f.servers))[f.voters/2:] {
		victims = append(victims, f.servers[i])
	}
	return whileDown(func() { <-ctx.Done() }, victims...)
}

func (f fault) pause(ctx context.Context) error {
	err := f.victim.process.Signal(syscall.SIGSTOP)
	<-ctx.Done()
	return errors.Join(err, f.victim.process.Signal(syscall.SIGCONT))
}

// lose drops a share of the packets on some links until ctx ends.
func (f fault) lose(ctx context.Context, share float64, on func(from, to int) bool) error {
	f.network.each(func(from, to int, l *link) {
		if on(from, to) {
			l.loss = share
		}
	})
	<-ctx.Done()
	f.network.each(func(_, _ int, l *link) { l.loss = 0 })
	return nil
}

func (f fault) partition(ctx context.Context) error {
	side := map[int]bool{f.victim.index: true, pick(f.random, f.servers).index: true}
	return f.lose(ctx, 1, func(from, to int) bool { return side[from] != side[to] })
}

func (f fault) oneWay(ctx context.Context) error {
	direction := f.random.IntN(2)
	return f.lose(ctx, 1, func(from, to int) bool { return [2]int{from, to}[direction] == f.victim.index })
}

func (f fault) cutLinks(ctx context.Context) error {
	return f.lose(ctx, 1, func(int, int) bool { return f.random.IntN(4) == 0 })
}

func (f fault) packetLoss(ctx context.Context) error {
	return f.lose(ctx, 0.02+0.2*f.random.Float64(), func(int, int) bool { return true })
}

// slowApply holds up one state machine while its raft member runs on: it takes checkpoints back to back.
func (f fault) slowApply(ctx context.Context) error {
	w := newWorkers(ctx)
	defer w.stop()
	for range 2 {
		w.repeat(0, func(ctx context.Context) error {
			return get(ctx, f.victim.http, "/db/neo4j/backup?stale=true", func(io.Reader) error { return nil })
		})
	}
	<-ctx.Done()
	return nil
}

// changeMembers removes replicas and asks for more again, without waiting for either to finish.
func (f fault) changeMembers(ctx context.Context) error {
	lasting, extra := context.WithoutCancel(ctx), f.random.IntN(2)
	if err := ensure(lasting, f.routed, "system", topology(f.voters-1, 1), nil); err != nil {
		return err
	}
	<-ctx.Done()
	return ensure(lasting, f.routed, "system", topology(f.voters+extra, 2-extra), nil)
}

// outrun keeps a server down until the others have compacted the entries it lacks, so that it needs a store copy.
func (f fault) outrun(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 15*time.Second) // the others may have no quorum
	defer cancel()
	filler := params{"data": make([]byte, 1<<20)}
	return whileDown(func() {
		const message = "took a snapshot"
		for want := f.logged(message) + 2*(f.voters-1); f.logged(message) < want && sleep(ctx, 50*time.Millisecond); {
			// The value goes through the log, but does not stay in the store.
			_, _ = query(ctx, f.routed, "neo4j", "CREATE (n:Filler {data: $data}) WITH n SET n.data = null", filler)
		}
	}, f.victim)
}
