package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/internal/testing/process"
	"graticule/replication"
)

// copyTimeout bounds one store copy of the catch-up scenario.
const copyTimeout = 30 * time.Minute

// writeBackup fills the database with pairs of connected nodes, a kilobyte of random bytes each, and backs it up.
func (c *cluster) writeBackup(ctx context.Context, megabytes int, path string) error {
	const create = "UNWIND $pairs AS p CREATE (:Item {data: p[0]})-[:NEXT]->(:Item {data: p[1]})"
	for range megabytes {
		pairs := slices.Collect(slices.Chunk(slices.Collect(slices.Chunk(noise(1e6), 1000)), 2))
		if err := ensure(ctx, c.servers[0].driver, "neo4j", create, params{"pairs": pairs}); err != nil {
			return err
		}
	}
	return get(ctx, c.servers[0].http, "/db/neo4j/backup", saveAs(path))
}

// awaitPercent waits until a server's health endpoint reports that much of a checkpoint.
func awaitPercent(ctx context.Context, address, database string, percent int) (replication.CopyProgress, error) {
	var status struct {
		IsHealthy bool
		StoreCopy replication.CopyProgress
	}
	err := retry(ctx, copyTimeout, "wait for a store copy", func(ctx context.Context) error {
		decode := func(r io.Reader) error { return json.NewDecoder(r).Decode(&status) }
		err := get(ctx, address, "/db/"+database+"/cluster/status", decode)
		if err == nil && !status.IsHealthy && status.StoreCopy.Percent < percent {
			return fmt.Errorf("it stands at %v", status.StoreCopy)
		}
		return err
	})
	if err == nil && status.IsHealthy && percent < 100 {
		err = errors.New("the replica is healthy before its store copy was seen")
	}
	return status.StoreCopy, err
}

// checkSlowCopy has a secondary load a checkpoint over a link that takes longer than any timeout, and kills it midway.
func checkSlowCopy(ctx context.Context, o options) error {
	const megabytes, rate = 8, 600_000
	ctx, cancel := context.WithTimeout(ctx, recoveryTimeout)
	defer cancel()
	o.voters = 1
	return withCluster(ctx, o, spread(2), func(c *cluster) error {
		seed, primary, secondary := filepath.Join(o.dir, "seed.backup"), c.servers[0].driver, c.servers[1]
		if err := errors.Join(setTopology(ctx, primary, 1, 0), c.writeBackup(ctx, megabytes, seed)); err != nil {
			return err
		}
		c.network.each(func(_, _ int, l *link) { l.rate, l.bytes = rate, 0 })
		create := "CREATE DATABASE slow IF NOT EXISTS TOPOLOGY 1 PRIMARY 1 SECONDARY OPTIONS {seedURI: 'file://" + seed + "'}"
		if err := ensure(ctx, primary, "system", create, nil); err != nil {
			return err
		}
		progress, err := awaitPercent(ctx, secondary.http, "slow", 55)
		if err != nil {
			return err
		}
		c.network.each(func(_, _ int, l *link) { l.rate = rate / 20 })
		if err := errors.Join(checkLoading(ctx, secondary, "slow"), whileDown(func() {}, secondary)); err != nil {
			return err
		}
		c.network.each(func(_, _ int, l *link) { l.rate = 4 * rate })
		if err := awaitOnline(ctx, primary, "slow", 2, recoveryTimeout); err != nil {
			return err
		}
		var sent int64
		c.network.each(func(_, to int, l *link) {
			if to == secondary.index {
				sent += l.bytes
			}
		})
		log.Printf("killed at %v; %d bytes were sent in all", progress, sent)
		if sent > progress.TotalBytes*3/2 {
			return errors.New("the store copy started over")
		}
		c.network.each(func(_, _ int, l *link) { l.rate = rate })
		large := params{"data": noise(6 * rate)} // a forwarded commit that takes six seconds to upload
		if err := ensure(ctx, secondary.driver, "slow", "CREATE (:Large {data: $data})", large); err != nil {
			return err
		}
		return compareHashes(ctx, primary, "slow", 2)
	})
}

// checkLoading checks that a replica says everywhere that it is loading, and answers no read from its empty store.
func checkLoading(ctx context.Context, s *server, database string) error {
	show := "SHOW DATABASE " + database + " YIELD currentStatus, statusMessage WHERE currentStatus = 'store copying'"
	rows, err := query(ctx, s.driver, "system", show, nil)
	if len(rows) != 1 || !strings.Contains(fmt.Sprint(rows[0].Values), "%") {
		return errors.Join(errors.New("SHOW DATABASES does not show the store copy"), err)
	}
	if get(ctx, s.http, "/db/"+database+"/cluster/available", discard) == nil {
		return errors.New("a loading replica is available")
	}
	if err := get(ctx, s.http, "/metrics", func(r io.Reader) error {
		text, err := io.ReadAll(r)
		if !strings.Contains(string(text), fmt.Sprintf("graticule_store_copying{database=%q} 1", database)) {
			return errors.Join(errors.New("the metrics do not show the store copy"), err)
		}
		return nil
	}); err != nil {
		return err
	}
	if rows, err = query(ctx, s.driver, database, "MATCH (n:Item) RETURN 1 LIMIT 1", nil); err == nil && len(rows) == 0 {
		return errors.New("a loading replica answered a read")
	}
	return nil
}

// demo is a running `graticule demo`.
type demo struct {
	options
	driver neo4j.DriverWithContext
}

func (d demo) command(args ...string) *exec.Cmd {
	cmd := exec.Command(d.binary, append([]string{"demo"}, args...)...)
	cmd.Env = append(os.Environ(), "XDG_RUNTIME_DIR="+d.dir, "NEO4J_server_directories_import="+filepath.Dir(d.backup),
		"NEO4J_dbms_cluster_raft_leader__transfer_balancing__strategy=NO_BALANCING")
	cmd.Stderr = os.Stderr
	return cmd
}

