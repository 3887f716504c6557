package node

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"time"

	"golang.org/x/sync/errgroup"

	"graticule/catalog"
	"graticule/node/internal/failure"
	"graticule/node/internal/generation"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/replication"
)

const (
	generationFile = "generation"
	generationOp   = "generation"
	// generationTimeout bounds the question that may precede a server's first vote.
	generationTimeout = 2 * time.Second
)

// openGenerations reads the record. Without one the server is at generation 0, which is the cautious answer.
func (n *Node) openGenerations() (func(), error) {
	var r generation.Record
	text, err := local.ReadDurable(n.local.Path(generationFile))
	if err == nil {
		err = json.Unmarshal([]byte(text), &r)
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		n.local.Log.Warn("the generation of the data folder is unknown", "error", err)
		r = generation.Record{}
	}
	n.local.Generations = generation.New(generations{n}, r)
	return nil, nil
}

func (n *Node) startGenerations(group *errgroup.Group, work context.Context) (func(), error) {
	return background(group, work, n.local.Generations.Run), nil // it reads the log store
}

func (n *Node) wroteLog(took time.Duration) {
	n.local.Metrics.Syncs.Observe(took.Seconds())
	n.local.Generations.Wrote()
}

func (n *Node) opGeneration(_ context.Context, req peer.Request) (any, error) {
	var announced uint64
	if err := json.Unmarshal(req.Payload, &announced); err != nil {
		return nil, err
	}
	return n.local.Generations.Remember(req.From, announced), nil
}

// generations implements generation.Server.
type generations struct{ n *Node }

func (g generations) Peers() (ids []string, changed <-chan struct{}) {
	t := g.n.local.Members.Topology()
	for _, m := range t.Alive() {
		if m.ID != g.n.local.ID {
			ids = append(ids, m.ID)
		}
	}
	return ids, t.Changed()
}

func (g generations) Exchange(ctx context.Context, server string, announced uint64) (remembered uint64, err error) {
	t := g.n.local.Members.Topology()
	if m, known := t.Member(server); known && min(m.FormatLevel, t.Self().FormatLevel) < int(replication.Level3) {
		return 0, generation.ErrRefused
	}
	ctx, cancel := context.WithTimeout(ctx, generationTimeout+2*g.n.peers.WorstRTT())
	defer cancel()
	payload, _ := json.Marshal(announced) // a number
	err = g.n.peers.Call(ctx, server, peer.Request{Op: generationOp, Payload: payload}, &remembered)
	if err != nil && !errors.Is(err, failure.ErrNoAnswer) {
		err = errors.Join(generation.ErrRefused, err)
	}
	return remembered, err
}

// duplicateTimeout is how long a proof of a second process counts. One of the two exits within that time.
const duplicateTimeout = 5 * time.Second

func (g generations) Duplicated() bool { return g.n.local.Network.TurnedAway(duplicateTimeout) }

func (g generations) Groups() (ids []string) {
	state, _ := g.n.local.Catalog.State()
	for _, def := range state.Sorted() {
		if def.Role(g.n.local.ID) == "primary" || g.n.local.Logs.Holds(def.ID) {
			ids = append(ids, def.ID)
		}
	}
	return ids
}

func (g generations) CaughtUp(group string) bool {
	if group == local.SystemGroup {
		return g.n.system.Current()
	}
	member := g.n.replicas.Group(group)
	return member != nil && member.CaughtUp()
}

func (g generations) Save(r generation.Record) error {
	if g.n.local.FormatLevel() < replication.Level3 {
		return replication.ErrFormatLevel
	}
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return local.WriteDurably(g.n.local.Path(generationFile), string(text))
}

func (g generations) Restored(witness string) {
	const message = "runs on an older copy of its data folder, and votes in no election until it has caught up"
	state, _ := g.n.local.Catalog.State()
	g.n.local.Log.Warn("this server "+message+"; if no leader returns, see dbms.cluster.clone_name",
		"witness", state.ServerName(witness))
	name := g.n.local.Name()
	g.n.local.Events.Add(catalog.Event{Kind: catalog.EventRestored, Server: name, Message: name + " " + message})
}
