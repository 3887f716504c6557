package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	measureRounds = 6
	measureRound  = 5 * time.Second
	smallCommit   = "CREATE (:Order {n: $n, note: 'a short text'})-[:OF]->(:Customer {n: $n})"
)

// arrivals records when a growing number first reached each value.
type arrivals struct {
	mu     sync.Mutex
	values []uint64
	times  []time.Time
}

func (a *arrivals) note(value uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.values) == 0 || value > a.values[len(a.values)-1] {
		a.values, a.times = append(a.values, value), append(a.times, time.Now())
	}
}

// delays describes how long after each of earlier's values this one reached it.
func (a *arrivals) delays(earlier *arrivals) (string, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	var all []time.Duration
	for i, value := range earlier.values {
		j, _ := slices.BinarySearch(a.values, value)
		if j == len(a.values) {
			return "", fmt.Errorf("%d never arrived", value)
		}
		all = append(all, a.times[j].Sub(earlier.times[i]).Round(time.Millisecond))
	}
	slices.Sort(all)
	return fmt.Sprintf("p50 %v, p99 %v of %d commits", all[len(all)/2], all[len(all)*99/100], len(all)), nil
}

// measureArchive prints the figures of docs/archive.md and docs/standby.md, for one server at each site.
func measureArchive(ctx context.Context, o options) error {
	o.voters, o.settings = 1, []string{"db.cluster.raft.log.retained_size=256m"}
	return withSites(ctx, o, []int{0}, func(b *bucket, source, standby *cluster) error {
		for _, text := range []string{
			"ALTER DATABASE neo4j SET OPTION archiveURI 's3://archives/latency'", "CALL dbms.archive.flush('neo4j')",
			"CREATE DATABASE plain WAIT", "CREATE DATABASE archived OPTIONS {archiveURI: 's3://archives/throughput'} WAIT",
		} {
			if err := ensure(ctx, source.routed, "system", text, nil); err != nil {
				return err
			}
		}
		if err := standby.follow(ctx, "s3://archives/latency", "s3://archives/unused"); err != nil {
			return err
		}
		if err := measureLatency(ctx, b, source, standby); err != nil {
			return err
		}
		before := b.uploads.Load()
		sleep(ctx, 15*time.Second)
		log.Printf("uploads in 15 idle seconds: %d", b.uploads.Load()-before)
		return errors.Join(standby.servers[0].kill(), measureThroughput(ctx, source))
	})
}

func measureLatency(ctx context.Context, b *bucket, source, standby *cluster) error {
	var committed, stored, written, read arrivals
	onStored := func(name string) {
		var last uint64
		if _, err := fmt.Sscanf(path.Base(name), "%d-from-", &last); err == nil && strings.Contains(name, "/latency/") {
			stored.note(last)
		}
	}
	b.stored.Store(&onStored)
	reader, writer := newWorkers(ctx), newWorkers(ctx)
	defer reader.stop()
	reader.repeat(20*time.Millisecond, func(ctx context.Context) error {
		rows, err := query(ctx, standby.servers[0].driver, "neo4j", "MATCH (c:Counter) RETURN c.n", nil)
		if len(rows) > 0 {
			read.note(uint64(rows[0].Values[0].(int64)))
		}
		return err
	})
	var n int64
	writer.repeat(5*time.Millisecond, func(ctx context.Context) error {
		n++
		txn, err := commit(ctx, source.routed, "neo4j", "MERGE (c:Counter) SET c.n = $n", params{"n": n})
		if err == nil {
			committed.note(txn)
			written.note(uint64(n))
		}
		return err
	})
	sleep(ctx, 20*time.Second)
	writer.stop()
	sleep(ctx, 6*time.Second)
	inBucket, err := stored.delays(&committed)
	readable, other := read.delays(&written)
	log.Printf("in the bucket after: %s; readable on the standby after: %s", inBucket, readable)
	return errors.Join(err, other)
}

// cpuTime returns what a server has used so far. It needs Linux.
func (s *server) cpuTime() time.Duration {
	_, cpu, _ := s.process.Usage() // elsewhere the figure is 0
	return cpu
}

