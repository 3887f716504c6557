package gds

import (
	"math"
	"slices"

	"graticule/analytics"
	"graticule/analytics/projection"
	"graticule/graph"
)

func partitions() []algorithm {
	return []algorithm{{
		name: "modularity", description: "Measures the modularity of given communities.", modes: []mode{stream, stats},
		rows: "communityId modularity", summary: "nodeCount relationshipCount communityCount modularity " + timingColumns,
		weighted: true, configure: measuring(modularities),
	}, {
		name: "conductance", description: "Measures the share of each community's relationships that leave it.",
		modes: []mode{stream}, rows: "community conductance", weighted: true, configure: measuring(conductances),
	}, {
		name: "modularityOptimization", description: "Moves nodes between communities while the modularity grows.",
		rows: "nodeId communityId", weighted: true, configure: configureModularityOptimization,
		summary: "preProcessingMillis computeMillis MILLIS postProcessingMillis nodes didConverge ranIterations modularity " +
			"communityCount communityDistribution configuration",
	}, {
		name: "k1coloring", description: "Colours nodes so that neighbours differ.", rows: "nodeId color",
		summary:    "preProcessingMillis computeMillis MILLIS nodeCount colorCount ranIterations didConverge configuration",
		sequential: true, configure: configureColoring,
	}, {
		name: "kmeans", description: "Clusters nodes by the distance of a list property.", configure: configureKMeans,
		rows:    "nodeId communityId distanceFromCentroid silhouette",
		summary: "MILLIS WRITTEN communityDistribution centroids averageDistanceToCentroid averageSilhouette " + timingColumns,
	}}
}

// measuring configures a measure of the communities in a node property. Negative and missing values are no community.
func measuring(measure func(in *input, ids []int64, volumes []analytics.Volume) result) func(*config, mode) task {
	return func(cfg *config, _ mode) task {
		property := cfg.name(cfg.require("communityProperty"))
		return task{footprint{perNode: 96}, func(in *input) (result, error) {
			values, err := in.integers(property)
			if err != nil {
				return result{}, err
			}
			var ids []int64
			community, numbers := make([]analytics.Node, len(values)), map[int64]analytics.Node{}
			for u, id := range values {
				number, known := numbers[id]
				if id < 0 {
					number = analytics.None
				} else if !known {
					number, ids = analytics.Node(len(ids)), append(ids, id)
					numbers[id] = number
				}
				community[u] = number
			}
			return measure(in, ids, analytics.Volumes(in.job, in.Graph, community, len(ids))), nil
		}}
	}
}

func modularities(in *input, ids []int64, volumes []analytics.Volume) result {
	var weight, sum float64
	for _, v := range volumes {
		weight += v.Total
	}
	for _, v := range volumes {
		sum += v.Modularity(weight)
	}
	res := streamed(len(ids), func(c *call, i int) error {
		return c.emit(graph.Int(ids[i]), graph.Float(volumes[i].Modularity(weight)))
	})
	res.summary = func() fields {
		return fields{"relationshipCount": len(in.Graph.Targets), "communityCount": len(ids), "modularity": sum}
	}
	return res
}

func conductances(_ *input, ids []int64, volumes []analytics.Volume) result {
	return streamed(len(ids), func(c *call, i int) error {
		if x := volumes[i].Conductance(); !math.IsNaN(x) {
			return c.emit(graph.Int(ids[i]), graph.Float(x))
		}
		return nil
	})
}

func configureModularityOptimization(cfg *config, m mode) task {
	g := readGrouping(cfg, m, "minCommunitySize")
	c := analytics.ModularityConfig{
		Resolution: 1, MaxIterations: cfg.positive("maxIterations", 10), Tolerance: cfg.number("tolerance", 1e-4, 0, unbounded),
	}
	cfg.positive("batchSize", 10_000)
	return task{footprint{perNode: 96, perNodeAndWorker: 12, graphs: 3}, func(in *input) (result, error) {
		seeds, err := g.seeds(in)
		if err != nil {
			return result{}, err
		}
		c.Initial, _ = ranks(seeds)
		groups, modularity, end := analytics.OptimizeModularity(in.job, in.Graph, c)
		more := convergence(end).with(fields{"modularity": modularity, "nodes": len(groups)})
		return g.result(groups, distinctIDs(groups, seeds), more), nil
	}}
}

