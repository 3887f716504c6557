package archiver

import (
	"context"
	"errors"
	"fmt"
	"time"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/replication/archive"
)

// location is where the catalog says that one database, or system, is archived.
type location struct {
	s        *Service
	database string // its id
	uri      string
	owner    archive.Owner
}

func (l location) config(state *catalog.State) catalog.Archive {
	if l.database == local.SystemGroup {
		return state.SystemArchive
	}
	return state.ByID(l.database).Archive
}

// current returns the configuration as the leader of system has it, if that can be reached.
func (l location) current(ctx context.Context) catalog.Archive {
	l.s.System.CatchUp(ctx)
	state, _ := l.s.Catalog.State()
	return l.config(state)
}

// open opens the archive, and begins it unless the caller or the catalog knows that there was one.
func (l location) open(ctx context.Context, existed bool) (*archive.Archive, error) {
	tree, err := l.s.storage().OpenTree(ctx, l.uri)
	if err != nil {
		return nil, err
	}
	a, err := archive.OpenAs(ctx, tree, l.owner.History)
	if errors.Is(err, archive.ErrNoArchive) && !existed && !l.current(ctx).Begun {
		if a, err = archive.Claim(ctx, tree, l.owner); err == nil {
			l.noteBegun(ctx, a, takeOverAfter/2) // the first base must not wait long for system
		}
		return a, err
	}
	return a, explainAbsence(err)
}

// verify returns an error unless the archive is still there.
func (l location) verify(ctx context.Context, a *archive.Archive) error {
	return explainAbsence(a.Verify(ctx))
}

func explainAbsence(err error) error {
	if errors.Is(err, archive.ErrNoArchive) {
		return fmt.Errorf("%w; it had one, so check that all servers reach the same place, or remove the option "+
			"archiveURI and set it again to begin anew", err)
	}
	return err
}

// keep makes the catalog and the archive agree that this one is written. It is repeated, so a failure can wait.
func (l location) keep(ctx context.Context, a *archive.Archive) {
	l.noteBegun(ctx, a, watchInterval)
	e, err := a.Ending(ctx)
	if (e.Err() != nil || errors.Is(err, archive.ErrDamaged)) && l.current(ctx).URI == l.uri {
		_ = a.PutEnding(ctx, archive.Ending{}) // no deletion, which a bucket may forbid
	}
}

// noteBegun sets catalog.Archive.Begun.
func (l location) noteBegun(ctx context.Context, a *archive.Archive, timeout time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for {
		state, basis := l.s.Catalog.Basis()
		config := l.config(state)
		if config.Begun || config.URI != l.uri || a.Verify(ctx) != nil {
			return
		}
		config.Begun = true
		command := catalog.Command{SystemArchive: &config, Basis: basis}
		if l.database != local.SystemGroup {
			def := *state.ByID(l.database)
			def.Archive = config
			command = catalog.Command{AlterDatabase: &def, Basis: basis}
		}
		if err := l.s.System.Change(ctx, command); !errors.Is(err, catalog.ErrChanged) || !local.Sleep(ctx, awaitInterval) {
			return
		}
	}
}
