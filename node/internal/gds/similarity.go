package gds

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"graticule/analytics"
	"graticule/analytics/projection"
	"graticule/graph"
)

func similarities() []algorithm {
	const summary = "preProcessingMillis computeMillis MILLIS postProcessingMillis nodesCompared WRITTEN " +
		"similarityDistribution configuration"
	const rows, iterated = "node1 node2 similarity", "ranIterations didConverge nodePairsConsidered "
	return []algorithm{{
		name: "nodeSimilarity", description: "Compares nodes by the neighbours that they share.", weighted: true,
		output: similarPairs, rows: rows, summary: summary, configure: filtering(false, configureNodeSimilarity),
	}, {
		name: "nodeSimilarity.filtered", description: "Node similarity from some nodes to some nodes.", weighted: true,
		output: similarPairs, rows: rows, summary: summary, configure: filtering(true, configureNodeSimilarity),
	}, {
		name: "knn", description: "Finds for each node those with the most similar properties.",
		output: similarPairs, rows: rows, summary: iterated + summary, configure: filtering(false, configureKNN),
	}, {
		name: "knn.filtered", description: "KNN from some nodes to some nodes.",
		output: similarPairs, rows: rows, summary: iterated + summary, configure: filtering(true, configureKNN),
		summaries: map[mode]string{mutate: "ranIterations nodePairsConsidered didConverge " + summary},
	}}
}

// nodeChoice selects nodes, ascending.
type nodeChoice func(in *input) ([]analytics.Node, error)

// pairFilter has the filters of sources and targets. It is nil for an algorithm that takes none.
type pairFilter func(in *input) (sources, targets []analytics.Node, err error)

func filtering(filtered bool, configure func(*config, pairFilter) task) func(*config, mode) task {
	return func(cfg *config, _ mode) task {
		if !filtered {
			return configure(cfg, nil)
		}
		from, to := readNodeFilter(cfg, "sourceNodeFilter"), readNodeFilter(cfg, "targetNodeFilter")
		return configure(cfg, func(in *input) (_, _ []analytics.Node, _ error) {
			sources, sourceErr := from(in)
			targets, targetErr := to(in)
			return sources, targets, cmp.Or(sourceErr, targetErr)
		})
	}
}

// readNodeFilter reads a label, or nodes or their ids. Those that the graph lacks select nothing.
func readNodeFilter(cfg *config, key string) nodeChoice {
	switch v := cfg.get(key); v.Kind() {
	case graph.KindNull:
		cfg.echo[key] = "NodeFilter[NoOp]"
		return func(in *input) ([]analytics.Node, error) {
			return analytics.Matching(in.job, len(in.IDs), func(int) bool { return true }), nil
		}
	case graph.KindString:
		cfg.echo[key] = "NodeFilter[label=" + v.AsString() + "]"
		return func(in *input) ([]analytics.Node, error) {
			labelled, known := in.Projection.Labels[v.AsString()]
			if !known {
				return nil, invalid("The label `%s` of `%s` does not exist in the graph.", v.AsString(), key)
			}
			place := analytics.Places(len(in.Projection.IDs), labelled)
			return analytics.Matching(in.job, len(in.IDs), func(u int) bool {
				return place[in.Projected(analytics.Node(u))] != analytics.None
			}), nil
		}
	}
	ids := slices.Compact(slices.Sorted(slices.Values(cfg.nodes(key))))
	cfg.echo[key] = "NodeFilter" + strings.ReplaceAll(fmt.Sprint(ids), " ", ", ")
	return func(in *input) (nodes []analytics.Node, _ error) {
		for _, id := range ids {
			if u, found := in.IDs.Find(id); found {
				nodes = append(nodes, u)
			}
		}
		return nodes, nil
	}
}

func similar(pairs []analytics.Pair, more fields) result {
	return result{pairs: pairs, summary: func() fields {
		return fields{"similarityPairs": len(pairs), "similarityDistribution": similarityDistribution(pairs)}.with(more)
	}}
}

// topOrBottom returns the top count, or the bottom count negated. Clients send both defaults, so a count that equals
// the default is no choice.
func topOrBottom(cfg *config, topKey, bottomKey string, standard int) int {
	top := cfg.integer(topKey, standard, min(standard, 1), math.MaxInt32)
	bottom := cfg.integer(bottomKey, standard, min(standard, 1), math.MaxInt32)
	if bottom == standard {
		return top
	}
	if top != standard {
		cfg.exclusive(topKey, bottomKey)
	}
	return -bottom
}

