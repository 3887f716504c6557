package gds

import (
	"maps"
	"math"
	"slices"
	"sort"
	"time"

	"graticule/analytics"
	"graticule/analytics/projection"
	"graticule/graph"
)

func propertyProcedures() []procedure {
	const (
		ofLabels = ", nodeLabels = [*] :: ANY, " + configInput
		ofTypes  = ", relationshipTypes = [*] :: ANY, " + configInput
		ofType   = "graphName :: STRING, relationshipType :: STRING"
		ends     = "sourceNodeId targetNodeId relationshipType"
		written  = " relationshipsWritten propertiesWritten configuration"
	)
	return []procedure{{
		name: "gds.graph.nodeProperty.stream", description: "Streams one node property of a graph.",
		inputs:  "graphName :: STRING, nodeProperties :: STRING" + ofLabels,
		columns: "nodeId propertyValue nodeLabels", run: streamNodeProperties,
	}, {
		name: "gds.graph.nodeProperties.stream", description: "Streams node properties of a graph.",
		inputs:  "graphName :: STRING, nodeProperties :: ANY" + ofLabels,
		columns: "nodeId nodeProperty propertyValue nodeLabels", run: streamNodeProperties,
	}, {
		name: "gds.graph.nodeProperties.write", description: "Writes node properties of a graph to the database.",
		inputs:  "graphName :: STRING, nodeProperties :: ANY" + ofLabels,
		columns: "writeMillis graphName nodeProperties propertiesWritten configuration",
		writes:  true, run: writeNodeProperties,
	}, {
		name: "gds.graph.nodeProperties.drop", description: "Removes node properties from a graph.",
		inputs:  "graphName :: STRING, nodeProperties :: ANY, " + configInput,
		columns: "graphName nodeProperties propertiesRemoved", run: dropNodeProperties,
	}, {
		name: "gds.graph.relationships.stream", description: "Streams the relationships of a graph.",
		inputs: "graphName :: STRING" + ofTypes, columns: ends,
		run: func(c *call) error {
			c.args = slices.Insert(c.args, 1, graph.Null)
			return streamRelationships(c)
		},
	}, {
		name: "gds.graph.relationshipProperty.stream", description: "Streams one relationship property of a graph.",
		inputs:  "graphName :: STRING, relationshipProperty :: STRING" + ofTypes,
		columns: ends + " propertyValue", run: streamRelationships,
	}, {
		name: "gds.graph.relationshipProperties.stream", description: "Streams relationship properties of a graph.",
		inputs:  "graphName :: STRING, relationshipProperties :: LIST<STRING>" + ofTypes,
		columns: ends + " relationshipProperty propertyValue", run: streamRelationships,
	}, {
		name: "gds.graph.relationship.write", description: "Writes the relationships of a type to the database.",
		inputs:  ofType + ", relationshipProperty =  :: STRING, " + configInput,
		columns: "writeMillis graphName relationshipType relationshipProperty" + written,
		writes:  true, run: writeRelationships,
	}, {
		name: "gds.graph.relationshipProperties.write", description: "Writes relationships with several properties.",
		inputs:  ofType + ", relationshipProperties :: LIST<STRING>, " + configInput,
		columns: "writeMillis graphName relationshipType relationshipProperties" + written,
		writes:  true, run: writeRelationships,
	}, {
		name: "gds.graph.relationships.drop", description: "Removes a relationship type from a graph.",
		inputs: ofType, columns: "graphName relationshipType deletedRelationships deletedProperties", run: dropRelationships,
	}}
}

// startOn reads the last keys of cfg, opens the graph and starts a job.
func (c *call) startOn(cfg *config, writes bool) (*namedGraph, *projection.Projection, error) {
	options, user := cfg.job("concurrency"), cfg.name("username")
	if writes {
		cfg.writeBack(options)
	}
	if err := cfg.done(); err != nil {
		return nil, nil, err
	}
	g, p, err := c.open(user)
	if err != nil {
		return nil, nil, err
	}
	return g, p, c.start(options)
}

