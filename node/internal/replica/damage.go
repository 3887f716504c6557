package replica

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"graticule/catalog"
	"graticule/graphstore"
	"graticule/internal/durable"
	"graticule/node/internal/local"
	"graticule/node/internal/scrub"
)

// Damage is repaired from the nearest sound source (docs/recovery.md):
//
//  1. a table from the store's own pages, while it runs;
//  2. the pages from the records, by reopening the replica;
//  3. a whole store from its snapshot and log, or a secondary's from its feed, after its files are set aside;
//  4. a primary's store from another primary, if the snapshot is damaged too (refill.go).
//
// With none of these the replica stays quarantined, and its files stay.

// damagedSuffix follows the name of a store that was set aside. Older ones have a number after it.
const damagedSuffix = ".damaged"

// health passes what a store reports about damage on to its replica.
type health struct {
	changed  chan struct{}
	handOver atomic.Bool // leadership should move
	repaired atomic.Bool // the snapshot may share a damaged table
	diverged atomic.Bool // see Set.diverge
	lost     atomic.Bool // the store must be closed
	reopen   atomic.Bool // and leadership has moved, if it can; the reconciler reads this
}

// openStore opens a replica's store. If that is damaged, or was given up, it is set aside, and anew reports that the
// returned one is empty.
func (n *Set) openStore(ctx context.Context, def catalog.Database, h *health) (_ *graphstore.Store, anew bool, _ error) {
	cfg := graphstore.Config{
		Dir: n.Path("databases", def.ID, "store"), Incarnation: def.Incarnation, Room: n.Room, Buffer: n.StoreBuffer(),
		PageCache: n.PageCache, Logger: n.Log, Strict: true, Level: n.FormatLevel, FS: n.Host.FS(), OnFatal: n.Fatal,
		ChangeRetention: func() graphstore.ChangeRetention { return n.changeRetention(&def) },
		Background:      n.Background,
		OnStopped:       func(cause error) { n.stop(&def, h, cause) },
		Now:             n.Clock.Horizon,
		OnDamage:        func(d graphstore.Damage) { n.noteDamage(&def, h, d) },
	}
	refilled, err := n.refills.finish(def.ID)
	if err != nil {
		return nil, false, err
	}
	overruled, err := n.SetAside(def.ID, cfg.Dir)
	if err != nil {
		return nil, false, err
	}
	stopped, givenUp := n.givenUp.LoadAndDelete(def.ID)
	cause, _ := stopped.(error)
	if cause == nil {
		store, err := graphstore.Open(cfg)
		if err == nil || !givenUp && !errors.Is(err, graphstore.ErrDamaged) {
			return store, overruled || refilled, err
		}
		cause = err
	}
	if err := ctx.Err(); err != nil {
		return nil, false, err
	}
	kept, err := setDamagedAside(cfg.Dir)
	if err != nil {
		return nil, false, errors.Join(cause, err)
	}
	n.Log.Error("a damaged store is set aside and rebuilt; delete its files once the replica is online",
		"database", def.Name, "files", kept, "error", cause)
	n.Metrics.Damage.WithLabelValues("store").Inc()
	n.refills.causes.Store(def.ID, cause)
	store, err := graphstore.Open(cfg)
	return store, true, err
}

// setDamagedAside renames a store. It deletes no earlier one, which may still be the only copy of the data.
func setDamagedAside(store string) (kept string, err error) {
	kept = store + damagedSuffix
	if _, err := os.Lstat(store); errors.Is(err, fs.ErrNotExist) {
		return kept, nil
	}
	err = os.Rename(kept, fmt.Sprintf("%s-%d", kept, time.Now().UnixNano()))
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		err = os.Rename(store, kept)
	}
	if err != nil {
		return "", fmt.Errorf("set the damaged store aside: %w", err)
	}
	return kept, durable.Sync(filepath.Dir(store))
}

