package health

import (
	"context"
	"net"
	"time"

	"graticule/cmd/graticule/internal/httpclient"
)

const (
	quorumPath = "ready?quorum=true"
	// peerTimeout keeps a probe short although some of the peers are unreachable.
	peerTimeout = 2 * time.Second
)

// checkQuorum can fail open, as cloud load balancers do by themselves and a Kubernetes Service does not: when no server
// of a region has a quorum, they should all stay in its endpoint and serve what they can.
func (o *options) checkQuorum(ctx context.Context, server *httpclient.Client) error {
	if !o.quorum {
		return nil
	}
	err := o.get(ctx, server, quorumPath, nil)
	if err != nil && o.failOpen != "" && !o.anyPeerHasQuorum(ctx, server) {
		return nil
	}
	return err
}

func (o *options) anyPeerHasQuorum(ctx context.Context, server *httpclient.Client) bool {
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()
	host, port, _ := net.SplitHostPort(o.failOpen) // validated
	peers, _ := net.DefaultResolver.LookupHost(ctx, host)
	answers := make(chan error, len(peers))
	for _, peer := range peers {
		go func() { answers <- o.get(ctx, server.At(net.JoinHostPort(peer, port)), quorumPath, nil) }()
	}
	for range peers {
		if <-answers == nil {
			return true
		}
	}
	return false
}
