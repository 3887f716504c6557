package replica

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"graticule/catalog"
	"graticule/node/internal/lifecycle"
	"graticule/node/internal/local"
)

const (
	// opensAtOnce bounds the replicas that are loaded at the same time.
	opensAtOnce = 4
	// stepsAtOnce bounds the steps of one pass, which a leader that comes and goes could prolong for ever.
	stepsAtOnce = 10
)

// reconciler carries out the steps of lifecycle.Plan. Each database has at most one worker, so a slow open or close
// holds up no other.
type reconciler struct {
	n       *Set
	opening chan struct{} // semaphore
	retry   chan struct{} // signals that a worker has met an obstacle
	workers sync.WaitGroup

	mu       sync.Mutex
	busy     map[string]bool // databases that have a worker; true if it must make another pass
	awaiting map[string]bool // databases whose last pass met an obstacle
}

func newReconciler(n *Set) *reconciler {
	return &reconciler{
		n: n, opening: make(chan struct{}, opensAtOnce), retry: make(chan struct{}, 1),
		busy: map[string]bool{}, awaiting: map[string]bool{},
	}
}

// run reconciles whenever the catalog or a replica has changed, and each second where there is an obstacle. It returns
// when its workers have ended.
func (r *reconciler) run(ctx context.Context, changed <-chan struct{}) {
	defer r.workers.Wait()
	var due <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-r.retry:
			if due == nil {
				due = time.After(local.LookAgain)
			}
			continue
		case <-due:
			due = nil
			r.mu.Lock()
			ids := slices.Collect(maps.Keys(r.awaiting))
			r.mu.Unlock()
			r.start(ctx, ids)
			continue
		case <-changed:
		case <-r.n.quarantined:
		case <-r.n.preloaded:
		case <-r.n.wakeup:
		}
		changed = r.startAll(ctx)
	}
}

// startAll starts a pass for every database that is wanted, open or stored here. It returns the channel of the next
// change of the catalog.
func (r *reconciler) startAll(ctx context.Context) <-chan struct{} {
	state, changed := r.n.Catalog.State()
	r.n.removeOldSeeds(state)
	var ids []string
	for _, d := range state.Databases {
		ids = append(ids, d.ID)
	}
	folders, _ := os.ReadDir(r.n.Path("databases")) // missing before the first replica
	for _, folder := range folders {
		ids = append(ids, folder.Name())
	}
	for _, d := range r.n.All() {
		ids = append(ids, d.Def.ID)
	}
	slices.Sort(ids)
	r.start(ctx, slices.Compact(ids))
	return changed
}

func (r *reconciler) start(ctx context.Context, ids []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range ids {
		_, running := r.busy[id]
		if r.busy[id] = running; !running {
			r.workers.Go(func() {
				for again := true; again; {
					again = r.finish(id, r.pass(ctx, id))
				}
			})
		}
	}
}

// working reports whether a database has a worker.
func (r *reconciler) working(id string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, running := r.busy[id]
	return running
}

// finish notes the result of a pass and reports whether another was asked for meanwhile.
func (r *reconciler) finish(id string, settled bool) (again bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if delete(r.awaiting, id); !settled {
		r.awaiting[id] = true
		signal(r.retry)
	}
	if again = r.busy[id]; again {
		r.busy[id] = false
	} else {
		delete(r.busy, id)
	}
	return again
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default: // one is pending
	}
}

// pass takes steps until the replica is as desired, which it reports, or meets an obstacle.
func (r *reconciler) pass(ctx context.Context, id string) (settled bool) {
	n := r.n
	if err := n.endHold(ctx, id); err != nil {
		def, _ := n.desired(id)
		n.noteFailure(id, def.Name, lifecycle.OpenPrimary, err)
		return false
	}
	for range stepsAtOnce {
		if ctx.Err() != nil {
			return true
		}
		def, want := n.desired(id)
		disk, open := n.observe(id, def)
		step := lifecycle.Plan(want, disk, open, lifecycle.Unasked)
		if step.Action == lifecycle.AskLeader {
			membership := n.membership(ctx, def)
			def, want = n.desired(id) // the answer may have taken seconds
			step = lifecycle.Plan(want, disk, open, membership)
		}
		if step.Action == lifecycle.Keep {
			n.noteObstacle(id, def.Name, step.Obstacle)
			return step.Obstacle == ""
		}
		if err := r.carryOut(ctx, id, def, step.Action, open); err != nil {
			n.noteFailure(id, def.Name, step.Action, err)
			return false
		}
	}
	return false
}

func (r *reconciler) carryOut(
	ctx context.Context, id string, def *catalog.Database, action lifecycle.Action, open lifecycle.Role,
) error {
	switch action {
	case lifecycle.OpenPrimary:
		return r.open(ctx, def, lifecycle.Primary, false)
	case lifecycle.OpenSecondary:
		return r.open(ctx, def, lifecycle.Secondary, false)
	case lifecycle.Promote:
		r.n.closeCopy(id)
		return r.open(ctx, def, lifecycle.Primary, open == lifecycle.Preloaded)
	case lifecycle.Close:
		r.n.closeCopy(id)
	case lifecycle.DropLog:
		// The log store also records that a store was overruled, which must not be forgotten.
		if _, err := r.n.SetAside(id, r.n.Path("databases", id, "store")); err != nil {
			return err
		}
		return r.n.dropLog(id)
	case lifecycle.Delete:
		if err := r.n.removeFiles(id); err != nil {
			return err
		}
		r.n.stopped.Delete(id)
		r.n.Log.Info("replica removed", "database", def.Name, "id", id)
	}
	return nil
}

