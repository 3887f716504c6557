package analytics

import (
	"math"
	"slices"
)

// KNNFilter restricts the pairs of FilteredKNN.
type KNNFilter struct {
	Sources, Targets []Node // ascending
	// Fill starts each source with K targets, so that it has that many even if the search meets fewer.
	Fill bool
}

// FilteredKNN is KNN from some nodes to some nodes. It is exact where comparing all such pairs is cheaper. Otherwise it
// searches among all nodes, and keeps the best wanted pairs that the search compares.
func FilteredKNN(j *Job, n int, similarity func(u, v Node) float64, cfg KNNConfig, f KNNFilter) KNNResult {
	k := min(cfg.K, len(f.Targets))
	if float64(len(f.Sources))*float64(len(f.Targets)) <= 10*float64(n)*float64(k)*float64(k) {
		cfg.K = k
		return exactKNN(j, f.Sources, f.Targets, Pairwise(similarity), cfg)
	}
	source, target := Places(n, f.Sources), Places(n, f.Targets)
	if len(f.Targets) == n {
		out := KNN(j, n, similarity, cfg)
		out.Pairs = slices.DeleteFunc(out.Pairs, func(p Pair) bool { return source[p.Source] == None })
		return out
	}
	kept := &descent{KNNConfig: KNNConfig{K: k}, guards: make([]neighbourGuard, len(f.Sources))}
	kept.neighbours = filled(len(f.Sources)*k, neighbour{math.Inf(-1), None, false})
	for i := range kept.guards {
		kept.guards[i].worst.store(math.Inf(-1))
	}
	note := func(u, v Node, s float64) {
		if source[u] != None && target[v] != None && u != v && s > kept.guards[source[u]].worst.load() {
			kept.offer(source[u], v, s, new(random))
		}
	}
	for i := 0; f.Fill && i < len(f.Sources); i++ {
		j.tick(i)
		for _, v := range f.Targets[:min(k+1, len(f.Targets))] {
			note(f.Sources[i], v, similarity(f.Sources[i], v))
		}
	}
	out := KNN(j, n, func(u, v Node) float64 {
		s := similarity(u, v)
		note(u, v, s)
		note(v, u, s)
		return s
	}, cfg)
	out.Pairs = out.Pairs[:0]
	for i, x := range kept.neighbours {
		if x.similarity >= cfg.Cutoff {
			out.Pairs = append(out.Pairs, Pair{f.Sources[i/k], x.node, x.similarity})
		}
	}
	return out
}