func configureNodeSimilarity(cfg *config, filter pairFilter) task {
	c := analytics.SimilarityConfig{
		Metric:    analytics.SetMetric(cfg.choice("similarityMetric", "JACCARD", "OVERLAP", "COSINE")),
		Cutoff:    cfg.number("similarityCutoff", 1e-42, 0, 1),
		MinDegree: cfg.positive("degreeCutoff", 1), MaxDegree: cfg.positive("upperDegreeCutoff", math.MaxInt32),
		PerNode: topOrBottom(cfg, "topK", "bottomK", 10), Total: topOrBottom(cfg, "topN", "bottomN", 0),
	}
	if c.MaxDegree < c.MinDegree {
		cfg.fail(invalid("The value of upperDegreeCutoff cannot be smaller than degreeCutoff."))
	}
	property, findComponents := "", false
	if cfg.get("useComponents").Kind() == graph.KindString {
		property = cfg.name("useComponents")
	} else {
		findComponents = cfg.flag("useComponents", false)
	}
	// A large topK is the usual way to ask for all pairs, of which there may be few. They are reserved as they come.
	memory := footprint{perNode: 32, perNodeAndWorker: 32, graphs: 2, pairsPerNode: min(max(c.PerNode, -c.PerNode), 10)}
	return task{memory, func(in *input) (_ result, err error) {
		if c.Components, err = in.integers(property); err != nil {
			return result{}, err
		}
		if findComponents {
			c.Components = lookUp(analytics.WCC(in.job, in.Graph, 0), in.IDs)
		}
		var pairs []analytics.Pair
		var compared int
		if filter == nil {
			pairs, compared = analytics.NodeSimilarity(in.job, in.Graph, c)
		} else if sources, targets, err := filter(in); err != nil {
			return result{}, err
		} else {
			pairs, compared = analytics.FilteredNodeSimilarity(in.job, in.Graph, c, sources, targets)
		}
		if err := in.job.Reserve(48 * int64(max(len(pairs)-memory.pairsPerNode*len(in.IDs), 0))); err != nil {
			return result{}, err
		}
		return similar(pairs, fields{"nodesCompared": compared}), nil
	}}
}

func configureKNN(cfg *config, filter pairFilter) task {
	c := analytics.KNNConfig{
		K: cfg.positive("topK", 10), MaxIterations: cfg.positive("maxIterations", 100), Seed: cfg.seed("randomSeed"),
		SampleRate: cfg.number("sampleRate", 0.5, 1e-9, 1), DeltaThreshold: cfg.number("deltaThreshold", 0.001, 0, 1),
		Perturbation: cfg.number("perturbationRate", 0, 0, 1), Cutoff: cfg.number("similarityCutoff", 0, 0, 1),
		RandomJoins: cfg.integer("randomJoins", 10, 0, math.MaxInt32),
	}
	walks := cfg.choice("initialSampler", "UNIFORM", "RANDOMWALK") == 1
	if cfg.has("randomSeed") && cfg.positive("concurrency", 4) > 1 {
		cfg.fail(invalid("`randomSeed` needs `concurrency: 1`, since only then is the result repeatable."))
	}
	only := analytics.KNNFilter{Fill: filter != nil && cfg.flag("seedTargetNodes", false)}
	var names, metrics []string
	cfg.entries("nodeProperties", "metric", items(cfg.get(cfg.require("nodeProperties"))), func(name, _ string, e *config) {
		names, metrics = append(names, name), append(metrics, strings.ToUpper(e.name("metric")))
	})
	if len(names) == 0 {
		cfg.fail(invalid("`nodeProperties` must not be empty."))
	}
	return task{footprint{perNode: 64 + 32*len(names), perNodeAndWorker: 8, pairsPerNode: c.K}, func(in *input) (result, error) {
		measures, used := make([]analytics.Measure, len(names)), fields{}
		for i, name := range names {
			var err error
			if measures[i], used[name], err = measureOf(in, name, metrics[i]); err != nil {
				return result{}, err
			}
		}
		if cfg.echo["nodeProperties"] = used; walks {
			c.Walk = in.Graph
		}
		var found analytics.KNNResult
		var err error
		if filter == nil {
			found = analytics.KNNBy(in.job, len(in.IDs), meanOf(measures), c)
		} else if only.Sources, only.Targets, err = filter(in); err != nil {
			return result{}, err
		} else {
			found = analytics.FilteredKNN(in.job, len(in.IDs), meanOf(measures).Of, c, only)
		}
		counts := fields{"nodesCompared": len(in.IDs), "nodePairsConsidered": found.Comparisons}
		return similar(found.Pairs, counts.with(convergence(found.Convergence))), nil
	}}
}

