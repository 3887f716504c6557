package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"
)

// withSites runs test on two clusters that share nothing but a bucket.
func withSites(ctx context.Context, o options, regions []int, test func(b *bucket, first, second *cluster) error) error {
	other := o
	other.port, other.dir = o.port+100, filepath.Join(o.dir, "second")
	if err := os.Mkdir(other.dir, 0o700); err != nil {
		return err
	}
	return withBucket(ctx, o, func(b *bucket) error {
		return withCluster(ctx, o, regions, func(first *cluster) error {
			return withCluster(ctx, other, regions, func(second *cluster) error { return test(b, first, second) })
		})
	})
}

// follow replaces the database of a site by a standby, which is archived at its own location once it is promoted.
func (c *cluster) follow(ctx context.Context, source, own string) error {
	return ensure(ctx, c.routed, "system", fmt.Sprintf("CREATE OR REPLACE REPLICA DATABASE neo4j TOPOLOGY %d PRIMARIES "+
		"OPTIONS {replicaConfig: {pullURI: $source}, archiveURI: $own} WAIT", c.voters), params{"source": source, "own": own})
}

// siteLoad writes numbered nodes to the site that is active, and remembers which were acknowledged.
type siteLoad struct {
	active atomic.Pointer[cluster]
	next   atomic.Int64

	mu    sync.Mutex
	acked map[int64]acknowledgement
}

type acknowledgement struct {
	site *cluster
	txn  uint64
}

func (l *siteLoad) write(ctx context.Context) error {
	site, n := l.active.Load(), l.next.Add(1)
	txn, err := commit(ctx, site.routed, "neo4j", "CREATE (:W {n: $n})", params{"n": n})
	if err == nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.acked[n] = acknowledgement{site, txn}
	}
	return err
}

func (l *siteLoad) await(ctx context.Context, more int) error {
	count := func() int { l.mu.Lock(); defer l.mu.Unlock(); return len(l.acked) }
	want := count() + more
	return retry(ctx, recoveryTimeout, "wait for commits", func(context.Context) error {
		if count() < want {
			return errors.New("clients make no progress")
		}
		return nil
	})
}

// checkStandby switches over and back under load, then kills the active site and promotes the other. In each phase
// the standby loses its leader once.
func checkStandby(ctx context.Context, o options) error {
	return withSites(ctx, o, spread(o.voters), func(b *bucket, active, standby *cluster) error {
		uri := func(n int) string { return fmt.Sprint("s3://archives/", n) }
		for _, text := range []string{"ALTER DATABASE neo4j SET OPTION archiveURI $uri", "CALL dbms.archive.flush('neo4j')"} {
			if err := ensure(ctx, active.routed, "system", text, params{"uri": uri(0)}); err != nil {
				return err
			}
		}
		load, w := &siteLoad{acked: map[int64]acknowledgement{}}, newWorkers(ctx)
		defer w.stop()
		load.active.Store(active)
		for range o.clients {
			w.repeat(5*time.Millisecond, load.write)
		}
		for phase := 0; ; phase++ {
			if err := errors.Join(standby.follow(ctx, uri(phase), uri(phase+1)), load.await(ctx, 300)); err != nil {
				return err
			}
			b.outage.Store(bucketResets)
			err := whileDown(func() { sleep(ctx, 2*time.Second) }, standby.leader(ctx))
			b.outage.Store(bucketUp)
			if err = errors.Join(err, awaitOnline(ctx, standby.routed, "neo4j", o.voters, recoveryTimeout), load.await(ctx, 300)); err != nil {
				return err
			}
			if phase == 2 {
				return failOver(ctx, load, w, active, standby, uri(phase))
			}
			began := time.Now()
			if err := errors.Join(
				ensure(ctx, active.routed, "system", "ALTER DATABASE neo4j SET ACCESS READ ONLY", nil),
				ensure(ctx, standby.routed, "system", "CALL dbms.promoteReplicaDatabase('neo4j', {planned: true})", nil),
			); err != nil {
				return err
			}
			log.Printf("switched over in %v", time.Since(began).Round(time.Millisecond))
			active, standby = standby, active
			load.active.Store(active)
			if err := load.await(ctx, 100); err != nil {
				return err
			}
			if err := load.judge(ctx, active, func(acknowledgement) bool { return true }); err != nil {
				return err
			}
			// Transaction ids of a site's earlier history must not be compared with those to come.
			load.mu.Lock()
			for n, a := range load.acked {
				if a.site == standby {
					load.acked[n] = acknowledgement{}
				}
			}
			load.mu.Unlock()
			if err := ensure(ctx, active.routed, "system", "CALL dbms.archive.flush('neo4j')", nil); err != nil {
				return err
			}
		}
	})
}

func failOver(ctx context.Context, load *siteLoad, w *workers, active, standby *cluster, uri string) error {
	for _, s := range active.servers {
		if err := s.kill(); err != nil {
			return err
		}
	}
	w.stop()
	rows, err := query(ctx, standby.routed, "system", "CALL dbms.promoteReplicaDatabase('neo4j', {fence: true}) YIELD lastCommittedTxn", nil)
	if err != nil {
		return err
	}
	last := rows[0].Values[0].(int64)
	if err := load.judge(ctx, standby, func(a acknowledgement) bool { return a.site != active || a.txn <= uint64(last) }); err != nil {
		return err
	}
	want, err := restoredState(ctx, standby.routed, uri, last+1)
	if err != nil {
		return err
	}
	if err := retry(ctx, clientTimeout, "compare with the archive", func(ctx context.Context) error {
		got, err := readState(ctx, standby.routed, "neo4j")
		if err == nil && got.digest != want.digest {
			return fmt.Errorf("the standby has %s, and the archive %s at transaction %d", got.digest, want.digest, last)
		}
		return err
	}); err != nil {
		return err
	}
	for _, s := range active.servers {
		if err := s.start(); err != nil {
			return err
		}
	}
	return retry(ctx, recoveryTimeout, "wait for the old site to be fenced", func(ctx context.Context) error {
		rows, err := query(ctx, active.routed, "system", "SHOW DATABASE neo4j YIELD access", nil)
		if err == nil && rows[0].Values[0] != "read-only" {
			return errors.New("it takes writes")
		}
		return errors.Join(err, ensure(ctx, standby.routed, "neo4j", "CREATE (:Alive)", nil))
	})
}

// judge requires that a site has, once each, exactly those acknowledged writes that kept names.
func (l *siteLoad) judge(ctx context.Context, site *cluster, kept func(acknowledgement) bool) error {
	want := map[int64]bool{}
	l.mu.Lock()
	for n, a := range l.acked {
		want[n] = kept(a)
	}
	l.mu.Unlock()
	rows, err := query(ctx, site.leader(ctx).driver, "neo4j", "MATCH (w:W) RETURN w.n", nil)
	if err != nil {
		return err
	}
	counts, lost := map[int64]int{}, 0
	for _, row := range rows {
		counts[row.Values[0].(int64)]++
	}
	for n, kept := range want {
		if counts[n] > 1 || (counts[n] == 1) != kept {
			return fmt.Errorf("write %d is there %d times; it should be kept: %v", n, counts[n], kept)
		}
		if !kept {
			lost++
		}
	}
	log.Printf("%d acknowledged writes are there, and the %d after the promotion's transaction are not", len(want)-lost, lost)
	return nil
}