// desired returns a database's entry in the catalog, empty if it has none, and what that asks of this server.
func (n *Set) desired(id string) (*catalog.Database, lifecycle.Desired) {
	state, _ := n.Catalog.State()
	def := state.ByID(id)
	want := lifecycle.Desired{
		Database: lifecycle.Running, Role: lifecycle.Role(def.Role(n.ID)), Excluded: !def.Policy.Allows(n.Config.Region),
	}
	switch {
	case def.ID == "" && slices.Contains(state.Dropped, id):
		want.Database = lifecycle.Dropped
	case def.ID == "":
		want.Database = lifecycle.Unlisted
	case def.Offline, n.held(id):
		want.Database = lifecycle.Stopped
	}
	return def, want
}

// observe returns what this server stores of a database, and the role in which it is open.
func (n *Set) observe(id string, def *catalog.Database) (disk lifecycle.Disk, open lifecycle.Role) {
	if def.Offline || def.ID == "" { // STOP and START try a quarantined replica again
		n.stopped.Delete(id)
	}
	_, disk.Quarantined = n.stopped.Load(id)
	d := n.Get(id)
	if d == nil {
		_, err := os.Stat(n.Path("databases", id))
		disk.Files, disk.Log = err == nil, n.Logs.Holds(id)
		return disk, lifecycle.None
	}
	disk.Files, disk.Log = true, d.Group != nil
	disk.Quarantined = disk.Quarantined || d.health.reopen.Load() // only until it is closed
	if d.preloaded.Load() {
		return disk, lifecycle.Preloaded
	}
	return disk, lifecycle.Role(d.role)
}

func (n *Set) membership(ctx context.Context, def *catalog.Database) lifecycle.Membership {
	switch members := n.MembersOf(ctx, def); {
	case members == nil:
		return lifecycle.Unknown
	case slices.Contains(members, n.ID):
		return lifecycle.Member
	}
	return lifecycle.Removed
}

func (r *reconciler) open(ctx context.Context, def *catalog.Database, role lifecycle.Role, preloaded bool) error {
	err := r.n.checkDiverged(ctx, def)
	if err == nil && role == lifecycle.Primary {
		err = r.n.checkSolePrimary(ctx, def)
	}
	if err != nil {
		return err
	}
	select {
	case r.opening <- struct{}{}:
		defer func() { <-r.opening }()
	case <-ctx.Done():
		return nil
	}
	n := r.n
	d, err := n.openDatabase(ctx, *def, string(role), preloaded)
	if err != nil {
		return err
	}
	d.startAttendants()
	n.mu.Lock()
	n.databases[def.ID] = d
	delete(n.unopened, def.ID)
	n.mu.Unlock()
	n.Log.Info("database open", "database", def.Name, "role", d.role)
	return nil
}

// noteObstacle records why a replica is not as desired, "" if it is, and logs each new reason.
func (n *Set) noteObstacle(id, name string, obstacle lifecycle.Obstacle) {
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.unopened, id)
	if cause, ok := n.stopped.Load(id); ok && obstacle == lifecycle.IsQuarantined {
		n.unopened[id] = fmt.Sprint(cause)
	}
	before := n.obstacles[id]
	if delete(n.obstacles, id); obstacle != "" {
		n.obstacles[id] = obstacle
	}
	switch obstacle {
	case before:
	case lifecycle.IsExcluded:
		n.Log.Warn("a replica stays closed: the database does not allow this region", "database", name, "region", n.Config.Region)
	case lifecycle.NoLeader, lifecycle.StillMember:
		n.Log.Info("a replica waits to leave", "database", name, "reason", obstacle)
	}
}

// noteFailure records a step that failed. It is retried each second, so only a new error is logged.
func (n *Set) noteFailure(id, name string, action lifecycle.Action, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.unopened[id] == err.Error() {
		return
	}
	n.unopened[id] = err.Error()
	if action == lifecycle.DropLog || action == lifecycle.Delete {
		n.Log.Warn("remove files of a database", "id", id, "error", err)
	} else {
		n.Log.Error("open database", "database", name, "error", err)
	}
}

func (n *Set) closeCopy(id string) {
	n.mu.Lock()
	d := n.databases[id]
	delete(n.databases, id)
	if d != nil { // whoever waits for it to stop may move its files then
		n.closing[id] = Status{Status: "stopping", Applied: d.Store.Applied().Index}
	}
	n.mu.Unlock()
	if d != nil {
		d.close()
		n.Metrics.Forget(d.Def.Name)
	}
	n.mu.Lock()
	delete(n.closing, id)
	n.mu.Unlock()
}

// dropLog removes a closed replica's part in its Raft group. The snapshots go first: one that outlived the log would
// later start the group with old members and no term.
func (n *Set) dropLog(id string) error {
	if err := os.RemoveAll(n.Path("databases", id, "snapshots")); err != nil {
		return err
	}
	return n.Logs.Drop(id)
}

// removeFiles deletes a closed replica. Its folder goes last, since that is how leftovers are found after a crash.
func (n *Set) removeFiles(id string) error {
	if err := n.dropLog(id); err != nil {
		return err
	}
	return os.RemoveAll(n.Path("databases", id))
}
