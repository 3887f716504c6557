package gds

import (
	"cmp"
	"math"
	"slices"

	"graticule/analytics"
	"graticule/analytics/projection"
	"graticule/graph"
)

const (
	configInput      = "configuration = {} :: MAP"
	estimateInputs   = "graphNameOrConfiguration :: ANY, algoConfiguration :: MAP"
	projectedColumns = "graphName nodeCount relationshipCount projectMillis"
	estimateColumns  = "requiredMemory treeView mapView bytesMin bytesMax nodeCount relationshipCount " +
		"heapPercentageMin heapPercentageMax"
)

// The names of analytics.Orientation and projection.Aggregation, in their order.
var (
	orientations = []string{"NATURAL", "REVERSE", "UNDIRECTED"}
	aggregations = []string{"DEFAULT", "NONE", "SINGLE", "SUM", "MIN", "MAX", "COUNT"}
)

func projectProcedures() []procedure {
	const native = "nodeProjection :: ANY, relationshipProjection :: ANY, " + configInput
	return []procedure{{
		name: "gds.graph.project", description: "Copies labels and relationship types into a named graph in memory.",
		inputs: "graphName :: STRING, " + native, columns: "nodeProjection relationshipProjection " + projectedColumns,
		run: projectNative,
	}, {
		name: "gds.graph.project.estimate", description: "Estimates the memory of a projection: once loaded, and at its peak.",
		inputs: native, columns: estimateColumns,
		run: func(c *call) error {
			e, err := c.estimateProjection(newConfig(c.args[2]), c.args[0], c.args[1])
			if err != nil {
				return err
			}
			return c.emitEstimate(e)
		},
	}, {
		name: "gds.graph.project.cypher", description: "Makes a named graph of the rows of two queries.",
		inputs:  "graphName :: STRING, nodeQuery :: STRING, relationshipQuery :: STRING, " + configInput,
		columns: "nodeQuery relationshipQuery " + projectedColumns, run: projectQueries,
	}, {
		name: "gds.graph.project.cypher.estimate", description: "Runs two queries to estimate the memory of their graph.",
		inputs: "nodeQuery :: STRING, relationshipQuery :: STRING, " + configInput, columns: estimateColumns,
		run: estimateQueries,
	}}
}

func projectNative(c *call) error {
	name, err := graphName(c.args[0])
	cfg := newConfig(c.args[3])
	options, spec := c.projectionJob(cfg), readSpec(cfg, c.args[1], c.args[2])
	if err := cmp.Or(err, cfg.done()); err != nil {
		return err
	}
	if err := c.startProjection(name, options); err != nil {
		return err
	}
	loader, err := projection.NewLoader(c.Graph, spec)
	if err != nil {
		return err
	}
	var data *projection.Projection
	err = c.compute(loader.Estimate(c.workers(options)).Peak, func(j *analytics.Job) (err error) {
		data, err = loader.Load(c.Context, j)
		return err
	})
	if err != nil {
		return err
	}
	row, err := c.publish(name, data, cfg.echo)
	if err != nil {
		return err
	}
	return c.emitFields(row.with(cfg.echo))
}

// projectionJob reads the keys of all jobs that make a graph.
func (c *call) projectionJob(cfg *config) jobOptions {
	if user := cfg.name("username"); user != "" && user != c.caller.User {
		cfg.fail(invalid("A new graph belongs to its caller. To make one for `%s`, impersonate that user.", user))
	}
	return cfg.job("readConcurrency")
}

func (c *call) startProjection(name string, options jobOptions) error {
	if err := c.start(options); err != nil {
		return err
	}
	return c.claim(name)
}

// fictitiousMax bounds the sizes that an estimate may be asked for, so that its arithmetic cannot overflow.
const fictitiousMax = 1 << 42

// fixedCount gives each label or type the size n.
func fixedCount(n int) func(string) int64 {
	return func(string) int64 { return int64(min(max(n, 0), fictitiousMax)) }
}

// estimateProjection takes the sizes from the database, or from nodeCount and relationshipCount if they are given.
func (c *call) estimateProjection(cfg *config, nodes, relationships graph.Value) (projection.Estimate, error) {
	n, m := cfg.integer("nodeCount", -1, -1, fictitiousMax), cfg.integer("relationshipCount", -1, -1, fictitiousMax)
	fictitious := n >= 0 || m >= 0
	if fictitious {
		nodes, relationships = cmp.Or(nodes, value(projection.Any)), cmp.Or(relationships, value(projection.Any))
	}
	workers, spec := c.workers(c.projectionJob(cfg)), readSpec(cfg, nodes, relationships)
	if err := cfg.done(); err != nil {
		return projection.Estimate{}, err
	}
	if fictitious {
		return spec.Estimate(workers, fixedCount(n), fixedCount(m)), nil
	}
	loader, err := projection.NewLoader(c.Graph, spec)
	if err != nil {
		return projection.Estimate{}, err
	}
	return loader.Estimate(workers), nil
}