// checkCatchUp restores a large database on the demo, and adds a secondary in the farthest region under writers.
func checkCatchUp(ctx context.Context, o options) error {
	return withLargeDemo(ctx, o, "40,200,200", demo.addSecondary)
}

// withLargeDemo runs test on a demo whose primaries hold a large database, and then the command of the option -then.
func withLargeDemo(ctx context.Context, o options, roundTrips string, test func(demo, context.Context) error) (err error) {
	if o.voters = 1; o.backup == "" {
		o.backup = filepath.Join(o.dir, "large.backup")
	}
	if _, err := os.Stat(o.backup); err != nil {
		generate := func(c *cluster) error {
			err := c.writeBackup(ctx, o.megabytes, o.backup)
			return errors.Join(err, c.servers[0].kill(), os.RemoveAll(c.data(c.servers[0])))
		}
		if err := withCluster(ctx, o, spread(1), generate); err != nil {
			return err
		}
	}
	d := demo{options: o}
	cmd := d.command("--data", filepath.Join(o.dir, "demo"), "--rtt", roundTrips, "--bolt-port", fmt.Sprint(o.port),
		"--http-port", fmt.Sprint(o.port+20), "--cluster-port", fmt.Sprint(o.port+40))
	running, err := process.Start(cmd, "")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, running.Stop(syscall.SIGINT)) }()
	if d.driver, err = connect("neo4j", o.address(0)); err != nil {
		return err
	}
	if err := d.restore(ctx); err != nil {
		return err
	}
	if err := test(d, ctx); err != nil || o.then == "" {
		return err
	}
	then := exec.CommandContext(ctx, "sh", "-c", o.then)
	then.Stdout, then.Stderr = os.Stdout, os.Stderr
	return then.Run()
}

// restore replaces the default database by the backup. Two primaries get it as a raft snapshot.
func (d demo) restore(ctx context.Context) error {
	if err := awaitOnline(ctx, d.driver, "neo4j", 6, recoveryTimeout); err != nil {
		return err
	}
	began := time.Now()
	create := "CREATE OR REPLACE DATABASE neo4j TOPOLOGY 3 PRIMARIES 0 SECONDARIES OPTIONS {seedURI: 'file://" + d.backup + "'}"
	if _, err := query(ctx, d.driver, "system", create, nil); err != nil {
		return err
	}
	err := awaitOnline(ctx, d.driver, "neo4j", 3, copyTimeout)
	log.Printf("restored on three primaries in %.0f s", time.Since(began).Seconds())
	return err
}

// cordon calls cordonServer or uncordonServer. While they are cordoned, the near servers get no secondary and the paused
// primary is not replaced.
func (d demo) cordon(ctx context.Context, procedure string) (err error) {
	for _, name := range []string{"eu-west-2", "us-east-2", "ap-south-1"} {
		err = errors.Join(err, ensure(ctx, d.driver, "system", "CALL dbms.cluster."+procedure+"($name)", params{"name": name}))
	}
	return err
}

func (d demo) addSecondary(ctx context.Context) error {
	if err := errors.Join(
		d.cordon(ctx, "cordonServer"),
		d.command("pause", "ap-south-1").Run(), // or the secondary would load from its own region
		ensure(ctx, d.driver, "neo4j", "CREATE (:Write)", nil),
	); err != nil {
		return err
	}
	w := newWorkers(ctx)
	defer w.stop()
	var commits latencies
	for range 4 {
		w.repeat(20*time.Millisecond, func(ctx context.Context) error {
			began := time.Now()
			_, err := query(ctx, d.driver, "neo4j", "CREATE (:Write {data: $data})", params{"data": noise(200)})
			commits.add(time.Since(began), err)
			return err
		})
	}
	report := func(phase string) error {
		rows, err := query(ctx, d.driver, "system", "CALL dbms.cluster.events() YIELD kind", nil)
		rows = slices.DeleteFunc(rows, func(r *neo4j.Record) bool { return r.Values[0] != "election" })
		log.Printf("%s: %s; %d elections so far", phase, commits.take(), len(rows))
		return err
	}
	sleep(ctx, 10*time.Second) // for the latency without a copy
	for _, step := range []func() error{
		func() error { return ensure(ctx, d.driver, "system", topology(3, 1), nil) },
		func() error { return report("before the copy") },
		func() error { return d.measure(ctx, 1, 50) },
		d.command("kill", "ap-south-2").Run,
		d.command("start", "ap-south-2").Run,
		func() error { return d.measure(ctx, 53, 100) },
		func() error { return report("during the copy") },
		d.command("resume", "ap-south-1").Run,
		func() error { return awaitOnline(ctx, d.driver, "neo4j", 4, copyTimeout) },
		func() error { return report("until it was online") },
		func() error { return d.cordon(ctx, "uncordonServer") },
	} {
		if err := step(); err != nil {
			return err
		}
	}
	return compareHashes(ctx, d.driver, "neo4j", 4)
}

// measure reports the speed of the far secondary's store copy between two percentages.
func (d demo) measure(ctx context.Context, from, to int) error {
	asked := time.Now()
	first, err := awaitPercent(ctx, d.address(25), "neo4j", from)
	if err != nil {
		return err
	}
	began := time.Now()
	last, err := awaitPercent(ctx, d.address(25), "neo4j", to)
	log.Printf("%d%% after %.1f s, then to %v at %.1f MB/s", first.Percent, began.Sub(asked).Seconds(), last,
		float64(last.Bytes-first.Bytes)/1e6/time.Since(began).Seconds())
	return err
}