// noteDamage is called by a store, from any goroutine.
func (n *Set) noteDamage(def *catalog.Database, h *health, d graphstore.Damage) {
	log := n.Log.With("database", def.Name, "error", d.Err)
	switch d.Stage {
	case graphstore.Repairing:
		log.Error("a table is damaged, and is written again from the pages")
		h.handOver.Store(true)
	case graphstore.Repaired:
		log.Warn("a damaged file was repaired")
		n.Metrics.Damage.WithLabelValues("file").Inc()
		h.repaired.Store(true)
	case graphstore.PagesLost:
		log.Error("the page file is damaged; the replica closes, and rebuilds it from the records")
		n.Metrics.Damage.WithLabelValues("pages").Inc()
		h.lost.Store(true)
	case graphstore.RecordsLost:
		log.Error("a store is damaged and cannot repair itself; the replica closes")
		n.givenUp.Store(def.ID, d.Err)
		h.lost.Store(true)
	}
	signal(h.changed)
}

// tendDamage acts on the reports of the replica's store until ctx ends.
func (d *Replica) tendDamage(ctx context.Context) {
	h := d.health
	for {
		select {
		case <-ctx.Done():
			return
		case <-h.changed:
		}
		lost := h.lost.Load()
		switch repairing := h.handOver.Swap(false); {
		case d.Group == nil:
		case lost: // closing it causes an election anyway
			d.resign(ctx, handOverPatience)
		case repairing:
			d.resign(ctx, resignTimeout)
		}
		if lost {
			h.reopen.Store(true)
			signal(d.n.wakeup)
			return
		}
		if h.repaired.Swap(false) && d.Group != nil {
			d.Group.RenewSnapshot()
		}
	}
}

// resignTimeout is how long a leader with a repaired table looks for a successor before it stays.
const resignTimeout = 30 * time.Second

// resign hands leadership over, and keeps trying while the others are down or slow.
func (d *Replica) resign(ctx context.Context, timeout time.Duration) {
	if len(d.Group.Voters()) < 2 {
		return
	}
	end := time.Now().Add(timeout)
	for err := d.Group.StepDown(); local.Sleep(ctx, relayCheck) && d.Group.IsLeader(); err = d.Group.StepDown() {
		if time.Now().After(end) {
			d.n.Log.Warn("a damaged leader found no successor", "database", d.Def.Name, "error", err)
			return
		}
	}
}

// scrub verifies the open replicas in the background until ctx ends.
func (n *Set) scrub(ctx context.Context) {
	targets := func() (all []scrub.Target) {
		for _, d := range n.All() {
			all = append(all, d.scrub)
		}
		return all
	}
	scrub.Run(ctx, n.Config.Scrub, targets, func(bytes int) { n.Metrics.ScrubBytes.Add(float64(bytes)) })
}

func (d *Replica) scrub(ctx context.Context, pace scrub.Pace) {
	loaded := d.loaded()
	switch err := d.Store.Scrub(ctx, pace); {
	case ctx.Err() != nil, d.Life.Err() != nil, errors.Is(err, graphstore.ErrClosed):
	case errors.Is(err, graphstore.ErrDamaged): // the store has reported it
	case err != nil:
		d.n.Log.Warn("a scrub ended early", "database", d.Def.Name, "error", err)
	default:
		d.n.Metrics.ScrubbedAt.WithLabelValues(d.Def.Name).SetToCurrentTime()
		if loaded {
			d.removeOldDamage()
		}
	}
}

// removeOldDamage keeps only the newest damaged store of a replica that is sound again.
func (d *Replica) removeOldDamage() {
	dir := d.n.Path("databases", d.Def.ID)
	old, _ := fs.Glob(os.DirFS(dir), "store"+damagedSuffix+"-*") // the pattern is valid
	for _, name := range old {
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			d.n.Log.Warn("remove an old damaged store", "database", d.Def.Name, "error", err)
		}
	}
}
