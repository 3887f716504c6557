package node

import (
	"github.com/prometheus/client_golang/prometheus"

	"graticule/node/internal/local"
	"graticule/replication/consensus"
)

const domainScale = ": 0 nothing, 1 a server, 2 a zone, 3 a region."

var (
	survivesDesc = describe("survives", "The largest loss that leaves the database a quorum now"+domainScale, "database")
	goalDesc     = describe("survival_goal", "The loss that the database should survive"+domainScale, "database")
)

// collectSurvival reports on the databases that have a primary here, whose voters are known without asking anyone.
func (n *Node) collectSurvival(gauge func(*prometheus.Desc, float64, ...string)) {
	state, _ := n.local.Catalog.State()
	down := n.local.Unavailable(state)
	report := func(name string, g *consensus.Group) {
		if g != nil && len(g.Voters()) > 0 {
			survives, _ := state.Survives(g.Voters(), down)
			gauge(survivesDesc, float64(survives.Size()), name)
		}
	}
	report(local.SystemGroup, n.system.Group())
	for _, d := range state.Databases {
		if g := n.replicas.Group(d.ID); g != nil {
			report(d.Name, g)
			gauge(goalDesc, float64(d.Policy.Survive.Size()), d.Name)
		}
	}
}
