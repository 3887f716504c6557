package gds

import (
	"math"
	"slices"
	"sort"

	"graticule/analytics"
	"graticule/analytics/projection"
	"graticule/graph"
)

func walks() []algorithm {
	return []algorithm{{
		name: "randomWalk", description: "Walks along random relationships.", modes: []mode{stream, stats, mutate},
		rows: "nodeIds path", summary: "WRITTEN MILLIS " + timingColumns, weighted: true, configure: configureRandomWalk,
		summaries: map[mode]string{stats: "preProcessingMillis computeMillis configuration"},
	}, {
		name: "node2vec", description: "Embeds nodes in vectors that are near if random walks meet them together.",
		rows: "nodeId embedding", summary: "nodeCount WRITTEN lossPerIteration MILLIS " + timingColumns,
		summaries: map[mode]string{
			write: "nodeCount WRITTEN preProcessingMillis computeMillis MILLIS configuration lossPerIteration",
		},
		modes: []mode{stream, mutate, write}, weighted: true, configure: configureNode2Vec,
	}}
}

// walkLengthMax bounds the time and memory of one walk, which is made in one piece.
const walkLengthMax = 1_000_000

func readWalks(cfg *config) analytics.WalkConfig {
	cfg.positive("walkBufferSize", 1000) // walks are made when they are needed
	return analytics.WalkConfig{
		Length: cfg.integer("walkLength", 80, 2, walkLengthMax), PerNode: cfg.positive("walksPerNode", 10),
		// A factor of 0 makes such steps certain wherever they are possible.
		Return: max(cfg.number("returnFactor", 1, 0, unbounded), 1e-100),
		InOut:  max(cfg.number("inOutFactor", 1, 0, unbounded), 1e-100), Seed: cfg.seed("randomSeed"),
	}
}

// checkWeights refuses a graph with a weight that is bad.
func (in *input) checkWeights(want string, bad func(float64) bool) error {
	if g := in.Graph; len(g.Properties) > 0 {
		if i := slices.IndexFunc(g.Properties[0], bad); i >= 0 {
			return invalid("The relationship from node %d to node %d has the weight %v, but weights must be %s.",
				in.IDs[sort.SearchInts(g.Offsets, i+1)-1], in.IDs[g.Targets[i]], g.Properties[0][i], want)
		}
	}
	return nil
}

func (in *input) walker(c analytics.WalkConfig) (*analytics.Walker, error) {
	if err := in.checkWeights("finite and not negative", func(w float64) bool { return w < 0 || notFinite(w) }); err != nil {
		return nil, err
	}
	return analytics.NewWalker(in.job, in.Graph, c), nil
}

func configureRandomWalk(cfg *config, m mode) task {
	c, sources := readWalks(cfg), cfg.nodes("sourceNodes")
	return task{footprint{perNode: 16, perNodeAndWorker: 8, graphs: 2}, func(in *input) (_ result, err error) {
		if len(sources) > 0 {
			if c.Sources, err = in.nodes("sourceNodes", sources...); err != nil {
				return result{}, err
			}
		}
		w, err := in.walker(c)
		if err != nil {
			return result{}, err
		}
		if m != stream {
			return result{column: projection.Ints(w.Visits(in.job))}, nil
		}
		var walk []analytics.Node
		return streamed(w.Count(), func(c *call, i int) error {
			var path graph.Value
			if walk = w.Walk(i, walk); c.Yields("path") {
				path = in.virtualPath(analytics.Path{Nodes: walk}, "NEXT")
			}
			return c.emit(in.idList(walk), path)
		}), nil
	}}
}

func configureNode2Vec(cfg *config, _ mode) task {
	const least = math.SmallestNonzeroFloat64
	walking := readWalks(cfg)
	c := analytics.Node2VecConfig{
		Dimension: cfg.positive("embeddingDimension", 128), Iterations: cfg.positive("iterations", 1),
		Window: cfg.integer("windowSize", 10, 2, math.MaxInt32), Negatives: cfg.positive("negativeSamplingRate", 5),
		NegativeExponent: cfg.number("negativeSamplingExponent", 0.75, 1e-5, 1),
		Subsampling:      cfg.number("positiveSamplingFactor", 0.001, 1e-5, 1),
		Rate:             cfg.number("initialLearningRate", 0.025, least, unbounded),
		MinRate:          cfg.number("minLearningRate", 0.0001, least, unbounded),
		UniformStart:     cfg.choice("embeddingInitializer", "NORMALIZED", "UNIFORM") == 1, Seed: walking.Seed,
	}
	return task{footprint{perNode: 176 + 8*c.Dimension, perNodeAndWorker: 8, graphs: 2}, func(in *input) (result, error) {
		w, err := in.walker(walking)
		if err != nil {
			return result{}, err
		}
		embeddings, losses := analytics.Node2Vec(in.job, w, c)
		return summarised(projection.Lists[float32](embeddings), fields{"lossPerIteration": losses}), nil
	}}
}
