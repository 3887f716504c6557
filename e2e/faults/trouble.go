package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"sync/atomic"
	"time"
)

// smallServer is the demo's primary that gets a volume of its own, and its place in the demo's order.
const smallServer, smallIndex = "ap-south-1", 4

// checkDiskTrouble damages a table of the demo's leader and fills a follower's volume, under writers. Freeing the space
// is all that the operator does.
func checkDiskTrouble(ctx context.Context, o options) (err error) {
	volume := filepath.Join(o.dir, "demo", smallServer)
	size := fmt.Sprintf("size=%dm", 4*o.megabytes+1024)
	if err := os.MkdirAll(volume, 0o700); err != nil {
		return err
	}
	if out, err := exec.CommandContext(ctx, "mount", "-t", "tmpfs", "-o", size, "tmpfs", volume).CombinedOutput(); err != nil {
		return fmt.Errorf("mount a volume, which needs root: %w: %s", err, out)
	}
	defer func() { err = errors.Join(err, exec.Command("umount", "-l", volume).Run()) }()
	return withLargeDemo(ctx, o, "40,80,120", func(d demo, ctx context.Context) error {
		if err := errors.Join(ensure(ctx, d.driver, "system", topology(3, 3), nil),
			awaitOnline(ctx, d.driver, "neo4j", 6, copyTimeout)); err != nil {
			return err
		}
		return d.sufferDiskTrouble(ctx, volume)
	})
}

func (d demo) sufferDiskTrouble(ctx context.Context, volume string) error {
	leader, err := d.leaderOtherThanSmall(ctx)
	if err != nil {
		return err
	}
	w := newWorkers(ctx)
	defer w.stop()
	var commits latencies
	var acknowledged atomic.Int64
	for range 4 {
		w.repeat(20*time.Millisecond, func(ctx context.Context) error {
			began := time.Now()
			_, err := query(ctx, d.driver, "neo4j", "CREATE (:Write {data: $data})", params{"data": noise(200)})
			commits.add(time.Since(began), err)
			return countSuccess(&acknowledged, err)
		})
	}
	began, filler := time.Now(), filepath.Join(volume, "filler")
	table, err := damageLargestTable(filepath.Join(d.dir, "demo", leader), d.seed)
	if err = errors.Join(err, fillVolume(filler)); err != nil {
		return err
	}
	err = retry(ctx, recoveryTimeout, "the full follower stops serving", func(ctx context.Context) error {
		if get(ctx, d.address(20+smallIndex), "/db/neo4j/cluster/available", discard) == nil {
			return errors.New("it is available")
		}
		return nil
	})
	log.Printf("a table of %s is damaged and %s is full: %s", leader, smallServer, commits.take())
	if err = errors.Join(err, os.Remove(filler)); err != nil {
		return err
	}
	if err := retry(ctx, copyTimeout, "the damaged table is replaced", func(context.Context) error {
		if now, err := os.Stat(table.path); err == nil && os.SameFile(now, table.info) {
			return errors.New("it is still in use")
		}
		return nil
	}); err != nil {
		return err
	}
	log.Printf("the damage was found after %.0f s", time.Since(began).Seconds())
	if err := awaitOnline(ctx, d.driver, "neo4j", 6, copyTimeout); err != nil {
		return err
	}
	w.stop()
	log.Printf("all replicas are online after %.0f s: %s", time.Since(began).Seconds(), commits.take())
	rows, err := query(ctx, d.driver, "neo4j", "MATCH (w:Write) RETURN count(w)", nil)
	if err == nil && rows[0].Values[0].(int64) < acknowledged.Load() {
		err = fmt.Errorf("%d of %d acknowledged writes exist", rows[0].Values[0], acknowledged.Load())
	}
	return errors.Join(err, compareHashes(ctx, d.driver, "neo4j", 6))
}

// leaderOtherThanSmall restarts the server with the small volume if it leads, and returns the leader's name.
func (d demo) leaderOtherThanSmall(ctx context.Context) (name string, err error) {
	err = retry(ctx, recoveryTimeout, "find the leader", func(ctx context.Context) error {
		for i, server := range map[int]string{0: "eu-west-1", 2: "us-east-1", smallIndex: smallServer} {
			switch {
			case get(ctx, d.address(20+i), "/db/neo4j/cluster/writable", discard) != nil:
			case i == smallIndex:
				return errors.Join(errors.New("it must follow"), d.command("kill", server).Run(), d.command("start", server).Run())
			default:
				name = server
				return awaitOnline(ctx, d.driver, "neo4j", 6, recoveryTimeout)
			}
		}
		return errors.New("nobody leads")
	})
	return name, err
}

type damagedFile struct {
	path string
	info os.FileInfo
}

func damageLargestTable(folder string, seed uint64) (largest damagedFile, _ error) {
	tables, _ := filepath.Glob(filepath.Join(folder, "databases", "*", "store", "*.sst")) // the pattern is valid
	for _, path := range tables {
		if info, err := os.Stat(path); err == nil && (largest.info == nil || info.Size() > largest.info.Size()) {
			largest = damagedFile{path, info}
		}
	}
	if largest.info == nil {
		return largest, fmt.Errorf("no table in %s", folder)
	}
	return largest, flipBit(rand.New(rand.NewPCG(seed, 0)), largest.path, largest.info.Size()/2)
}

// fillVolume writes a file until no byte is left.
func fillVolume(file string) error {
	f, err := os.Create(file)
	if err != nil {
		return err
	}
	for block := make([]byte, 1<<20); len(block) > 0; {
		if _, err := f.Write(block); err != nil {
			block = block[:len(block)/2]
		}
	}
	return f.Close()
}
