package gds

import (
	"graticule/analytics"
	"graticule/analytics/projection"
	"graticule/graph"
)

func embeddings() []algorithm {
	return []algorithm{{
		name: "fastRP", description: "Embeds nodes in vectors by random projection of their neighbourhoods.",
		rows: "nodeId embedding", summary: "WRITTEN MILLIS nodeCount preProcessingMillis computeMillis configuration",
		weighted: true, configure: configureFastRP,
	}}
}

func configureFastRP(cfg *config, _ mode) task {
	c := analytics.FastRPConfig{
		Dimension: cfg.positive(cfg.require("embeddingDimension"), 1), Seed: cfg.seed("randomSeed"),
		SelfInfluence: cfg.number("nodeSelfInfluence", 0, -unbounded, unbounded),
		Normalization: cfg.number("normalizationStrength", 0, -unbounded, unbounded),
	}
	if !cfg.has("iterationWeights") {
		c.IterationWeights = []float64{0, 1, 1}
	}
	for _, v := range items(cfg.get("iterationWeights")) {
		if cfg.is("iterationWeights", v, "List of Float", graph.KindInt, graph.KindFloat) {
			c.IterationWeights = append(c.IterationWeights, v.Number())
		}
	}
	if cfg.echo["iterationWeights"] = c.IterationWeights; len(c.IterationWeights) == 0 && c.SelfInfluence == 0 {
		cfg.fail(invalid("`iterationWeights` must not be empty if `nodeSelfInfluence` is 0."))
	}
	properties, ratio := cfg.names("featureProperties"), cfg.number("propertyRatio", 0, 0, 1)
	if c.FeatureDimension = int(ratio * float64(c.Dimension)); ratio > 0 && len(properties) == 0 {
		cfg.fail(invalid("`featureProperties` must not be empty if `propertyRatio` is above 0."))
	}
	return task{footprint{perNode: 48 + 12*c.Dimension}, func(in *input) (result, error) {
		for _, name := range properties {
			features, err := featuresOf(in, name)
			if err != nil {
				return result{}, err
			}
			c.Features = append(c.Features, features...)
		}
		c.Keys = in.IDs
		return result{column: projection.Lists[float32](analytics.FastRP(in.job, in.Graph, c))}, nil
	}}
}

type feature = func(analytics.Node) float64

// featuresOf returns one feature for a number, and one for each element of a list.
func featuresOf(in *input, name string) ([]feature, error) {
	column, err := in.Column(name)
	switch c := column.(type) {
	case nil:
		return nil, err
	case projection.Lists[int64]:
		return elementsOf(in, name, c)
	case projection.Lists[float32]:
		return elementsOf(in, name, c)
	case projection.Lists[float64]:
		return elementsOf(in, name, c)
	}
	return []feature{func(u analytics.Node) float64 { return column.Value(u).Number() }}, checkPresent(in, name, column)
}

func elementsOf[T int64 | float32 | float64](in *input, name string, lists projection.Lists[T]) (out []feature, _ error) {
	for i := 0; len(lists) > 0 && i < len(lists[0]); i++ {
		out = append(out, func(u analytics.Node) float64 { return float64(lists[u][i]) })
	}
	return out, checkVectors(in, name, lists)
}
