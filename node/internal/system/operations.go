package system

import (
	"context"

	"graticule/node/internal/peer"
	"graticule/node/internal/peerauth"
	"graticule/replication/consensus"
)

// Register adds the operations of bootstrap and of the system database.
func (n *Database) Register(ops peer.Operations) {
	ops.Handle("agree", peerauth.Joiners, bootstrapStep(n.agreeToFound))
	ops.Handle("release", peerauth.Joiners, bootstrapStep(n.releasePledge))
	ops.Handle("found", peerauth.Joiners, bootstrapStep(n.acceptFounding))
	ops.Handle("votes", peerauth.Joiners, n.opVotes)
	ops.Handle(opContinues, peerauth.Joiners, n.opContinues)
	ops.Handle("change", peerauth.Joiners, n.opChange) // narrowed by the command
	ops.Handle("join-system", peerauth.Members, n.opJoinSystem)
}

func bootstrapStep(step func(servers []string) bool) peer.Handler {
	return func(_ context.Context, req peer.Request) (any, error) { return step(req.Servers), nil }
}

func (n *Database) opVotes(context.Context, peer.Request) (any, error) {
	s, _ := n.Catalog.State()
	return n.Group() != nil && s.Cluster != "", nil
}

func (n *Database) opChange(ctx context.Context, req peer.Request) (any, error) {
	g := n.Group()
	if g == nil || !g.IsLeader() {
		return nil, consensus.ErrNotLeader
	}
	if err := n.Gate.AdmitChange(ctx, req.From, req.Payload); err != nil {
		return nil, err
	}
	return n.proposeHere(ctx, g, req.Payload)
}

func (n *Database) opJoinSystem(ctx context.Context, req peer.Request) (any, error) {
	if n.Group() == nil {
		if err := n.checkHistory(ctx, req.From); err != nil {
			return nil, err
		}
	}
	return true, n.joinSystem()
}
