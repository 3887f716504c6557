package system

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"graticule/catalog"
	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/replication"
	"graticule/replication/consensus"
)

func (n *Database) NewDatabase(s *catalog.State, name string, primaries, secondaries int, policy catalog.Policy) (*catalog.Database, error) {
	d := &catalog.Database{ID: local.NewUUID(), Name: strings.ToLower(name), Incarnation: uint64(time.Now().UnixNano()), Primaries: primaries, Secondaries: secondaries, Policy: policy}
	var err error
	if d.Voters, d.Readers, err = s.Allocate(d, primaries, secondaries, n.Unavailable(s)...); err != nil {
		return nil, err
	}
	first := n.FirstLeader(s, d)
	others := slices.DeleteFunc(slices.Clone(d.Voters), func(id string) bool { return id == first })
	d.Founders = append([]string{first}, others...)
	return d, nil
}

// Change proposes a catalog command at the system leader and waits until it is
// applied here.
func (n *Database) Change(ctx context.Context, c catalog.Command) error {
	index, err := n.Submit(ctx, c)
	if err != nil {
		return err
	}
	return n.Catalog.WaitApplied(ctx, index)
}

// Submit proposes a catalog command at the system leader and gives its place in the log.
func (n *Database) Submit(ctx context.Context, c catalog.Command) (uint64, error) {
	if err := n.checkLevel(ctx, c); err != nil {
		return 0, err
	}
	c.Token = local.NewUUID() // one that was applied, and whose answer was lost, may be sent again
	return submit(ctx, func() (uint64, error) { return n.proposeChange(ctx, c) })
}

// A command is sent this often while there is no leader.
const (
	submitAttempts = 40
	submitPause    = 100 * time.Millisecond
)

// submit repeats a proposal until a leader answers. Once an attempt may have reached a log, any failure is
// consensus.ErrOutcomeUnknown, unless it is final.
func submit(ctx context.Context, propose func() (uint64, error)) (index uint64, err error) {
	unknown := false
	for range submitAttempts {
		index, err = propose()
		if err == nil || final(err) {
			return index, err
		}
		unknown = unknown || inDoubt(err)
		if !inDoubt(err) && !noLeader(err) {
			break
		}
		if !local.Sleep(ctx, submitPause) {
			err = context.Cause(ctx)
			break
		}
	}
	if unknown {
		return 0, fmt.Errorf("%w: %v", consensus.ErrOutcomeUnknown, err)
	}
	return 0, err
}

// inDoubt reports whether a proposal that failed may take effect all the same.
func inDoubt(err error) bool {
	return errors.Is(err, consensus.ErrOutcomeUnknown) ||
		errors.Is(err, failure.ErrNoAnswer) && !errors.Is(err, failure.ErrNotAsked)
}

// final reports whether a refusal holds for earlier attempts too: the catalog applies a command once, and never one
// whose basis is outdated.
func final(err error) bool {
	return errors.Is(err, catalog.ErrChanged) || errors.Is(err, catalog.ErrServerDropped)
}

func noLeader(err error) bool {
	return errors.Is(err, consensus.ErrNotLeader) || errors.Is(err, failure.ErrNotAsked)
}

func (n *Database) proposeChange(ctx context.Context, c catalog.Command) (uint64, error) {
	if g := n.Group(); g != nil && g.IsLeader() {
		return n.proposeHere(ctx, g, c.Encode())
	}
	return askInTurn(n.LeaderCandidates(), func(id string) (index uint64, err error) {
		err = n.Peers.Call(ctx, id, peer.Request{Op: "change", Payload: c.Encode()}, &index)
		return index, err
	})
}

// askInTurn offers a proposal to the candidates until one takes it. One that got it and did not answer may have led.
func askInTurn(candidates []string, ask func(id string) (uint64, error)) (uint64, error) {
	failed := consensus.ErrNotLeader
	for _, id := range candidates {
		switch index, err := ask(id); {
		case inDoubt(err):
			failed = err
		case noLeader(err):
		case err != nil && inDoubt(failed) && !final(err):
			return 0, failed
		default:
			return index, err
		}
	}
	return 0, failed
}

func (n *Database) proposeHere(ctx context.Context, g *consensus.Group, payload []byte) (uint64, error) {
	state, _ := n.Catalog.State()
	if err := checkProposal(state, g.Members(), n.Members.Topology(), payload); err != nil {
		return 0, err
	}
	if err := n.roomFor(payload); err != nil {
		return 0, g.Refusal(err)
	}
	env := replication.Envelope{Kind: replication.KindCatalog, Term: g.Term(), Time: n.Clock.Now().UnixNano(), Payload: payload}
	r, index, err := g.Propose(env.Append(nil)).Wait(ctx)
	if err != nil {
		return 0, g.Refusal(err)
	}
	return index, r.Err
}

// CatchUp waits until this server knows what the leader of the system database
// knew when it was asked: a command must not be refused, or do nothing, for what
// another one has changed before. Without an answer it goes on after a second.
func (n *Database) CatchUp(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, local.StatusTimeout)
	defer cancel()
	leader := ""
	if g := n.Group(); g != nil {
		leader, _ = g.Leader()
	} else {
		for _, id := range n.LeaderCandidates() {
			if n.Peers.Call(ctx, id, peer.Request{Op: "leader", Database: local.SystemGroup}, &leader) == nil && leader != "" {
				break
			}
		}
	}
	var st map[string]struct{ Applied uint64 }
	if leader != "" && leader != n.ID && n.Peers.Call(ctx, leader, peer.Request{Op: "status"}, &st) == nil {
		_ = n.Catalog.WaitApplied(ctx, st[local.SystemGroup].Applied)
	}
}

// LeaderCandidates gives the servers to ask for the system leader, the likeliest first.
func (n *Database) LeaderCandidates() []string {
	var out []string
	if g := n.Group(); g != nil {
		if id, ok := g.Leader(); ok {
			out = append(out, id)
		}
	}
	for _, m := range n.Members.Topology().Alive() {
		if m.ID != n.ID && m.Mode != "SECONDARY" && !slices.Contains(out, m.ID) {
			out = append(out, m.ID)
		}
	}
	return out
}
