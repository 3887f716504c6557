package analytics

import (
	"context"
	"errors"
	"math"
	"reflect"
	"slices"
	"sync/atomic"
	"testing"
)

// The results themselves are compared with those of GDS in node/internal/gds.

func compute[T any](t testing.TB, workers int, f func(*Job) T) (out T) {
	j := &Job{Workers: workers}
	if err := j.Run(t.Context(), func() error { out = f(j); return nil }); err != nil {
		t.Fatal(err)
	}
	return out
}

// planted has groups of 100 nodes, within which four of five relationships stay.
func planted(t testing.TB, n, m int, orientation Orientation) *Graph {
	r, e := newRandom(1, 2), Edges{}
	for range m {
		u, v := r.below(n), r.below(n)
		if r.below(5) > 0 {
			v = u - u%100 + v%100
		}
		e.Add(Node(u), Node(v))
	}
	return compute(t, 4, func(j *Job) *Graph { return Build(j, n, e, orientation) })
}

func only[A, B any](a A, _ B) A { return a }

var (
	rankConfig       = RankConfig{Damping: 0.85, MaxIterations: 20}
	modularityConfig = ModularityConfig{MaxLevels: 10, MaxIterations: 10, Tolerance: 1e-4, Resolution: 1, Randomness: 0.01}
	knnConfig        = KNNConfig{K: 10, SampleRate: 0.5, DeltaThreshold: 0.001, MaxIterations: 100, RandomJoins: 5}
)

func nearness(u, v Node) float64 { return 1 / (1 + math.Abs(float64(u)-float64(v))) }

func deterministic(directed, undirected *Graph) map[string]func(*Job) any {
	return map[string]func(*Job) any{
		"pageRank":    func(j *Job) any { return only(PageRank(j, directed, rankConfig)) },
		"eigenvector": func(j *Job) any { return only(Eigenvector(j, directed, rankConfig)) },
		"betweenness": func(j *Job) any { return Betweenness(j, directed, 20, 1) },
		"closeness":   func(j *Job) any { return Closeness(j, directed, false) },
		"harmonic":    func(j *Job) any { return Harmonic(j, directed) },
		"wcc":         func(j *Job) any { return WCC(j, directed, 0) },
		"scc":         func(j *Job) any { return SCC(j, directed) },
		"kcore":       func(j *Job) any { return only(KCore(j, undirected)) },
		"dijkstra":    func(j *Job) any { return Dijkstra(j, directed, 0, nil) },
		"yen":         func(j *Job) any { return Yen(j, directed, 0, 999, 5) },
		"dfs":         func(j *Job) any { return DFS(j, directed, Traversal{MaxDepth: -1}) },
		"clustering": func(j *Job) any {
			return ClusteringCoefficients(j, undirected, only(Triangles(j, undirected, math.MaxInt)))
		},
		"nodeSimilarity": func(j *Job) any {
			return only(NodeSimilarity(j, directed, SimilarityConfig{Cutoff: 0.01, MinDegree: 1, MaxDegree: 99, PerNode: 3}))
		},
		"fastRP": func(j *Job) any {
			keys := make([]int64, directed.Nodes())
			for u := range keys {
				keys[u] = int64(u)
			}
			return FastRP(j, directed, FastRPConfig{Dimension: 10, IterationWeights: []float64{1, 1}, Keys: keys})
		},
	}
}

func TestResultsDoNotDependOnWorkers(t *testing.T) {
	near := func(a, b float64) bool { return math.Abs(a-b) <= 1e-12*a }
	for _, m := range []int{6000, 70000} { // many components, and one
		for name, f := range deterministic(planted(t, 9000, m, Natural), planted(t, 9000, m, Undirected)) {
			one, many := compute(t, 1, f), compute(t, 4, f)
			if scores, ok := one.([]float64); ok && slices.EqualFunc(scores, many.([]float64), near) {
				continue
			}
			if !reflect.DeepEqual(one, many) {
				t.Errorf("%s on %d relationships differs between one worker and four", name, m)
			}
		}
	}
}

