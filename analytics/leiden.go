package analytics

import "math"

// Leiden is Louvain that contracts well-connected parts of communities instead of whole ones, so that a later level
// can still move them (Traag, Waltman and van Eck, 2019). Its communities are connected.
func Leiden(j *Job, g *Graph, cfg ModularityConfig) Hierarchy {
	var h Hierarchy
	j.Expect(cfg.MaxLevels)
	place := identity(g.Nodes())
	for l := newLevel(j, g.symmetric(j), cfg, cfg.Initial); ; {
		l.moveNodes()
		l.splitDisconnected()
		communities := renumber(l.community)
		if !h.record(l, place) {
			return h
		}
		parts := l.refine(communities)
		initial := make([]Node, renumber(parts))
		for u, part := range parts {
			initial[part] = l.community[u]
		}
		place = compose(place, parts)
		l = newLevel(j, l.contract(parts, len(initial)), cfg, initial)
	}
}

// splitDisconnected makes each connected piece of a community a community, which never lowers modularity. The paper
// gets there by iterating to a fixed point; here any level may be the last.
func (l *level) splitDisconnected() {
	sets := disjointSets(identity(len(l.community)))
	l.job.each(len(sets), nodeGrain, func(_, lo, hi int) {
		for u := Node(lo); u < Node(hi); u++ {
			for _, v := range l.g.Neighbours(u) {
				if l.community[v] == l.community[u] && v < u {
					sets.union(u, v)
				}
			}
		}
	})
	for u := range l.community {
		l.community[u] = sets.find(Node(u))
	}
}

// refinement grows parts within communities, from single nodes. Workers take whole communities and share no entry.
type refinement struct {
	*level
	part   []Node
	volume []float64 // of each part
	cut    []float64 // weight between a part and the rest of its community
	joined []bool    // the node is no longer alone
}

func (l *level) refine(communities int) []Node {
	n, members := len(l.community), membersOf(l.community, communities)
	r := refinement{l, identity(n), make([]float64, n), make([]float64, n), make([]bool, n)}
	l.job.each(communities, min(heavyGrain, 1+communities/64), func(worker, lo, hi int) {
		for c := Node(lo); c < Node(hi); c++ {
			nodes, whole, random := members.Neighbours(c), 0.0, newRandom(l.cfg.Seed, uint64(c))
			for i, u := range nodes {
				l.job.tick(i)
				r.cut[u], _ = l.inside(u)
				r.volume[u] = l.degree[u]
				whole += l.degree[u]
			}
			for i, u := range random.sample(nodes, len(nodes)) {
				l.job.tick(i)
				if !r.joined[u] && r.wellConnected(u, whole) {
					r.merge(u, whole, l.tallies(worker), &random)
				}
			}
		}
	})
	return r.part
}

func (r *refinement) wellConnected(part Node, whole float64) bool {
	return r.cut[part] >= r.cfg.Resolution*r.volume[part]*(whole-r.volume[part])/r.total
}

// merge joins u to a part, drawn in proportion to exp(gain / randomness). Adding Gumbel noise and taking the maximum
// is that draw, and cannot overflow.
func (r *refinement) merge(u Node, whole float64, links *tally, random *random) {
	weights := r.g.weights(u)
	for i, v := range r.g.Neighbours(u) {
		if v != u && r.community[v] == r.community[u] {
			links.add(r.part[v], weights.at(i))
		}
	}
	to, best := u, math.Inf(-1)
	for _, part := range links.keys() {
		gain := links.sums[part] - r.cfg.Resolution*r.degree[u]*r.volume[part]/r.total
		if gain < 0 || !r.wellConnected(part, whole) {
			continue
		}
		if gain -= r.cfg.Randomness * math.Log(-math.Log(random.float())); gain > best {
			to, best = part, gain
		}
	}
	if to != u {
		r.part[u], r.joined[u], r.joined[to] = to, true, true
		r.volume[to] += r.degree[u]
		r.cut[to] += r.cut[u] - 2*links.sums[to]
	}
	links.clear()
}
