package analytics

import (
	"math"
	"sync"

	"graticule/internal/simd"
)

// Node2VecConfig configures Node2Vec.
type Node2VecConfig struct {
	Dimension, Iterations int
	Window                int     // nodes of a walk that are seen together
	Negatives             int     // random nodes that a node is moved away from, for each that it is moved towards
	NegativeExponent      float64 // they are drawn by their visits to this power
	Subsampling           float64 // nodes with more than this share of the visits are trained on only some of them
	Rate, MinRate         float64 // of learning, at the first iteration and at least
	UniformStart          bool    // coordinates start between -1 and 1, not near 0
	Seed                  uint64
}

// Node2Vec embeds nodes by skip-gram with negative sampling on random walks (Mikolov et al., 2013), and also returns
// the loss of each iteration. Only a run with one worker is repeatable.
func Node2Vec(j *Job, w *Walker, cfg Node2VecConfig) (embeddings [][]float32, losses []float64) {
	n := w.g.Nodes()
	m := &skipGram{Node2VecConfig: cfg, centres: make([]float32, n*cfg.Dimension), contexts: make([]float32, n*cfg.Dimension)}
	bound := 0.5 / float64(cfg.Dimension)
	if cfg.UniformStart {
		bound = 1
	}
	r := newRandom(cfg.Seed, math.MaxUint64)
	for i := range m.centres {
		j.tick(i)
		m.centres[i], m.contexts[i] = float32(bound*(2*r.float()-1)), float32(bound*(2*r.float()-1))
	}
	m.prepareSampling(w.Visits(j))
	j.Expect(cfg.Iterations * w.Count())
	for iteration := range cfg.Iterations {
		rate := max(cfg.MinRate, cfg.Rate-float64(iteration)*(cfg.Rate-cfg.MinRate)/float64(cfg.Iterations))
		var loss atomicFloat
		j.each(w.Count(), 4, func(_, lo, hi int) {
			r, change := newRandom(cfg.Seed+uint64(iteration)+1, uint64(lo)), make([]float32, cfg.Dimension)
			var walk []Node
			for i := lo; i < hi; i++ {
				// Every node has a turn before any has its next.
				walk = w.Walk(i%len(w.cfg.Sources)*w.cfg.PerNode+i/len(w.cfg.Sources), walk)
				loss.add(m.train(j, walk, float32(rate), change, &r))
			}
			j.Advance(hi - lo)
		})
		j.reserve(8)
		losses = append(losses, loss.load())
	}
	embeddings = make([][]float32, n)
	for u := range Node(n) {
		embeddings[u] = m.row(m.centres, u)
	}
	return embeddings, losses
}

type skipGram struct {
	Node2VecConfig
	centres, contexts []float32
	keep              []float32 // the chance that a visit of a node is trained on
	noise             []Node    // nodes, each as often as it should be drawn
}

func (m *skipGram) row(matrix []float32, u Node) []float32 {
	from := int(u) * m.Dimension
	return matrix[from : from+m.Dimension : from+m.Dimension]
}

func (m *skipGram) prepareSampling(visits []int64) {
	const noisePerNode = 16
	var total, powers, sum float64
	for _, count := range visits {
		total, powers = total+float64(count), powers+math.Pow(float64(count), m.NegativeExponent)
	}
	m.keep = make([]float32, len(visits))
	for u, count := range visits {
		excess := float64(count) / total / m.Subsampling
		m.keep[u] = float32((math.Sqrt(excess) + 1) / excess)
		sum += math.Pow(float64(count), m.NegativeExponent)
		for float64(len(m.noise)) < sum/powers*noisePerNode*float64(len(visits)) {
			m.noise = append(m.noise, Node(u))
		}
	}
}

// sharedNegatives is how many contexts of a node share their negative samples, which then weigh as much more. The
// expected gradient is the same, at a fraction of the work.
const sharedNegatives = 5

// train learns from one walk and returns the loss.
func (m *skipGram) train(j *Job, walk []Node, rate float32, change []float32, r *random) (loss float64) {
	steps := 0
	for at, u := range walk {
		if float32(r.float()) >= m.keep[u] {
			continue
		}
		centre, from, to := m.row(m.centres, u), max(0, at-m.Window/2), min(len(walk), at+(m.Window-1)/2+1)
		for i, sharing := from, 0; i < to; i++ {
			if i != at {
				loss += float64(learn(centre, m.row(m.contexts, walk[i]), change, 1, rate))
				sharing++
			}
			if sharing == sharedNegatives || i == to-1 && sharing > 0 {
				for range m.Negatives {
					j.tick(steps)
					steps++
					noise := m.row(m.contexts, m.noise[r.Uint64()%uint64(len(m.noise))])
					loss += float64(sharing) * float64(learn(centre, noise, change, -1, rate*float32(sharing)))
				}
				sharing = 0
				apply(centre, change)
			}
			j.tick(steps)
			steps++
		}
	}
	return loss
}

// logistic tabulates, for x from -logisticReach to logisticReach, 1 - σ(x) and -log σ(x).
var logistic = sync.OnceValue(func() *[logisticSteps][2]float32 {
	table := new([logisticSteps][2]float32)
	for i := range table {
		x := ((float64(i)+0.5)/logisticSteps*2 - 1) * logisticReach
		table[i] = [2]float32{float32(1 / (1 + math.Exp(x))), float32(math.Log1p(math.Exp(-x)))}
	}
	return table
})

const logisticSteps, logisticReach = 2048, 12

// learn moves context towards centre, or with sign -1 away, adds the like move of centre to change, and returns the
// loss. Workers update vectors without locks: a lost update only adds noise to the gradient (Niu et al., 2011).
func learn(centre, context, change []float32, sign, rate float32) float32 {
	place := 0
	if x := (sign*simd.Dot32(centre, context)/logisticReach + 1) * (logisticSteps / 2); x > 0 {
		place = int(min(x, logisticSteps-1))
	}
	entry := logistic()[place]
	g := sign * rate * entry[0]
	simd.AddScaled32(change, context, g)
	simd.AddScaled32(context, centre, g)
	return entry[1]
}

// apply adds change to centre, without a lock like learn, and clears it.
func apply(centre, change []float32) {
	simd.AddScaled32(centre, change, 1)
	clear(change)
}