func (c *call) emitEstimate(e projection.Estimate) error {
	text := byteSize(e.Peak)
	if e.Bytes != e.Peak {
		text = "[" + byteSize(e.Bytes) + " ... " + text + "]"
	}
	share := func(bytes int64) float64 { // of the limit, rounded up to a tenth
		return math.Ceil(10*float64(bytes)/float64(cmp.Or(c.service.cfg.Memory, math.MaxInt64))) / 10
	}
	return c.emitFields(fields{
		"requiredMemory": text, "treeView": "Memory Estimation: " + text + "\n",
		"mapView":  fields{"name": "Memory Estimation", "memoryUsage": text, "components": []string{}},
		"bytesMin": e.Bytes, "bytesMax": e.Peak, "nodeCount": e.Nodes, "relationshipCount": e.Relationships,
		"heapPercentageMin": share(e.Bytes), "heapPercentageMax": share(e.Peak),
	})
}

// readSpec reads a native projection, and echoes it in its longest form.
func readSpec(cfg *config, nodes, relationships graph.Value) projection.Spec {
	spec := projection.Spec{Validate: cfg.flag("validateRelationships", false)}
	ofNodes, ofRelationships := cfg.get("nodeProperties"), cfg.get("relationshipProperties")
	cfg.echo["nodeProperties"], cfg.echo["relationshipProperties"] = fields{}, fields{}
	cfg.entries("nodeProjection", "label", items(nodes), func(name, label string, entry *config) {
		spec.Nodes = append(spec.Nodes, projection.NodeSpec{
			Name: name, Label: label, Properties: entry.properties(ofNodes, nil),
		})
	})
	cfg.entries("relationshipProjection", "type", items(relationships), func(name, typ string, entry *config) {
		r := projection.RelationshipSpec{Name: name, Type: typ}
		r.Orientation = analytics.Orientation(entry.choice("orientation", orientations...))
		r.Aggregation = projection.Aggregation(entry.choice("aggregation", aggregations...))
		r.Properties = entry.properties(ofRelationships, &r)
		entry.flag("indexInverse", false) // algorithms that need the inverse build it
		spec.Relationships = append(spec.Relationships, r)
	})
	if len(spec.Nodes) == 0 {
		cfg.fail(invalid("The node projection is empty. Name at least one label, or '*'."))
	}
	if len(spec.Relationships) == 0 {
		cfg.fail(invalid("The relationship projection is empty. Name at least one relationship type, or '*'."))
	}
	return spec
}

// entries reads items of the forms 'source', {name: 'source'} and {name: {sourceKey: 'source', …}}.
func (c *config) entries(key, sourceKey string, list []graph.Value, read func(name, source string, entry *config)) {
	echo := fields{}
	add := func(name string, v graph.Value) {
		if v.Kind() == graph.KindString {
			v = value(fields{sourceKey: v})
		}
		entry := newConfig(v)
		source := cmp.Or(entry.name(sourceKey), name)
		if name == projection.Any {
			name = projection.Unnamed
		}
		if echo[name] != nil || name == "" {
			c.fail(invalid("Each entry of `%s` needs a name of its own, unlike `%s`.", key, name))
		}
		read(name, source, entry)
		c.fail(entry.done())
		echo[name] = entry.echo.with(fields{sourceKey: source})
	}
	for _, item := range list {
		if item.Kind() == graph.KindString {
			add(item.AsString(), graph.Null)
		} else if c.is(key, item, "String, List or Map", graph.KindMap) {
			for i := range item.AsMap().Len() {
				add(item.AsMap().At(i))
			}
		}
	}
	c.echo[key] = echo
}

// properties reads those of a label, or of the relationships of, followed by those that all have.
func (c *config) properties(common graph.Value, of *projection.RelationshipSpec) (out []projection.PropertySpec) {
	list := slices.Concat(items(c.get("properties")), items(common))
	c.entries("properties", "property", list, func(name, key string, entry *config) {
		p := projection.PropertySpec{Name: name, Key: key, Default: entry.get("defaultValue")}
		numbers := items(p.Default)
		if entry.echo["defaultValue"] = p.Default; of != nil {
			p.Aggregation = cmp.Or(projection.Aggregation(entry.choice("aggregation", aggregations...)), of.Aggregation)
			entry.echo["aggregation"], numbers = aggregations[p.Aggregation], []graph.Value{p.Default}
		}
		for _, x := range numbers {
			entry.is("defaultValue", x, "Number", graph.KindInt, graph.KindFloat)
		}
		out = append(out, p)
	})
	return out
}
