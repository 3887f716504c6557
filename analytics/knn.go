package analytics

import (
	"math"
	"slices"
	"sync"
	"sync/atomic"
)

// KNNConfig configures KNN.
type KNNConfig struct {
	K              int
	SampleRate     float64 // the share of a node's new neighbours that are joined in one iteration
	DeltaThreshold float64 // an iteration that replaces no more than this share of all neighbours is the last
	MaxIterations  int
	RandomJoins    int     // random nodes that each node is compared with in each iteration
	Perturbation   float64 // the chance that a node replaces an equally similar neighbour
	Cutoff         float64 // the least similarity that is reported
	Walk           *Graph  // if not nil, first neighbours are drawn by random walks in it
	Seed           uint64
}

// KNNResult holds the neighbours of each node, most similar first.
type KNNResult struct {
	Convergence
	Pairs       []Pair
	Comparisons int64
}

// KNN finds the most similar others of each of n nodes by NN-Descent (Dong, Charikar and Li, 2011), or exactly where
// comparing all pairs is cheaper. similarity is symmetric and never NaN. Only a run with one worker is repeatable.
func KNN(j *Job, n int, similarity func(u, v Node) float64, cfg KNNConfig) KNNResult {
	return KNNBy(j, n, Pairwise(similarity), cfg)
}

// Measure is a similarity, symmetric and never NaN, that compares one node with many at once.
type Measure interface {
	// Of returns the similarity of two nodes.
	Of(u, v Node) float64
	// Compare sets out[i] to the similarity of u and others[i].
	Compare(u Node, others []Node, out []float64)
	// Prefetch announces nodes that are about to be compared.
	Prefetch(nodes []Node)
}

// Pairwise is a Measure that compares one pair at a time.
type Pairwise func(u, v Node) float64

func (p Pairwise) Of(u, v Node) float64 { return p(u, v) }
func (p Pairwise) Prefetch([]Node)      {}

func (p Pairwise) Compare(u Node, others []Node, out []float64) {
	for i, v := range others {
		out[i] = p(u, v)
	}
}

// KNNBy is KNN with a Measure.
func KNNBy(j *Job, n int, similarity Measure, cfg KNNConfig) KNNResult {
	cfg.K = min(cfg.K, n-1)
	if cfg.K <= 0 {
		return KNNResult{Convergence: Convergence{Converged: true}}
	}
	if n/cfg.K <= 10*cfg.K {
		return exactKNN(j, identity(n), identity(n), similarity, cfg)
	}
	d := &descent{KNNConfig: cfg, job: j, similarity: similarity}
	d.guards, d.neighbours = make([]neighbourGuard, n), makeScattered[neighbour](n*cfg.K)
	for i := range d.neighbours {
		d.neighbours[i] = neighbour{math.Inf(-1), None, false}
	}
	d.start()
	var out KNNResult
	j.Expect(cfg.MaxIterations)
	for !out.Converged && out.Iterations < cfg.MaxIterations {
		out.Iterations++
		out.Converged = float64(d.iterate(uint64(out.Iterations))) <= cfg.DeltaThreshold*float64(n*cfg.K)
		j.Advance(1)
	}
	out.Pairs, out.Comparisons = make([]Pair, 0, len(d.neighbours)), d.comparisons.Load()
	for i, x := range d.neighbours {
		if x.similarity >= cfg.Cutoff {
			out.Pairs = append(out.Pairs, Pair{Node(i / cfg.K), x.node, x.similarity})
		}
	}
	return out
}

func exactKNN(j *Job, sources, targets []Node, similarity Measure, cfg KNNConfig) KNNResult {
	pairs := filled(len(sources)*cfg.K, Pair{Similarity: math.Inf(-1)})
	j.Expect(len(sources))
	j.each(len(sources), max(1, nodeGrain/(1+len(targets))), func(_, lo, hi int) {
		best, similarities := newBestPairs(cfg.K), make([]float64, 256)
		for i, u := range sources[lo:hi] {
			for some := range slices.Chunk(targets, len(similarities)) {
				similarity.Compare(u, some, similarities)
				for at, v := range some {
					if s := similarities[at]; v != u && best.admits(s) {
						best.add(Pair{u, v, s})
					}
				}
			}
			copy(pairs[(lo+i)*cfg.K:], best.take())
		}
		j.Advance(hi - lo)
	})
	pairs = slices.DeleteFunc(pairs, func(p Pair) bool { return p.Similarity < cfg.Cutoff })
	comparisons := int64(len(sources))*int64(len(targets)) - int64(Shared(sources, targets))
	return KNNResult{Convergence{1, true}, pairs, comparisons}
}

type neighbour struct {
	similarity float64
	node       Node
	fresh      bool // not yet compared with the node's other neighbours
}

