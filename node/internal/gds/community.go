package gds

import (
	"cmp"
	"math"
	"slices"

	"graticule/analytics"
	"graticule/analytics/projection"
	"graticule/graph"
)

func communities() []algorithm {
	const levels = "nodeId communityId intermediateCommunityIds"
	return []algorithm{{
		name: "wcc", description: "Finds the weakly connected components.", weighted: true, configure: configureWCC,
		rows: "nodeId componentId", summary: "MILLIS WRITTEN componentCount componentDistribution " + timingColumns,
	}, {
		name: "scc", description: "Finds the strongly connected components.", sequential: true,
		rows: "nodeId componentId", summary: "componentCount componentDistribution WRITTEN MILLIS " + timingColumns,
		configure: func(cfg *config, _ mode) task {
			g := grouping{consecutive: cfg.flag("consecutiveIds", false)}
			return task{footprint{perNode: 64}, func(in *input) (result, error) {
				groups := analytics.SCC(in.job, in.Graph)
				return g.result(groups, groupIDs(groups, nil), nil), nil
			}}
		},
	}, {
		name: "louvain", description: "Finds communities of high modularity.", weighted: true, rows: levels,
		summary: "MILLIS WRITTEN modularity modularities ranLevels communityCount communityDistribution " + timingColumns,
		configure: func(cfg *config, m mode) task {
			c := analytics.ModularityConfig{Resolution: 1, MaxIterations: cfg.positive("maxIterations", 10)}
			return hierarchical(cfg, m, c, analytics.Louvain)
		},
	}, {
		name: "leiden", description: "Finds connected communities of high modularity.",
		weighted: true, undirected: true, rows: levels,
		summary: "MILLIS WRITTEN ranLevels didConverge nodeCount communityCount communityDistribution modularity " +
			"modularities " + timingColumns,
		configure: func(cfg *config, m mode) task {
			return hierarchical(cfg, m, analytics.ModularityConfig{
				Resolution: cfg.number("gamma", 1, 0, unbounded), Randomness: cfg.number("theta", 0.01, 0, unbounded),
				Seed: cfg.seed("randomSeed"), MaxIterations: 32,
			}, analytics.Leiden)
		},
	}, {
		name: "labelPropagation", description: "Finds communities by spreading labels among neighbours.",
		weighted: true, configure: configureLabelPropagation, rows: "nodeId communityId",
		summary: "MILLIS WRITTEN ranIterations didConverge communityCount communityDistribution " + timingColumns,
	}, {
		name: "triangleCount", description: "Counts the triangles at each node.", undirected: true,
		rows: "nodeId triangleCount", summary: "MILLIS WRITTEN globalTriangleCount nodeCount " + timingColumns,
		configure: func(cfg *config, _ mode) task {
			maxDegree := readMaxDegree(cfg)
			return task{footprint{perNode: 24, perNodeAndWorker: 1, perRelationship: 2}, func(in *input) (result, error) {
				counts, total := analytics.Triangles(in.job, in.Graph, maxDegree)
				return summarised(projection.Ints(counts), fields{"globalTriangleCount": total}), nil
			}}
		},
	}, {
		name: "localClusteringCoefficient", description: "Measures how closely the neighbours of each node are joined.",
		undirected: true, configure: configureClustering, rows: "nodeId localClusteringCoefficient",
		summary: "MILLIS WRITTEN averageClusteringCoefficient nodeCount " + timingColumns,
	}, {
		name: "kcore", description: "Finds the innermost k-core of each node.", undirected: true, sequential: true,
		rows: "nodeId coreValue", summary: "WRITTEN degeneracy MILLIS " + timingColumns,
		weighted: true, // GDS accepts a weight and ignores it
		configure: func(*config, mode) task {
			return task{footprint{perNode: 20}, func(in *input) (result, error) {
				cores, degeneracy := analytics.KCore(in.job, in.Graph)
				return summarised(projection.Ints(cores), fields{"degeneracy": degeneracy}), nil
			}}
		},
	}}
}

func readMaxDegree(cfg *config) int { return cfg.integer("maxDegree", math.MaxInt, 2, math.MaxInt) }

func summarised(column projection.Column, summary fields) result {
	return result{column: column, summary: func() fields { return summary }}
}

