package session

import (
	"context"
	"errors"
	"maps"

	"graticule/internal/room"
	"graticule/node/internal/local"
	"graticule/node/internal/replica"
	"graticule/node/internal/txn"
	"graticule/replication"
	"graticule/routing"
	"graticule/status"
)

// catchUp parses bookmarks and waits for the position they give of the system database. Only then is it known which
// databases there are.
func (m *Manager) catchUp(ctx context.Context, bookmarks []string) (routing.Bookmarks, error) {
	if len(bookmarks) == 0 {
		return nil, nil
	}
	marks := routing.Bookmarks{}
	for _, text := range bookmarks {
		if err := marks.Parse(text); err != nil {
			return nil, status.New(status.InvalidBookmark, "08N12",
				"Parsing of supplied bookmarks failed with message: Supplied bookmark is invalid: %s", text).
				Explained("Failed to parse the supplied bookmark. Verify it is correct or check the debug log for more information.")
		}
	}
	if p, ok := marks[local.SystemGroup]; ok {
		return marks, m.await(ctx, "system", p, m.Catalog)
	}
	return marks, nil
}

// await blocks until a replica has reached the position of a bookmark.
func (m *Manager) await(ctx context.Context, database string, p replication.Position, w replica.Waiter) error {
	ctx, cancel := context.WithTimeout(ctx, m.Dynamic().BookmarkTimeout)
	defer cancel()
	switch err := m.Replicas.WaitApplied(ctx, w, p.Index); {
	case errors.Is(err, room.ErrFull): // drivers look for another server
		return unavailable("Database '%s' cannot reach version %d on this server, whose disk is full. "+
			"Ask another server, or make room.", database, p.Index)
	case err != nil:
		return status.New(status.BookmarkTimeout, "08N13",
			"Database '%s' not up to the requested version: %d. Latest database version is %d",
			database, p.Index, w.Applied().Index)
	}
	return nil
}

// awaitReplica waits until r has the database's first state, what it had before a restart, and the bookmark's position.
func (t *transaction) awaitReplica(r *replica.Replica) error {
	ctx, def := t.scope.Context, t.scope.Database
	if err := r.AwaitLoaded(ctx); err != nil {
		return err
	}
	if err := r.AwaitResumed(ctx); err != nil {
		return err
	}
	p, given := t.bookmarks[def.ID]
	if !given {
		return nil
	}
	if p.Incarnation != def.Incarnation {
		return status.New(status.InvalidBookmark, "08N12", "The bookmark is of an earlier incarnation of database '%s'.", def.Name)
	}
	delete(t.bookmarks, def.ID)
	if r.Store.Applied().Index >= p.Index {
		return nil
	}
	return t.session.m.await(ctx, def.Name, p, r.Store)
}

// awaitFresh waits until db is as fresh as the transaction's maxStaleness asks for.
func (t *transaction) awaitFresh(db *txn.Database) error {
	bound, given, err := txn.MaxStaleness(t.config.Metadata)
	if !given || db.AwaitFresh(t.scope.Context, bound, t.session.m.Dynamic().BookmarkTimeout) == nil {
		return err
	}
	if ended := context.Cause(t.scope.Context); ended != nil {
		return ended
	}
	return unavailable("Database '%s' may be more than %v behind on this server.", t.Database(), bound)
}

// bookmarksUnchecked is how many positions are handed on without looking whether their databases still exist.
const bookmarksUnchecked = 64

func (m *Manager) pruneBookmarks(marks routing.Bookmarks) {
	if len(marks) <= bookmarksUnchecked {
		return
	}
	state, _ := m.Catalog.State()
	known := map[string]bool{local.SystemGroup: true}
	for _, d := range state.Databases {
		known[d.ID] = true
	}
	maps.DeleteFunc(marks, func(id string, _ replication.Position) bool { return !known[id] })
}

// bookmark merges the bookmarks of the participants with those that the client gave for other databases.
func (t *transaction) bookmark() (string, error) {
	main := t.main()
	own := main.Bookmark()
	alsoSystem := t.system.Changed() && main != &t.system
	if !alsoSystem && (len(t.bookmarks) == 0 || t.remote != nil) { // the executor has handed them on
		return own, nil
	}
	marks := routing.Bookmarks{}
	maps.Copy(marks, t.bookmarks)
	err := marks.Parse(own)
	if alsoSystem {
		err = errors.Join(err, marks.Parse(t.system.Bookmark()))
	}
	return marks.String(), err
}
