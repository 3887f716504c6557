package archiver

import (
	"context"
	"errors"
	"sync"
	"time"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/replication/archive"
)

// endingPatience is how long an ending is offered to a bucket that does not take it.
const endingPatience = 10 * time.Minute

// ending is an archive that a change of the catalog has left without a writer.
type ending struct {
	uri    string
	owner  archive.Owner
	reason string
}

// endings returns the archives that were written in one state and are not in a later one.
func endings(before, after *catalog.State) (all []ending) {
	if before.Cluster != after.Cluster { // a clone never had them
		return nil
	}
	check := func(was, is catalog.Archive, owner archive.Owner) {
		switch is.URI {
		case was.URI:
		case "":
			all = append(all, ending{was.URI, owner, "its archiveURI was removed"})
		default:
			all = append(all, ending{was.URI, owner, "it has another archiveURI"})
		}
	}
	for _, was := range before.Databases {
		if configOf(was).URI == "" {
			continue
		}
		switch is, owner := after.Database(was.Name), OwnerOf(before, was); {
		case is == nil:
			all = append(all, ending{was.Archive.URI, owner, "it was dropped"})
		case is.ID != was.ID:
			all = append(all, ending{was.Archive.URI, owner, "it was replaced or recreated"})
		default:
			check(was.Archive, is.Archive, owner)
		}
	}
	if before.SystemArchive.URI != "" {
		check(before.SystemArchive, after.SystemArchive, SystemOwner(before))
	}
	return all
}

// RunEndings has the leader of the system database record in each archive that its database has left it, until ctx
// ends. The database's own replicas cannot: they may be stopped or lost by then. An ending that arrives after the
// database has come back is withdrawn by its uploader.
func (s *Service) RunEndings(ctx context.Context) {
	var writers sync.WaitGroup
	defer writers.Wait()
	before, changed := s.Catalog.State()
	for {
		select {
		case <-ctx.Done():
			return
		case <-changed:
		}
		var after *catalog.State
		after, changed = s.Catalog.State()
		if g, now := s.System.Group(), time.Now().UTC(); g != nil && g.IsLeader() {
			for _, e := range endings(before, after) {
				writers.Go(func() { s.recordEnding(ctx, e, now) })
			}
		}
		before = after
	}
}

func (s *Service) recordEnding(ctx context.Context, e ending, at time.Time) {
	put := func() error {
		tree, err := s.storage().OpenTree(ctx, e.uri)
		if err != nil {
			return err
		}
		a, err := archive.OpenAs(ctx, tree, e.owner.History)
		if errors.Is(err, archive.ErrNoArchive) || errors.Is(err, archive.ErrOtherHistory) { // nothing of it is there
			return nil
		} else if err != nil {
			return err
		}
		return a.PutEnding(ctx, archive.Ending{Time: at, Reason: e.reason})
	}
	for err := put(); err != nil; err = put() {
		if time.Since(at) > endingPatience || !local.Sleep(ctx, watchInterval) {
			s.Log.Warn("an archive that is no longer written could not be marked as such",
				"database", e.owner.Database, "archive", e.uri, "error", err)
			return
		}
	}
}
