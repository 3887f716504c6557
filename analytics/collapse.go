package analytics

import "slices"

// CollapsePaths joins each node to the nodes that a breadth-first search reaches in its last step, when step i follows
// the relationships of steps[i]. With loops the node itself may be one of them.
func CollapsePaths(j *Job, steps []*Graph, loops bool) Edges {
	type search struct {
		seenBy      []Node
		level, next []Node
	}
	n := steps[0].Nodes()
	searches := perWorker(j, func() search { return search{seenBy: filled(n, None)} })
	sources, targets := make([][]Node, n/heavyGrain+1), make([][]Node, n/heavyGrain+1)
	j.Expect(n)
	j.each(n, heavyGrain, func(worker, lo, hi int) {
		s, part := searches(worker), lo/heavyGrain
		for u := Node(lo); u < Node(hi); u++ {
			if j.check(); !loops {
				s.seenBy[u] = u
			}
			s.level = append(s.level[:0], u)
			for _, g := range steps {
				s.next = s.next[:0]
				for _, v := range s.level {
					for _, w := range g.Neighbours(v) {
						if s.seenBy[w] != u {
							s.seenBy[w], s.next = u, append(s.next, w)
						}
					}
				}
				s.level, s.next = s.next, s.level
			}
			targets[part] = append(targets[part], s.level...)
			for range s.level {
				sources[part] = append(sources[part], u)
			}
		}
		j.reserve(40 * len(targets[part])) // also for joining the parts and building a graph of them
		j.Advance(hi - lo)
	})
	return Edges{Sources: slices.Concat(sources...), Targets: slices.Concat(targets...)}
}
