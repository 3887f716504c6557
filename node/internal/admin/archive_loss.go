package admin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"graticule/catalog"
	"graticule/cypher/notice"
	"graticule/node/internal/archiver"
	"graticule/node/internal/replica"
	"graticule/replication/archive"
	"graticule/status"
)

// discard is what is known when the data of a database is about to be deleted.
type discard struct {
	committed uint64 // the last change that a replica has
	unheard   bool   // no majority of the primaries has answered, so there may be later ones
	archives  bool   // the database has an archive of its own history
	archived  uint64 // how far that can be restored

	// If a restore of the same history replaces it:
	restored *archive.Result
	until    archive.Until
	complete bool // the restored archive had all commits when the restore began
}

// loss says which commits would be gone although the operator has reason to think them kept, or "".
func (d discard) loss() string {
	switch r := d.restored; {
	case r == nil && d.archives && d.committed > d.archived:
		return fmt.Sprintf("its archive lacks transactions %d to %d", d.archived+1, d.committed)
	case r != nil && !r.AtEnd && r.Doubt != "":
		return "the restore may end before its time: " + r.Doubt
	case r == nil, !r.AtEnd, d.until.Txn != 0:
	case d.committed <= r.Txn && d.unheard && !d.complete && !d.until.Time.IsZero():
		return fmt.Sprintf("its archive ends with transaction %d of %s, before the time to restore, and too few primaries "+
			"answer to tell whether more was committed", r.Txn, archive.FormatTime(r.Time))
	case d.committed <= r.Txn:
	case d.until.Time.IsZero():
		return fmt.Sprintf("the restore ends with transaction %d, and the database has reached %d", r.Txn, d.committed)
	case !d.complete:
		return fmt.Sprintf("its archive ends with transaction %d of %s, before the time to restore, and lacks "+
			"transactions %d to %d", r.Txn, archive.FormatTime(r.Time), r.Txn+1, d.committed)
	}
	return ""
}

// ownsArchive reports whether a database has a location that does not hold another history.
func (a *administration) ownsArchive(d *catalog.Database) bool {
	if d.Archive.URI == "" || d.IsStandby() {
		return false
	}
	if d.Archive.Begun && a.state.ClusterAs(a.n.CloneName) == a.state.Cluster && a.state.CloneName == "" {
		return true
	}
	ctx, cancel := context.WithTimeout(a.ctx, archiveWait)
	defer cancel()
	return !errors.Is(a.n.Archives.Check(ctx, d.Archive.URI, a.ownerOf(d)), archive.ErrOtherHistory)
}

func (a *administration) ownerOf(d *catalog.Database) archive.Owner {
	return archiver.OwnerOf(a.state.ClusterAs(a.n.CloneName), d)
}

// stored returns a database as the catalog has it, without the changes of this transaction; nil if it is not there.
func (a *administration) stored(d *catalog.Database) *catalog.Database {
	if committed, _ := a.n.Catalog.State(); d != nil && committed.ByID(d.ID).ID != "" {
		return committed.ByID(d.ID)
	}
	return nil
}

// flush gives the archive of a database time to catch up, and reports whether it has.
func (a *administration) flush(d *catalog.Database) bool {
	ctx, cancel := context.WithTimeout(a.ctx, archiveWait)
	defer cancel()
	_, err := a.n.Archives.Await(ctx, d, true)
	if a.step.archiving.behind = nil; err != nil {
		a.n.Log.Warn("an archive may lack the last commits", "database", d.Name, "error", err)
		a.step.archiving.behind = []status.Notification{notice.ArchiveBehind(d.Name, err.Error())}
	}
	return err == nil
}

// flushOnce is flush for a step that may be planned several times. It does nothing for a database without an uploader.
func (a *administration) flushOnce(d *catalog.Database) bool {
	s := &a.step.archiving
	if d = a.stored(d); archivesNow(d) && s.flushed != d.ID {
		s.flushed, s.caughtUp = d.ID, a.ownsArchive(d) && a.flush(d)
	}
	return d != nil && s.flushed == d.ID && s.caughtUp
}

// pauseAndFlush ends the commits of a database for as long as the step is valid, and brings the last ones into its
// archive. It waits for the archive first, so that the pause is short.
func (a *administration) pauseAndFlush(d *catalog.Database) (caughtUp bool) {
	caughtUp = a.flushOnce(d)
	a.step.expiry = time.Now().Add(replica.PauseLease - replica.HoldReserve - time.Second)
	a.n.Replicas.PauseCommits(a.ctx, d, replica.PauseLease)
	a.step.resume = func() { a.n.Replicas.PauseCommits(context.WithoutCancel(a.ctx), d, 0) }
	return caughtUp && a.flush(d)
}

// beforeStop lets an archive take the last commits of a database. They are not lost if it does not.
func (a *administration) beforeStop(d *catalog.Database) {
	if d = a.stored(d); archivesNow(d) && (a.step.expiry.IsZero() || a.step.expired()) {
		a.pauseAndFlush(d)
	}
}

// beforeStart ends the pause of a replica that the STOP before has not closed yet.
func (a *administration) beforeStart(d *catalog.Database) {
	if d != nil && d.Offline && d.Archive.URI != "" {
		a.n.Replicas.PauseCommits(a.ctx, d, 0)
	}
}

// refuseLoss refuses to delete a database's data if commits would be lost that an archive should have kept, unless the
// options accept that. remedy tells how to.
func (a *administration) refuseLoss(d *catalog.Database, verb, remedy string) error {
	s := &a.step.archiving
	if d = a.stored(d); d == nil || d.IsStandby() || s.weighed == d.ID && !a.step.expired() {
		return nil
	}
	known := discard{archives: a.ownsArchive(d), until: s.seed.Until}
	if r := s.restored; r != nil && r.Owner.ID == d.ID && r.Owner.History != "" {
		known.restored, known.complete = r, s.seedURI == d.Archive.URI && a.flushOnce(d)
	}
	if !known.archives && known.restored == nil {
		return nil
	}
	caughtUp := a.pauseAndFlush(d)
	committed, quorate := a.n.Replicas.LastChange(a.ctx, d)
	known.committed, known.unheard = committed, !quorate
	if known.archived = known.committed; known.archives && !caughtUp {
		ctx, cancel := context.WithTimeout(a.ctx, archiveWait/2)
		defer cancel()
		known.archived, _ = a.n.Archives.End(ctx, d) // what cannot be read cannot be restored
	}
	loss := known.loss()
	if loss != "" && !s.acceptsLoss {
		a.step.abandon()
		return status.New(status.ExecutionFailed, "50N42", "Failed to %s the specified database '%s', which is unchanged: "+
			"%s. See dbms.archive.status(). To lose those commits, %s.", verb, d.Name, loss, remedy)
	}
	if s.weighed = d.ID; loss != "" {
		a.n.Log.Warn("a loss of commits was accepted", "database", d.Name, "loss", loss)
		s.behind = []status.Notification{notice.LossAccepted(d.Name, loss)}
	}
	return nil
}

const remedyOption = "add the option " + optionAcceptLoss + ": true, or give `graticule restore` --accept-data-loss"
