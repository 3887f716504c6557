package gds

import (
	"cmp"
	"context"
	"slices"

	"graticule/analytics"
	"graticule/analytics/projection"
	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
)

// rowProjection is one group of the aggregating function gds.graph.project. Rows go straight into a builder.
type rowProjection struct {
	service *Service
	context *fn.Context

	// Set by the first row.
	call       *call
	name       string
	cfg        *config
	undirected []string
	builder    *projection.Builder
	stop       func() bool // keeps the end of the transaction from ending the call
}

const projectFunction = "gds.graph.project"

// Add implements fn.Folder.
func (p *rowProjection) Add(given []graph.Value) (err error) {
	var args [5]graph.Value
	if copy(args[:], given); p.call == nil {
		err = p.start(args[0], args[4])
	}
	if err == nil {
		err = p.addRow(args[1], args[2], args[3])
	}
	if err != nil {
		return p.end(err)
	}
	return nil
}

// Finish implements fn.Folder.
func (p *rowProjection) Finish() (graph.Value, error) {
	if p.call == nil {
		return graph.Null, nil
	}
	row, err := p.call.build(p.name, p.builder, p.undirected, p.cfg)
	if err != nil {
		return graph.Null, p.end(err)
	}
	return value(row.with(fields{"query": p.cfg.echo["query"], "configuration": p.cfg.echo})), p.end(nil)
}

func (p *rowProjection) start(name, configuration graph.Value) error {
	_, err := exec.Within(p.context, func(pc *exec.ProcedureContext) (_ graph.Value, err error) {
		p.call = p.service.newCall(pc, projectFunction, nil, 0)
		p.name, err = graphName(name)
		return graph.Null, err
	})
	c, cfg := p.call, newConfig(configuration)
	options := c.projectionJob(cfg)
	p.cfg, p.undirected = cfg, cfg.names("undirectedRelationshipTypes")
	cfg.names("inverseIndexedRelationshipTypes")
	_, cfg.echo["query"] = c.session.Statement()
	if err := cmp.Or(err, cfg.done()); err != nil {
		return err
	}
	if err := c.startProjection(p.name, options); err != nil {
		return err
	}
	p.builder = projection.NewBuilder(c.job.work.Reserve)
	// If the statement fails elsewhere, neither Add nor Finish is called again.
	p.stop = context.AfterFunc(c.Context, func() { c.end(context.Cause(c.Context)) })
	return nil
}

func (p *rowProjection) end(err error) error {
	if p.builder = nil; p.stop == nil || p.stop() {
		p.call.end(err)
	}
	return clientError("function", projectFunction, err)
}

var dataKeys = [...]string{
	"sourceNodeLabels", "sourceNodeProperties", "targetNodeLabels", "targetNodeProperties",
	"relationshipType", "relationshipProperties",
}

func (p *rowProjection) addRow(source, target, dataConfig graph.Value) error {
	var data [len(dataKeys)]graph.Value
	given := p.mapIn("dataConfig", dataConfig)
	for i := range given.Len() {
		key, v := given.At(i)
		at := slices.Index(dataKeys[:], key)
		if at < 0 {
			return invalid("Unexpected configuration key: %s (expected one of %s)", key, projection.Quote(dataKeys[:]))
		}
		data[at] = v
	}
	from := p.node("sourceNode", source, data[0], data[1])
	if target.IsNull() {
		return p.cfg.err
	}
	to, typ := p.node("targetNode", target, data[2], data[3]), p.cfg.typeIn("relationshipType", data[4])
	properties := p.mapIn("relationshipProperties", data[5])
	if p.cfg.err != nil {
		return p.cfg.err
	}
	return p.builder.AddRelationship(from, to, typ, properties)
}

func (p *rowProjection) mapIn(key string, v graph.Value) *graph.Map {
	if p.cfg.is(key, v, "Map", graph.KindMap) {
		return v.AsMap()
	}
	return nil
}

func (c *config) typeIn(key string, v graph.Value) string {
	if c.is(key, v, "String", graph.KindString) {
		return v.AsString()
	}
	return projection.Unnamed
}

// node returns the number of a node. Its first row decides its labels and properties.
func (p *rowProjection) node(role string, v, labels, properties graph.Value) analytics.Node {
	id, err := nodeID(role, v)
	u, known := p.builder.Find(id)
	if !known && err == nil {
		p.builder.Synthetic = p.builder.Synthetic || v.Kind() != graph.KindNode
		if labels.IsTrue() && v.Kind() == graph.KindNode {
			labels, _ = p.context.Entities.Labels(v.NodeID())
		} else if labels == graph.False {
			labels = graph.Null
		}
		u, err = p.builder.AddNode(id, p.cfg.namesIn(role+"Labels", labels), p.mapIn(role+"Properties", properties))
	}
	p.cfg.fail(err)
	return u
}

