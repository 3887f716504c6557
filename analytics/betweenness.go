package analytics

import "math"

// Betweenness computes unnormalised betweenness centrality (Brandes, 2001). If samples is below the number of nodes,
// only paths from so many sources count, which are drawn in proportion to their degree (Brandes and Pich, 2007).
func Betweenness(j *Job, g *Graph, samples int, seed uint64) []float64 {
	n := g.Nodes()
	sources := sampleByDegree(g, samples, seed)
	parts := make([][]float64, j.Workers)
	states := perWorker(j, func() brandes {
		return brandes{
			job: j, g: g, depth: make([]uint32, n), paths: make([]float64, n), share: make([]float64, n),
			scores: make([]float64, n),
		}
	})
	j.Expect(len(sources))
	j.each(len(sources), 1, func(worker, i, _ int) {
		b := states(worker)
		if g.weighted() {
			b.searchWeighted(sources[i])
		} else {
			b.search(sources[i])
		}
		b.accumulate()
		parts[worker] = b.scores
		j.Advance(1)
	})
	scores, factor := make([]float64, n), 1.0
	if g.Undirected {
		factor = 0.5 // each pair was counted from both ends
	}
	for _, part := range parts {
		for u, x := range part {
			scores[u] += factor * x
		}
	}
	return scores
}

// sampleByDegree draws without replacement: each node gets an exponential waiting time, and the earliest win.
func sampleByDegree(g *Graph, samples int, seed uint64) []Node {
	if samples >= g.Nodes() {
		return identity(g.Nodes())
	}
	r := newRandom(seed, 0)
	var q queue
	for u := range Node(g.Nodes()) {
		q.push(u, -math.Log(1-r.float())/(float64(g.Degree(u))+1e-9))
	}
	out := make([]Node, samples)
	for i := range out {
		out[i] = q.pop()
	}
	return out
}

// brandes is one worker's state. depth and paths are zero between sources.
type brandes struct {
	job      *Job
	g        *Graph
	depth    []uint32  // from 1: the level of the search, or with weights the place in order
	paths    []float64 // the number of shortest paths from the source
	share    []float64 // (1 + dependency) / paths
	scores   []float64
	order    []Node // the nodes reached, nearest first
	next     []Node // the successors on shortest paths of each node of order, one list after the other
	starts   []int  // where each list begins
	distance []float64
	queue    queue
}

func (b *brandes) search(source Node) {
	depth, paths := b.depth, b.paths
	order, next, starts := append(b.order[:0], source), b.next[:0], b.starts[:0]
	depth[source], paths[source] = 1, 1
	for i := 0; i < len(order); i++ {
		b.job.tick(i)
		u := order[i]
		starts = append(starts, len(next))
		below, count := depth[u]+1, paths[u]
		for _, v := range b.g.Neighbours(u) {
			if depth[v] == 0 {
				depth[v], order = below, append(order, v)
			}
			if depth[v] == below {
				paths[v] += count
				next = append(next, v)
			}
		}
	}
	b.order, b.next, b.starts = order, next, starts
}

func (b *brandes) searchWeighted(source Node) {
	if b.distance == nil {
		b.distance = make([]float64, len(b.depth))
	}
	b.order, b.next, b.starts = b.order[:0], b.next[:0], b.starts[:0]
	b.distance[source], b.paths[source] = 0, 1
	for b.queue.push(source, 0); len(b.queue) > 0; {
		u := b.queue.pop()
		if b.depth[u] != 0 {
			continue
		}
		b.order = append(b.order, u)
		b.depth[u] = uint32(len(b.order))
		b.job.tick(len(b.order))
		weights := b.g.weights(u)
		for i, v := range b.g.Neighbours(u) {
			switch d := b.distance[u] + weights[i]; {
			case b.depth[v] != 0:
			case b.paths[v] == 0 || d < b.distance[v]:
				b.distance[v], b.paths[v] = d, b.paths[u]
				b.queue.push(v, d)
			case d == b.distance[v]:
				b.paths[v] += b.paths[u]
			}
		}
	}
	for at, u := range b.order {
		b.job.tick(at)
		b.starts = append(b.starts, len(b.next))
		weights := b.g.weights(u)
		for i, v := range b.g.Neighbours(u) {
			if b.distance[u]+weights[i] == b.distance[v] && b.depth[v] > b.depth[u] {
				b.next = append(b.next, v)
			}
		}
	}
}

// accumulate adds the dependencies of the last source to the scores, farthest nodes first.
func (b *brandes) accumulate() {
	end := len(b.next)
	for i := len(b.order) - 1; i >= 0; i-- {
		u, sum := b.order[i], 0.0
		for _, v := range b.next[b.starts[i]:end] {
			sum += b.share[v]
		}
		if end = b.starts[i]; i > 0 {
			b.scores[u] += sum * b.paths[u]
		}
		b.share[u] = sum + 1/b.paths[u]
		b.depth[u], b.paths[u] = 0, 0
	}
}