func configureWCC(cfg *config, m mode) task {
	g, threshold := readGrouping(cfg, m, "minComponentSize"), cfg.number("threshold", 0, -unbounded, unbounded)
	if threshold > 0 && !cfg.has("relationshipWeightProperty") {
		cfg.fail(invalid("Specifying a threshold requires `relationshipWeightProperty` to be set."))
	}
	return task{footprint{perNode: 40}, func(in *input) (result, error) {
		seeds, err := g.seeds(in)
		if err != nil {
			return result{}, err
		}
		groups := analytics.WCC(in.job, in.Graph, threshold)
		if seeds == nil {
			return g.result(groups, groupIDs(groups, nil), nil), nil
		}
		groups, ids := ranks(lookUp(groups, groupIDs(groups, seeds))) // components of one seed count as one
		return g.result(groups, ids, nil), nil
	}}
}

func configureLabelPropagation(cfg *config, m mode) task {
	g := readGrouping(cfg, m, "minCommunitySize")
	iterations, weightProperty := cfg.positive("maxIterations", 10), cfg.nullableName("nodeWeightProperty")
	return task{footprint{perNode: 56, perNodeAndWorker: 12}, func(in *input) (result, error) {
		seeds, seedErr := g.seeds(in)
		weights, weightErr := in.numbers(weightProperty)
		if err := cmp.Or(seedErr, weightErr); err != nil {
			return result{}, err
		}
		initial, ids := ranks(seeds)
		if seeds == nil {
			ids = in.IDs
		}
		groups, end := analytics.LabelPropagation(in.job, in.Graph, initial, weights, iterations)
		return g.result(groups, ids, convergence(end)), nil
	}}
}

func configureClustering(cfg *config, _ mode) task {
	property := cfg.nullableName("triangleCountProperty")
	return task{footprint{perNode: 32, perNodeAndWorker: 5, perRelationship: 2}, func(in *input) (result, error) {
		triangles, err := in.integers(property)
		if err != nil {
			return result{}, err
		}
		if property == "" {
			triangles, _ = analytics.Triangles(in.job, in.Graph, math.MaxInt)
		}
		coefficients := analytics.ClusteringCoefficients(in.job, in.Graph, triangles)
		mean, _ := moments(coefficients)
		return summarised(projection.Floats(coefficients), fields{"averageClusteringCoefficient": mean}), nil
	}}
}

type detector func(*analytics.Job, *analytics.Graph, analytics.ModularityConfig) analytics.Hierarchy

func hierarchical(cfg *config, m mode, c analytics.ModularityConfig, detect detector) task {
	c.MaxLevels, c.Tolerance = cfg.positive("maxLevels", 10), cfg.number("tolerance", 1e-4, 0, unbounded)
	g, intermediate := readGrouping(cfg, m, "minCommunitySize"), cfg.flag("includeIntermediateCommunities", false)
	if intermediate && g.consecutive {
		cfg.exclusive("includeIntermediateCommunities", "consecutiveIds")
	}
	memory := footprint{perNode: 200, perNodeAndWorker: 12, perRelationship: 24, graphs: 3}
	return task{memory, func(in *input) (result, error) {
		seeds, err := g.seeds(in)
		if err != nil {
			return result{}, err
		}
		c.Initial, _ = ranks(seeds)
		h := detect(in.job, in.Graph, c)
		last := len(h.Levels) - 1
		res := g.result(h.Levels[last], distinctIDs(h.Levels[last], seeds), fields{
			"modularity": h.Modularities[last], "modularities": h.Modularities, "ranLevels": len(h.Levels),
			"didConverge": h.Converged,
		})
		final, all := res.column, make(projection.Lists[int64], len(in.IDs))
		if intermediate {
			for _, level := range h.Levels {
				for u, id := range lookUp(level, distinctIDs(level, seeds)) {
					all[u] = append(all[u], id)
				}
			}
			res.column = all
		}
		res.stream = func(c *call) (err error) {
			for u := analytics.Node(0); int(u) < len(in.IDs) && err == nil; u++ {
				if !res.omits(u) {
					err = c.emit(graph.Int(in.IDs[u]), final.Value(u), all.Value(u))
				}
			}
			return err
		}
		return res, nil
	}}
}

