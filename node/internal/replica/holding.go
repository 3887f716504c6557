package replica

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"sync"

	"graticule/catalog"
	"graticule/node/internal/lifecycle"
	"graticule/node/internal/peer"
	"graticule/replication"
)

// Holding is what a server stores of one database, whether or not the replica is open.
type Holding struct {
	Files bool `json:"files,omitempty"`
	Log   bool `json:"log,omitempty"` // it has not seen its removal from the Raft group committed

	// Last is the end of its log. In the answer to a hold it is the store's position where that is further.
	Last replication.Position `json:"last,omitzero"`
	// Changed is the index of the last entry in its log or open store that may be a commit. From format level 4 on.
	Changed uint64 `json:"changed,omitzero"`
	// Voters are those of the newest configuration in its log or snapshot, which stands at Configured.
	Voters     []string             `json:"voters,omitempty"`
	Configured replication.Position `json:"configured,omitzero"`

	// Diverged says that its history is not that of the last leader it met. From format level 4 on.
	Diverged bool `json:"diverged,omitempty"`

	Problem string `json:"problem,omitempty"` // why it cannot be a seed; only in the answer to a hold
}

// ComparePositions orders the ends of two logs as a Raft election does: a longer log of an earlier term may lack
// commits that a shorter one has.
func ComparePositions(a, b replication.Position) int {
	return cmp.Or(cmp.Compare(a.Term, b.Term), cmp.Compare(a.Index, b.Index))
}

func (n *Set) holding(id string) (Holding, error) {
	if _, err := os.Stat(n.Path("databases", id)); err != nil {
		return Holding{Log: n.Logs.Holds(id)}, nil
	}
	log, err := n.Logs.State(id)
	log = log.WithSnapshots(n.Path("databases", id, "snapshots"))
	h := Holding{Files: true, Log: n.Logs.Holds(id), Last: log.Last, Voters: log.Voters, Configured: log.Configured}
	h.Changed = log.LastChange
	if d := n.Get(id); d != nil && d.Group == nil {
		h.Changed = d.Store.Changed()
	}
	return h, err
}

func (n *Set) opHolding(_ context.Context, req peer.Request) (any, error) {
	if state, _ := n.Catalog.State(); state.ByID(req.Database).ID == "" {
		return nil, catalog.ErrDatabaseNotFound
	}
	return n.holding(req.Database)
}

// Holdings are the answers of the servers about one database, by server id.
type Holdings map[string]Holding

// Holdings asks the servers of the catalog what they store of a database. Below format level 3 they cannot be asked.
func (n *Set) Holdings(ctx context.Context, database string) Holdings {
	state, _ := n.Catalog.State()
	out := Holdings{}
	if state.Level() < replication.Level3 {
		return out
	}
	var mu sync.Mutex
	var asked sync.WaitGroup
	for _, m := range n.Members.Topology().Alive() {
		if state.Servers[m.ID] == nil {
			continue
		}
		asked.Go(func() {
			var h Holding
			var err error
			if m.ID == n.ID {
				h, err = n.holding(database)
			} else {
				err = n.Peers.Call(ctx, m.ID, peer.Request{Op: "holding", Database: database}, &h)
			}
			if err == nil {
				mu.Lock()
				defer mu.Unlock()
				out[m.ID] = h
			}
		})
	}
	asked.Wait()
	return out
}

// Group returns the voters of the newest configuration that any server has, and whether a majority of them has answered
// with a log: whether the group can elect a leader once it runs. The catalog's primaries are no substitute, since a new
// one has an empty log from the moment it is opened.
func (all Holdings) Group() (voters []string, quorate bool) {
	var newest replication.Position
	var logs []string
	for id, h := range all {
		if h.Log {
			logs = append(logs, id)
		}
		if ComparePositions(h.Configured, newest) > 0 {
			voters, newest = h.Voters, h.Configured
		}
	}
	return voters, lifecycle.Quorate(voters, logs)
}

// Needs says why a database may still depend on a server on which the catalog does not place it; "" if it does not.
// A move is unfinished until the group has committed it, and a database can be stopped before that.
func (n *Set) Needs(ctx context.Context, def *catalog.Database, server string) (reason string) {
	cause := "is stopped"
	if !def.Offline {
		if members := n.MembersOf(ctx, def); slices.Contains(members, server) {
			return Moving
		} else if members != nil {
			return ""
		}
		cause = "has no leader"
	}
	all := n.Holdings(ctx, def.ID)
	voters, quorate := all.Group()
	if h, answers := all[server]; answers && !h.Log || !answers && quorate && !slices.Contains(voters, server) {
		return ""
	}
	return fmt.Sprintf("the database %s, and may still need its copy or its vote", cause)
}

// Moving is the result of Needs while a leader is carrying the move out.
const Moving = "its primary is still moving"
