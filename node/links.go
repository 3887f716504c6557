package node

import (
	"github.com/prometheus/client_golang/prometheus"

	"graticule/replication"
)

var linkBytesDesc = describe("link_bytes_total", "Bytes of the QUIC packets exchanged with another server.",
	"peer", "peer_region", "direction")

// compressesTo reports whether traffic to a server is compressed: it is in another region.
func (n *Node) compressesTo(server string) bool {
	state, _ := n.local.Catalog.State()
	other := state.Servers[server]
	return !n.cfg.NoCompression && state.Level() >= replication.Level2 && other != nil && other.Region != n.cfg.Region
}

func (n *Node) collectLinks(out chan<- prometheus.Metric) {
	state, _ := n.local.Catalog.State()
	type link struct{ name, region, direction string }
	total := map[link]uint64{} // a server that replaces another may have its name
	for id, traffic := range n.local.Network.Traffic() {
		if s := state.Servers[id]; s != nil {
			total[link{s.Name, s.Region, "sent"}] += traffic.Sent
			total[link{s.Name, s.Region, "received"}] += traffic.Received
		}
	}
	for l, bytes := range total {
		out <- prometheus.MustNewConstMetric(linkBytesDesc, prometheus.CounterValue, float64(bytes), l.name, l.region, l.direction)
	}
}
