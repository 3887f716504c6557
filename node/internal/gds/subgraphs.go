package gds

import (
	"cmp"
	"math"
	"slices"

	"graticule/analytics"
	"graticule/analytics/projection"
)

const (
	filterProcedure = "gds.graph.filter"
	rwrProcedure    = "gds.graph.sample.rwr"
	cnarwProcedure  = "gds.graph.sample.cnarw"
)

func subgraphProcedures() []procedure {
	const (
		names   = "graphName :: STRING, fromGraphName :: STRING, "
		sampled = "fromGraphName startNodeCount " + projectedColumns
	)
	return []procedure{{
		name: filterProcedure, description: "Makes a graph of the nodes and relationships of another that pass filters.",
		inputs:  names + "nodeFilter :: STRING, relationshipFilter :: STRING, " + configInput,
		columns: "fromGraphName nodeFilter relationshipFilter " + projectedColumns, run: filterGraph,
	}, {
		name: rwrProcedure, description: "Samples a graph by random walks with restarts.",
		inputs: names + configInput, columns: sampled, run: sampleGraph,
	}, {
		name: cnarwProcedure, description: "Samples a graph by random walks that avoid common neighbours.",
		inputs: names + configInput, columns: sampled, run: sampleGraph,
	}, {
		name: cnarwProcedure + ".estimate", description: "Estimates the memory of " + cnarwProcedure + ".",
		inputs: "fromGraphName :: STRING, " + configInput, columns: estimateColumns,
		run: func(c *call) error {
			s, err := c.sampling()
			if err != nil {
				return err
			}
			return c.emitEstimate(s.memory)
		},
	}}
}

// takeNewName removes the first argument, which leaves the source graph first, as in all other procedures.
func (c *call) takeNewName() (string, error) {
	name := c.args[0]
	c.args = c.args[1:]
	return graphName(name)
}

// subgraphBytes bounds the memory of making a subgraph.
func subgraphBytes(p *projection.Projection) int64 { return p.Bytes() + 20*int64(len(p.IDs)) }

// derive makes a graph from another, within the call's job, and sends row with the common columns added.
func (c *call) derive(name string, from *namedGraph, cfg *config, bytes int64, row fields,
	build func(*analytics.Job) (*projection.Projection, error),
) error {
	if err := c.claim(name); err != nil {
		return err
	}
	var data *projection.Projection
	err := c.compute(bytes, func(j *analytics.Job) (err error) {
		data, err = build(j)
		return err
	})
	if err != nil {
		return err
	}
	common, err := c.publish(name, data, fieldsOf(from.configuration.AsMap()).with(cfg.echo))
	if err != nil {
		return err
	}
	return c.emitFields(common.with(row).with(fields{"fromGraphName": from.Name}))
}

func filterGraph(c *call) error {
	name, err := c.takeNewName()
	cfg, row := newConfig(c.args[3]), fields{"nodeFilter": c.args[1], "relationshipFilter": c.args[2]}
	cfg.fail(err)
	parameters := cfg.parameters()
	cfg.echo.with(row)["parameters"] = fieldsOf(parameters)
	from, p, err := c.startOn(cfg, false)
	if err != nil {
		return err
	}
	nodes, nodeErr := nodeFilter(p, c.text(1), parameters)
	relationships, err := relationshipFilter(p, c.text(2), parameters)
	if err := cmp.Or(nodeErr, err); err != nil {
		return err
	}
	return c.derive(name, from, cfg, subgraphBytes(p), row, func(j *analytics.Job) (*projection.Projection, error) {
		return p.Subgraph(j, analytics.Matching(j, len(p.IDs), nodes), relationships), nil
	})
}

// sampling is a checked request for a sample.
type sampling struct {
	walks     analytics.SampleConfig
	starts    []int64
	stratify  bool
	request   *request
	from      *namedGraph
	selection projection.Selection
	memory    projection.Estimate
}

func (c *call) sampling() (s sampling, err error) {
	s.request = algorithm{weighted: true, configure: func(cfg *config, _ mode) task {
		s.walks = analytics.SampleConfig{
			Ratio:   cfg.number("samplingRatio", 0.15, math.SmallestNonzeroFloat64, 1),
			Restart: cfg.number("restartProbability", 0.1, 0, 1),
			Seed:    cfg.seed("randomSeed"), AvoidCommon: c.name != rwrProcedure,
		}
		s.starts, s.stratify = cfg.nodes("startNodes"), cfg.flag("nodeLabelStratification", false)
		return task{memory: footprint{perNode: 40, graphs: 2}}
	}}.request(c, stats)
	if s.from, s.selection, err = s.request.selection(); err != nil {
		return s, err
	}
	s.memory = s.request.memory(s.selection)
	s.memory.Peak += subgraphBytes(s.selection.Projection)
	return s, nil
}

func sampleGraph(c *call) error {
	name, err := c.takeNewName()
	if err != nil {
		return err
	}
	s, err := c.sampling()
	if err != nil {
		return err
	}
	if err := c.start(s.request.options); err != nil {
		return err
	}
	row := fields{}
	build := func(j *analytics.Job) (_ *projection.Projection, err error) {
		in, starts := input{s.selection.View(j), j}, slices.Compact(slices.Sorted(slices.Values(s.starts)))
		if s.walks.Starts, err = in.nodes("startNodes", starts...); err != nil {
			return nil, err
		}
		if s.stratify {
			s.walks.Strata = in.LabelSets()
		}
		var nodes []analytics.Node
		nodes, row["startNodeCount"] = analytics.Sample(j, in.Graph, s.walks)
		for i, u := range nodes {
			nodes[i] = in.Projected(u)
		}
		types := map[string]predicate{}
		for _, typ := range in.Types {
			types[typ] = nil
		}
		return in.Projection.Subgraph(j, nodes, types), nil
	}
	return c.derive(name, s.from, s.request.cfg, s.memory.Peak, row, build)
}
