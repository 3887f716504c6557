package gds

import (
	"math"

	"graticule/analytics"
	"graticule/analytics/projection"
)

func centralities() []algorithm {
	const (
		rows     = "nodeId score"
		plain    = "WRITTEN MILLIS centralityDistribution " + timingColumns
		iterated = "MILLIS WRITTEN ranIterations didConverge centralityDistribution " + timingColumns
	)
	return []algorithm{{
		name: "pageRank", description: "Scores nodes by the scores of the nodes that point to them.",
		rows: rows, summary: iterated, weighted: true, configure: ranking(analytics.PageRank, true),
	}, {
		name: "articleRank", description: "PageRank that gives nodes of low degree less influence.",
		rows: rows, summary: iterated, weighted: true, configure: ranking(analytics.ArticleRank, true),
	}, {
		name: "eigenvector", description: "Scores nodes by the principal eigenvector of the adjacency matrix.",
		rows: rows, summary: iterated, weighted: true, configure: ranking(analytics.Eigenvector, false),
	}, {
		name: "degree", description: "Counts or weighs the relationships of each node.",
		rows: rows, summary: plain, weighted: true,
		configure: func(cfg *config, _ mode) task {
			orientation := analytics.Orientation(cfg.choice("orientation", orientations...))
			return task{footprint{perNode: 16}, func(in *input) (result, error) {
				return scored(analytics.Degrees(in.job, in.Graph, orientation), nil), nil
			}}
		},
	}, {
		name: "betweenness", description: "Scores nodes by the shortest paths that pass through them.",
		rows: rows, summary: plain, weighted: true,
		configure: func(cfg *config, _ mode) task {
			samples, seed := cfg.optional("samplingSize", math.MaxInt, 0), cfg.seed("samplingSeed")
			return task{footprint{perNode: 40, perNodeAndWorker: 96, perRelationship: 8}, func(in *input) (result, error) {
				return scored(analytics.Betweenness(in.job, in.Graph, samples, seed), nil), nil
			}}
		},
	}, {
		name: "closeness", description: "Scores nodes by the inverse of their mean distance from others.",
		rows: rows, summary: plain,
		configure: func(cfg *config, _ mode) task {
			wassermanFaust := cfg.flag("useWassermanFaust", false)
			return task{footprint{perNode: 32, perNodeAndWorker: 104}, func(in *input) (result, error) {
				return scored(analytics.Closeness(in.job, in.Graph, wassermanFaust), nil), nil
			}}
		},
	}, {
		name: "closeness.harmonic", description: "Scores nodes by the mean of their inverse distances from others.",
		rows: rows, summary: plain,
		configure: func(*config, mode) task {
			return task{footprint{perNode: 24, perNodeAndWorker: 104}, func(in *input) (result, error) {
				return scored(analytics.Harmonic(in.job, in.Graph), nil), nil
			}}
		},
	}}
}

func scored(scores []float64, more fields) result {
	return result{column: projection.Floats(scores), summary: func() fields {
		return fields{"centralityDistribution": scoreDistribution(scores)}.with(more)
	}}
}

func convergence(c analytics.Convergence) fields {
	return fields{"ranIterations": c.Iterations, "didConverge": c.Converged}
}

type ranker func(*analytics.Job, *analytics.Graph, analytics.RankConfig) ([]float64, analytics.Convergence)

func ranking(rank ranker, damped bool) func(*config, mode) task {
	return func(cfg *config, _ mode) task {
		c := analytics.RankConfig{
			MaxIterations: cfg.positive("maxIterations", 20), Tolerance: cfg.number("tolerance", 1e-7, 0, unbounded),
		}
		if damped {
			c.Damping = cfg.number("dampingFactor", 0.85, 0, math.Nextafter(1, 0))
		}
		sources, scaler := cfg.nodes("sourceNodes"), readScaler(cfg)
		return task{footprint{perNode: 48, graphs: 1}, func(in *input) (_ result, err error) {
			if c.Sources, err = in.nodes("sourceNodes", sources...); err != nil {
				return result{}, err
			}
			scores, end := rank(in.job, in.Graph, c)
			scaler.apply(scores)
			return scored(scores, convergence(end)), nil
		}}
	}
}
