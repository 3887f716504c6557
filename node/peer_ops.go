package node

import (
	"context"
	"encoding/json"
	"fmt"

	"graticule/commit"
	"graticule/node/internal/peerauth"
	"graticule/replication"
	"graticule/replication/consensus"
)

// peerHandler serves one operation. Its result is sent as JSON.
type peerHandler func(ctx context.Context, req request) (any, error)

type peerOp struct {
	access peerauth.Access
	serve  peerHandler
}

// peerOps holds the operations of Admin streams by name. It is complete before the first is served.
type peerOps map[string]peerOp

func (ops peerOps) handle(name string, access peerauth.Access, serve peerHandler) {
	if _, taken := ops[name]; taken {
		panic("peer operation registered twice: " + name)
	}
	ops[name] = peerOp{access, serve}
}

// peerOperations registers every operation with the callers it admits. The names are part of the wire protocol.
func (n *Node) peerOperations() peerOps {
	ops := peerOps{}

	// Bootstrap and the system database.
	ops.handle("agree", peerauth.Joiners, bootstrapStep(n.agreeToFound))
	ops.handle("release", peerauth.Joiners, bootstrapStep(n.releasePledge))
	ops.handle("found", peerauth.Joiners, bootstrapStep(n.acceptFounding))
	ops.handle("votes", peerauth.Joiners, n.opVotes)
	ops.handle("built-in-key", peerauth.Joiners, n.opAcceptsBuiltInKey)
	ops.handle("change", peerauth.Joiners, n.opChange) // narrowed by the command
	ops.handle("join-system", peerauth.Members, n.opJoinSystem)

	// Topology: any server makes routing tables and answers SHOW DATABASES.
	ops.handle("status", peerauth.Joiners, n.opStatus)
	ops.handle("members", peerauth.Joiners, n.opMembers)
	ops.handle("leader", peerauth.Joiners, n.opKnownLeader)
	ops.handle("led", peerauth.Joiners, n.opReachableLeader)
	ops.handle("leads", peerauth.Joiners, n.opIsLeader)

	// Replicas.
	ops.handle("lead", peerauth.Members, n.opAnnounceLeader)
	ops.handle("ways", peerauth.Members, n.opLatencies)
	ops.handle("room", peerauth.Members, n.opDiskHealthy)
	ops.handle("term", peerauth.Members, n.opTerm)
	ops.handle("overrules", peerauth.Members, n.opOverrules)
	ops.handle("seed", peerauth.Members, n.opStageSeed)
	ops.handle("give-up", peerauth.Members, n.opDiscardReplica)
	ops.handle("reopen", peerauth.Members, n.opReopenReplica)
	ops.handle("mark-checksum", peerauth.Members, n.opMarkChecksum)
	ops.handle("checksum", peerauth.Members, n.opChecksum)

	// Transactions.
	ops.handle("current", peerauth.Members, n.opReadIndex)
	ops.handle("lease", peerauth.Members, n.opLease)
	ops.handle("reserve", peerauth.Members, n.opReservation)
	ops.handle("renew-reservation", peerauth.Members, n.opReservation)
	ops.handle("release-reservation", peerauth.Members, n.opReservation)
	ops.handle("run", peerauth.Members, n.runFor)
	ops.handle("resolve", peerauth.Members, n.opResolve)
	ops.handle("settle", peerauth.Members, n.opResolveAtLeader)
	ops.handle("trace", peerauth.Members, n.opTrace)
	return ops
}

// answer authorizes and serves a request of req.From.
func (n *Node) answer(ctx context.Context, req request) (any, error) {
	op, ok := n.ops[req.Op]
	if !ok {
		return nil, fmt.Errorf("unknown question %q", req.Op)
	}
	if err := n.gate.Admit(ctx, req.From, op.access); err != nil {
		return nil, err
	}
	return op.serve(ctx, req)
}

func bootstrapStep(step func(servers []string) bool) peerHandler {
	return func(_ context.Context, req request) (any, error) { return step(req.Servers), nil }
}

func (n *Node) opVotes(context.Context, request) (any, error) {
	s, _ := n.catalog.State()
	return n.system.Load() != nil && s.Cluster != "", nil
}

