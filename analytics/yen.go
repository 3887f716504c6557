package analytics

import "slices"

// deviation is the best path among those that share its first nodes up to spur and do not leave that node by a banned
// relationship. These sets are disjoint, so no path is found twice (Lawler, 1972).
type deviation struct {
	Path
	spur   int
	banned []int
}

// Yen finds the k shortest loopless paths (Yen, 1971). Parallel relationships make different paths.
func Yen(j *Job, g *Graph, source, target Node, k int) []Path {
	s := newPathSearch(j, g)
	var candidates []deviation
	var cheapest queue // of indexes into candidates
	deviate := func(root Path, spur int, banned []int) {
		j.check()
		s.reset()
		for _, u := range root.Nodes[:spur] {
			s.exclude(u)
		}
		s.banned = banned
		if s.run(root.Nodes[spur], root.Costs[spur], []Node{target}); len(s.Reached) == 0 {
			return
		}
		tail := s.Path(target)
		p := Path{slices.Concat(root.Nodes[:spur], tail.Nodes), slices.Concat(root.Costs[:spur], tail.Costs)}
		j.reserve(256 + 12*len(p.Nodes) + 8*len(banned))
		cheapest.push(Node(len(candidates)), p.Cost())
		candidates = append(candidates, deviation{p, spur, banned})
	}
	j.Expect(k)
	var found []Path
	for deviate(Path{[]Node{source}, []float64{0}}, 0, nil); len(cheapest) > 0; j.Advance(1) {
		best := candidates[cheapest.pop()]
		if found = append(found, best.Path); len(found) >= k {
			break
		}
		banned := slices.Clone(best.banned)
		for spur := best.spur; spur < len(best.Nodes)-1; spur++ {
			deviate(best.Path, spur, append(banned, g.stepOf(best.Path, spur, banned)))
			banned = nil
		}
	}
	return found
}

// stepOf returns the position of the relationship by which a path leaves its node at.
func (g *Graph) stepOf(p Path, at int, banned []int) int {
	weights := g.weights(p.Nodes[at])
	for i, v := range g.Neighbours(p.Nodes[at]) {
		if v == p.Nodes[at+1] && p.Costs[at]+weights.at(i) == p.Costs[at+1] && !slices.Contains(banned, i) {
			return i
		}
	}
	panic("analytics: a path has a step that the graph lacks")
}
