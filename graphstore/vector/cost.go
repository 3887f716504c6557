package vector

import "math"

// What the steps of a search cost. The unit is one entry of a scan that a simple filter refuses, about 30 ns.
const (
	costOfComparing = 4  // one code, in a scan
	costOfCandidate = 20 // finding one in a range index and in the graph
	usualWalk       = 4  // times ef is how many vectors a walk finds
)

// costOfExpanding is that of one node in a walk. Its links lie all over the graph, so it grows as the graph outgrows the
// processor's caches.
func costOfExpanding(nodes int) float64 { return min(max(math.Sqrt(float64(nodes)), 48), 512) }

// walkCost is that of a walk to ef accepted vectors, if a share of the nodes is accepted.
func walkCost(nodes, ef int, share float64) float64 {
	return usualWalk * float64(ef) * costOfExpanding(nodes) / share
}

func scanCost(nodes int, share float64) float64 { return float64(nodes) * (1 + share*costOfComparing) }

func walkPays(nodes, ef int, share float64) bool {
	return walkCost(nodes, ef, share) < scanCost(nodes, share)
}

// candidatesMax returns up to how many candidates it is cheapest to compare them all.
func candidatesMax(nodes, ef int) int {
	likeWalk := math.Sqrt(walkCost(nodes, ef, 1) * float64(nodes) / (costOfCandidate + costOfComparing))
	return min(nodes/costOfCandidate, int(likeWalk))
}

// selectivity estimates the share of the nodes that may be found. It stops early once that is too small for a walk.
func (s *search) selectivity(ef int) float64 {
	g := s.g
	if s.Keep == nil {
		return float64(g.Len()) / float64(g.n)
	}
	const enough, batch, doubt = 12, 16, 3
	taken, tries := 0, 0
	for taken < enough && s.err == nil && (tries == 0 || walkPays(g.n, ef, float64(taken+doubt)/float64(tries))) {
		s.ids = s.ids[:0]
		for range batch {
			if n := g.at(g.randomNode(uint64(tries))); !n.is(removed) {
				s.ids = append(s.ids, n.id())
			}
			tries++
		}
		taken += len(s.keep(s.ids))
	}
	return float64(taken) / float64(tries)
}
