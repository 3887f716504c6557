package replica

import (
	"context"
	"errors"
	"maps"
	"os"
	"slices"

	"graticule/catalog"
	"graticule/internal/idle"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
)

// reconcile brings the copies up and down that the catalog wants here. A primary
// that is wanted no more, or as a secondary, stays open until the group's leader
// has made the others members and this one none: it may be the one that has the
// data, and the group may need its vote. It tells whether it should look again soon,
// for such copies or for those that could not be opened.
func (n *Set) reconcile(ctx context.Context, s *catalog.State) (again bool) {
	known := map[string]bool{}
	for _, d := range s.Databases {
		if ctx.Err() != nil {
			return false
		}
		known[d.ID] = true
		have := n.Get(d.ID)
		role := d.Role(n.ID)
		switch {
		case n.keepQuarantined(d):
		case d.Offline:
			n.closeCopy(d.ID)
		case have != nil && have.role == role:
		case have != nil && have.role == rolePreloading && role == "primary" && !have.preloaded.Load():
		case have != nil && have.role == "primary":
			if n.isMember(ctx, d, have) {
				again = true
				continue
			}
			n.dropCopy(d)
			n.openCopy(ctx, d)
		case have != nil && role == "":
			n.dropCopy(d)
		case have != nil: // a secondary that becomes a primary goes on from what it has
			n.closeCopy(d.ID)
			n.openReplica(ctx, d, have.role == rolePreloading)
		case role != "":
			n.openCopy(ctx, d)
		case n.holdsFiles(d.ID): // moved away while this server was down
			if len(d.Voters) > 0 && n.Logs.Holds(d.ID) && n.isMember(ctx, d, nil) {
				n.openCopy(ctx, d)
				again = true
			} else {
				n.dropCopy(d)
			}
		}
	}
	n.mu.Lock()
	var gone []string
	for id := range n.databases {
		if !known[id] {
			gone = append(gone, id)
		}
	}
	n.mu.Unlock()
	for _, id := range gone {
		n.closeCopy(id)
	}
	for _, id := range s.Dropped {
		if n.Get(id) == nil && n.holdsFiles(id) {
			n.removeFiles(id)
		}
	}
	n.removeOldSeeds(s)
	n.mu.Lock()
	defer n.mu.Unlock()
	maps.DeleteFunc(n.unopened, func(id, _ string) bool { d := s.ByID(id); return d == nil || d.Offline || d.Role(n.ID) == "" })
	return again || len(n.unopened) > 0
}

// isMember tells whether this server is still a member of the raft group of a
// database, as the group's leader knows; yes while nobody knows.
func (n *Set) isMember(ctx context.Context, d *catalog.Database, have *Replica) bool {
	members := n.MembersOf(ctx, d)
	if members == nil && have != nil && have.LeadsHere() {
		members = have.Group.Members()
	}
	return members == nil || slices.Contains(members, n.ID)
}

// MembersOf asks the leader of a database for the members of its group; nil when
// no leader answers.
func (n *Set) MembersOf(ctx context.Context, d *catalog.Database) []string {
	ctx, cancel := context.WithTimeout(ctx, peer.CallTimeout)
	defer cancel()
	ask := slices.Clone(d.Voters)
	if leader := n.LeaderOf(ctx, d); leader != "" {
		ask = append([]string{leader}, ask...)
	}
	for _, id := range ask {
		if id == n.ID {
			if have := n.Get(d.ID); have != nil && have.LeadsHere() {
				return have.Group.Members()
			}
			continue
		}
		var members []string
		if err := n.Peers.Call(ctx, id, peer.Request{Op: "members", Database: d.ID}, &members); err == nil && len(members) > 0 {
			return members
		}
	}
	return nil
}

func (n *Set) openCopy(ctx context.Context, d *catalog.Database) { n.openReplica(ctx, d, false) }