// having returns the chosen labels or types that have all properties. Those that were named must have them.
func having(chosen, named, properties []string, what string, has func(of, property string) bool) ([]string, error) {
	var out []string
	for _, of := range chosen {
		lacking := slices.DeleteFunc(slices.Clone(properties), func(p string) bool { return has(of, p) })
		if len(lacking) == 0 {
			out = append(out, of)
		} else if !slices.Contains(named, projection.Any) {
			return nil, invalid("Could not find property key(s) %s for %s projection %s.", projection.Quote(lacking), what, of)
		}
	}
	if len(out) == 0 && len(properties) > 0 {
		return nil, invalid("Expecting at least one %s projection to contain property key(s) %s.",
			what, projection.Quote(properties))
	}
	return out, nil
}

func nodesHaving(p *projection.Projection, labels, properties []string) ([]analytics.Node, error) {
	s, err := p.Select(labels, nil, "")
	if err != nil {
		return nil, err
	}
	labels, err = having(s.Labels, labels, properties, "node", func(label, property string) bool {
		return slices.Contains(p.Properties[property].Labels, label)
	})
	return p.Nodes(labels), err
}

func typesHaving(p *projection.Projection, types, properties []string) ([]string, error) {
	s, err := p.Select(nil, types, "")
	if err != nil {
		return nil, err
	}
	return having(s.Types, types, properties, "relationship", func(typ, property string) bool {
		_, found := p.Relationships[typ].Column(property)
		return found
	})
}

func relationshipsOf(p *projection.Projection, typ string) (projection.Relationships, error) {
	r, found := p.Relationships[typ]
	if !found {
		return r, invalid("Relationship type `%s` not found. Available types: %s", typ,
			projection.Quote(slices.Sorted(maps.Keys(p.Relationships))))
	}
	return r, nil
}