// measure gives the similarity of two nodes, from 0 to 1, or NaN.
type measure = analytics.Pairwise

// meanOf takes NaN for 0. Only a pairwise measure can give that.
func meanOf(measures []analytics.Measure) analytics.Measure {
	if _, pairwise := measures[0].(measure); !pairwise && len(measures) == 1 {
		return measures[0]
	}
	return measure(func(u, v analytics.Node) (sum float64) {
		for _, m := range measures {
			if s := m.Of(u, v); s > 0 {
				sum += s
			}
		}
		return sum / float64(len(measures))
	})
}

// measureOf returns the measure of a property and the name of its metric. The metric "" is the default of its type.
func measureOf(in *input, name, metric string) (m analytics.Measure, used string, err error) {
	column, err := in.Column(name)
	if err != nil {
		return nil, "", err
	}
	if metric == "DEFAULT" {
		metric = ""
	}
	switch c := column.(type) {
	case projection.Ints:
		m, used = scalarMeasure(c.Floats()), "LONG_PROPERTY_METRIC"
	case projection.Floats:
		m, used = scalarMeasure(c), "DOUBLE_PROPERTY_METRIC"
	case projection.Lists[int64]:
		if err = cmp.Or(checkPresent(in, name, c), in.job.Reserve(c.Bytes())); err == nil {
			m, used = setMeasure(c, metric)
		}
	case projection.Lists[float32]:
		if err = cmp.Or(checkVectors(in, name, c), in.job.Reserve(c.Bytes())); err == nil {
			m, used = vectorMeasure(c, metric)
		}
	case projection.Lists[float64]:
		if err = cmp.Or(checkVectors(in, name, c), in.job.Reserve(c.Bytes())); err == nil {
			m, used = vectorMeasure(c, metric)
		}
	}
	if err == nil && metric != "" && metric != used {
		err = invalid("Similarity metric `%s` is not supported for property `%s` of type %s.", metric, name, column.Type())
	}
	return m, used, err
}

func scalarMeasure(values []float64) measure {
	return func(u, v analytics.Node) float64 { return 1 / (1 + math.Abs(values[u]-values[v])) }
}

func setMeasure(lists [][]int64, metric string) (measure, string) {
	sets := make([][]int64, len(lists))
	for u, list := range lists {
		sets[u] = slices.Clone(list)
		slices.Sort(sets[u])
	}
	kind := analytics.SetOverlap
	if metric != "OVERLAP" {
		kind, metric = analytics.SetJaccard, "JACCARD"
	}
	return func(u, v analytics.Node) float64 {
		return kind.Of(float64(analytics.Shared(sets[u], sets[v])), float64(len(sets[u])), float64(len(sets[v])))
	}, metric
}

func vectorMeasure[T analytics.Float](vectors [][]T, metric string) (analytics.Measure, string) {
	switch metric {
	case "EUCLIDEAN":
		return measure(func(u, v analytics.Node) float64 { return 1 / (1 + analytics.Distance(vectors[u], vectors[v])) }), metric
	case "PEARSON":
		return measure(func(u, v analytics.Node) float64 { return (1 + analytics.Pearson(vectors[u], vectors[v])) / 2 }), metric
	}
	return analytics.CosineMeasure(vectors), "COSINE"
}

func checkPresent(in *input, name string, column projection.Column) error {
	for u, id := range in.IDs {
		if column.Missing(analytics.Node(u)) {
			return invalid("Node %d has no value for property `%s`. Project it with a defaultValue.", id, name)
		}
	}
	return nil
}

// checkVectors makes sure that all nodes have a list, and of the same length.
func checkVectors[T int64 | float32 | float64](in *input, name string, vectors projection.Lists[T]) error {
	if err := checkPresent(in, name, vectors); err != nil {
		return err
	}
	for u, vector := range vectors {
		if len(vector) != len(vectors[0]) {
			return invalid("Node property `%s` has %d elements for node %d but %d for node %d.",
				name, len(vectors[0]), in.IDs[0], len(vector), in.IDs[u])
		}
	}
	return nil
}
