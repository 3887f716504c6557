package system

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"graticule/node/internal/local"
	"graticule/node/internal/peer"
)

// A cluster is founded in two rounds, for servers that start together do not see each
// other at once. In the first all founders agree to the list, each only if it sees the
// same; in the second each accepts it, durably and for ever. With one round, a server
// could accept a list that another one refuses, and be lost to the right one.

// pledgeMax is how long a server keeps to a list that it has agreed to when its
// proposer falls silent; secondRoundMax, which is shorter, how long that one tries.
const (
	pledgeMax      = 10 * time.Second
	secondRoundMax = 5 * time.Second
)

// Pledge is the list of founders that a server has agreed to.
type Pledge struct {
	founders []string
	until    time.Time
}

func (p *Pledge) to(founders []string) bool {
	return time.Now().Before(p.until) && slices.Equal(p.founders, founders)
}

// found proposes the founders, of whom this server is the first, to the others, and
// tells whether all have accepted. If not, missing are those that refused or were silent.
func (n *Database) found(ctx context.Context, founders []string) (ok bool, missing []string) {
	began := time.Now()
	if !n.agreeToFound(founders) {
		return false, nil
	}
	asked := append(witnesses(n.Members.Topology().Alive(), founders), founders...)
	if agreed, missing := n.askFounders(ctx, "agree", founders, asked); len(missing) > 0 {
		n.askFounders(ctx, "release", founders, agreed) // a pledge whose answer was lost expires
		n.releasePledge(founders)
		return false, missing
	}
	for {
		_, missing = n.askFounders(ctx, "found", founders, founders)
		if len(missing) == 0 || time.Since(began) > secondRoundMax || !local.Sleep(ctx, local.DutyInterval) {
			return len(missing) == 0, missing
		}
	}
}

// askFounders puts a question about founders to all of asked but this server, at once, and sorts them by their answers.
func (n *Database) askFounders(ctx context.Context, op string, founders, asked []string) (yes, no []string) {
	others := slices.DeleteFunc(slices.Clone(asked), func(id string) bool { return id == n.ID })
	ok, errs := make([]bool, len(others)), make([]error, len(others))
	var calls sync.WaitGroup
	for i, id := range others {
		calls.Go(func() { errs[i] = n.Peers.Call(ctx, id, peer.Request{Op: op, Servers: founders}, &ok[i]) })
	}
	calls.Wait()
	for i, id := range others {
		if errs[i] == nil && ok[i] {
			yes = append(yes, id)
			continue
		}
		n.Log.Debug("a server does not join the founding yet", "server", id, "round", op, "error", errs[i])
		no = append(no, id)
	}
	return yes, no
}

// agreeToFound is the first round, at a founder or a witness.
func (n *Database) agreeToFound(founders []string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	m, err := n.readMembership()
	if !slices.Contains(founders, n.ID) {
		return err == nil && n.witness(m, founders)
	}
	if err != nil || m != nil {
		return err == nil && slices.Equal(m.Voters, founders)
	}
	if time.Now().Before(n.pledged.until) && !n.pledged.to(founders) || !n.Members.Discovered() {
		return false
	}
	if t := n.Members.Topology(); n.seesCluster(t) || !slices.Equal(n.founders(t), founders) {
		return false
	}
	n.pledged = Pledge{founders, time.Now().Add(pledgeMax)}
	return true
}

// releasePledge frees a founder for another list.
func (n *Database) releasePledge(founders []string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.pledged.to(founders) {
		n.pledged = Pledge{}
	}
	return true
}

// acceptFounding is the second round at a founder.
func (n *Database) acceptFounding(founders []string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	m, err := n.readMembership()
	if err != nil || m != nil {
		return err == nil && slices.Equal(m.Voters, founders)
	}
	return n.pledged.to(founders) && n.writeMembership(Membership{Voters: founders}) == nil
}

// errLeftOut means that this server accepted founders of whom another has gone with others.
var errLeftOut = errors.New("the cluster was founded without this server")

// leftOut tells whether there is a cluster whose system database knows nothing of
// this server, although it has accepted to be a founder.
func (n *Database) leftOut(ctx context.Context) bool {
	if n.Group() == nil {
		return false
	}
	for _, m := range n.Members.Topology().Alive() {
		var members []string
		if m.ID == n.ID || m.Formed == "" || n.Peers.Call(ctx, m.ID, peer.Request{Op: "members", Database: local.SystemGroup}, &members) != nil {
			continue
		}
		// A group that has elected a leader is a cluster of its own: its catalog cannot follow another log.
		_, led := n.Group().Leader()
		return len(members) > 0 && !slices.Contains(members, n.ID) && !led && n.Catalog.Applied().Index == 0
	}
	return false
}