func (n *Node) opChange(ctx context.Context, req request) (any, error) {
	g := n.system.Load()
	if g == nil || !g.IsLeader() {
		return nil, consensus.ErrNotLeader
	}
	if err := n.gate.AdmitChange(ctx, req.From, req.Payload); err != nil {
		return nil, err
	}
	return n.proposeHere(ctx, g, req.Payload)
}

func (n *Node) opJoinSystem(context.Context, request) (any, error) { return true, n.joinSystem() }

func (n *Node) opStatus(context.Context, request) (any, error) { return n.localStatus(), nil }

func (n *Node) opMembers(_ context.Context, req request) (any, error) {
	if g := n.system.Load(); req.Database == systemGroup && g != nil {
		if _, ready := g.LeaderReady(); ready {
			return g.Members(), nil
		}
	}
	if d := n.open(req.Database); d != nil && d.leadsHere() {
		return d.group.Members(), nil
	}
	return nil, consensus.ErrNotLeader
}

func (n *Node) opKnownLeader(_ context.Context, req request) (any, error) {
	if g := n.member(req.Database); g != nil {
		id, _ := g.Leader()
		return id, nil
	}
	return "", nil
}

func (n *Node) opReachableLeader(ctx context.Context, req request) (any, error) {
	if d := n.open(req.Database); d != nil {
		return n.reachedLeader(ctx, &d.def), nil
	}
	return "", nil
}

func (n *Node) opIsLeader(_ context.Context, req request) (any, error) {
	d := n.open(req.Database)
	return d != nil && d.leadsHere(), nil
}

func (n *Node) opAnnounceLeader(_ context.Context, req request) (any, error) {
	if d := n.open(req.Database); d != nil && len(req.Servers) == 1 {
		d.learnLeader(req.Servers[0], true)
	}
	return true, nil
}

func (n *Node) opLatencies(context.Context, request) (any, error) { return n.waysHere(), nil }

func (n *Node) opDiskHealthy(context.Context, request) (any, error) {
	return n.room.Err() == nil && !n.logs.Slow(), nil
}

func (n *Node) opTerm(_ context.Context, req request) (any, error) {
	if d := n.open(req.Database); d != nil && d.group != nil {
		return d.group.Term(), nil
	}
	return nil, consensus.ErrNotLeader
}

func (n *Node) opOverrules(_ context.Context, req request) (any, error) {
	var at replication.Position
	if d := n.open(req.Database); d != nil && d.group != nil && json.Unmarshal(req.Payload, &at) == nil {
		return d.group.Overrules(at)
	}
	return nil, consensus.ErrNotLeader
}

func (n *Node) opStageSeed(ctx context.Context, req request) (any, error) {
	return true, n.stageSeed(ctx, req.Database, req.Payload)
}

func (n *Node) opDiscardReplica(_ context.Context, req request) (any, error) {
	cause, _ := n.stopped.Load(req.Database)
	n.givenUp.Store(req.Database, cause)
	n.stopped.Delete(req.Database)
	return true, nil
}

func (n *Node) opReadIndex(ctx context.Context, req request) (any, error) {
	if d := n.open(req.Database); d != nil {
		return d.currentHere(ctx)
	}
	return nil, consensus.ErrNotLeader
}

func (n *Node) opLease(ctx context.Context, req request) (any, error) {
	if d := n.open(req.Database); d != nil {
		return d.leaseHere(ctx, req.Payload)
	}
	return nil, consensus.ErrNotLeader
}

func (n *Node) opResolve(_ context.Context, req request) (any, error) {
	return n.resolveHere(req.Database, req.Payload)
}

func (n *Node) opResolveAtLeader(ctx context.Context, req request) (any, error) {
	state, _ := n.catalog.State()
	if def := state.ByID(req.Database); def != nil {
		return n.resolve(ctx, def, req.Payload)
	}
	return nil, commit.ErrNotLeader
}

func (n *Node) opTrace(_ context.Context, req request) (any, error) {
	return n.traces.Traces().Trace(string(req.Payload)), nil
}
