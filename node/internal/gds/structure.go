package gds

import (
	"slices"
	"strings"

	"graticule/analytics"
	"graticule/analytics/projection"
	"graticule/graph"
)

func structures() []algorithm {
	const tree = "effectiveNodeCount totalWeight preProcessingMillis computeMillis configuration"
	return []algorithm{{
		name: "bridges", description: "Finds the relationships that hold a component together.",
		modes: []mode{stream}, rows: "from to", undirected: true, sequential: true,
		configure: func(*config, mode) task {
			return task{footprint{perNode: 96}, func(in *input) (result, error) {
				bridges, _ := analytics.Cuts(in.job, in.Graph)
				return streamed(len(bridges), func(c *call, i int) error {
					return c.emit(in.id(bridges[i].Source), in.id(bridges[i].Target))
				}), nil
			}}
		},
	}, {
		name: "articulationPoints", description: "Finds the nodes that hold a component together.",
		rows: "nodeId", summary: "articulationPointCount WRITTEN MILLIS computeMillis configuration",
		undirected: true, sequential: true, configure: configureArticulationPoints,
	}, {
		name: "triangles", description: "Lists the triangles.", modes: []mode{stream}, modeless: true,
		rows: "nodeA nodeB nodeC", undirected: true,
		configure: func(cfg *config, _ mode) task {
			maxDegree := readMaxDegree(cfg)
			return task{footprint{perNode: 24, perNodeAndWorker: 1, perRelationship: 2}, func(in *input) (result, error) {
				all := analytics.ListTriangles(in.job, in.Graph, maxDegree)
				return streamed(len(all), func(c *call, i int) error {
					return c.emit(in.id(all[i][0]), in.id(all[i][1]), in.id(all[i][2]))
				}), nil
			}}
		},
	}, {
		name: "spanningTree", description: "Finds the lightest or heaviest tree that spans a node's component.",
		output: similarPairs, rows: "nodeId parentId weight", summary: "MILLIS WRITTEN " + tree,
		summaries: map[mode]string{stats: tree},
		weighted:  true, undirected: true, sequential: true, configure: configureSpanningTree,
	}, {
		name: "kSpanningTree", description: "Finds a light or heavy tree of k nodes.", modes: []mode{write},
		summary:  "effectiveNodeCount MILLIS " + timingColumns,
		weighted: true, undirected: true, sequential: true, configure: configureKSpanningTree,
	}, {
		name: "collapsePath", description: "Joins the ends of paths of given relationship types.", modes: []mode{mutate},
		output: plainPairs, summary: "preProcessingMillis computeMillis MILLIS WRITTEN configuration",
		configure: configureCollapsePath,
	}}
}

// streamed is a result of n rows.
func streamed(n int, emit func(c *call, i int) error) result {
	return result{stream: func(c *call) (err error) {
		for i := 0; i < n && err == nil; i++ {
			err = emit(c, i)
		}
		return err
	}}
}

func configureArticulationPoints(*config, mode) task {
	return task{footprint{perNode: 104}, func(in *input) (result, error) {
		_, marked := analytics.Cuts(in.job, in.Graph)
		points := analytics.Matching(in.job, len(marked), func(u int) bool { return marked[u] })
		column := make(projection.Ints, len(marked))
		for _, u := range points {
			column[u] = 1
		}
		res := summarised(column, fields{"articulationPointCount": len(points)})
		res.stream = streamed(len(points), func(c *call, i int) error { return c.emit(in.id(points[i])) }).stream
		return res, nil
	}}
}

func readObjective(cfg *config) (heaviest bool) {
	heaviest = cfg.choice("objective", "MINIMUM", "MAXIMUM") == 1
	cfg.echo["objective"] = strings.ToLower(cfg.echo["objective"].(string))
	return heaviest
}

func configureSpanningTree(cfg *config, _ mode) task {
	sourceID, heaviest := cfg.node("sourceNode"), readObjective(cfg)
	return task{footprint{perNode: 96, perRelationship: 8}, func(in *input) (result, error) {
		source, err := in.nodes("sourceNode", sourceID)
		if err != nil {
			return result{}, err
		}
		tree, total := analytics.SpanningTree(in.job, in.Graph, source[0], heaviest), 0.0
		for i := range tree {
			if in.Weight == "" { // as in GDS
				tree[i].Similarity = 0
			}
			total += tree[i].Similarity
		}
		res := result{pairs: tree, summary: func() fields {
			return fields{"effectiveNodeCount": len(tree) + 1, "totalWeight": total}
		}}
		res.stream = func(c *call) (err error) {
			rows := append(tree, analytics.Pair{Source: source[0], Target: source[0]})
			slices.SortFunc(rows, func(a, b analytics.Pair) int { return int(a.Target) - int(b.Target) })
			for i := 0; i < len(rows) && err == nil; i++ {
				err = c.emit(in.id(rows[i].Target), in.id(rows[i].Source), graph.Float(rows[i].Similarity))
			}
			return err
		}
		return res, nil
	}}
}

// configureKSpanningTree gives the nodes of the tree one number, and each other node its own.
func configureKSpanningTree(cfg *config, _ mode) task {
	sourceID, heaviest, k := cfg.node("sourceNode"), readObjective(cfg), cfg.positive(cfg.require("k"), 1)
	return task{footprint{perNode: 128, perRelationship: 8}, func(in *input) (result, error) {
		source, err := in.nodes("sourceNode", sourceID)
		if err != nil {
			return result{}, err
		}
		tree := analytics.SpanningTree(in.job, in.Graph, source[0], heaviest)
		nodes, column := analytics.Subtree(in.job, len(in.IDs), source[0], tree, k, heaviest), slices.Clone(in.IDs)
		for _, u := range nodes {
			column[u] = in.IDs[nodes[0]]
		}
		return summarised(projection.Ints(column), fields{"effectiveNodeCount": len(nodes)}), nil
	}}
}

func configureCollapsePath(cfg *config, _ mode) task {
	var templates [][]string
	given, loops := cfg.get(cfg.require("pathTemplates")), cfg.flag("allowSelfLoops", false)
	for _, v := range items(given) {
		if cfg.is("pathTemplates", v, "List of List of String", graph.KindList) {
			templates = append(templates, cfg.namesIn("pathTemplates", v))
		}
	}
	if len(templates) == 0 || slices.ContainsFunc(templates, func(t []string) bool { return len(t) == 0 }) {
		cfg.fail(invalid("`pathTemplates` must be a list of lists of relationship types, and none may be empty."))
	}
	cfg.echo["pathTemplates"] = given
	return task{footprint{perNode: 32, perNodeAndWorker: 12, graphs: 1}, func(in *input) (res result, _ error) {
		byType := map[string]*analytics.Graph{}
		res.edges = new(analytics.Edges)
		for _, types := range templates {
			var steps []*analytics.Graph
			for _, typ := range types {
				if byType[typ] == nil {
					s, err := in.Projection.Select(in.Labels, []string{typ}, "")
					if err != nil {
						return res, err
					}
					byType[typ] = s.View(in.job).Graph
				}
				steps = append(steps, byType[typ])
			}
			if found := analytics.CollapsePaths(in.job, steps, loops); res.edges.Sources == nil {
				res.edges = &found
			} else {
				res.edges.Sources = append(res.edges.Sources, found.Sources...)
				res.edges.Targets = append(res.edges.Targets, found.Targets...)
			}
		}
		return res, nil
	}}
}
