package node

import (
	"cmp"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"graticule/graphstore"
)

func (c *Config) changeRetention() graphstore.ChangeRetention {
	return graphstore.ChangeRetention{
		Time: cmp.Or(c.ChangeRetentionTime, 48*time.Hour), Bytes: cmp.Or(c.ChangeRetentionBytes, 2<<30),
	}
}

var (
	changeBytesDesc = describe("cdc_retained_bytes",
		"Size of the captured changes that this replica retains, before compression.", "database")
	changeOldestDesc = describe("cdc_oldest_timestamp_seconds",
		"Commit time of the oldest captured change that this replica retains; absent without any.", "database")
)

func (n *Node) collectChanges(gauge func(*prometheus.Desc, float64, ...string)) {
	for _, r := range n.replicas.All() {
		bytes, oldest := r.Store.RetainedChanges()
		if bytes > 0 || r.Store.Capture().On() {
			gauge(changeBytesDesc, float64(bytes), r.Def.Name)
		}
		if !oldest.IsZero() {
			gauge(changeOldestDesc, float64(oldest.UnixMilli())/1e3, r.Def.Name)
		}
	}
}