// neighbourGuard locks the neighbours of one node. Most offers fail against worst and need no lock.
type neighbourGuard struct {
	sync.Mutex
	worst atomicFloat
}

type descent struct {
	KNNConfig
	job         *Job
	similarity  Measure
	guards      []neighbourGuard
	neighbours  []neighbour // K for each node, most similar first
	comparisons atomic.Int64
}

func (d *descent) of(u Node) []neighbour { return d.neighbours[int(u)*d.K:][:d.K] }

// start gives each node K random neighbours.
func (d *descent) start() {
	d.job.each(len(d.guards), heavyGrain, func(_, lo, hi int) {
		for u := Node(lo); u < Node(hi); u++ {
			r, v := newRandom(d.Seed, uint64(u)), u
			d.guards[u].worst.store(math.Inf(-1))
			for step := 0; d.of(u)[d.K-1].node == None; step++ {
				if d.Walk != nil && step < 3*d.K && d.Walk.Degree(v) > 0 {
					v = d.Walk.Neighbours(v)[r.below(d.Walk.Degree(v))]
				} else {
					v = Node(r.below(len(d.guards)))
				}
				if v != u {
					d.offer(u, v, d.similarity.Of(u, v), &r)
				}
			}
		}
		d.comparisons.Add(int64((hi - lo) * d.K))
	})
}

// offer makes v a neighbour of u if it is better than the worst, and returns 1 if so.
func (d *descent) offer(u, v Node, similarity float64, r *random) int64 {
	guard := &d.guards[u]
	if worst := guard.worst.load(); similarity < worst || similarity == worst && r.float() >= d.Perturbation {
		return 0
	}
	guard.Lock()
	defer guard.Unlock()
	list, i := d.of(u), d.K-1
	if similarity < list[i].similarity || slices.ContainsFunc(list, func(x neighbour) bool { return x.node == v }) {
		return 0
	}
	for ; i > 0 && list[i-1].similarity < similarity; i-- {
		list[i] = list[i-1]
	}
	list[i] = neighbour{similarity, v, true}
	guard.worst.store(list[d.K-1].similarity)
	return 1
}

// split returns a sample of each node's fresh neighbours, which are fresh no longer, and its old ones.
func (d *descent) split(samples int, r *random) (fresh, old *Graph) {
	n := len(d.guards)
	fresh = &Graph{Offsets: make([]int, n+1), Targets: make([]Node, 0, n*samples)}
	old = &Graph{Offsets: make([]int, n+1), Targets: make([]Node, 0, n*d.K)}
	var places []Node
	for u := range Node(n) {
		d.job.tick(int(u))
		list := d.of(u)
		places = places[:0]
		for i, x := range list {
			if x.fresh {
				places = append(places, Node(i))
			} else {
				old.Targets = append(old.Targets, x.node)
			}
		}
		for _, i := range r.sample(places, samples) {
			list[i].fresh, fresh.Targets = false, append(fresh.Targets, list[i].node)
		}
		fresh.Offsets[u+1], old.Offsets[u+1] = len(fresh.Targets), len(old.Targets)
	}
	return fresh, old
}

// iterate compares the neighbours of each node with each other and returns how many neighbours were replaced.
func (d *descent) iterate(round uint64) int64 {
	n, samples := len(d.guards), int(math.Ceil(d.SampleRate*float64(d.K)))
	r := newRandom(d.Seed, round<<32|uint64(None))
	fresh, old := d.split(samples, &r)
	freshOf, oldOf := fresh.transpose(d.job), old.transpose(d.job)
	var replaced atomic.Int64
	d.job.each(n, heavyGrain, func(_, lo, hi int) {
		w := joiner{descent: d, random: newRandom(d.Seed, round<<32|uint64(lo))}
		var nodes, next []Node
		newcomers := 0
		for u := Node(lo); u < Node(hi); u++ { // one node behind, so that what a join reads has arrived in the cache
			next = appendNew(append(next[:0], fresh.Neighbours(u)...), w.sample(freshOf.Neighbours(u), samples))
			if count := len(next); count > 0 {
				next = appendNew(appendNew(next, old.Neighbours(u)), w.sample(oldOf.Neighbours(u), samples))
				w.prefetch(next)
				w.join(nodes, newcomers)
				nodes, next, newcomers = next, nodes, count
			}
		}
		w.join(nodes, newcomers)
		for from := lo; from < hi; from += randomGroup {
			w.joinAtRandom(Node(from), Node(min(from+randomGroup, hi)))
		}
		w.flush()
		replaced.Add(w.updates)
		d.comparisons.Add(w.compared)
	})
	return replaced.Load()
}

func appendNew(nodes, more []Node) []Node {
	before := nodes
	for _, v := range more {
		if !slices.Contains(before, v) {
			nodes = append(nodes, v)
		}
	}
	return nodes
}
