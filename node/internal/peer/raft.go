package peer

import (
	"context"
	"fmt"
	"net"
	"time"

	"graticule/node/internal/failure"
	"graticule/replication/consensus"
	"graticule/transport"
)

// groupNetwork dials the members of one raft group.
type groupNetwork struct {
	n     *RPC
	group string
}

// Dial opens a raft connection to a server.
func (g groupNetwork) Dial(ctx context.Context, server string) (net.Conn, error) {
	m, ok := g.n.Members.Topology().Member(server)
	if !ok {
		return nil, fmt.Errorf("%w: server %s is not known", failure.ErrNoAnswer, server)
	}
	return g.n.Network.Dial(ctx, m.Cluster, server, transport.Raft, []byte(g.group))
}

// DialBulk opens a raft connection that shares nothing with others, for a snapshot.
func (g groupNetwork) DialBulk(ctx context.Context, server string) (net.Conn, error) {
	m, ok := g.n.Members.Topology().Member(server)
	if !ok {
		return nil, fmt.Errorf("%w: server %s is not known", failure.ErrNoAnswer, server)
	}
	return g.n.Network.DialDedicated(ctx, m.Cluster, server, transport.Raft, []byte(g.group))
}

// HeartbeatsGroup stands in the place of a group's name on connections that carry the
// heartbeats of many.
const HeartbeatsGroup = "heartbeats"

// RaftNetwork returns the dialer of a Raft group.
func (n *RPC) RaftNetwork(group string) consensus.Network { return groupNetwork{n, group} }

// WorstRTT is the longest emulated or measured round trip to any other server.
func (n *RPC) WorstRTT() time.Duration {
	var worst time.Duration
	for _, rtt := range n.EmulatedRTT {
		worst = max(worst, rtt)
	}
	for _, m := range n.Members.Topology().Alive() {
		if d, ok := n.Network.RTT(m.ID); ok {
			worst = max(worst, d)
		}
	}
	return worst
}
