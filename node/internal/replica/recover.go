package replica

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"graticule/catalog"
	"graticule/graphstore"
	"graticule/internal/durable"
	"graticule/internal/room"
	"graticule/node/internal/local"
	"graticule/replication"
)

// A store is not synced with each commit, and only a leader tells it which entries of the log to apply. So after a
// crash, the replica of a database without a quorum has acknowledged commits that are in its log alone.

// applyWait is how long a stale backup waits for a leader to commit the end of the log, before it replays that.
const applyWait = time.Second

// openAside opens a store that is no member of any group.
func (n *Set) openAside(def *catalog.Database, dir string) (*graphstore.Store, error) {
	return graphstore.Open(graphstore.Config{
		Dir: dir, Incarnation: def.Incarnation, Room: n.Room, Buffer: n.StoreBuffer(), PageCache: n.PageCache,
		Logger: n.Log, Strict: true, OnFatal: n.Fatal,
		OnDamage: func(graphstore.Damage) {}, // what reads the damage fails, and the server stays up
	})
}

// withLog calls use with a store that has all of a replica's log applied: its own if that has, or else a copy.
func (n *Set) withLog(
	ctx context.Context, def *catalog.Database, store *graphstore.Store, use func(*graphstore.Store) error,
) error {
	if n.isDiverged(def.ID) || n.awaitLogApplied(ctx, def.ID, store) { // the log of the former may go on with another history
		return use(store)
	}
	tmp, err := os.MkdirTemp(n.Path(local.Checkpoints), "replay-")
	if err != nil {
		return fmt.Errorf("make checkpoint folder: %w", err)
	}
	defer func() { _ = os.RemoveAll(tmp) }()
	dir := filepath.Join(tmp, "store")
	if _, err := store.Checkpoint(dir); err != nil {
		return err
	}
	replayed, err := n.openAside(def, dir)
	if err != nil {
		return err
	}
	if err = n.Logs.Replay(ctx, def.ID, replayed); err == nil {
		err = use(replayed)
	}
	return errors.Join(err, closeAside(replayed))
}

// closeAside closes a store that was opened only to be read. It need not have room to flush.
func closeAside(store *graphstore.Store) error {
	if err := store.Close(); !errors.Is(err, room.ErrFull) {
		return err
	}
	return nil
}

// awaitLogApplied reports whether a state machine has applied all that its log has now. It waits a moment for that
// if the group has a leader.
func (n *Set) awaitLogApplied(ctx context.Context, group string, machine Waiter) bool {
	log, err := n.Logs.State(group)
	if err != nil {
		return false
	}
	if g := n.Group(group); g != nil {
		if _, led := g.Leader(); led {
			ctx, cancel := context.WithTimeout(ctx, applyWait)
			defer cancel()
			_ = machine.WaitApplied(ctx, log.LastChange)
		}
	}
	return machine.Applied().Index >= log.LastChange
}

// copySeed makes a seed of all that this server has of a database.
func (n *Set) copySeed(ctx context.Context, database, dir string) error {
	state, _ := n.Catalog.State()
	def := state.ByID(database)
	if err := os.MkdirAll(filepath.Dir(dir), 0o700); err != nil {
		return err
	}
	seed := func(store *graphstore.Store) error {
		return n.withLog(ctx, def, store, func(whole *graphstore.Store) error {
			if _, err := whole.Checkpoint(dir); err != nil {
				return err
			}
			return durable.VerifyTables(ctx, dir) // it replaces all other replicas
		})
	}
	switch d := n.Get(database); {
	case d != nil: // the command comes from a server of 0.2.0, or one that shares a cluster with those
		return seed(d.Store)
	case n.holds.has(database):
		return n.withClosedStore(def, seed)
	}
	return errors.New("it has no open copy")
}

// Replayable reports whether the store is empty and the log has everything, as in a young database after a crash.
func (d *Replica) Replayable() bool {
	log, err := d.n.Logs.State(d.Def.ID)
	return err == nil && log.First == 1 && d.Store.Applied().Index == 0 && d.leaderHere() == "" && !d.Withheld()
}

// CatalogWithLog returns the catalog with all of this server's log of the system database applied.
func (n *Set) CatalogWithLog(ctx context.Context) (*catalog.State, replication.Position, error) {
	machine := n.Catalog
	if !n.awaitLogApplied(ctx, local.SystemGroup, machine) {
		tmp, err := os.MkdirTemp(n.Path(local.Checkpoints), "replay-")
		if err != nil {
			return nil, replication.Position{}, fmt.Errorf("make checkpoint folder: %w", err)
		}
		defer func() { _ = os.RemoveAll(tmp) }()
		if _, err = machine.Checkpoint(tmp); err == nil {
			machine, err = catalog.Open(tmp)
		}
		if err == nil {
			err = n.Logs.Replay(ctx, local.SystemGroup, machine)
		}
		if err != nil {
			return nil, replication.Position{}, err
		}
	}
	position := machine.Applied()
	state, _ := machine.State()
	return state, position, nil
}
