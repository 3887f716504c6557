package gds

import (
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"graticule/analytics"
	"graticule/analytics/projection"
	"graticule/graph"
)

func exportProcedures() []procedure {
	return []procedure{{
		name: "gds.graph.export", description: "Creates a database and copies a graph into it.",
		inputs: "graphName :: STRING, " + configInput, run: exportGraph,
		columns: "dbName:STRING graphName nodeCount relationshipCount relationshipTypeCount nodePropertyCount " +
			"relationshipPropertyCount writeMillis",
	}}
}

// export fills a new database by statements of the caller, so that it needs the caller's privileges and may lie on other
// servers.
type export struct {
	*call
	p           *projection.Projection
	run         Runner
	database    string
	batchSize   int
	defaultType string
	additional  []string // node properties that come from the caller's database
	defaults    []graph.Value

	ids                                    []graph.Value // in the new database, by node
	nodeProperties, relationshipProperties int
}

func exportGraph(c *call) error {
	cfg := newConfig(c.args[1])
	e := export{call: c, database: cfg.name(cfg.require("dbName")), batchSize: cfg.positive("batchSize", 10_000)}
	if e.defaultType = cfg.name("defaultRelationshipType"); e.defaultType == "" {
		e.defaultType = "REL"
	}
	var keys []string
	const more = "additionalNodeProperties"
	cfg.entries(more, "property", items(cfg.get(more)), func(name, key string, entry *config) {
		e.additional, keys = append(e.additional, name), append(keys, key)
		e.defaults = append(e.defaults, entry.get("defaultValue"))
	})
	cfg.positive("writeConcurrency", 4)
	cfg.flag("enableDebugLog", false)
	cfg.name("databaseFormat")
	g, p, err := c.startOn(cfg, false)
	if err != nil {
		return err
	}
	for _, name := range e.additional {
		if err := checkNewProperty(p, name); err != nil {
			return err
		}
		if p.Synthetic {
			return invalid("Graph `%s` was not projected from nodes, so it has no `additionalNodeProperties`.", g.Name)
		}
	}
	e.p, e.run = p, c.session.Runner()
	named := value(fields{"name": e.database}).AsMap()
	if err := e.createDatabase(named); err != nil {
		return err
	}
	if err = context.Cause(c.Context); err == nil {
		err = e.copyNodes(keys)
	}
	if err == nil {
		err = e.copyRelationships()
	}
	if err != nil { // half a copy must not be taken for the graph
		ctx, cancel := context.WithTimeout(context.WithoutCancel(c.Context), retryFor)
		defer cancel()
		_, dropErr := e.run(ctx, "system", "DROP DATABASE $name", named)
		if dropErr != nil {
			return invalid("The export failed: %v. Its incomplete database `%s` could not be dropped: %v", err, e.database, dropErr)
		}
		return err
	}
	return c.emitFields(fields{
		"dbName": e.database, "graphName": g.Name, "nodeCount": len(p.IDs), "relationshipCount": p.RelationshipCount(),
		"relationshipTypeCount": len(p.Relationships), "nodePropertyCount": e.nodeProperties,
		"relationshipPropertyCount": e.relationshipProperties, "writeMillis": time.Since(c.job.began),
	})
}

// createDatabase outlives the call for a while: only its answer tells whether there is a new database to drop.
func (e *export) createDatabase(named *graph.Map) error {
	ctx, cancel := context.WithCancel(context.WithoutCancel(e.Context))
	defer cancel()
	stop := context.AfterFunc(e.Context, func() { time.AfterFunc(retryFor, cancel) })
	defer stop()
	_, err := e.run(ctx, "system", "CREATE DATABASE $name WAIT", named)
	return err
}

// send runs a statement on batches of n rows. row also says how many values it has made.
func (e *export) send(statement string, n int, row func(i int) (graph.Value, int, error)) (out []graph.Value, _ error) {
	for i := 0; i < n; {
		var rows []graph.Value
		for values := 0; i < n && len(rows) < e.batchSize && values < 8*batchValuesMax; i++ {
			v, size, err := row(i)
			if err != nil {
				return nil, err
			}
			rows, values = append(rows, v), values+size+1
		}
		firsts, err := e.run(e.Context, e.database, "UNWIND $rows AS r "+statement, value(fields{"rows": graph.List(rows)}).AsMap())
		if err != nil {
			return nil, err
		}
		out = append(out, firsts...)
	}
	return out, nil
}

func (e *export) copyNodes(additionalKeys []string) (err error) {
	labels, names := slices.Sorted(maps.Keys(e.p.Labels)), slices.Sorted(maps.Keys(e.p.Properties))
	e.ids, err = e.send("CREATE (n:$(r[0])) SET n = r[1] RETURN id(n)", len(e.p.IDs), func(i int) (graph.Value, int, error) {
		u, properties, size := analytics.Node(i), graph.NewMap(len(names)), 0
		own := slices.DeleteFunc(slices.Clone(labels), func(label string) bool {
			_, found := slices.BinarySearch(e.p.Labels[label], u)
			return !found || label == projection.Unnamed
		})
		put := func(name string, v graph.Value) {
			if !v.IsNull() {
				properties.Put(name, v)
				e.nodeProperties, size = e.nodeProperties+1, size+1+len(v.AsListOrNil())
			}
		}
		for _, name := range names {
			if column := e.p.Properties[name].Column; !column.Missing(u) {
				put(name, column.Value(u))
			}
		}
		for k, name := range e.additional {
			var stored [1]graph.Value
			if key, known := e.Graph.Key(additionalKeys[k]); known {
				if err := e.Graph.NodeProperty([]graph.NodeID{graph.NodeID(e.p.IDs[u])}, key, stored[:]); err != nil {
					return graph.Null, 0, err
				}
			}
			if stored[0].IsNull() {
				stored[0] = e.defaults[k]
			}
			put(name, stored[0])
		}
		return graph.List([]graph.Value{graph.Strings(own), graph.MapOf(properties)}), size, nil
	})
	return err
}

func (e *export) copyRelationships() error {
	for _, typ := range slices.Sorted(maps.Keys(e.p.Relationships)) {
		r, source := e.p.Relationships[typ], 0
		if typ == projection.Unnamed {
			typ = e.defaultType
		}
		const statement = "MATCH (a) WHERE id(a) = r[0] MATCH (b) WHERE id(b) = r[1] CREATE (a)-[x:$(r[2])]->(b) SET x = r[3]"
		_, err := e.send(statement, len(r.Graph.Targets), func(i int) (graph.Value, int, error) {
			for r.Graph.Offsets[source+1] <= i {
				source++
			}
			properties := graph.NewMap(len(r.Properties))
			for k, p := range r.Properties {
				if x := r.Graph.Properties[k][i]; !math.IsNaN(x) {
					properties.Put(p.Name, graph.Float(x))
				}
			}
			e.relationshipProperties += properties.Len()
			row := []graph.Value{e.ids[source], e.ids[r.Graph.Targets[i]], graph.String(typ), graph.MapOf(properties)}
			return graph.List(row), properties.Len(), nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}
