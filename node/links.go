package node

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"graticule/node/internal/observe"
	"graticule/node/internal/peer"
	"graticule/replication"
	"graticule/transport"
)

// bulkConnectionsMax leaves half of the connections that a server accepts from one peer to its feeds.
const bulkConnectionsMax = 256

var (
	linkBytesDesc = describe("link_bytes_total", "Bytes of the QUIC packets exchanged with another server.",
		"peer", "peer_region", "direction")
	linkSentDesc    = describe("link_packets_sent_total", "QUIC packets sent to another server.", "peer", "peer_region")
	linkLostDesc    = describe("link_packets_lost_total", "Those of them that were lost.", "peer", "peer_region")
	linkRTTDesc     = describe("link_round_trip_seconds", "Round trip to a connected server.", "peer", "peer_region")
	linkConnsDesc   = describe("link_connections", "Open QUIC connections with another server.", "peer", "peer_region")
	linkProblemDesc = describe("link_problem", "1 while a server's cluster address has a problem.", "peer", "peer_region", "cause")
)

// prepareLinks sets up striping and the monitor of the links to the other servers.
func (n *Node) prepareLinks() {
	n.local.Network.LimitBulkConns(n.cfg.BulkConnections)
	n.local.Network.StripeTo(func(string) bool { return n.local.FormatLevel() >= replication.Level4 })
	n.local.Metrics.Links = &observe.LinkMonitor{
		Network: n.local.Network, Members: n.local.Members, Catalog: n.local.Catalog, Log: n.local.Log,
		Resolve: n.local.Host.ResolveUDP,
		AskReaches: func(ctx context.Context, witness, server string) (reaches bool) {
			req := peer.Request{Op: observe.ReachOperation, Servers: []string{server}}
			return n.local.FormatLevel() >= replication.Level4 && n.peers.Call(ctx, witness, req, &reaches) == nil && reaches
		},
	}
}

func (n *Node) startLinkMonitor(group *errgroup.Group, work context.Context) (func(), error) {
	group.Go(func() error { n.local.Metrics.Links.Run(work); return nil })
	return nil, nil
}

func (n *Node) opReaches(ctx context.Context, req peer.Request) (any, error) {
	return len(req.Servers) == 1 && n.local.Metrics.Links.Reaches(ctx, req.Servers[0]), nil
}

// compressesTo reports whether traffic to a server is compressed: it is in another region.
func (n *Node) compressesTo(server string) bool {
	state, _ := n.local.Catalog.State()
	other := state.Servers[server]
	return !n.cfg.NoCompression && state.Level() >= replication.Level2 && other != nil && other.Region != n.cfg.Region
}

func (n *Node) collectLinks(out chan<- prometheus.Metric) {
	n.collectLogs(out)
	state, _ := n.local.Catalog.State()
	type link struct{ name, region string }
	total := map[link]transport.LinkStats{} // a server that replaces another may have its name
	for id, stats := range n.local.Network.Links() {
		if s := state.Servers[id]; s != nil {
			t := total[link{s.Name, s.Region}]
			t.Sent += stats.Sent
			t.Received += stats.Received
			t.PacketsSent += stats.PacketsSent
			t.PacketsLost += stats.PacketsLost
			t.Connections += stats.Connections
			t.RTT = max(t.RTT, stats.RTT)
			total[link{s.Name, s.Region}] = t
		}
	}
	emit := func(d *prometheus.Desc, kind prometheus.ValueType, v float64, l link, more ...string) {
		out <- prometheus.MustNewConstMetric(d, kind, v, append([]string{l.name, l.region}, more...)...)
	}
	for l, t := range total {
		emit(linkBytesDesc, prometheus.CounterValue, float64(t.Sent), l, "sent")
		emit(linkBytesDesc, prometheus.CounterValue, float64(t.Received), l, "received")
		emit(linkSentDesc, prometheus.CounterValue, float64(t.PacketsSent), l)
		emit(linkLostDesc, prometheus.CounterValue, float64(t.PacketsLost), l)
		emit(linkConnsDesc, prometheus.GaugeValue, float64(t.Connections), l)
		if t.RTT > 0 {
			emit(linkRTTDesc, prometheus.GaugeValue, t.RTT.Seconds(), l)
		}
	}
	type problem struct {
		link
		cause transport.Cause
	}
	problems := map[problem]float64{}
	for l := range total { // so that a dashboard can tell no problem from no data
		problems[problem{link: l}] = 0
	}
	for id, f := range n.local.Metrics.Links.Figures() {
		if s := state.Servers[id]; s != nil && f.Cause != "" {
			problems[problem{link{s.Name, s.Region}, f.Cause}] = 1
		}
	}
	for p, value := range problems {
		emit(linkProblemDesc, prometheus.GaugeValue, value, p.link, string(p.cause))
	}
}
