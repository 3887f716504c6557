package analytics

import (
	"math"
	"math/rand/v2"
	"testing"
)

// powerLaw is like the medium graph of bench/analytics, undirected.
func powerLaw(n int) *Graph {
	rng, lists := rand.New(rand.NewPCG(1, 1)), make([][]Node, n)
	for range 18 * n {
		x := rng.Float64()
		u, v := rng.IntN(n), int(x*x*float64(n))*7919%n
		lists[u], lists[v] = append(lists[u], Node(v)), append(lists[v], Node(u))
	}
	g := &Graph{Offsets: make([]int, 1), Undirected: true}
	for _, list := range lists {
		g.Targets = append(g.Targets, list...)
		g.Offsets = append(g.Offsets, len(g.Targets))
	}
	return g
}

func embed(j *Job, g *Graph, dimension int) [][]float32 {
	keys := make([]int64, g.Nodes())
	for u := range keys {
		keys[u] = int64(u)
	}
	return FastRP(j, g, FastRPConfig{Dimension: dimension, IterationWeights: []float64{0, 1, 1}, Keys: keys})
}

func run(t testing.TB, compute func(j *Job)) {
	j := new(Job)
	if err := j.Run(t.Context(), func() error { compute(j); return nil }); err != nil {
		t.Fatal(err)
	}
}

var usualKNN = KNNConfig{K: 10, SampleRate: 0.5, DeltaThreshold: 0.001, MaxIterations: 100, RandomJoins: 10}

func TestKNNByCosineFindsTheExactNeighbours(t *testing.T) {
	run(t, func(j *Job) {
		const n = 2000
		vectors := embed(j, powerLaw(n), 16)
		clear(vectors[7])
		exact := map[Pair]bool{}
		for _, p := range exactKNN(j, identity(n), identity(n), CosineMeasure(vectors), usualKNN).Pairs {
			if want := (1 + Cosine(vectors[p.Source], vectors[p.Target])) / 2; p.Similarity != want && !(math.IsNaN(want) && p.Similarity == 0) {
				t.Fatalf("%v, not %v", p, want)
			}
			exact[p] = true
		}
		found := 0
		for _, p := range KNNBy(j, n, CosineMeasure(vectors), usualKNN).Pairs {
			if exact[p] {
				found++
			}
		}
		if t.Log(found); found < 9*n {
			t.Errorf("found %d of %d", found, 10*n)
		}
	})
}

func BenchmarkFastRP(b *testing.B) {
	for g := powerLaw(100_000); b.Loop(); {
		run(b, func(j *Job) { embed(j, g, 64) })
	}
}

func BenchmarkKNN(b *testing.B) {
	run(b, func(j *Job) {
		for vectors := embed(j, powerLaw(100_000), 16); b.Loop(); {
			found := KNNBy(j, len(vectors), CosineMeasure(vectors), usualKNN)
			b.ReportMetric(float64(found.Comparisons), "comparisons")
			b.ReportMetric(float64(found.Iterations), "iterations")
		}
	})
}
