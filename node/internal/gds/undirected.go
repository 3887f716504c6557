package gds

import (
	"cmp"
	"slices"
	"time"

	"graticule/analytics"
	"graticule/analytics/projection"
	"graticule/graph"
)

func undirectedProcedures() []procedure {
	const name = "gds.graph.relationships.toUndirected"
	return []procedure{{
		name: name, description: "Adds an undirected copy of a relationship type.",
		inputs:  "graphName :: STRING, " + configInput,
		columns: "inputRelationships relationshipsWritten mutateMillis " + timingColumns, run: toUndirected,
	}, {
		name: name + ".estimate", description: "Estimates the memory of " + name + ".",
		inputs: estimateInputs, columns: estimateColumns, run: estimateUndirected,
	}}
}

// undirectedPeak is the memory of toUndirected in multiples of its input: an edge list, and three times the result.
const undirectedPeak = 7

func estimateUndirected(c *call) error {
	cfg := newConfig(c.args[1])
	from, user := cfg.name(cfg.require("relationshipType")), cfg.name("username")
	cfg.name("mutateRelationshipType")
	cfg.get("aggregation")
	cfg.job("concurrency")
	if err := cfg.done(); err != nil {
		return err
	}
	e, err := c.sizeOfType(from, user)
	if err != nil {
		return err
	}
	e.Bytes, e.Peak = 2*e.Bytes, undirectedPeak*e.Bytes
	return c.emitEstimate(e)
}

// sizeOfType measures a type of the graph that the first argument names, or all of the projection that it describes.
func (c *call) sizeOfType(typ, user string) (e projection.Estimate, err error) {
	if c.args[0].Kind() == graph.KindMap {
		cfg := newConfig(c.args[0])
		return c.estimateProjection(cfg, cfg.get("nodeProjection"), cfg.get("relationshipProjection"))
	}
	_, p, err := c.open(user)
	if err != nil {
		return e, err
	}
	r, err := relationshipsOf(p, typ)
	if err == nil {
		e.Nodes, e.Relationships, e.Bytes = int64(len(p.IDs)), int64(len(r.Graph.Targets)), r.Graph.Bytes()
	}
	return e, err
}

func toUndirected(c *call) error {
	cfg := newConfig(c.args[1])
	from, aggregation := cfg.name(cfg.require("relationshipType")), cfg.get("aggregation")
	spec := projection.RelationshipSpec{
		Name: cfg.name(cfg.require("mutateRelationshipType")), Orientation: analytics.Undirected,
	}
	byProperty := newConfig(graph.Null)
	if aggregation.Kind() == graph.KindMap {
		byProperty = newConfig(aggregation)
	} else {
		spec.Aggregation = projection.Aggregation(cfg.option("aggregation", aggregation, aggregations))
	}
	g, p, err := c.startOn(cfg, false)
	if err != nil {
		return err
	}
	in, err := relationshipsOf(p, from)
	for _, x := range in.Properties {
		chosen := projection.Aggregation(byProperty.choice(x.Name, aggregations...))
		x.Key, x.Aggregation = x.Name, cmp.Or(chosen, spec.Aggregation, x.Aggregation)
		spec.Properties = append(spec.Properties, x)
	}
	if err := cmp.Or(err, byProperty.done(), checkNewType(p, spec.Name)); err != nil {
		return err
	}
	if in.Graph.Undirected {
		return invalid("The relationship type `%s` is undirected already.", from)
	}
	var out projection.Relationships
	err = c.compute(undirectedPeak*in.Graph.Bytes(), func(j *analytics.Job) (err error) {
		edges := in.Graph.Edges()
		for i, x := range spec.Properties {
			if x.Aggregation == projection.Count && in.Properties[i].Aggregation != projection.Count {
				edges.Properties[i] = slices.Repeat([]float64{1}, len(edges.Targets))
			}
		}
		out, err = spec.Build(j, len(p.IDs), edges)
		return err
	})
	if err != nil {
		return err
	}
	if err := c.addRelationships(g, spec.Name, out); err != nil {
		return err
	}
	return c.emitFields(fields{
		"inputRelationships": len(in.Graph.Targets), "relationshipsWritten": len(out.Graph.Targets),
		"preProcessingMillis": 0, "computeMillis": time.Since(c.job.began), "postProcessingMillis": 0, "mutateMillis": 0,
		"configuration": cfg.echo,
	})
}
