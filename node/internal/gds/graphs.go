package gds

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"graticule/analytics/projection"
	"graticule/cypher/fn"
	"graticule/graph"
)

const graphColumns = "graphName database databaseLocation memoryUsage sizeInBytes nodeCount relationshipCount " +
	"configuration density creationTime modificationTime schema schemaWithOrientation"

func graphProcedures() []procedure {
	return []procedure{{
		name: "gds.graph.list", description: "Lists the caller's graphs on all servers.",
		inputs: "graphName = null :: STRING", columns: "degreeDistribution " + graphColumns, run: listGraphs,
	}, {
		name: "gds.graph.exists", description: "Tells whether a graph exists.",
		inputs: "graphName :: STRING", columns: "graphName exists",
		run: func(c *call) error {
			exists, err := graphExists(c)
			if err != nil {
				return err
			}
			return c.emit(c.args[0], exists)
		},
	}, {
		name: "gds.graph.drop", description: "Drops one graph or several, and frees their memory.",
		inputs:  "graphName :: ANY, failIfMissing = true :: BOOLEAN, dbName =  :: STRING, username =  :: STRING",
		columns: graphColumns, run: dropGraphs,
	}}
}

func graphExists(c *call) (graph.Value, error) {
	name, err := graphName(c.args[0])
	if err != nil {
		return graph.Null, err
	}
	if _, err = c.service.locate(c.Context, query{c.caller, name, c.caller.User}); isNotFound(err) {
		return graph.False, nil
	}
	return graph.True, err
}

// listed is a graph with its row.
type listed struct {
	Location
	row *graph.Map
}

// list returns the graphs of all databases that the caller sees, by name.
func (c *call) list(name, user string) ([]listed, error) {
	q := query{c.caller, name, user}
	q.DatabaseID = ""
	newest := map[GraphKey]listed{}
	for _, reply := range c.service.ask(c.Context, c.service.everyone(), Request{Op: opList, Query: q}) {
		for i := range min(len(reply.Held), len(reply.Rows)) {
			row, err := decodeRow(reply.Rows[i])
			if err != nil {
				return nil, err
			}
			// The holder drops the graphs of a dropped database only at its next maintenance.
			l, exists := reply.Held[i], c.service.cfg.Exists
			if (exists == nil || exists(l.Owner)) && l.Created.After(newest[l.GraphKey].Created) {
				newest[l.GraphKey] = listed{l, row}
			}
		}
	}
	return slices.SortedFunc(maps.Values(newest), func(a, b listed) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), trueFirst(a.Owner == c.caller.Owner, b.Owner == c.caller.Owner),
			a.Created.Compare(b.Created))
	}), nil
}

func listGraphs(c *call) error {
	graphs, err := c.list(c.text(0), "")
	for i := 0; i < len(graphs) && err == nil; i++ {
		err = c.emitFields(fieldsOf(graphs[i].row))
	}
	return err
}

// dropGraphs finds all graphs before it drops any.
func dropGraphs(c *call) error {
	names, mustExist := items(c.args[0]), c.args[1].IsNull() || c.args[1].IsTrue()
	if c.args[0].IsNull() {
		names = c.args[:1]
	}
	req := Request{Op: opDrop}
	for _, v := range names {
		name, err := graphName(v)
		if err != nil {
			return err
		}
		at, err := c.locateIn(c.text(2), query{c.caller, name, c.text(3)})
		if err != nil && (mustExist || !isNotFound(err)) {
			return err
		}
		if at.Server != "" { // of a lost graph, the memory of it is dropped
			req.Graphs = append(req.Graphs, at)
		}
	}
	if len(req.Graphs) == 0 {
		return nil
	}
	return c.emitReplies(c.service.ask(c.Context, c.service.everyone(), req))
}

// locateIn finds a graph of the named database, or of the caller's.
func (c *call) locateIn(database string, q query) (Location, error) {
	if database == "" || strings.EqualFold(database, q.Database) {
		return c.service.locate(c.Context, q)
	}
	graphs, err := c.list(q.Name, q.Of)
	var found []Location
	for _, g := range graphs {
		if of, _ := g.row.Get("database"); strings.EqualFold(of.AsString(), database) {
			found = append(found, g.Location)
		}
	}
	if len(found) == 0 {
		return Location{}, cmp.Or(err, notFound(q.Name, database))
	}
	return q.pick(found)
}

func (c *call) emitReplies(replies map[string]Reply) error {
	for _, server := range slices.Sorted(maps.Keys(replies)) {
		for _, encoded := range replies[server].Rows {
			row, err := decodeRow(encoded)
			if err != nil {
				return err
			}
			if err := c.emitFields(fieldsOf(row)); err != nil {
				return err
			}
		}
	}
	return nil
}

// describe returns the graphColumns. The holder stands in `configuration`, where clients accept more keys.
func (s *Service) describe(g *namedGraph) fields {
	nodes, relationships, density := len(g.data.IDs), g.data.RelationshipCount(), 0.0
	if nodes > 1 {
		density = float64(relationships) / (float64(nodes) * float64(nodes-1))
	}
	return fields{
		"graphName": g.Name, "database": g.database, "databaseLocation": "local",
		"memoryUsage": byteSize(g.bytes), "sizeInBytes": g.bytes,
		"nodeCount": nodes, "relationshipCount": relationships, "density": density,
		"configuration": fieldsOf(g.configuration.AsMap()).with(fields{"server": s.cfg.Cluster.Name(g.Server)}),
		"creationTime":  g.Created, "modificationTime": g.modified,
		"schema": schemaOf(g.data, false), "schemaWithOrientation": schemaOf(g.data, true),
	}
}

func schemaOf(p *projection.Projection, withOrientation bool) fields {
	nodes, relationships := fields{}, fields{}
	for label := range p.Labels {
		properties := fields{}
		for name, x := range p.Properties {
			if slices.Contains(x.Labels, label) {
				properties[name] = describeProperty(x.Column.Type(), x.Default, x.Computed, "")
			}
		}
		nodes[label] = properties
	}
	for typ, r := range p.Relationships {
		properties, direction := fields{}, "DIRECTED"
		for _, x := range r.Properties {
			properties[x.Name] = describeProperty("Float", x.Default, r.Computed, ", Aggregation."+aggregations[x.Aggregation])
		}
		if r.Graph.Undirected {
			direction = "UNDIRECTED"
		}
		if relationships[typ] = properties; withOrientation {
			relationships[typ] = fields{"direction": direction, "properties": properties}
		}
	}
	return fields{"graphProperties": fields{}, "nodes": nodes, "relationships": relationships}
}

func describeProperty(typ string, standard graph.Value, computed bool, more string) string {
	text, state := "null", "PERSISTENT"
	switch {
	case !standard.IsNull():
		text = fn.ToText(standard)
	case typ == "Float":
		text = "NaN"
	case typ == "Integer":
		text = fmt.Sprint(projection.MissingInt)
	}
	if computed {
		state = "TRANSIENT"
	}
	return fmt.Sprintf("%s (DefaultValue(%s), %s%s)", typ, text, state, more)
}
