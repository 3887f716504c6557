package replica

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/region"
)

const (
	// leaderLook is how often a server looks who should lead the databases that it leads.
	leaderLook = 10 * time.Second
	// leaderLooks is at how many looks in a row the same other server must have been
	// better for the writers: a change of the leader holds writes up for a moment.
	leaderLooks = 30
	// leaderWrites is how many writes make a look count; fewer may come from anywhere.
	leaderWrites = 10
	// leaderGain is what part of the mean round trips of a write another leader must spare.
	leaderGain = 0.2
)

// writers counts the writes of a database that is led here by the region they come
// from. The zero value is ready.
type writers struct {
	mu   sync.Mutex
	from map[string]int
}

func (w *writers) Count(region string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.from == nil {
		w.from = map[string]int{}
	}
	w.from[region]++
}

// take gives what was counted since it last gave anything, nil when there is little.
func (w *writers) take() (from map[string]int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := 0
	for n := range maps.Values(w.from) {
		all += n
	}
	if all >= leaderWrites {
		from, w.from = w.from, nil
	}
	return from
}

// better is the server that would have been a better leader, and at how many looks in a row.
type better struct {
	server string
	looks  int
}

// look notes which server is better now, "" for none, and tells whether it has been for long.
func (b *better) look(server string) bool {
	if server != b.server {
		*b = better{server: server}
	}
	if b.looks++; server == "" || b.looks < leaderLooks {
		return false
	}
	b.looks = 0
	return true
}

// ways are round trips between servers, as each measures its own.
type ways map[string]map[string]time.Duration

// bestLeader gives the voter from which writes would have the shortest way on average:
// to the leader and back, and from there to a quorum and back. It gives "" when that is
// self, or hardly worse, or when a distance is not known.
func bestLeader(self string, voters []string, servers []region.Member, from map[string]int, ways ways) string {
	mean := func(leader string) (time.Duration, bool) {
		var quorum []time.Duration
		near := map[string]time.Duration{}
		for _, m := range servers {
			d, ok := ways[leader][m.ID]
			if !ok && m.ID != leader {
				return 0, false
			}
			if slices.Contains(voters, m.ID) {
				quorum = append(quorum, d)
			}
			if least, seen := near[m.Region]; !seen || d < least {
				near[m.Region] = d
			}
		}
		if len(quorum) == 0 {
			return 0, false
		}
		slices.Sort(quorum)
		sum, all := time.Duration(0), 0
		for region, writes := range from {
			sum += time.Duration(writes) * near[region]
			all += writes
		}
		return sum/time.Duration(all) + quorum[len(quorum)/2], true
	}
	best, least, now := "", time.Duration(0), time.Duration(0)
	for _, v := range voters {
		d, ok := mean(v)
		if !ok {
			return ""
		}
		if v == self {
			now = d
		}
		if best == "" || d < least {
			best, least = v, d
		}
	}
	if float64(least) > float64(now)*(1-leaderGain) {
		return ""
	}
	return best
}

// placeLeaders hands the leadership of databases to where it should be: to a server
// with the tag that the settings name, else to where the writes come from.
func (n *Set) placeLeaders(ctx context.Context) {
	wanted := map[*Replica]*better{}
	for local.Sleep(ctx, leaderLook) {
		open := n.All()
		maps.DeleteFunc(wanted, func(d *Replica, _ *better) bool { return !slices.Contains(open, d) || !d.LeadsHere() })
		var known ways
		for _, d := range open {
			if !d.LeadsHere() || d.Group.Alone() {
				continue
			}
			if tag := n.Dynamic().LeaderTag(d.Def.Name); tag != "" {
				if to := n.tagged(d.stayingVoters(), tag); to != "" {
					n.handLeadership(ctx, d, to, "it has the tag "+tag)
				}
				continue
			}
			if to := d.afterSeeding(ctx); to != "" && !n.Dynamic().LeadersStay {
				n.handLeadership(ctx, d, to, "commits are cheaper there than where the seed was read")
				continue
			}
			from := d.Writers.take()
			if from == nil || n.Dynamic().LeadersStay {
				continue
			}
			if known == nil {
				known = n.ways(ctx)
			}
			if wanted[d] == nil {
				wanted[d] = &better{}
			}
			if to := bestLeader(n.ID, d.stayingVoters(), n.Members.Topology().Alive(), from, known); wanted[d].look(to) {
				n.handLeadership(ctx, d, to, "writes have a shorter way to it")
			}
		}
	}
}

// tagged gives a voter that is alive and has a tag, "" when there is none or this server
// has it.
func (n *Set) tagged(voters []string, tag string) string {
	t := n.Members.Topology()
	state, _ := n.Catalog.State() // unlike gossip, it has the tags of ALTER SERVER
	has := func(id string) bool { return state.Servers[id] != nil && slices.Contains(state.Servers[id].Tags, tag) }
	if has(n.ID) {
		return ""
	}
	for _, m := range t.Alive() {
		if slices.Contains(voters, m.ID) && has(m.ID) {
			return m.ID
		}
	}
	return ""
}

// ways asks all servers how far they are from each other.
func (n *Set) ways(ctx context.Context) ways {
	var mu sync.Mutex
	var asked sync.WaitGroup
	out := ways{n.ID: n.waysHere()}
	for _, m := range n.Members.Topology().Alive() {
		if m.ID == n.ID {
			continue
		}
		asked.Go(func() {
			var theirs map[string]time.Duration
			if n.Peers.Call(ctx, m.ID, peer.Request{Op: "ways"}, &theirs) == nil {
				mu.Lock()
				defer mu.Unlock()
				out[m.ID] = theirs
			}
		})
	}
	asked.Wait()
	return out
}

// RegionRTTs gives the shortest measured round trip for each pair of regions with live servers, in both orders. A
// region is 0 away from itself.
func (n *Set) RegionRTTs(ctx context.Context) map[[2]string]time.Duration {
	measured, alive := n.ways(ctx), n.Members.Topology().Alive()
	out := map[[2]string]time.Duration{}
	for _, a := range alive {
		for _, b := range alive {
			rtt, ok := measured[a.ID][b.ID]
			if least, seen := out[[2]string{a.Region, b.Region}]; ok && (!seen || rtt < least) {
				out[[2]string{a.Region, b.Region}], out[[2]string{b.Region, a.Region}] = rtt, rtt
			}
		}
	}
	return out
}

// waysHere gives the round trips from this server to those it has measured.
func (n *Set) waysHere() map[string]time.Duration {
	t, out := n.Members.Topology(), map[string]time.Duration{}
	for _, m := range t.Alive() {
		if d, ok := n.Network.RTT(m.ID); ok { // the topology has it only after its next refresh
			out[m.ID] = d
		} else if d, ok := t.RTT(n.ID, m.ID); ok {
			out[m.ID] = d
		}
	}
	return out
}

func (n *Set) handLeadership(ctx context.Context, d *Replica, to, why string) {
	var room bool
	err := n.Peers.Call(ctx, to, peer.Request{Op: "room"}, &room)
	if err == nil && room {
		err = d.Group.StepDownTo(to)
	}
	if err != nil || !room {
		n.Log.Debug("leadership stays", "database", d.Def.Name, "wanted", to, "room", room, "error", err)
		return
	}
	m, _ := n.Members.Topology().Member(to)
	n.Events.Add(catalog.Event{
		Kind: catalog.EventElection, Database: d.Def.Name, Server: m.Name, Message: "leadership goes to " + m.Name + ": " + why,
	})
	n.Log.Info("leadership was handed over", "database", d.Def.Name, "to", m.Name, "region", m.Region, "why", why)
}
