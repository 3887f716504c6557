package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

func (op *operator) randomTopology() string {
	primaries := 1 + op.random.IntN(operatorServers-1)
	return topology(primaries, op.random.IntN(operatorServers-primaries))
}

func (op *operator) alter(ctx context.Context) error {
	_, failure := op.try(ctx, op.randomTopology())
	sleep(ctx, op.upTo(time.Second))
	return failure
}

func (op *operator) stopAndStart(ctx context.Context) error {
	alters := op.random.IntN(2) == 0
	_, err := op.try(ctx, "STOP DATABASE neo4j")
	if err == nil && alters {
		err = op.alter(ctx)
	}
	if err == nil {
		err = op.insist(ctx, "START DATABASE neo4j")
	}
	if err != nil {
		return err
	}
	return op.awaitCommits(ctx, 1)
}

func (op *operator) cordon(ctx context.Context) error {
	id, err := op.id(op.victim(ctx))
	if err != nil {
		return err
	}
	_, err = op.try(ctx, "CALL dbms.cluster.cordonServer('"+id+"')")
	return errors.Join(err, op.alter(ctx), op.insist(ctx, "ENABLE SERVER '"+id+"'"))
}

// deallocate removes a server and destroys its disk as soon as the cluster says that this is safe. Half of the time
// the database is stopped while its replica moves.
func (op *operator) deallocate(ctx context.Context) error {
	s, stops := op.victim(ctx), op.random.IntN(2) == 0
	id, err := op.id(s)
	if err != nil {
		return err
	}
	if _, err := op.try(ctx, "DEALLOCATE DATABASES FROM SERVER '"+id+"'"); err != nil {
		return err
	}
	if stops {
		_, err := op.try(ctx, "STOP DATABASE neo4j")
		sleep(ctx, 2*time.Second)
		if state, _ := op.serverState(ctx, id); state != "Deallocated" {
			err = errors.Join(err, op.insist(ctx, "START DATABASE neo4j"))
		}
		if err != nil {
			return err
		}
	}
	if err := op.dropServer(ctx, id); err != nil {
		return err
	}
	return errors.Join(op.wipe(ctx, s), op.insist(ctx, "START DATABASE neo4j"))
}

// id returns the id in a server's data folder. Names repeat after a wipe.
func (op *operator) id(s *server) (string, error) {
	text, err := os.ReadFile(filepath.Join(op.data(s), "server-id"))
	id, _, _ := strings.Cut(string(text), "\n")
	return id, err
}

// serverState is "" for a server that the cluster does not list.
func (op *operator) serverState(ctx context.Context, id string) (string, error) {
	rows, err := query(ctx, op.routed, "system", "SHOW SERVERS YIELD serverId, state WHERE serverId = $id", params{"id": id})
	if len(rows) == 0 {
		return "", err
	}
	return rows[0].Values[1].(string), err
}

// dropServer takes a server through the steps of its removal, from whichever it has reached.
func (op *operator) dropServer(ctx context.Context, id string) error {
	return retry(ctx, recoveryTimeout, "remove server "+id, func(ctx context.Context) error {
		state, err := op.serverState(ctx, id)
		switch state {
		case "", "Dropped":
			return err
		case "Deallocated":
			_, err = query(ctx, op.routed, "system", "DROP SERVER '"+id+"'", nil)
			return err
		case "Deallocating":
		default:
			_, err = query(ctx, op.routed, "system", "DEALLOCATE DATABASES FROM SERVER '"+id+"'", nil)
		}
		return errors.Join(err, fmt.Errorf("it is %s", state))
	})
}

// wipe starts a server on an empty folder, and waits until it has joined under its new id.
func (op *operator) wipe(ctx context.Context, s *server) error {
	_ = s.kill() // one that was dropped or damaged may have exited
	if err := errors.Join(os.RemoveAll(op.data(s)), s.start()); err != nil {
		return err
	}
	return op.awaitReady(ctx, s)
}

func (op *operator) awaitReady(ctx context.Context, s *server) error {
	return retry(ctx, recoveryTimeout, fmt.Sprint("start server ", s.index), func(ctx context.Context) error {
		return get(ctx, s.http, "/ready", discard)
	})
}

