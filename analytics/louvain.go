package analytics

// Louvain finds communities of high modularity: it moves nodes, contracts each community to a node, and repeats
// (Blondel et al., 2008).
func Louvain(j *Job, g *Graph, cfg ModularityConfig) Hierarchy {
	var h Hierarchy
	j.Expect(cfg.MaxLevels)
	input := newLevel(j, g.symmetric(j), cfg, cfg.Initial)
	for l, place := input, identity(g.Nodes()); ; {
		l.moveNodes()
		communities := renumber(l.community)
		if !h.record(l, place) {
			break
		}
		place = h.Levels[len(h.Levels)-1]
		l = newLevel(j, l.contract(l.community, communities), cfg, nil)
	}
	if len(h.Levels) > 1 {
		h.polish(input)
	}
	return h
}

// polish moves single nodes of the input once more, which frees those that an early level tied to the wrong
// neighbours (Rotta and Noack, 2011). Communities of lower levels are split where needed to stay nested.
func (h *Hierarchy) polish(input *level) {
	top := len(h.Levels) - 1
	input.community = h.Levels[top]
	input.moveNodes()
	h.Modularities[top] = input.modularity()
	n := len(input.community)
	byCommunity := membersOf(h.Levels[top], n).Targets
	for i, lower := range h.Levels[:top] {
		first := filled(n, None) // the first node of each lower community within the top one at hand
		for _, u := range byCommunity {
			c := lower[u]
			if first[c] == None || h.Levels[top][first[c]] != h.Levels[top][u] {
				first[c] = u
			}
			lower[u] = first[c]
		}
		input.community = lower
		h.Modularities[i] = input.modularity()
	}
}
