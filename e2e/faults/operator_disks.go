package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// A damage changes a file whose content, without trailing zeros, is used bytes long.
type damage func(random *rand.Rand, file string, used int64) error

func flipBit(random *rand.Rand, file string, used int64) error {
	f, err := os.OpenFile(file, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	at, b := random.Int64N(used), make([]byte, 1)
	if _, err = f.ReadAt(b, at); err == nil {
		b[0] ^= 1 << random.IntN(8)
		_, err = f.WriteAt(b, at)
	}
	return errors.Join(err, f.Close())
}

func cutFile(random *rand.Rand, file string, used int64) error {
	return os.Truncate(file, random.Int64N(used))
}

func removeFile(_ *rand.Rand, file string, _ int64) error { return os.Remove(file) }

// damageWith damages one file of a killed server. Only the shared Raft log may keep it from running again.
func damageWith(harm damage) func(*operator, context.Context) error {
	return func(op *operator, ctx context.Context) error {
		if err := op.settle(ctx); err != nil {
			return err
		}
		s, folder := op.victim(ctx), pick(op.random, []string{"databases", "databases", "databases", "system", "raft"})
		id, err := op.id(s)
		if err = errors.Join(err, s.kill()); err != nil {
			return err
		}
		// The choices below depend on the files, so they must not move the sequence's own generator.
		random := rand.New(rand.NewPCG(op.seed, op.random.Uint64()))
		files, err := usedFiles(filepath.Join(op.data(s), folder))
		if len(files) > 0 {
			f := pick(random, files)
			log.Printf("      %s, of %d bytes", strings.TrimPrefix(f.path, op.dir), f.used)
			err = errors.Join(err, harm(random, f.path, f.used))
		}
		if err = errors.Join(err, s.start()); err != nil {
			return err
		}
		err = op.awaitRepair(ctx, s)
		if folder == "raft" && s.exited() && namesLostLog(s) {
			log.Printf("      server %d names its damaged log, and is replaced", s.index)
			return errors.Join(op.wipe(ctx, s), op.dropServer(ctx, id))
		}
		return errors.Join(err, op.crashed())
	}
}

// awaitRepair has every record read, so that cold damage shows, until the hashes agree or the server exits.
func (op *operator) awaitRepair(ctx context.Context, s *server) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func(ended <-chan struct{}) {
		select {
		case <-ended:
			cancel()
		case <-ctx.Done():
		}
	}(s.process.Ended())
	if err := op.awaitReady(ctx, s); err != nil {
		return err
	}
	if err := awaitOnline(ctx, op.routed, "neo4j", usualPrimaries+usualSecondaries, recoveryTimeout); err != nil {
		return err
	}
	return compareHashes(ctx, op.routed, "neo4j", usualPrimaries+usualSecondaries)
}

func namesLostLog(s *server) bool {
	text, _ := os.ReadFile(s.log) // a missing log names nothing
	return bytes.Contains(text[max(0, len(text)-4000):], []byte("must not vote"))
}

type usedFile struct {
	path string
	used int64
}

// usedFiles lists the files with content below a folder, but not those that were set aside as damaged.
func usedFiles(folder string) (files []usedFile, _ error) {
	err := filepath.WalkDir(folder, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || strings.Contains(path, ".damaged") {
			return err
		}
		content, err := os.ReadFile(path)
		if used := len(bytes.TrimRight(content, "\x00")); used > 0 {
			files = append(files, usedFile{path, int64(used)})
		}
		return err
	})
	if errors.Is(err, fs.ErrNotExist) { // a spare server
		err = nil
	}
	return files, err
}

// fillDisk runs a server below its minimum of free space, which needs no privileges, while a command is given.
func (op *operator) fillDisk(ctx context.Context) error {
	if err := op.settle(ctx); err != nil {
		return err
	}
	s := op.victim(ctx)
	log.Printf("      server %d", s.index)
	if err := errors.Join(s.kill(), s.start("server.disk.free.min=1000000GiB")); err != nil {
		return err
	}
	if err := errors.Join(op.awaitReady(ctx, s), op.awaitCommits(ctx, 40)); err != nil {
		return err
	}
	_, _ = query(ctx, op.routed, "system", op.randomTopology(), nil) // it may be refused
	sleep(ctx, op.upTo(3*time.Second))
	return errors.Join(s.kill(), s.start())
}

// restoreFolder puts a server back to a copy of its folder, after it has acknowledged commits of its own and of others.
// Half of the time the leader is killed with it, so that its vote is wanted at once.
func (op *operator) restoreFolder(ctx context.Context) error {
	if err := op.settle(ctx); err != nil {
		return err
	}
	s, withLeader := op.victim(ctx), op.random.IntN(2) == 0
	older := op.data(s) + ".older"
	log.Printf("      server %d; with the leader: %v", s.index, withLeader)
	if err := errors.Join(s.kill(), os.CopyFS(older, os.DirFS(op.data(s))), s.start()); err != nil {
		return err
	}
	if err := errors.Join(op.awaitReady(ctx, s), op.awaitOwnWrites(ctx, s), op.settle(ctx)); err != nil {
		return err
	}
	down := []*server{s}
	if leader := op.leader(ctx); withLeader && leader != s {
		down = append(down, leader)
	}
	var err error
	for _, s := range down {
		err = errors.Join(err, s.kill())
	}
	err = errors.Join(err, os.RemoveAll(op.data(s)), os.Rename(older, op.data(s)), s.start())
	for _, leader := range down[1:] {
		sleep(ctx, 3*time.Second)
		err = errors.Join(err, leader.start())
	}
	if err != nil {
		return err
	}
	return errors.Join(op.awaitReady(ctx, s), op.awaitOwnWrites(ctx, s))
}

// awaitOwnWrites commits through one server, and checks that each acknowledged commit exists.
func (op *operator) awaitOwnWrites(ctx context.Context, s *server) error {
	for range 10 {
		p := params{"token": noise(16)}
		if err := ensure(ctx, s.driver, "neo4j", "CREATE (:Own {token: $token})", p); err != nil {
			return err
		}
		var found int
		err := retry(ctx, recoveryTimeout, "read the write", func(ctx context.Context) error {
			rows, err := query(ctx, op.routed, "neo4j", "MATCH (n:Own {token: $token}) SET n.seen = true RETURN 1", p)
			found = len(rows)
			return err
		})
		if err != nil {
			return err
		}
		if found == 0 {
			return fmt.Errorf("a write that server %d acknowledged is lost", s.index)
		}
	}
	return nil
}
