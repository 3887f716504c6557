package replica

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
)

// A database's only primary needs no vote, so nothing in Raft keeps it from leading on an older copy of its folder.
// It therefore asks the secondaries how far they are before it opens its group.

// secondariesTimeout is how long after its start a server waits for them, unless it knows that it was restored.
const secondariesTimeout = 4 * time.Second

// OpAcceptLoss lets such a primary lead all the same.
const OpAcceptLoss = "accept-loss"

// ErrPrimaryBehind means that the only primary of a database may have forgotten commits that secondaries have.
var ErrPrimaryBehind = errors.New("the only primary runs on an older copy of its data folder")

// solePrimary is what such a primary knows before it opens.
type solePrimary struct {
	last        uint64            // the end of its log
	restored    bool              // other servers remember a later generation of its folder
	secondaries []string          // by name
	applied     map[string]uint64 // of the replicas that have answered, by name
}

// objection returns why it must not lead, or "". final is false if a missing answer could change that.
func (p solePrimary) objection() (reason string, final bool) {
	furthest := ""
	for name, applied := range p.applied {
		if best := p.applied[furthest]; applied > best || applied == best && name < furthest {
			furthest = name
		}
	}
	if p.applied[furthest] > p.last {
		return fmt.Sprintf("it ends with transaction %d, and the replica on %s with %d", p.last, furthest, p.applied[furthest]), true
	}
	for _, name := range p.secondaries {
		switch _, answered := p.applied[name]; {
		case answered:
		case p.restored:
			return fmt.Sprintf("it ends with transaction %d, and the secondary on %s, which may have more, does not answer",
				p.last, name), false
		default:
			return "", false
		}
	}
	return "", true
}

// checkSolePrimary returns why a primary stays closed.
func (n *Set) checkSolePrimary(ctx context.Context, def *catalog.Database) error {
	if _, checked := n.mayLead.Load(def.ID); checked || len(def.Readers) == 0 {
		return nil
	}
	h, err := n.holding(def.ID)
	for err == nil && h.Last.Index > 0 && slices.Equal(h.Voters, []string{n.ID}) {
		reason, final := n.askSecondaries(ctx, def, h.Last.Index).objection()
		if !final && time.Since(n.started) < secondariesTimeout && local.Sleep(ctx, local.DutyInterval) {
			continue
		}
		if reason == "" {
			break
		}
		return fmt.Errorf("%w: %s. To go on from the most advanced replica: CALL dbms.recreateDatabase('%s'). To give "+
			"the later commits up: CALL dbms.unquarantineDatabase('%s', '%[3]s', 'acceptDataLoss')",
			ErrPrimaryBehind, reason, def.Name, n.Name())
	}
	if err == nil && ctx.Err() == nil {
		n.mayLead.Store(def.ID, true) // the folder does not change while the server runs
	}
	return errors.Join(err, ctx.Err())
}

// askSecondaries asks every live server, since the catalog in an older folder may not know of all replicas.
func (n *Set) askSecondaries(ctx context.Context, def *catalog.Database, last uint64) solePrimary {
	state, _ := n.Catalog.State()
	p := solePrimary{last: last, applied: map[string]uint64{}}
	ctx, cancel := context.WithTimeout(ctx, local.StatusTimeout+2*n.Peers.WorstRTT())
	defer cancel()
	var mu sync.Mutex
	var asked sync.WaitGroup
	for _, m := range n.Members.Topology().Alive() {
		if m.ID == n.ID {
			continue
		}
		asked.Go(func() {
			n.Generations.MustAbstain(ctx, def.ID, m.ID) // compares the generations, unless that was done
			var all map[string]Status
			if n.Peers.Call(ctx, m.ID, peer.Request{Op: "status"}, &all) != nil {
				return
			}
			if s, open := all[def.ID]; open {
				mu.Lock()
				defer mu.Unlock()
				p.applied[state.ServerName(m.ID)] = s.Applied
			}
		})
	}
	asked.Wait()
	for _, id := range def.Readers {
		p.secondaries = append(p.secondaries, state.ServerName(id))
	}
	p.restored = n.Generations.Abstains(def.ID)
	return p
}

func (n *Set) opAcceptLoss(_ context.Context, req peer.Request) (any, error) {
	n.mayLead.Store(req.Database, true)
	signal(n.wakeup)
	return true, nil
}
