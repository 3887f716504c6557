package node

import (
	"context"
	"slices"
	"time"

	"graticule/node/internal/consoleapi"
	"graticule/node/internal/local"
	"graticule/node/internal/observe"
	"graticule/node/internal/peer"
	"graticule/node/internal/peerauth"
	"graticule/transport"
)

// peerStream is one kind of stream between servers, with the rule that admits its callers.
type peerStream struct {
	admit func(ctx context.Context, server string, header []byte) error
	serve transport.Handler
}

// peerStreams lists every kind of stream but gossip, which is open to all that the transport authenticates.
func (n *Node) peerStreams() map[transport.Kind]peerStream {
	return map[transport.Kind]peerStream{
		transport.Admin:  {admitPerOperation, n.peers.ServeCall},
		transport.Commit: {n.admitMembers, n.replicas.ServeCommit},
		transport.Feed:   {n.admitFeed, n.untilDropped(n.whilePlaced(n.replicas.ServeFeed))},
		transport.Query:  {n.admitMembers, n.untilDropped(n.sessions.ServeRouted)},
		transport.Raft:   {n.admitRaft, n.replicas.ServeRaft},
	}
}

// servePeers starts to serve the streams of other servers.
func (n *Node) servePeers() {
	n.local.Gate = peerauth.Gate{State: n.local.Catalog.State, SystemMembers: n.system.GroupMembers}
	n.peers.Ops = n.peerOperations()
	n.prepareLinks()
	for kind, s := range n.peerStreams() {
		n.local.Network.Handle(kind, func(ctx context.Context, header []byte, c transport.Conn) {
			if err := s.admit(ctx, c.Peer(), header); err != nil {
				n.local.Log.Debug("refused a stream", "kind", kind, "server", c.Peer(), "error", err)
				transport.Forbid(c)
				return
			}
			s.serve(ctx, header, c)
		})
	}
}

// admitPerOperation leaves the decision to the rule of the operation that the stream carries.
func admitPerOperation(context.Context, string, []byte) error { return nil }

func (n *Node) admitMembers(ctx context.Context, server string, _ []byte) error {
	return n.local.Gate.Admit(ctx, server, peerauth.Members)
}

// admitFeed lets joining servers follow the catalog, which they need to register and to authenticate clients.
func (n *Node) admitFeed(ctx context.Context, server string, group []byte) error {
	if string(group) == local.SystemGroup {
		return n.local.Gate.Admit(ctx, server, peerauth.Joiners)
	}
	return n.local.Gate.Admit(ctx, server, peerauth.Members)
}

// admitRaft admits members, with two exceptions that Raft needs to make progress. A server in a group's configuration
// takes part until it is removed, even if it was dropped. And a voter of the system database without a leader cannot
// rely on its catalog: the leader that will update it may have been enabled while this server was down.
func (n *Node) admitRaft(ctx context.Context, server string, header []byte) error {
	group := string(header)
	if group == peer.HeartbeatsGroup {
		group = local.SystemGroup
	}
	rule := peerauth.Members
	if g := n.replicas.Group(group); g != nil {
		if slices.Contains(g.Members(), server) {
			return nil
		}
		if leader, known := g.Leader(); group == local.SystemGroup && (!known || leader == server) {
			rule = peerauth.Joiners
		}
	}
	return n.local.Gate.Admit(ctx, server, rule)
}

// dropNotice is how long a stream outlives the drop of its server, so that the entry that drops it still arrives.
const dropNotice = time.Second

// untilDropped cancels a long-lived stream when its server is dropped.
func (n *Node) untilDropped(serve transport.Handler) transport.Handler {
	return func(ctx context.Context, header []byte, c transport.Conn) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		go func() {
			if n.local.Gate.AwaitDropped(ctx, c.Peer()) && local.Sleep(ctx, dropNotice) {
				cancel()
			}
		}()
		serve(ctx, header, c)
	}
}

// peerOperations collects every operation with the callers it admits. The names are part of the wire protocol.
func (n *Node) peerOperations() peer.Operations {
	ops := peer.Operations{}
	n.system.Register(ops)
	n.replicas.Register(ops)
	n.registerArchives(ops)
	n.sessions.Analytics.Register(ops)
	ops.Handle("built-in-key", peerauth.Joiners, n.opAcceptsBuiltInKey)
	ops.Handle(generationOp, peerauth.Members, n.opGeneration)
	ops.Handle(observe.ReachOperation, peerauth.Members, n.opReaches)
	ops.Handle("run", peerauth.Members, n.sessions.RunFor)
	ops.Handle("trace", peerauth.Members, n.http.OpTrace)
	ops.Handle(consoleapi.Operation, peerauth.Members, n.http.ConsoleAPI.Inspect)
	return ops
}
