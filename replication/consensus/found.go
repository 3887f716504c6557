package consensus

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"graticule/replication"
)

// Found founds the group with a state that is there already: the checkpoint in dir,
// which stands at replication.Founding. It is called before Open, at one member
// alone: the others get the state from it once it leads, so they are opened without
// Bootstrap. A call that was cut off may be repeated.
func Found(cfg Config, servers []string, dir string) error {
	return FoundAt(cfg, servers, dir, replication.Founding(0).Index)
}

// FoundAt is Found for a checkpoint of the founding term that stands at any index.
func FoundAt(cfg Config, servers []string, dir string, index uint64) error {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	snaps, err := openSnapshots(context.Background(), cfg)
	if err != nil {
		return err
	}
	if snaps.links() { // which moves the checkpoint
		clone := filepath.Join(cfg.Dir, "checkpoint")
		defer func() { _ = os.RemoveAll(clone) }()
		if err := cloneCheckpoint(dir, clone); err != nil {
			return err
		}
		dir = clone
	}
	at := replication.Founding(0)
	at.Index = index
	sink, err := snaps.create(*stateMeta(at, votersOf(servers), at.Index))
	if err == nil {
		err = sink.save(dir)
	}
	if err != nil {
		return fmt.Errorf("found group: %w", err)
	}
	log, err := cfg.Log.group(cfg.Group)
	if err != nil {
		return err
	}
	return log.SetUint64([]byte("CurrentTerm"), at.Term) // last: from now on the group has a state (LogDB.Holds)
}