func streamNodeProperties(c *call) error {
	cfg := newConfig(c.args[3])
	names, labels := cfg.namesIn("nodeProperties", c.args[1]), cfg.namesIn("nodeLabels", c.args[2], projection.Any)
	listLabels, withName := cfg.flag("listNodeLabels", false), slices.Contains(c.columns, "nodeProperty")
	_, p, err := c.startOn(cfg, false)
	if err != nil {
		return err
	}
	nodes, err := nodesHaving(p, labels, names)
	if err != nil {
		return err
	}
	var listed []string
	if listLabels {
		listed = slices.Sorted(maps.Keys(p.Labels))
	}
	for _, u := range nodes {
		own := graph.Strings(slices.DeleteFunc(slices.Clone(listed), func(label string) bool {
			_, found := slices.BinarySearch(p.Labels[label], u)
			return !found
		}))
		for _, name := range names {
			if id, v := graph.Int(p.IDs[u]), p.Properties[name].Column.Value(u); withName {
				err = c.emit(id, graph.String(name), v, own)
			} else {
				err = c.emit(id, v, own)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func writeNodeProperties(c *call) error {
	cfg := newConfig(c.args[3])
	var names, keys []string
	cfg.entries("nodeProperties", "writeProperty", items(c.args[1]), func(name, key string, _ *config) {
		names, keys = append(names, name), append(keys, key)
	})
	delete(cfg.echo, "nodeProperties")
	labels := cfg.namesIn("nodeLabels", c.args[2], projection.Any)
	g, p, err := c.startOn(cfg, true)
	if err != nil {
		return err
	}
	nodes, err := nodesHaving(p, labels, names)
	if err != nil {
		return err
	}
	written, err := c.writeBack(len(nodes), func(b *batch, i int) error {
		for k, name := range names {
			if err := b.setProperty(p.IDs[nodes[i]], keys[k], p.Properties[name].Column, nodes[i]); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	slices.Sort(keys)
	return c.emitFields(fields{
		"writeMillis": time.Since(c.job.began), "graphName": g.Name, "nodeProperties": keys,
		"propertiesWritten": written, "configuration": cfg.echo,
	})
}

func dropNodeProperties(c *call) error {
	cfg := newConfig(c.args[2])
	names, mustExist := cfg.namesIn("nodeProperties", c.args[1]), cfg.flag("failIfMissing", true)
	g, p, err := c.startOn(cfg, false)
	if err != nil {
		return err
	}
	var dropped []string
	err = c.mutate(g, func(p *projection.Projection) error {
		for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
			if _, found := p.Properties[name]; found {
				dropped = append(dropped, name)
			} else if mustExist {
				return invalid("Could not find property key `%s`. Defined keys: %s.", name,
					projection.Quote(slices.Sorted(maps.Keys(p.Properties))))
			}
			delete(p.Properties, name)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return c.emitFields(fields{"graphName": g.Name, "nodeProperties": dropped, "propertiesRemoved": len(dropped) * len(p.IDs)})
}

func streamRelationships(c *call) error {
	cfg := newConfig(c.args[3])
	names := cfg.namesIn("relationshipProperties", c.args[1])
	types := cfg.namesIn("relationshipTypes", c.args[2], projection.Any)
	_, p, err := c.startOn(cfg, false)
	if err != nil {
		return err
	}
	if types, err = typesHaving(p, types, names); err != nil {
		return err
	}
	if !slices.Contains(c.columns, "propertyValue") {
		names = []string{""}
	}
	for _, typ := range types {
		for _, name := range names {
			if err := c.emitRelationships(p, typ, name); err != nil {
				return err
			}
		}
	}
	return nil
}

// emitRelationships sends source, target and type, and as far as there are columns the property's name and value.
func (c *call) emitRelationships(p *projection.Projection, typ, property string) error {
	r := p.Relationships[typ]
	values, withValue := r.Column(property)
	row := []graph.Value{2: graph.String(typ), 3: graph.String(property), 4: graph.Null}[:len(c.columns)]
	for u, id := range p.IDs {
		for i := r.Graph.Offsets[u]; i < r.Graph.Offsets[u+1]; i++ {
			if row[0], row[1] = graph.Int(id), graph.Int(p.IDs[r.Graph.Targets[i]]); withValue {
				row[len(row)-1] = graph.Float(values[i])
			}
			if err := c.emit(row...); err != nil {
				return err
			}
		}
	}
	return nil
}

func writeRelationships(c *call) error {
	cfg, typ := newConfig(c.args[3]), c.text(1)
	names := slices.DeleteFunc(cfg.namesIn("relationshipProperties", c.args[2]), func(s string) bool { return s == "" })
	g, p, err := c.startOn(cfg, true)
	if err != nil {
		return err
	}
	r, err := relationshipsOf(p, typ)
	if err != nil {
		return err
	}
	if _, err := typesHaving(p, []string{typ}, names); err != nil {
		return err
	}
	properties := graph.NewMap(len(names))
	written, err := c.writeBack(len(r.Graph.Targets), func(b *batch, i int) error {
		properties.Clear()
		for _, name := range names {
			if values, _ := r.Column(name); !math.IsNaN(values[i]) {
				properties.Put(name, graph.Float(values[i]))
			}
		}
		source := sort.SearchInts(r.Graph.Offsets, i+1) - 1
		return b.createRelationship(p.IDs[source], p.IDs[r.Graph.Targets[i]], typ, properties)
	})
	if err != nil {
		return err
	}
	row := fields{
		"writeMillis": time.Since(c.job.began), "graphName": g.Name, "relationshipType": typ,
		"relationshipProperties": names, "relationshipsWritten": written, "propertiesWritten": written * int64(len(names)),
		"configuration": cfg.echo,
	}
	if len(names) > 0 {
		row["relationshipProperty"] = names[0]
	}
	return c.emitFields(row)
}

func dropRelationships(c *call) error {
	g, _, err := c.startOn(newConfig(graph.Null), false)
	if err != nil {
		return err
	}
	var r projection.Relationships
	err = c.mutate(g, func(p *projection.Projection) (err error) {
		r, err = relationshipsOf(p, c.text(1))
		delete(p.Relationships, c.text(1))
		return err
	})
	if err != nil {
		return err
	}
	properties := fields{}
	for _, p := range r.Properties {
		properties[p.Name] = len(r.Graph.Targets)
	}
	return c.emit(c.args[0], c.args[1], value(len(r.Graph.Targets)), value(properties))
}
