package archiver

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/replication"
	"graticule/replication/archive"
)

const (
	// endingPatience is how long an ending is offered to a bucket that does not take it.
	endingPatience = 7 * 24 * time.Hour
	endingPauseMax = 5 * time.Minute
)

// RunEndings has the leader of the system database record in each archive that its database has left it, until ctx
// ends. The database's own replicas cannot: they may be stopped or lost by then. An ending that arrives after the
// database has come back is withdrawn by its uploader.
func (s *Service) RunEndings(ctx context.Context) {
	var writers sync.WaitGroup
	defer writers.Wait()
	var running sync.Map
	for before, _ := s.Catalog.State(); ; {
		state, changed := s.Catalog.State()
		pending, stored := state.Endings, before.Level() >= replication.Level4
		if !stored { // this server's memory must do
			pending = state.EndingsSince(before, s.Clock.Now().UnixNano())
		}
		for _, e := range pending {
			if !s.leadsSystem() || e.Cluster != state.ClusterAs(s.CloneName) {
				continue
			}
			if _, busy := running.LoadOrStore(e, true); !busy {
				writers.Go(func() {
					defer running.Delete(e)
					s.recordEnding(ctx, e, slices.Contains(state.Endings, e))
				})
			}
		}
		var again <-chan time.Time // this server may come to lead
		if before = state; len(state.Endings) > 0 {
			again = time.After(local.LookAgain)
		}
		select {
		case <-ctx.Done():
			return
		case <-changed:
		case <-again:
		}
	}
}

func (s *Service) leadsSystem() bool {
	g := s.System.Group()
	return g != nil && g.IsLeader()
}

// recordEnding tries until the ending is written or needless. One that the catalog stores is then removed from it.
func (s *Service) recordEnding(ctx context.Context, e catalog.Ending, stored bool) {
	for pause := watchInterval; ; pause = min(2*pause, endingPauseMax) {
		err := s.putEnding(ctx, e)
		if !stored && errors.Is(err, archive.ErrNoArchive) { // nothing would tell that it was begun anew
			return
		}
		if err != nil && pause == watchInterval && ctx.Err() == nil {
			s.Log.Warn("an archive that is no longer written is not marked as such yet", "database", e.Name, "archive", e.URI, "error", err)
		}
		if err == nil || s.Clock.Horizon().Sub(time.Unix(0, e.Time)) > endingPatience {
			break
		}
		if !local.Sleep(ctx, pause) {
			return
		}
		if state, _ := s.Catalog.State(); stored && (!s.leadsSystem() || !slices.Contains(state.Endings, e)) {
			return
		}
	}
	if stored {
		_ = s.System.Change(ctx, catalog.Command{Ended: &e}) // or all is done again
	}
}

func (s *Service) putEnding(ctx context.Context, e catalog.Ending) error {
	tree, err := s.storage().OpenTree(ctx, e.URI)
	if err != nil {
		return err
	}
	a, err := archive.OpenAs(ctx, tree, archive.NewOwner(e.Cluster, e.ID, e.Name, e.Incarnation).History)
	if errors.Is(err, archive.ErrOtherHistory) { // nothing of it is there; an empty place may only be unmounted
		return nil
	} else if err != nil {
		return err
	}
	return a.PutEnding(ctx, archive.Ending{Time: time.Unix(0, e.Time).UTC(), Reason: e.Reason})
}