// grouping holds the keys that decide the ids of components and communities.
type grouping struct {
	seedProperty string
	consecutive  bool
	minSize      int
}

func readGrouping(cfg *config, m mode, minSizeKey string) grouping {
	g := grouping{seedProperty: cfg.nullableName("seedProperty"), consecutive: cfg.flag("consecutiveIds", false)}
	if m == stream || m == write {
		g.minSize = cfg.optional(minSizeKey, 0, 1)
	}
	if g.consecutive {
		cfg.exclusive("seedProperty", "consecutiveIds")
	}
	return g
}

// seeds returns the seed of each node, or nil. A node without one gets its own, above all that are given.
func (g grouping) seeds(in *input) ([]int64, error) {
	given, err := in.integers(g.seedProperty)
	if len(given) == 0 {
		return nil, err
	}
	seeds, next := slices.Clone(given), max(slices.Max(given), -1)
	for u, seed := range seeds {
		if seed == projection.MissingInt {
			next++
			seeds[u] = next
		} else if seed < 0 {
			return nil, invalid("Seed property `%s` is negative for node %d.", g.seedProperty, in.IDs[u])
		}
	}
	return seeds, nil
}

// ranks returns the distinct values in ascending order, and the place of each value among them.
func ranks(values []int64) (places []analytics.Node, distinct projection.IDs) {
	distinct = slices.Compact(slices.Sorted(slices.Values(values)))
	for _, x := range values {
		at, _ := distinct.Find(x)
		places = append(places, at)
	}
	return places, distinct
}

// groupIDs names each group after the smallest seed of its nodes, or without seeds after its first node.
func groupIDs(groups []analytics.Node, seeds []int64) []int64 {
	ids := slices.Repeat([]int64{math.MaxInt64}, len(groups))
	for u, group := range groups {
		id := int64(u)
		if seeds != nil {
			id = seeds[u]
		}
		ids[group] = min(ids[group], id)
	}
	return ids
}

// distinctIDs names communities, whose seeds may have been split up. A seed goes to the community that has most of its
// nodes, unless that has a better claim to another; communities that are left over get new ids.
func distinctIDs(groups []analytics.Node, seeds []int64) []int64 {
	if seeds == nil {
		return groupIDs(groups, nil)
	}
	type claim struct {
		group analytics.Node
		seed  int64
	}
	var claims []claim
	nodes := map[claim]int{}
	for u, group := range groups {
		c := claim{group, seeds[u]}
		if nodes[c]++; nodes[c] == 1 {
			claims = append(claims, c)
		}
	}
	slices.SortFunc(claims, func(a, b claim) int { return cmp.Or(nodes[b]-nodes[a], cmp.Compare(a.seed, b.seed)) })
	ids, taken, next := slices.Repeat([]int64{-1}, len(groups)), map[int64]bool{}, slices.Max(seeds)
	for _, c := range claims {
		if ids[c.group] == -1 && !taken[c.seed] {
			ids[c.group], taken[c.seed] = c.seed, true
		}
	}
	for _, group := range groups {
		if ids[group] == -1 {
			next++
			ids[group] = next
		}
	}
	return ids
}

func lookUp(groups []analytics.Node, ids []int64) projection.Ints {
	out := make(projection.Ints, len(groups))
	for u, group := range groups {
		out[u] = ids[group]
	}
	return out
}

// result takes the group of each node and the id of each group.
func (g grouping) result(groups []analytics.Node, ids []int64, more fields) result {
	sizes, count := make([]uint32, len(groups)), int64(0)
	if g.consecutive {
		ids = make([]int64, len(groups))
	}
	for _, group := range groups {
		if sizes[group]++; sizes[group] == 1 {
			if g.consecutive {
				ids[group] = count
			}
			count++
		}
	}
	return result{
		column: lookUp(groups, ids),
		omits:  func(u analytics.Node) bool { return int(sizes[groups[u]]) < g.minSize },
		summary: func() fields {
			used := make([]int64, 0, count)
			for _, size := range sizes {
				if size > 0 {
					used = append(used, int64(size))
				}
			}
			d := sizeDistribution(used)
			return fields{
				"componentCount": count, "componentDistribution": d, "communityCount": count, "communityDistribution": d,
			}.with(more)
		},
	}
}
