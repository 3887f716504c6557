package replica

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"graticule/catalog"
	"graticule/graphstore"
	"graticule/internal/durable"
	"graticule/node/internal/failure"
	"graticule/node/internal/lifecycle"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/replication"
	"graticule/replication/consensus"
	"graticule/replication/stream"
	"graticule/transport"
)

// A primary that has lost both its store and its snapshot copies a store from another primary, over a feed. It keeps its
// Raft log and so all that it has promised, which lets this work where the others have no quorum without it.
//
// The copy is made outside the replica's folder, which the reconciler may delete meanwhile, and is moved in by the
// reconciler's next attempt to open the replica.
type refills struct {
	running sync.Map // *refill by database id
	causes  sync.Map // the damage for which a store was last set aside, by database id: error
	workers sync.WaitGroup
}

type refill struct {
	status  error             // why the replica does not open
	install chan func() error // offered once the copy is complete
}

// finish installs a complete copy and reports that it did. While one is under way it returns the replica's status.
func (r *refills) finish(database string) (installed bool, err error) {
	found, ok := r.running.Load(database)
	if !ok {
		return false, nil
	}
	job := found.(*refill)
	select {
	case install := <-job.install:
		return true, install()
	default:
		return false, job.status
	}
}

// refill starts to copy the store of a member whose state is lost, and returns the replica's status.
func (n *Set) refill(ctx context.Context, def *catalog.Database, member consensus.Config, lost error) error {
	if cause, ok := n.refills.causes.Load(def.ID); ok {
		lost = fmt.Errorf("%v; %w", cause, lost)
	}
	kept := n.Path("databases", def.ID, "store"+damagedSuffix)
	if _, err := os.Stat(kept); err == nil {
		lost = fmt.Errorf("%w; the damaged store is kept in %s", lost, kept)
	}
	if obstacle := refillObstacle(len(n.otherPrimaries(def.ID)), n.FormatLevel()); obstacle != "" {
		return fmt.Errorf("%w; %s", lost, obstacle)
	}
	job := &refill{fmt.Errorf("%w; it is being copied from another primary", lost), make(chan func() error)}
	n.refills.running.Store(def.ID, job)
	n.refills.workers.Go(func() {
		defer n.refills.running.CompareAndDelete(def.ID, job)
		if err := n.runRefill(ctx, def, member, job); err != nil && ctx.Err() == nil {
			n.Log.Warn("copy a store from another primary", "database", def.Name, "error", err)
		}
	})
	return job.status
}

// refillObstacle returns why a store cannot be copied now, or "".
func refillObstacle(otherPrimaries int, level replication.FormatLevel) string {
	switch {
	case otherPrimaries == 0:
		return "no other primary is up to copy it from: start one, or recreate the database from a secondary or a backup"
	case level < replication.Level3: // older servers lack the operation "configuration"
		return "it is copied from another primary once the cluster has format level 3: finish the upgrade"
	}
	return ""
}

func (n *Set) otherPrimaries(database string) []string {
	def, _ := n.desired(database)
	var alive []string
	for _, m := range n.Members.Topology().Alive() {
		if m.ID == n.ID || !slices.Contains(def.Voters, m.ID) {
			continue
		}
		if alive = append(alive, m.ID); m.Region == n.Config.Region {
			alive[0], alive[len(alive)-1] = m.ID, alive[0]
		}
	}
	return alive
}

var errNoRefill = errors.New("the replica is no longer wanted, or no other primary is up")

