package node

import (
	"cmp"
	"context"
	"time"

	"golang.org/x/sync/errgroup"

	"graticule/cypher/exec"
	"graticule/node/internal/gds"
	"graticule/node/internal/gdshost"
	"graticule/node/internal/session"
)

// Analytics bounds what the gds.* procedures take of a server. Zero values stand for the defaults.
type Analytics struct {
	Memory          int64         // bytes of all projected graphs and jobs; default 40% of what the process may use
	Threads         int           // of all jobs; default all processors, less one if there are more than two
	WriteBatch      int           // nodes or relationships in one transaction of a write-back; default 1,000
	WritePause      time.Duration // the longest pause of a write-back beside other writers; default 500 ms
	SecondariesOnly bool          // refuse analytics on databases that have no secondaries
}

const analyticsShare = 0.4

func (n *Node) newAnalytics() *gdshost.Host {
	cfg := n.cfg.Analytics
	memory := cmp.Or(cfg.Memory, int64(analyticsShare*float64(availableMemory())))
	return gdshost.New(
		gdshost.Deps{Resources: &n.local, RPC: &n.peers, Replicas: &n.replicas, SecondariesOnly: cfg.SecondariesOnly},
		gds.Config{
			Limits:  gds.Limits{Memory: memory, Threads: cfg.Threads, WriteBatch: cfg.WriteBatch, WritePause: cfg.WritePause},
			Room:    (&exec.MemoryPool{Heap: n.sessions.Memory.Heap}).Room, // the heap's limit without that of transactions
			Session: session.ForAnalytics,
		})
}

func (n *Node) startAnalytics(group *errgroup.Group, work context.Context) (func(), error) {
	group.Go(func() error { n.sessions.Analytics.Run(work); return nil })
	return nil, nil
}
