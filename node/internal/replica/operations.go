package replica

import (
	"context"
	"encoding/json"

	"graticule/commit"
	"graticule/node/internal/peer"
	"graticule/node/internal/peerauth"
	"graticule/replication"
	"graticule/replication/consensus"
)

// Register adds the operations on replicas.
func (n *Set) Register(ops peer.Operations) {
	// Topology: any server makes routing tables and answers SHOW DATABASES.
	ops.Handle("status", peerauth.Joiners, n.opStatus)
	ops.Handle("members", peerauth.Joiners, n.opMembers)
	ops.Handle("relay", peerauth.Members, n.opRelay)
	ops.Handle("leader", peerauth.Joiners, n.opKnownLeader)
	ops.Handle("led", peerauth.Joiners, n.opReachableLeader)
	ops.Handle("leads", peerauth.Joiners, n.opIsLeader)

	// Replicas.
	ops.Handle("lead", peerauth.Members, n.opAnnounceLeader)
	ops.Handle("ways", peerauth.Members, n.opLatencies)
	ops.Handle("room", peerauth.Members, n.opDiskHealthy)
	ops.Handle("term", peerauth.Members, n.opTerm)
	ops.Handle("overrules", peerauth.Members, n.opOverrules)
	ops.Handle("configuration", peerauth.Members, n.opConfiguration)
	ops.Handle("seed", peerauth.Members, n.opStageSeed)
	ops.Handle("holding", peerauth.Members, n.opHolding)
	ops.Handle("hold", peerauth.Members, n.opHold)
	ops.Handle("dropped", peerauth.Members, n.opDropped)
	ops.Handle("give-up", peerauth.Members, n.opDiscardReplica)
	ops.Handle("reopen", peerauth.Members, n.opReopenReplica)
	ops.Handle("mark-checksum", peerauth.Members, n.opMarkChecksum)
	ops.Handle("checksum", peerauth.Members, n.opChecksum)
	ops.Handle("capture", peerauth.Members, n.opCapture)
	ops.Handle(opAwaitSeal, peerauth.Members, n.serveAwaitSeal)

	// Transactions.
	ops.Handle("current", peerauth.Members, n.opReadIndex)
	ops.Handle("lease", peerauth.Members, n.opLease)
	ops.Handle("reserve", peerauth.Members, n.opReservation)
	ops.Handle("renew-reservation", peerauth.Members, n.opReservation)
	ops.Handle("release-reservation", peerauth.Members, n.opReservation)
	ops.Handle("resolve", peerauth.Members, n.opResolve)
	ops.Handle("settle", peerauth.Members, n.opResolveAtLeader)
}

func (n *Set) opStatus(context.Context, peer.Request) (any, error) { return n.LocalStatus(), nil }

func (n *Set) opMembers(ctx context.Context, req peer.Request) (any, error) {
	if g := n.Group(req.Database); g != nil {
		return g.CommittedMembers(ctx)
	}
	return nil, consensus.ErrNotLeader
}

func (n *Set) opKnownLeader(_ context.Context, req peer.Request) (any, error) {
	if g := n.Group(req.Database); g != nil {
		id, _ := g.Leader()
		return id, nil
	}
	return "", nil
}

func (n *Set) opReachableLeader(ctx context.Context, req peer.Request) (any, error) {
	if d := n.Get(req.Database); d != nil {
		return n.ReachedLeader(ctx, d.Placement()), nil
	}
	return "", nil
}

func (n *Set) opIsLeader(_ context.Context, req peer.Request) (any, error) {
	d := n.Get(req.Database)
	return d != nil && d.LeadsHere(), nil
}

func (n *Set) opAnnounceLeader(_ context.Context, req peer.Request) (any, error) {
	if d := n.Get(req.Database); d != nil && len(req.Servers) == 1 {
		d.learnLeader(req.Servers[0], true)
	}
	return true, nil
}

func (n *Set) opLatencies(context.Context, peer.Request) (any, error) { return n.waysHere(), nil }

func (n *Set) opTerm(_ context.Context, req peer.Request) (any, error) {
	if g := n.Group(req.Database); g != nil {
		return g.Term(), nil
	}
	return nil, consensus.ErrNotLeader
}

func (n *Set) opOverrules(_ context.Context, req peer.Request) (any, error) {
	var at replication.Position
	if d := n.Get(req.Database); d != nil && d.Group != nil && json.Unmarshal(req.Payload, &at) == nil {
		return d.Group.Overrules(at)
	}
	return nil, consensus.ErrNotLeader
}

func (n *Set) opStageSeed(ctx context.Context, req peer.Request) (any, error) {
	return true, n.stageSeed(ctx, req.Database, req.Payload)
}

func (n *Set) opDiscardReplica(_ context.Context, req peer.Request) (any, error) {
	cause, _ := n.stopped.Load(req.Database)
	n.givenUp.Store(req.Database, cause)
	n.stopped.Delete(req.Database)
	return true, nil
}

func (n *Set) opReadIndex(ctx context.Context, req peer.Request) (any, error) {
	if d := n.Get(req.Database); d != nil {
		return d.currentHere(ctx)
	}
	return nil, consensus.ErrNotLeader
}

func (n *Set) opLease(ctx context.Context, req peer.Request) (any, error) {
	if d := n.Get(req.Database); d != nil {
		return d.leaseHere(ctx, req.Payload)
	}
	return nil, consensus.ErrNotLeader
}

func (n *Set) opResolve(_ context.Context, req peer.Request) (any, error) {
	return n.resolveHere(req.Database, req.Payload)
}

func (n *Set) opResolveAtLeader(ctx context.Context, req peer.Request) (any, error) {
	state, _ := n.Catalog.State()
	if def := state.ByID(req.Database); def != nil {
		return n.resolve(ctx, def, req.Payload)
	}
	return nil, commit.ErrNotLeader
}
