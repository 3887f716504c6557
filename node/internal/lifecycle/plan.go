package lifecycle

// Database is the state of a database in the catalog.
type Database string

// The states of a database. Unlisted is one that the catalog does not know yet, such as the target of a staged seed.
const (
	Unlisted Database = "unlisted"
	Running  Database = "running"
	Stopped  Database = "stopped"
	Dropped  Database = "dropped"
)

// Role is what a replica is wanted as, or open as.
type Role string

// The catalog names only the first three roles. A new primary may load from a feed before it joins its group.
const (
	None       Role = ""
	Primary    Role = "primary"
	Secondary  Role = "secondary"
	Preloading Role = "preloading"
	Preloaded  Role = "preloaded"
)

// Desired is what the catalog wants of one database on one server.
type Desired struct {
	Database Database
	Role     Role
	Excluded bool // the server's region is not among the database's allowed ones
}

// Disk is what the server stores of the database.
type Disk struct {
	Files       bool // its folder, with the store and the snapshots
	Log         bool // Raft entries or a vote
	Quarantined bool // opening it would fail the same way again
}

// Membership is the server's place in the committed configuration of the group, as its leader confirmed it.
type Membership string

// An answer counts for one step only, so a replica is closed on one answer and deleted on a later one: in between it
// cannot have acknowledged anything.
const (
	Unasked Membership = "unasked"
	Unknown Membership = "unknown" // no leader answered
	Member  Membership = "member"
	Removed Membership = "removed"
)

// Action is one thing that the reconciler does.
type Action string

// The actions. After any but Keep, Plan is called again.
const (
	Keep          Action = "keep"
	AskLeader     Action = "ask the leader"
	OpenPrimary   Action = "open as primary"
	OpenSecondary Action = "open as secondary"
	Promote       Action = "reopen as primary"
	Close         Action = "close"
	DropLog       Action = "drop the log" // and the snapshots; the store stays
	Delete        Action = "delete"
)

// Obstacle says why a replica is not as desired.
type Obstacle string

// The obstacles.
const (
	IsQuarantined Obstacle = "it is quarantined"
	IsExcluded    Obstacle = "the region of its server is not allowed"
	StillMember   Obstacle = "the leader has not removed it from the group yet"
	NoLeader      Obstacle = "no leader confirms that the database can do without it"
)

// Step is the result of Plan. Only Keep has an obstacle.
type Step struct {
	Action   Action
	Obstacle Obstacle
}

func do(a Action) Step     { return Step{Action: a} }
func wait(o Obstacle) Step { return Step{Action: Keep, Obstacle: o} }

// Plan returns the next step for a replica that is open in a role, or closed (None).
func Plan(want Desired, disk Disk, open Role, membership Membership) Step {
	role := want.Role
	if want.Excluded {
		role = None
	}
	// Residency outranks availability: an excluded replica runs only to hand over, once the catalog has a successor.
	barred := want.Excluded && want.Role != None
	switch {
	case open != None && (want.Database != Running || disk.Quarantined || barred):
		return do(Close)
	case want.Database == Dropped && (disk.Files || disk.Log):
		return do(Delete)
	case want.Database != Running:
		return do(Keep)
	case role == Primary:
		return becomePrimary(disk, open)
	case open == Primary:
		return leaveGroup(membership)
	case open == Secondary && role == Secondary && !disk.Log:
		return do(Keep)
	case open != None:
		return do(Close)
	case disk.Log, disk.Files && role == None:
		return dispose(want, disk, membership)
	case barred:
		return wait(IsExcluded)
	case role == None:
		return do(Keep)
	case disk.Quarantined:
		return wait(IsQuarantined)
	}
	return do(OpenSecondary)
}

func becomePrimary(disk Disk, open Role) Step {
	switch {
	case disk.Quarantined:
		return wait(IsQuarantined)
	case open == None:
		return do(OpenPrimary)
	case open == Secondary, open == Preloaded:
		return do(Promote)
	}
	return do(Keep)
}

// leaveGroup keeps a former primary running until it is removed: it may have the only copy, or a deciding vote.
func leaveGroup(membership Membership) Step {
	switch membership {
	case Unasked:
		return do(AskLeader)
	case Removed:
		return do(Close)
	}
	return awaitRemoval(membership)
}

// dispose handles a closed replica that stores more than its role needs.
func dispose(want Desired, disk Disk, membership Membership) Step {
	switch {
	case membership == Unasked:
		return do(AskLeader)
	case membership == Removed && want.Role == Secondary && !want.Excluded:
		return do(DropLog)
	case membership == Removed:
		return do(Delete)
	case want.Excluded && (want.Role != None || membership == Member): // a leader was elected without it
		return wait(IsExcluded)
	case disk.Quarantined:
		return wait(IsQuarantined)
	case disk.Log:
		return do(OpenPrimary)
	}
	return awaitRemoval(membership)
}

func awaitRemoval(membership Membership) Step {
	if membership == Member {
		return wait(StillMember)
	}
	return wait(NoLeader)
}