// expiring is a context that is cancelled once the job has started.
type expiring struct {
	context.Context
	asked atomic.Bool
}

func (c *expiring) Err() error {
	if c.asked.Swap(true) {
		return context.Canceled
	}
	return nil
}

func TestAlgorithmsStopWhenCancelled(t *testing.T) {
	g := planted(t, 9000, 70000, Undirected)
	all := deterministic(g, g)
	all["louvain"] = func(j *Job) any { return Louvain(j, g, modularityConfig) }
	all["leiden"] = func(j *Job) any { return Leiden(j, g, modularityConfig) }
	all["labelPropagation"] = func(j *Job) any { return only(LabelPropagation(j, g, nil, nil, 10)) }
	all["knn"] = func(j *Job) any { return KNN(j, 9000, nearness, knnConfig) }
	for name, f := range all {
		j := &Job{Workers: 3}
		err := j.Run(&expiring{Context: context.Background()}, func() error { f(j); return nil })
		if !errors.Is(err, context.Canceled) {
			t.Errorf("%s ended with %v", name, err)
		}
	}
}

func TestAPanicOfAWorkerReachesTheCaller(t *testing.T) {
	defer func() {
		if r := recover(); r != "fault" {
			t.Errorf("recovered %v", r)
		}
	}()
	compute(t, 4, func(j *Job) any { j.each(9, 1, func(_, _, _ int) { panic("fault") }); return nil })
}

func TestCommunitiesAreAsGoodAsThePlantedOnes(t *testing.T) {
	g := planted(t, 9000, 70000, Undirected)
	modularity := func(community func(Node) Node) (q float64) { // by its definition
		share, volumes := 1/float64(len(g.Targets)), map[Node]float64{}
		for i, u := range g.Edges().Sources {
			if volumes[community(u)] += share; community(u) == community(g.Targets[i]) {
				q += share
			}
		}
		for _, v := range volumes {
			q -= v * v
		}
		return q
	}
	want := modularity(func(u Node) Node { return u / 100 })
	for name, detect := range map[string]func(*Job, *Graph, ModularityConfig) Hierarchy{"louvain": Louvain, "leiden": Leiden} {
		h := compute(t, 4, func(j *Job) Hierarchy { return detect(j, g, modularityConfig) })
		for i, level := range h.Levels {
			if q := modularity(func(u Node) Node { return level[u] }); math.Abs(q-h.Modularities[i]) > 1e-9 {
				t.Errorf("%s reports %v for level %d, which has %v", name, h.Modularities[i], i, q)
			}
		}
		if got := h.Modularities[len(h.Levels)-1]; got < 0.97*want {
			t.Errorf("%s reaches %v, the planted groups %v", name, got, want)
		}
	}
}

func TestKNNFindsMostNeighboursInParallel(t *testing.T) {
	const n = 3000
	found := compute(t, 4, func(j *Job) KNNResult { return KNN(j, n, nearness, knnConfig) })
	right := len(slices.DeleteFunc(found.Pairs, func(p Pair) bool { return p.Similarity < nearness(0, 5) }))
	if right < 9*n || found.Comparisons > n*n/3 {
		t.Errorf("%d of %d neighbours after %d comparisons", right, 10*n, found.Comparisons)
	}
}

func TestALongCycleNeedsNoRecursion(t *testing.T) {
	const n = 500_000
	var e Edges
	for u := range Node(n) {
		e.Add(u, (u+1)%n)
	}
	compute(t, 2, func(j *Job) any {
		g := Build(j, n, e, Natural)
		if slices.Max(SCC(j, g)) != 0 || slices.Max(WCC(j, g, 0)) != 0 || len(DFS(j, g, Traversal{MaxDepth: -1})) != n {
			t.Error("the cycle is not one component")
		}
		return nil
	})
}