// createAndDrop checks that an error which says that nothing was changed is true, and that a drop removes the files.
func (op *operator) createAndDrop(ctx context.Context) error {
	if err := errors.Join(
		op.insist(ctx, "CREATE DATABASE scratch IF NOT EXISTS TOPOLOGY 3 PRIMARIES"),
		ensure(ctx, op.routed, "scratch", "CREATE (:N)", nil),
	); err != nil {
		return err
	}
	rows, err := query(ctx, op.routed, "scratch", "CALL db.info() YIELD id", nil)
	if err != nil {
		return ensure(ctx, op.routed, "system", "DROP DATABASE scratch IF EXISTS", nil)
	}
	id := rows[0].Values[0].(string)
	outcome, err := op.try(ctx, "DROP DATABASE scratch")
	if err == nil && outcome != nil && strings.Contains(strings.ToLower(outcome.Error()), "nothing was") {
		err = ensure(ctx, op.routed, "system", "ALTER DATABASE scratch SET ACCESS READ WRITE", nil)
	}
	if err = errors.Join(err, ensure(ctx, op.routed, "system", "DROP DATABASE scratch IF EXISTS", nil)); err != nil {
		return err
	}
	return retry(ctx, recoveryTimeout, "remove the files", func(context.Context) error {
		folders, err := filepath.Glob(filepath.Join(op.dir, "*", "databases", "*"))
		if i := slices.IndexFunc(folders, func(f string) bool { return sameID(filepath.Base(f), id) }); i >= 0 {
			return fmt.Errorf("%s is still there", folders[i])
		}
		return err
	})
}

func sameID(a, b string) bool {
	return strings.EqualFold(strings.ReplaceAll(a, "-", ""), strings.ReplaceAll(b, "-", ""))
}

// recreate kills all primaries, starts the former leader, and recreates the database from what its disk holds.
func (op *operator) recreate(ctx context.Context) error {
	return op.withoutWrites(ctx, func() error {
		survivor, others, err := op.primaries(ctx)
		if err != nil {
			return err
		}
		id, err := op.id(survivor)
		if err != nil {
			return err
		}
		err = errors.Join(others[0].kill(), others[1].kill(), survivor.kill(), survivor.start())
		if err != nil {
			return err
		}
		text := fmt.Sprintf("CALL dbms.recreateDatabase('neo4j', {seedingServers: ['%s'], primaries: %d, secondaries: 0})",
			id, usualPrimaries)
		if !op.systemAnswers(ctx) { // they held its quorum too
			err = others[0].start()
		}
		if err == nil {
			err = ensure(ctx, op.routed, "system", text, nil)
		}
		for _, s := range others {
			if s.process == nil {
				err = errors.Join(err, s.start())
			}
		}
		return err
	})
}

// systemAnswers reports whether the system database takes a change within some election timeouts.
func (op *operator) systemAnswers(ctx context.Context) bool {
	return retry(ctx, 15*time.Second, "change system", func(ctx context.Context) error {
		_, err := query(ctx, op.routed, "system", "CREATE OR REPLACE ROLE probe", nil)
		return err
	}) == nil
}

// primaries returns the leader, which has every acknowledged commit in its log, and the followers.
func (op *operator) primaries(ctx context.Context) (leader *server, followers []*server, err error) {
	err = retry(ctx, recoveryTimeout, "find the primaries", func(ctx context.Context) error {
		rows, err := query(ctx, op.routed, "system", "SHOW DATABASE neo4j YIELD address, role, writer WHERE role = 'primary'", nil)
		leader, followers = nil, nil
		for _, row := range rows {
			s := op.servers[slices.IndexFunc(op.servers, func(s *server) bool { return s.bolt == row.Values[0] })]
			if row.Values[2] == true {
				leader = s
			} else {
				followers = append(followers, s)
			}
		}
		if err == nil && (leader == nil || len(followers) != usualPrimaries-1) {
			return fmt.Errorf("%d primaries, %d of them followers", len(rows), len(followers))
		}
		return err
	})
	return leader, followers, err
}

// backUpAndRestore replaces the database by its own backup.
func (op *operator) backUpAndRestore(ctx context.Context) error {
	return op.withoutWrites(ctx, func() error {
		file := filepath.Join(op.dir, "neo4j.backup")
		backUp := func(ctx context.Context) error {
			return get(ctx, op.leader(ctx).http, "/db/neo4j/backup", saveAs(file))
		}
		outcome, err := op.interrupted(ctx, backUp)
		if err == nil && outcome != nil {
			err = retry(ctx, recoveryTimeout, "back up", backUp)
		}
		if err != nil {
			return err
		}
		return op.insist(ctx, fmt.Sprintf(
			"CREATE OR REPLACE DATABASE neo4j TOPOLOGY %d PRIMARIES OPTIONS {seedURI: 'file://%s'}", usualPrimaries, file))
	})
}