// measureThroughput alternates between two databases, so that other load on the machine hits both alike.
func measureThroughput(ctx context.Context, c *cluster) error {
	var commits [2]atomic.Int64
	var cpu [2]time.Duration
	for round := range 2 * measureRounds {
		which := (round + round/2) % 2
		w, before := newWorkers(ctx), c.servers[0].cpuTime()
		for range c.clients {
			w.repeat(0, func(ctx context.Context) error {
				_, err := query(ctx, c.servers[0].driver, []string{"plain", "archived"}[which], smallCommit, params{"n": commits[which].Load()})
				if err == nil {
					commits[which].Add(1)
				}
				return err
			})
		}
		sleep(ctx, measureRound)
		w.stop()
		if err := ensure(ctx, c.routed, "system", "CALL dbms.archive.flush('archived')", nil); err != nil {
			return err
		}
		sleep(ctx, 500*time.Millisecond)
		cpu[which] += c.servers[0].cpuTime() - before
	}
	loaded := measureRounds * measureRound
	for i, name := range []string{"without", "with"} {
		n := commits[i].Load()
		log.Printf("%s an archive: %.0f commits/s, %v of server CPU each", name, float64(n)/loaded.Seconds(), cpu[i]/time.Duration(max(n, 1)))
	}
	began := time.Now()
	if _, err := query(ctx, c.routed, "system", "CREATE DATABASE copy OPTIONS {seedURI: 's3://archives/throughput'} WAIT", nil); err != nil {
		return err
	}
	took := time.Since(began)
	log.Printf("restored %v of full load in %v: %.1f times as fast", loaded, took.Round(time.Millisecond), loaded.Seconds()/took.Seconds())
	return nil
}

const largeMemory = 1 << 30

// checkLargeArchive archives and restores -megabytes of data that does not compress, three quarters of it as a base and
// the rest as log, and fails if a process ever had more than largeMemory.
func checkLargeArchive(ctx context.Context, o options) error {
	o.voters, o.settings = 1, []string{"db.cluster.raft.log.retained_size=256m"}
	const uri, perCommit, nodeBytes = "s3://archives/large", 1024, 4 << 10
	return withBucket(ctx, o, func(*bucket) error {
		if err := os.Setenv("GOMEMLIMIT", fmt.Sprint(largeMemory*8/10)); err != nil { // what a server leaves its heap in a container
			return err
		}
		defer func() { _ = os.Unsetenv("GOMEMLIMIT") }()
		return withCluster(ctx, o, []int{0}, func(c *cluster) error {
			step := func(text string) error {
				log.Print(text)
				return retry(ctx, time.Hour, text, func(ctx context.Context) error {
					_, err := query(ctx, c.routed, "system", text, params{"uri": uri})
					return err
				})
			}
			// Each step may be repeated: on a busy machine the driver gives a connection up after some seconds.
			const load = "MATCH (n:Large) WITH count(n) AS nodes WHERE nodes = $before UNWIND $values AS v CREATE (:Large {v: v})"
			commits := o.megabytes << 20 / (perCommit * nodeBytes)
			for i := range commits {
				values := make([]any, perCommit)
				for j := range values {
					values[j] = noise(nodeBytes)
				}
				err := retry(ctx, time.Hour, "load", func(ctx context.Context) error {
					_, err := query(ctx, c.routed, "neo4j", load, params{"values": values, "before": i * perCommit})
					return err
				})
				if err == nil && i == commits*3/4 {
					err = step("ALTER DATABASE neo4j SET OPTION archiveURI $uri")
				}
				if err != nil {
					return err
				}
			}
			for _, text := range []string{"CALL dbms.archive.flush('neo4j', 3600)", "DROP DATABASE neo4j IF EXISTS WAIT"} { // for the disk's sake
				if err := step(text); err != nil {
					return err
				}
			}
			restore := exec.CommandContext(ctx, c.binary, "restore", "--from-path", uri, "--as", "copy", "--progress", "30s",
				"--to", c.servers[0].http, "--username", user, "--password", password)
			restore.Stdout, restore.Stderr = os.Stdout, os.Stderr
			if err := restore.Run(); err != nil {
				return err
			}
			if err := retry(ctx, recoveryTimeout, "count the nodes", func(ctx context.Context) error {
				rows, err := query(ctx, c.routed, "copy", "MATCH (n:Large) RETURN count(n)", nil)
				if err == nil && rows[0].Values[0] != int64(commits*perCommit) {
					return fmt.Errorf("the copy has %v, want %d", rows[0].Values[0], commits*perCommit)
				}
				return err
			}); err != nil {
				return err
			}
			server := c.servers[0].process
			if err := errors.Join(step("DROP DATABASE copy IF EXISTS WAIT"), c.servers[0].kill(), withinMemory("the server", server.Wait())); err != nil {
				return err
			}
			drill := exec.CommandContext(ctx, c.binary, "backup", "drill", uri, "--scratch", c.dir, "--progress", "30s")
			drill.Stdout, drill.Stderr = os.Stdout, os.Stderr
			if err := drill.Run(); err != nil {
				return err
			}
			return withinMemory("the drill", drill.ProcessState)
		})
	})
}

func withinMemory(what string, ended *os.ProcessState) error {
	peak := ended.SysUsage().(*syscall.Rusage).Maxrss << 10 // on Linux
	if log.Printf("%s had at most %d MiB", what, peak>>20); peak > largeMemory {
		return fmt.Errorf("%s took too much memory", what)
	}
	return nil
}
