package gds

import (
	"cmp"
	"math"

	"graticule/analytics"
	"graticule/analytics/projection"
)

const generateProcedure = "gds.graph.generate"

func generateProcedures() []procedure {
	return []procedure{{
		name: generateProcedure, description: "Makes a random graph in memory.",
		inputs: "graphName :: STRING, nodeCount :: INTEGER, averageDegree :: INTEGER, " + configInput,
		columns: "name nodes relationships generateMillis relationshipSeed averageDegree relationshipDistribution " +
			"relationshipProperty:ANY",
		run: generateGraph,
	}}
}

func generateGraph(c *call) error {
	name, err := graphName(c.args[0])
	cfg, size := newConfig(c.args[3]), newConfig(value(fields{"nodeCount": c.args[1], "averageDegree": c.args[2]}))
	cfg.echo["relationshipSeed"] = nil
	options, random := c.projectionJob(cfg), analytics.GenerateConfig{
		Nodes:         size.positive(size.require("nodeCount"), 1),
		AverageDegree: size.integer(size.require("averageDegree"), 0, 0, math.MaxInt32),
		Distribution:  analytics.DegreeDistribution(cfg.choice("relationshipDistribution", "UNIFORM", "RANDOM", "POWER_LAW")),
		SelfLoops:     cfg.flag("allowSelfLoops", false), Seed: cfg.seed("relationshipSeed"),
	}
	spec := projection.RelationshipSpec{
		Name: "REL", Orientation: analytics.Orientation(cfg.choice("orientation", orientations...)),
		Aggregation: projection.Aggregation(cfg.choice("aggregation", aggregations...)),
		Properties:  readGeneratedProperty(cfg, &random),
	}
	if spec.Aggregation == projection.Count {
		random.MinWeight, random.MaxWeight = 1, 1
	}
	if err := cmp.Or(err, size.done(), cfg.done()); err != nil {
		return err
	}
	if err := c.startProjection(name, options); err != nil {
		return err
	}
	whole := projection.Spec{Nodes: make([]projection.NodeSpec, 1), Relationships: []projection.RelationshipSpec{spec}}
	e := whole.Estimate(c.workers(options), fixedCount(random.Nodes), fixedCount(random.Nodes*random.AverageDegree))
	var data *projection.Projection
	err = c.compute(e.Peak, func(j *analytics.Job) error {
		r, err := spec.Build(j, random.Nodes, analytics.Generate(j, random))
		data, r.Computed = projection.Numbered(random.Nodes), true
		data.Relationships[spec.Name] = r
		return err
	})
	if err != nil {
		return err
	}
	row, err := c.publish(name, data, cfg.echo)
	if err != nil {
		return err
	}
	return c.emitFields(fields{
		"name": name, "nodes": row["nodeCount"], "relationships": row["relationshipCount"],
		"generateMillis": row["projectMillis"], "averageDegree": float64(random.AverageDegree),
	}.with(cfg.echo))
}

// readGeneratedProperty reads the key relationshipProperty into the weights of random.
func readGeneratedProperty(cfg *config, random *analytics.GenerateConfig) []projection.PropertySpec {
	p := newConfig(cfg.get("relationshipProperty"))
	defer func() { cfg.fail(p.done()) }()
	cfg.echo["relationshipProperty"] = fieldsOf(p.given)
	if random.Weighted = p.given.Len() > 0; !random.Weighted {
		return nil
	}
	number := func(key string, standard float64) float64 { return p.number(key, standard, -unbounded/2, unbounded/2) }
	fixed := number("value", 0)
	random.MinWeight, random.MaxWeight = number("min", 0), number("max", 1)
	if p.choice(p.require("type"), "RANDOM", "FIXED") == 1 {
		p.require("value")
		random.MinWeight, random.MaxWeight = fixed, fixed
	}
	if random.MinWeight > random.MaxWeight {
		p.fail(invalid("`min` of `relationshipProperty` can not be greater than `max`."))
	}
	return []projection.PropertySpec{{Name: p.name(p.require("name"))}}
}