func (n *Set) openReplica(ctx context.Context, d *catalog.Database, preloaded bool) {
	if d.Role(n.ID) == "" && !n.Logs.Holds(d.ID) {
		return
	}
	c, err := n.openDatabase(ctx, *d, preloaded)
	n.mu.Lock()
	before := n.unopened[d.ID]
	if delete(n.unopened, d.ID); err != nil {
		n.unopened[d.ID] = err.Error()
	} else {
		n.databases[d.ID] = c
	}
	n.mu.Unlock()
	if err != nil {
		if err.Error() != before { // it is tried again each second
			n.Log.Error("open database", "database", d.Name, "error", err)
		}
		return
	}
	n.Log.Info("database open", "database", d.Name, "role", c.role)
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

// dropCopy closes a copy and removes its files.
func (n *Set) dropCopy(d *catalog.Database) {
	n.closeCopy(d.ID)
	n.removeFiles(d.ID)
	n.Log.Info("database copy removed", "database", d.Name)
}

func (n *Set) holdsFiles(id string) bool {
	_, err := os.Stat(n.Path("databases", id))
	return err == nil
}

func (n *Set) removeFiles(id string) {
	if err := errors.Join(n.Logs.Drop(id), os.RemoveAll(n.Path("databases", id))); err != nil {
		n.Log.Warn("remove files of a database", "id", id, "error", err)
	}
}

// tendMembers lets the leader bring the group's members to what the catalog wants.
func (d *Replica) tendMembers(ctx context.Context) {
	for local.Sleep(ctx, idle.UntilTick(local.LookAgain)) {
		if _, ready := d.Group.LeaderReady(); !ready {
			continue
		}
		s, _ := d.n.Catalog.State()
		want := s.Database(d.Def.Name)
		if want == nil || want.ID != d.Def.ID {
			continue
		}
		if err := d.tendOnce(ctx, s, want.Voters); err != nil && ctx.Err() == nil {
			d.n.Log.Warn("change the primaries", "database", d.Def.Name, "error", err)
		}
	}
}

// tendOnce takes the next step towards the wanted voters: each new one listens
// first, and votes when it has caught up; then those that are not wanted go, this
// one last, after it has handed leadership over.
func (d *Replica) tendOnce(ctx context.Context, s *catalog.State, wanted []string) error {
	members, voters := d.Group.Members(), d.Group.Voters()
	complete := true
	for _, id := range wanted {
		switch {
		case slices.Contains(voters, id):
			continue
		case !slices.Contains(members, id):
			if d.statusAt(ctx, id).Preloading {
				break
			}
			if err := d.Group.AddLearner(id); err != nil {
				return err
			}
		case d.caughtUp(ctx, id):
			if err := d.Group.AddMember(id); err != nil {
				return err
			}
			continue
		}
		complete = false
	}
	if !complete {
		return nil
	}
	leaving := slices.DeleteFunc(members, func(id string) bool { return id == d.n.ID || slices.Contains(wanted, id) })
	if len(leaving) > 1 {
		leaving = awayFirst(leaving, d.n.Silent(ctx, s))
	}
	for _, id := range leaving {
		if err := d.Group.RemoveMember(id); err != nil {
			return err
		}
	}
	if slices.Contains(wanted, d.n.ID) {
		return nil
	}
	return d.Group.StepDown() // only the next leader can remove this one
}

// awayFirst orders members so that those that are away leave the group first: while
// they count, each one that leaves and is there may cost it the majority.
func awayFirst(members, away []string) []string {
	first := slices.DeleteFunc(slices.Clone(members), func(id string) bool { return !slices.Contains(away, id) })
	then := slices.DeleteFunc(slices.Clone(members), func(id string) bool { return slices.Contains(away, id) })
	return append(first, then...)
}

// CatchUpMax is how many entries a new primary may lack when it begins to vote.
const CatchUpMax = 1000

func (d *Replica) caughtUp(ctx context.Context, server string) bool {
	applied := d.Store.Applied().Index // what is committed during a round trip is no lag
	var st map[string]Status
	if err := d.n.Peers.Call(ctx, server, peer.Request{Op: "status"}, &st); err != nil {
		return false
	}
	s, ok := st[d.Def.ID]
	return ok && s.Applied+CatchUpMax >= applied && d.Group.Replicating(server, CatchUpMax+d.Store.Applied().Index-applied)
}

// Placement returns the database as the catalog has it now. Def is from when the replica was opened, and all the
// primaries it names may have been replaced since.
func (d *Replica) Placement() *catalog.Database {
	state, _ := d.n.Catalog.State()
	if now := state.Database(d.Def.Name); now != nil && now.ID == d.Def.ID {
		return now
	}
	return &d.Def
}