func (c *call) build(name string, b *projection.Builder, undirected []string, cfg *config) (fields, error) {
	var data *projection.Projection
	err := c.compute(0, func(j *analytics.Job) (err error) {
		data, err = b.Build(j, undirected)
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, typ := range undirected {
		if _, found := data.Relationships[typ]; !found && typ != projection.Any {
			return nil, invalid("`undirectedRelationshipTypes` names the type `%s`, which was not projected.", typ)
		}
	}
	return c.publish(name, data, cfg.echo)
}

// projectQueries is the older form of a Cypher projection, with one query for nodes and one for relationships.
func projectQueries(c *call) error {
	name, err := graphName(c.args[0])
	cfg := newConfig(c.args[3])
	options, validate := c.projectionJob(cfg), cfg.flag("validateRelationships", true)
	parameters := cfg.parameters()
	cfg.echo.with(fields{"nodeQuery": c.args[1], "relationshipQuery": c.args[2], "parameters": parameters.Keys()})
	if err := cmp.Or(err, cfg.done()); err != nil {
		return err
	}
	if err := c.startProjection(name, options); err != nil {
		return err
	}
	b := projection.NewBuilder(c.job.work.Reserve)
	addNode := func(row []graph.Value, properties *graph.Map) error {
		id, err := nodeID("id", row[0])
		if _, known := b.Find(id); !known && err == nil {
			_, err = b.AddNode(id, cfg.namesIn("labels", row[1]), properties)
		}
		return cmp.Or(err, cfg.err)
	}
	addRelationship := func(row []graph.Value, properties *graph.Map) error {
		source, sourceErr := nodeID("source", row[0])
		target, targetErr := nodeID("target", row[1])
		u, hasSource := b.Find(source)
		v, hasTarget := b.Find(target)
		typ := cfg.typeIn("type", row[2])
		switch err := cmp.Or(sourceErr, targetErr, cfg.err); {
		case err != nil:
			return err
		case hasSource && hasTarget:
			return b.AddRelationship(u, v, typ, properties)
		case validate:
			return projection.Dangling(source, target)
		}
		return nil
	}
	if err := c.eachRow(c.text(1), parameters, addNode, "id", "labels"); err != nil {
		return err
	}
	if err := c.eachRow(c.text(2), parameters, addRelationship, "source", "target", "type"); err != nil {
		return err
	}
	row, err := c.build(name, b, nil, cfg)
	if err != nil {
		return err
	}
	return c.emitFields(row.with(cfg.echo))
}

// estimateQueries counts the rows and columns of both queries. nodeCount and relationshipCount override the rows.
func estimateQueries(c *call) error {
	cfg := newConfig(c.args[2])
	c.projectionJob(cfg)
	parameters := cfg.parameters()
	n, m := cfg.integer("nodeCount", -1, -1, fictitiousMax), cfg.integer("relationshipCount", -1, -1, fictitiousMax)
	cfg.flag("validateRelationships", true)
	err := cfg.done()
	measure := func(query string, given int, named ...string) (rows, properties int64) {
		if err == nil {
			err = c.eachRow(query, parameters, func(_ []graph.Value, others *graph.Map) error {
				rows, properties = rows+1, int64(others.Len())
				return nil
			}, named...)
		}
		if given >= 0 {
			rows = int64(given)
		}
		return rows, properties
	}
	nodes, nodeProperties := measure(c.text(0), n, "id", "labels")
	relationships, relationshipProperties := measure(c.text(1), m, "source", "target", "type")
	if err != nil {
		return err
	}
	return c.emitEstimate(projection.EstimateBuilder(nodes, nodeProperties, relationships, relationshipProperties))
}

// eachRow runs a read-only query. use gets the named columns of each row in order, and the others as a map.
func (c *call) eachRow(text string, params *graph.Map, use func([]graph.Value, *graph.Map) error, named ...string) error {
	_, err := exec.Within(c.Functions(), func(pc *exec.ProcedureContext) (graph.Value, error) {
		chosen, others := make([]graph.Value, len(named)), graph.NewMap(0)
		_, err := pc.Each(text, params, func(rows *exec.Rows, row []graph.Value) error {
			for i, column := range rows.Columns {
				if at := slices.Index(named, column); at >= 0 {
					chosen[at] = row[i]
				} else {
					others.Put(column, row[i])
				}
			}
			return use(chosen, others)
		})
		return graph.Null, err
	})
	return err
}
