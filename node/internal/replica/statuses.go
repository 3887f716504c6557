package replica

import (
	"context"
	"maps"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/replication"
	"graticule/replication/consensus"
)

// Status is what a server tells of one of its copies.
type Status struct {
	Status  string `json:"status"`
	Leader  bool   `json:"leader"`
	Applied uint64 `json:"applied"`
	Lag     uint64 `json:"lag"`
	Term    uint64 `json:"term"` // of a primary
	Halted  bool   `json:"halted,omitempty"`

	// Restored is set by a leaderless primary that runs on an older copy of its folder, and so takes part in no election.
	Restored bool `json:"restored,omitempty"`

	Voters []string `json:"voters,omitempty"` // of the group, from its leader

	Copying replication.CopyProgress `json:"copying,omitzero"`
	// Preloading is set by a new primary that loads from its region, and cannot join the group yet.
	Preloading bool `json:"preloading,omitempty"`

	// Unopened says, beside the system database, which copies could not be opened, and why.
	Unopened map[string]string `json:"unopened,omitempty"`
	// Triggers counts, beside the system database, the commits whose later triggers the server has yet to run.
	Triggers int64 `json:"triggers,omitempty"`
}

// LocalStatus tells of this server's copies, by database id.
func (n *Set) LocalStatus() map[string]Status {
	all := n.openStatuses()
	for id, s := range all {
		s.Restored = s.Status == Leaderless && n.Generations.Abstains(id) // which takes mu
		if id == local.SystemGroup && n.WaitingTriggers != nil && n.FormatLevel() >= replication.Level4 {
			s.Triggers = n.WaitingTriggers()
		}
		all[id] = s
	}
	return all
}

func (n *Set) openStatuses() map[string]Status {
	state, _ := n.Catalog.State()
	n.mu.Lock()
	defer n.mu.Unlock()
	out := maps.Clone(n.closing)
	for id, d := range n.databases {
		s := Status{Status: "online", Applied: d.Store.Applied().Index}
		if s.Copying = d.Copying(); s.Copying.Active {
			s.Status = "store copying"
		} else if s.Applied == 0 || !d.Store.IndexesLoaded() {
			s.Status = "starting"
		}
		if s.Preloading = d.role == rolePreloading; !s.Preloading && state.ByID(id).Role(n.ID) != d.role {
			s.Status = "deallocating"
		}
		if d.Group != nil {
			s.Status = n.unlessLeaderless(s, d.Def.Name, d.Group)
			if s.Term, s.Leader = d.Group.LeaderReady(); s.Leader {
				s.Voters = d.Group.Voters()
			}
		}
		if d.Feed != nil {
			s.Lag, s.Halted = d.Feed.Lag().Entries, d.halt.on()
		}
		out[id] = s
	}
	g := n.System.Group()
	sys := Status{Status: "online", Applied: n.Catalog.Applied().Index, Unopened: maps.Clone(n.unopened)}
	if g != nil {
		sys.Term, sys.Status = g.Term(), n.unlessLeaderless(sys, local.SystemGroup, g)
		if _, sys.Leader = g.LeaderReady(); sys.Leader {
			sys.Voters = g.Voters()
		}
	}
	out[local.SystemGroup] = sys
	return out
}

// Leaderless is the status of a primary that has known no leader for longer than an election takes.
const Leaderless = "leaderless"

// unlessLeaderless returns the status of a primary. It is called with mu held.
func (n *Set) unlessLeaderless(s Status, name string, g *consensus.Group) string {
	_, led := g.Leader()
	if !led && n.unled[name] && (s.Status == "online" || s.Status == "starting" && s.Applied == 0) {
		return Leaderless
	}
	return s.Status
}

// Statuses asks all servers about their copies; a server that does not answer has no entry.
func (n *Set) Statuses(ctx context.Context) map[string]map[string]Status {
	ctx, cancel := context.WithTimeout(ctx, local.StatusTimeout)
	defer cancel()
	type answer struct {
		id string
		st map[string]Status
	}
	alive := n.Members.Topology().Alive()
	answers := make(chan answer, len(alive))
	asked := 0
	for _, m := range alive {
		if m.ID == n.ID {
			continue
		}
		asked++
		go func() {
			var st map[string]Status
			_ = n.Peers.Call(ctx, m.ID, peer.Request{Op: "status"}, &st)
			answers <- answer{m.ID, st}
		}()
	}
	out := map[string]map[string]Status{n.ID: n.LocalStatus()}
	for range asked {
		if a := <-answers; a.st != nil {
			out[a.id] = a.st
		}
	}
	return out
}

// Silent gives the servers of the catalog that do not answer: it knows of one that was
// lost seconds before unavailable does, but also names one that is only slow.
func (n *Set) Silent(ctx context.Context, s *catalog.State) []string {
	answers := n.Statuses(ctx)
	var out []string
	for _, srv := range s.Roster() {
		if answers[srv.ID] == nil {
			out = append(out, srv.ID)
		}
	}
	return out
}

// LeaderStatus picks from the result of Statuses what the leader of the highest term says; zero when none answered.
func LeaderStatus(statuses map[string]map[string]Status, database string) (leader Status) {
	for _, replicas := range statuses {
		if s := replicas[database]; s.Leader && s.Term > leader.Term {
			leader = s
		}
	}
	return leader
}
