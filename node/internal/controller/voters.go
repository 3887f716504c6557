package controller

import (
	"context"
	"slices"
	"time"

	"graticule/catalog"
	"graticule/node/internal/lifecycle"
	"graticule/node/internal/peer"
	"graticule/node/internal/replica"
	"graticule/region"
)

// reconcileSystemVoters makes one change to the membership of the system database, if it needs any.
func (n *Controller) reconcileSystemVoters(ctx context.Context, state *catalog.State) error {
	g := n.System.Group()
	if g == nil {
		return nil
	}
	members, voters := g.Members(), g.Voters()
	if slices.Contains(state.DroppedServers, n.ID) && len(voters) > 1 {
		return g.StepDown() // the next leader removes this server
	}
	up := slices.DeleteFunc(slices.Clone(voters), func(id string) bool { // gossip knows the dropped ones too
		m, known := n.Members.Topology().Member(id)
		return id != n.ID && (!known || m.State != region.Alive)
	})
	for _, id := range members {
		rest := slices.DeleteFunc(slices.Clone(voters), func(voter string) bool { return voter == id })
		if id != n.ID && slices.Contains(state.DroppedServers, id) && lifecycle.Quorate(rest, up) {
			return g.RemoveMember(id)
		}
	}
	grace := n.gracePeriod(state)
	learners := slices.DeleteFunc(members, func(id string) bool { return slices.Contains(voters, id) })
	r := state.SystemRepair(catalog.SystemGroup{
		Leader: n.ID, Voters: voters, Learners: learners, Bootstrap: n.Config.FoundingPrimaries, Healing: grace > 0,
	}, n.detector.liveness(grace))
	if r == nil {
		return nil
	}
	var err error
	switch {
	case r.From == n.ID:
		return g.StepDown() // the next leader takes this server's vote
	case r.From != "":
		// It stays a learner: if it returns it reopens its group, and must still be sent the catalog there.
		err = g.Demote(r.From)
	case !slices.Contains(learners, r.To):
		// A learner first, for a server that has left its feed receives nothing unless it is a member.
		return g.AddLearner(r.To)
	default:
		err = n.Peers.Call(ctx, r.To, peer.Request{Op: "join-system"}, new(bool))
		if err != nil || !g.Replicating(r.To, replica.CatchUpMax) {
			return err
		}
		err = g.AddMember(r.To)
	}
	if err == nil {
		n.Events.Add(state.MoveEvent(r.Move, r.Reason, time.Now().UnixNano()))
	}
	return err
}
