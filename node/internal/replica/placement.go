package replica

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"graticule/catalog"
	"graticule/internal/idle"
	"graticule/node/internal/lifecycle"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
)

// MembersOf asks the leader of a database for the committed members of its group; nil when no leader confirms them.
func (n *Set) MembersOf(ctx context.Context, d *catalog.Database) []string {
	ctx, cancel := context.WithTimeout(ctx, peer.CallTimeout)
	defer cancel()
	if have := n.Get(d.ID); have != nil && have.LeadsHere() {
		members, _ := have.Group.CommittedMembers(ctx)
		return members
	}
	// All are asked at once: during a move the leader is not among the catalog's primaries, and a dead one must not
	// use up the time.
	alive := n.Members.Topology().Alive()
	answers := make(chan []string, len(alive))
	for _, m := range alive {
		go func() {
			var members []string
			if m.ID == n.ID || n.Peers.Call(ctx, m.ID, peer.Request{Op: "members", Database: d.ID}, &members) != nil {
				members = nil
			}
			answers <- members
		}()
	}
	for range alive {
		if members := <-answers; len(members) > 0 {
			return members
		}
	}
	return nil
}

// tendMembers lets the leader bring the group's members to what the catalog wants.
func (d *Replica) tendMembers(ctx context.Context) {
	var reported lifecycle.Change
	var wait archiveWait
	for local.Sleep(ctx, idle.UntilTick(local.LookAgain)) {
		last, err := d.tendOnce(ctx, &wait)
		if err != nil && ctx.Err() == nil {
			d.n.Log.Warn("change the primaries", "database", d.Def.Name, "error", err)
		}
		if last.Verb == lifecycle.Blocked && last != reported {
			state, _ := d.n.Catalog.State()
			name := state.ServerName(last.Server)
			d.n.Events.Add(catalog.Event{
				Kind: catalog.EventRepairBlocked, Database: d.Def.Name, Server: name,
				Message: fmt.Sprintf("%s keeps its primary: too few of the others answer to form a quorum without it", name),
			})
		}
		if reported = last; last.Verb != lifecycle.Archive {
			wait = archiveWait{}
		}
	}
}

// tendOnce makes the changes that are possible now, if this server leads, and returns the last that it planned.
func (d *Replica) tendOnce(ctx context.Context, wait *archiveWait) (c lifecycle.Change, err error) {
	for err == nil && ctx.Err() == nil && d.LeadsHere() {
		state, _ := d.n.Catalog.State()
		def := state.Database(d.Def.Name)
		if def == nil || def.ID != d.Def.ID {
			break
		}
		g := lifecycle.Group{Leader: d.n.ID, Voters: d.Group.Voters(), Wanted: wantedVoters(state, def)}
		g.Learners = slices.DeleteFunc(d.Group.Members(), func(id string) bool { return slices.Contains(g.Voters, id) })
		if g.Settled() {
			return lifecycle.Change{}, nil
		}
		d.probe(ctx, &g)
		g.Unarchived = d.unarchived(wait)
		switch c = lifecycle.NextChange(g); c.Verb {
		case lifecycle.AddLearner:
			err = d.Group.AddLearner(c.Server)
		case lifecycle.AddVoter:
			err = d.Group.AddMember(c.Server)
		case lifecycle.Remove:
			err = d.Group.RemoveMember(c.Server)
		case lifecycle.HandOver:
			return c, d.Group.StepDownTo(c.Server)
		case lifecycle.Archive:
			d.awaitArchive(ctx, def, c.Server, wait)
			return c, nil
		default:
			return c, nil
		}
	}
	return c, err
}

func wantedVoters(state *catalog.State, def *catalog.Database) []string {
	if len(def.Founders) > 0 { // a founder that lost its replica would bootstrap the group again
		return def.Voters
	}
	return slices.DeleteFunc(slices.Clone(def.Voters), func(id string) bool { return state.Excludes(def, id) })
}

// stayingVoters returns the voters that are not about to be removed. One that is would hand leadership straight back.
func (d *Replica) stayingVoters() []string {
	state, _ := d.n.Catalog.State()
	wanted := wantedVoters(state, d.Placement())
	return slices.DeleteFunc(d.Group.Voters(), func(id string) bool { return !slices.Contains(wanted, id) })
}

// probe asks the present and the wanted members how they are.
func (d *Replica) probe(ctx context.Context, g *lifecycle.Group) {
	ctx, cancel := context.WithTimeout(ctx, local.StatusTimeout+2*d.n.Peers.WorstRTT())
	defer cancel()
	var mu sync.Mutex
	var asked sync.WaitGroup
	ask := func(id string, into *[]string, yes func() bool) {
		asked.Go(func() {
			if yes() {
				mu.Lock()
				defer mu.Unlock()
				*into = append(*into, id)
			}
		})
	}
	for _, id := range g.Voters {
		ask(id, &g.Answering, func() bool { return id == d.n.ID || d.runsGroup(ctx, id) })
	}
	for _, id := range g.Wanted {
		if slices.Contains(g.Learners, id) {
			ask(id, &g.CaughtUp, func() bool { return d.caughtUp(ctx, id) })
		} else if !slices.Contains(g.Voters, id) {
			ask(id, &g.Preloading, func() bool { return d.statusAt(ctx, id).Preloading })
		}
	}
	asked.Wait()
}

func (d *Replica) runsGroup(ctx context.Context, server string) bool {
	_, err := d.termOf(ctx, server)
	return err == nil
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