func (n *Set) runRefill(ctx context.Context, def *catalog.Database, member consensus.Config, job *refill) error {
	tmp, err := os.MkdirTemp(n.Path(local.Checkpoints), "refill-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(tmp) }()
	dir := filepath.Join(tmp, "store")
	store, err := graphstore.Open(graphstore.Config{
		Dir: dir, Incarnation: def.Incarnation, Room: n.Room, Buffer: n.StoreBuffer(), PageCache: n.PageCache, Logger: n.Log,
		Level: n.FormatLevel, Strict: true, OnFatal: n.Fatal,
		OnDamage: func(graphstore.Damage) {}, // the feed or the installation then fails, and starts over
	})
	if err != nil {
		return err
	}
	closeStore := sync.OnceValue(store.Close)
	defer func() { _ = closeStore() }()

	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	feeding, fed := context.WithCancel(ctx)
	defer fed()
	feed := &stream.Receiver{
		Machine: store, Dir: tmp, Logger: n.Log.With("database", def.Name), Level: n.FormatLevel, Room: n.Room,
		Dial: n.dialPrimaries(def.ID),
	}
	n.refills.workers.Go(func() {
		for local.Sleep(ctx, relayCheck) {
			_, want := n.desired(def.ID)
			if want.Database != lifecycle.Running || want.Role != lifecycle.Primary || want.Excluded || len(n.otherPrimaries(def.ID)) == 0 {
				cancel(errNoRefill)
			} else if store.Applied().Index > 0 && !feed.Copying().Active {
				fed()
			}
		}
	})
	if feed.Run(feeding); feeding.Err() == nil {
		return errors.New("the copy has stopped applying its feed")
	}
	installed := make(chan struct{})
	install := func() error {
		defer close(installed)
		defer n.refills.running.CompareAndDelete(def.ID, job)
		member.Machine = store
		err := consensus.Rebase(member, func(index uint64) (consensus.Configuration, error) { return n.configurationAt(ctx, def.ID, index) })
		if err = errors.Join(err, closeStore()); err == nil {
			err = replaceFolder(n.Path("databases", def.ID, "store"), dir)
		}
		if err != nil {
			return fmt.Errorf("%w: %w", job.status, err)
		}
		n.Log.Info("copied a store from another primary", "database", def.Name, "index", store.Applied().Index)
		return nil
	}
	if ctx.Err() == nil {
		select {
		case job.install <- install:
			<-installed
			return nil
		case <-ctx.Done():
		}
	}
	return context.Cause(ctx)
}

func replaceFolder(dir, by string) error {
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	if err := os.Rename(by, dir); err != nil {
		return err
	}
	return durable.Sync(filepath.Dir(dir))
}

// dialPrimaries returns a Dial for a feed from the nearest other primary that has a state. It stays with one for as long
// as that has, since only the same source can resume a copy.
func (n *Set) dialPrimaries(database string) func(context.Context) (net.Conn, error) {
	var last string
	return func(ctx context.Context) (net.Conn, error) {
		for _, id := range append([]string{last}, n.otherPrimaries(database)...) {
			m, known := n.Members.Topology().Member(id)
			if !known {
				continue
			}
			var all map[string]Status
			if n.Peers.Call(ctx, id, peer.Request{Op: "status"}, &all) != nil || all[database].Applied == 0 || all[database].Copying.Active {
				continue
			}
			dial, cancel := context.WithTimeout(ctx, peer.CallTimeout)
			c, err := n.Network.DialDedicated(dial, m.Cluster, id, transport.Feed, []byte(database))
			if cancel(); err == nil {
				last = id
				return c, nil
			}
		}
		return nil, failure.ErrNoAnswer
	}
}

// configurationAt asks the other primaries for the members of their group at a log index.
func (n *Set) configurationAt(ctx context.Context, database string, index uint64) (c consensus.Configuration, err error) {
	payload, _ := json.Marshal(index) // a number
	err = failure.ErrNoAnswer
	for _, id := range n.otherPrimaries(database) {
		if err = n.Peers.Call(ctx, id, peer.Request{Op: "configuration", Database: database, Payload: payload}, &c); err == nil {
			break
		}
	}
	return c, err
}

func (n *Set) opConfiguration(_ context.Context, req peer.Request) (any, error) {
	var index uint64
	if err := json.Unmarshal(req.Payload, &index); err != nil {
		return nil, err
	}
	if d := n.Get(req.Database); d != nil && d.Group != nil {
		return d.Group.ConfigurationAt(index)
	}
	return nil, errClosed
}