func configureColoring(cfg *config, m mode) task {
	cfg.positive("maxIterations", 10) // one is always enough
	cfg.positive("batchSize", 10_000)
	minSize := 0
	if m == stream || m == write {
		minSize = cfg.optional("minCommunitySize", 0, 1)
	}
	return task{footprint{perNode: 16, graphs: 1}, func(in *input) (result, error) {
		colors, count := analytics.Color(in.job, in.Graph)
		sizes := make([]int, count)
		for _, c := range colors {
			sizes[c]++
		}
		res := summarised(projection.Ints(colors), fields{"colorCount": count, "ranIterations": 1, "didConverge": true})
		res.omits = func(u analytics.Node) bool { return sizes[colors[u]] < minSize }
		return res, nil
	}}
}

func configureKMeans(cfg *config, _ mode) task {
	property, withSilhouettes := cfg.name(cfg.require("nodeProperty")), cfg.flag("computeSilhouette", false)
	c := analytics.KMeansConfig{
		K: cfg.positive("k", 10), MaxIterations: cfg.positive("maxIterations", 10), Seed: cfg.seed("randomSeed"),
		Restarts: cfg.positive("numberOfRestarts", 1), DeltaThreshold: cfg.number("deltaThreshold", 0.05, 0, 1),
		PlusPlus: cfg.choice("initialSampler", "UNIFORM", "KMEANS++") == 1,
	}
	for _, v := range items(cfg.get("seedCentroids")) {
		var centroid []float64
		for _, x := range items(v) {
			if cfg.is("seedCentroids", x, "List of List of Float", graph.KindInt, graph.KindFloat) {
				centroid = append(centroid, x.Number())
			}
		}
		c.Centroids = append(c.Centroids, centroid)
	}
	if cfg.echo["seedCentroids"] = c.Centroids; c.Centroids != nil && (len(c.Centroids) != c.K || c.Restarts > 1) {
		cfg.fail(invalid("`seedCentroids` must have `k` centroids, and allows no restarts."))
	}
	return task{footprint{perNode: 96}, func(in *input) (result, error) {
		points, err := pointsOf(in, property)
		if err != nil {
			return result{}, err
		}
		for _, centroid := range c.Centroids {
			if len(points) > 0 && len(centroid) != len(points[0]) || slices.ContainsFunc(centroid, notFinite) {
				return result{}, invalid("Each of `seedCentroids` must have as many finite numbers as `%s`.", property)
			}
		}
		found, silhouettes, mean := analytics.KMeans(in.job, points, c), slices.Repeat([]float64{-1}, len(points)), 0.0
		if withSilhouettes {
			silhouettes = found.Silhouettes(in.job, points)
			mean, _ = moments(silhouettes)
		}
		ids := make([]int64, len(found.Centroids))
		for i := range ids {
			ids[i] = int64(i)
		}
		res := grouping{}.result(found.Clusters, ids, fields{
			"centroids": found.Centroids, "averageDistanceToCentroid": found.MeanDistance, "averageSilhouette": mean,
		})
		res.stream = streamed(len(points), func(c *call, u int) error {
			return c.emit(graph.Int(in.IDs[u]), graph.Int(int64(found.Clusters[u])), graph.Float(found.Distances[u]),
				graph.Float(silhouettes[u]))
		}).stream
		return res, nil
	}}
}

func notFinite(x float64) bool { return !(math.Abs(x) <= math.MaxFloat64) }

// pointsOf returns a property of lists of finite floats, all of one length.
func pointsOf(in *input, name string) (points projection.Lists[float64], err error) {
	column, err := in.Column(name)
	switch c := column.(type) {
	case nil:
		return nil, err
	case projection.Lists[float64]:
		points = c
	case projection.Lists[float32]:
		if err := in.job.Reserve(2 * c.Bytes()); err != nil {
			return nil, err
		}
		points = make(projection.Lists[float64], len(c))
		var block []float64
		for u, list := range c {
			if len(block) < len(list) {
				block = make([]float64, max(len(list), 1<<14))
			}
			if list != nil {
				points[u], block = block[:len(list):len(list)], block[len(list):]
			}
			for i, x := range list {
				points[u][i] = float64(x)
			}
		}
	default:
		if len(in.IDs) > 0 {
			return nil, invalid("Node property `%s` must be a List of Float but is of type %s.", name, column.Type())
		}
	}
	for u, p := range points {
		if slices.ContainsFunc(p, notFinite) {
			return nil, invalid("Node property `%s` of node %d has an element that is NaN or infinite.", name, in.IDs[u])
		}
	}
	return points, checkVectors(in, name, points)
}
