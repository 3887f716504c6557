package gds

import (
	"strings"
	"time"

	"graticule/analytics"
	"graticule/analytics/projection"
	"graticule/graph"
)

func labelProcedures() []procedure {
	const inputs = "graphName :: STRING, nodeLabel :: STRING, configuration :: MAP"
	return []procedure{{
		name: "gds.graph.nodeLabel.mutate", description: "Labels the nodes that pass a filter, in the graph.",
		inputs: inputs, columns: "mutateMillis graphName nodeLabel nodeLabelsWritten nodeCount configuration",
		run: func(c *call) error { return labelNodes(c, mutate) },
	}, {
		name: "gds.graph.nodeLabel.write", description: "Labels the nodes that pass a filter, in the database.",
		inputs: inputs, columns: "writeMillis graphName nodeLabel nodeCount nodeLabelsWritten configuration",
		writes: true, run: func(c *call) error { return labelNodes(c, write) },
	}}
}

func labelNodes(c *call, m mode) error {
	cfg, label := newConfig(c.args[2]), strings.Clone(c.text(1))
	if !graph.ValidName(strings.TrimSpace(label)) || label == projection.Any {
		return invalid("`nodeLabel` can not be blank or '*', or contain a null byte.")
	}
	filter, parameters := cfg.name(cfg.require("nodeFilter")), cfg.parameters()
	if m == mutate && cfg.has("writeConcurrency") { // the Python client offers it in both modes
		cfg.positive("writeConcurrency", 1)
	}
	g, p, err := c.startOn(cfg, m == write)
	if err != nil {
		return err
	}
	test, err := nodeFilter(p, filter, parameters)
	if err != nil {
		return err
	}
	var nodes []analytics.Node
	err = c.compute(16*int64(len(p.IDs)), func(j *analytics.Job) error {
		nodes = analytics.Matching(j, len(p.IDs), test)
		return nil
	})
	if err != nil {
		return err
	}
	written := int64(len(nodes))
	if m == write {
		written, err = c.writeBack(len(nodes), func(b *batch, i int) error { return b.addLabel(p.IDs[nodes[i]], label) })
	} else {
		err = c.mutate(g, func(p *projection.Projection) error {
			p.AddLabel(label, nodes)
			return nil
		})
	}
	if err != nil {
		return err
	}
	return c.emitFields(fields{
		string(m) + "Millis": time.Since(c.job.began), "graphName": g.Name, "nodeLabel": label,
		"nodeLabelsWritten": written, "nodeCount": len(p.IDs), "configuration": cfg.echo,
	})
}
