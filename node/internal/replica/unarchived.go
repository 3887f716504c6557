package replica

import (
	"context"
	"errors"
	"time"

	"graticule/catalog"
	"graticule/replication"
)

const (
	// archivePatience is how long a primary that should leave stays for an archive that makes no progress. A broken
	// bucket must not keep a server, or data in a region, for ever.
	archivePatience = time.Minute
	// archiveNotice is the time without progress after which an event names the cause.
	archiveNotice = 10 * time.Second
	flushTimeout  = 2 * time.Second
)

// archiveWait is how long a leader has kept a primary for the archive. The zero value has not begun.
type archiveWait struct {
	archived uint64
	since    time.Time // the archive has been at that index
	noticed  bool
}

// unarchived is lifecycle.Group.Unarchived, until the patience has run out.
func (d *Replica) unarchived(w *archiveWait) bool {
	if d.n.Archiving.RetainLog == nil {
		return false
	}
	archived, retained := d.n.Archiving.RetainLog(d.Def.ID)
	if retained == 0 {
		return false
	}
	if archived > w.archived || w.since.IsZero() {
		w.archived, w.since = archived, time.Now()
	}
	_, err := d.Group.Entries(archived+1, 0)
	return errors.Is(err, replication.ErrCompacted) && time.Since(w.since) < archivePatience
}

// awaitArchive asks for an upload now, which db.archive.interval may put off for long.
func (d *Replica) awaitArchive(ctx context.Context, def *catalog.Database, server string, w *archiveWait) {
	ctx, cancel := context.WithTimeout(ctx, flushTimeout+2*d.n.Peers.WorstRTT())
	defer cancel()
	err := d.n.Archiving.Flush(ctx, def)
	if err == nil || w.noticed || time.Since(w.since) < archiveNotice {
		return
	}
	w.noticed = true
	state, _ := d.n.Catalog.State()
	name := state.ServerName(server)
	d.n.Events.Add(catalog.Event{
		Kind: catalog.EventRepairBlocked, Database: def.Name, Server: name,
		Message: name + " keeps its primary for up to a minute: it may have commits that the archive lacks",
	})
}
