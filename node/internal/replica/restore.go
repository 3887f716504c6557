package replica

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"graticule/catalog"
	"graticule/graphstore"
	"graticule/node/internal/peer"
	"graticule/node/internal/peerauth"
	"graticule/node/internal/seedsource"
	"graticule/replication/archive"
	"graticule/replication/backup"
	"graticule/status"
)

// The operations of restores (docs/format/messages.md).
const (
	opRestore = "restore"
	// OpRestores answers with the []Restoring of a server.
	OpRestores = "restores"
)

const progressLogInterval = 10 * time.Second

// Archiving connects replicas with the packages that write and follow archives. The zero value has none.
type Archiving struct {
	IdentityFile string
	// RetainLog is consensus.Config.Retain by database id.
	RetainLog func(database string) (after uint64, bytes int64)
	// Flush uploads at once, and waits until the archive has all commits so far. It is set together with RetainLog.
	Flush func(context.Context, *catalog.Database) error
	// Attendants run beside each open replica. Its store is closed only after they have returned.
	Attendants []func(context.Context, *Replica)

	restores sync.Map // *atomic.Pointer[Restoring] by folder
}

func (a *Archiving) retain(database string) func() (uint64, int64) {
	if a.RetainLog == nil {
		return nil
	}
	return func() (uint64, int64) { return a.RetainLog(database) }
}

func (d *Replica) startAttendants() {
	for _, attend := range d.n.Archiving.Attendants {
		d.wg.Go(func() { attend(d.Life, d) })
	}
}

// sealedError returns the error for a commit that was refused, if that is because the database has become read-only.
func (d *Replica) sealedError() error {
	if !graphstore.Sealed(d.Placement().Seal) {
		return nil
	}
	return status.New(status.WriteOnReadOnlyDatabase, "42N18", "Database '%s' is read only: %s.", d.Def.Name, d.Placement().ReadOnlyReason())
}

// Restoring is a restore from an archive that is under way.
type Restoring struct {
	Database string `json:"database"` // its name; it is not in the catalog yet
	URI      string `json:"uri"`
	archive.Progress
}

// RegisterRestores adds the operations of restores.
func (n *Set) RegisterRestores(ops peer.Operations) {
	ops.Handle(opRestore, peerauth.Members, func(ctx context.Context, req peer.Request) (any, error) {
		var s Seed
		if err := json.Unmarshal(req.Payload, &s); err != nil {
			return nil, err
		}
		return n.stage(ctx, req.Database, s)
	})
	ops.Handle(OpRestores, peerauth.Members, func(context.Context, peer.Request) (any, error) {
		var all []*Restoring
		for _, r := range n.Archiving.restores.Range {
			all = append(all, r.(*atomic.Pointer[Restoring]).Load())
		}
		return all, nil
	})
}

// readSource reads the backup or archive that a seed names into dir.
func (n *Set) readSource(ctx context.Context, from seedsource.Opener, s Seed, dir string) (*archive.Result, error) {
	var keys backup.Identities
	var err error
	if !s.Confined { // or anyone could have the server decrypt a backup
		if keys, err = backup.ReadIdentities(n.Archiving.IdentityFile); err != nil {
			return nil, err
		}
	}
	needed := s.Standby || s.Until != archive.Until{}
	if !needed && (s.Confined || strings.HasSuffix(s.URI, ".backup")) {
		return readSeed(ctx, from, s.URI, keys, dir)
	}
	tree, err := from.Tree(ctx, s.URI)
	var a *archive.Archive
	if err == nil {
		a, err = archive.Open(ctx, tree)
	}
	switch {
	case err == nil:
		return n.restore(ctx, a, s, keys, dir)
	case needed && (tree == nil || strings.HasSuffix(s.URI, ".backup") || errors.Is(err, archive.ErrNoArchive)):
		return nil, fmt.Errorf("an archive is needed, not a single backup: %w", err)
	case needed:
		return nil, err
	}
	result, asBackup := readSeed(ctx, from, s.URI, keys, dir)
	if asBackup != nil && tree != nil {
		return nil, fmt.Errorf("as a backup: %w; as an archive: %w", asBackup, err)
	}
	return result, asBackup
}

func (n *Set) restore(ctx context.Context, a *archive.Archive, s Seed, keys backup.Identities, dir string) (*archive.Result, error) {
	if a.Database == "system" {
		return nil, errors.New("it is an archive of users and roles, which `graticule restore` reads")
	}
	if err := s.Admit(a.Database); err != nil {
		return nil, err
	}
	if s.Remote != "" && !strings.EqualFold(s.Remote, a.Database) {
		return nil, fmt.Errorf("it is the archive of database '%s', not of '%s'", a.Database, s.Remote)
	}
	var shown atomic.Pointer[Restoring]
	shown.Store(&Restoring{Database: s.Name, URI: s.URI})
	n.Archiving.restores.Store(dir, &shown)
	defer n.Archiving.restores.Delete(dir)
	log, logged := n.Log.With("database", s.Name, "archive", s.URI), time.Now()
	result, err := a.Restore(ctx, archive.Restore{
		Until: s.Until, Keys: keys, Now: n.Clock.Now(), Level: n.FormatLevel(),
		Store: graphstore.Config{
			Dir: dir, Room: n.Room, Buffer: n.StoreBuffer(), PageCache: n.PageCache, Logger: log, Level: n.FormatLevel,
			OnFatal: n.Fatal,
		},
		Progress: func(p archive.Progress) {
			if shown.Store(&Restoring{s.Name, s.URI, p}); time.Since(logged) > progressLogInterval {
				logged = time.Now()
				log.Info("restoring", "progress", p.String())
			}
		},
	})
	if err != nil {
		return nil, err
	}
	log.Info("restored", "txn", result.Txn, "time", result.Time, "at_end", result.AtEnd, "skipped", result.Skipped)
	return &result, nil
}
