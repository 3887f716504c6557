package consensus

const (
	defaultLogBytes = 256 << 20
	// retainedMin is the log that stays behind a snapshot however small the state is, unless the budget is less.
	retainedMin = 4 << 20
	// pinnedBusy is what a snapshot may pin while the group takes writes, or an eighth of its size if that is more.
	pinnedBusy = 32 << 20
)

// usage is what a member's log and snapshot take on disk, in bytes. Its methods decide when to take a snapshot and how
// much log to keep behind it.
type usage struct {
	budget   int64 // by how much the log grows between two snapshots
	appended int64 // since the last snapshot
	log      int64 // what a snapshot could remove of it
	state    int64 // the state machine's records; negative if it does not say
	snapshot int64
	pinned   int64 // what the snapshot holds and the state no longer does

	missing bool // the log does not begin at the first entry, and no sound snapshot replaces what it lacks
	quiet   bool // hardly anything was written lately
	full    bool // the disk is below its minimum
	copying bool // another replica loads a checkpoint and will need the entries after it
}

// retained returns how much log stays behind a snapshot. A quiet group keeps no more than its state, which is then the
// cheaper thing to send.
func (u usage) retained() int64 {
	switch {
	case u.full:
		return min(u.budget, retainedMin)
	case u.quiet && u.state >= 0 && !u.copying:
		return min(u.budget, max(u.state, retainedMin))
	}
	return u.budget
}

// snapshotDue returns why a snapshot is needed now, or "".
func (u usage) snapshotDue() string {
	pinnedMax := max(u.snapshot/8, pinnedBusy)
	if u.full {
		pinnedMax = retainedMin
	} else if u.quiet {
		pinnedMax = max(u.snapshot/8, retainedMin)
	}
	switch {
	case u.missing:
		return "no sound snapshot"
	case u.appended > u.budget:
		return "log budget"
	case u.pinned > pinnedMax:
		return "deleted data"
	case u.full && u.log > 2*retainedMin:
		return "disk full"
	case u.quiet && !u.copying && u.log > 2*max(u.retained(), retainedMin):
		return "log larger than needed"
	}
	return ""
}
