package apoc

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"graticule/cypher/exec"
	"graticule/graph"
)

// SchemaRunner runs a statement in the transaction of a call if it is a schema command, and tells whether it is one.
type SchemaRunner func(c *exec.ProcedureContext, statement string, parameters *graph.Map) (bool, error)

// RunSchema returns apoc.cypher.runSchema. It is apart from Procedures because only the engine can run a command.
func RunSchema(run SchemaRunner) *exec.Procedure {
	return typed(procedure("SCHEMA", "apoc.cypher.runSchema(statement :: STRING, params :: MAP) :: (value :: MAP)",
		"Runs a computed statement that may create or drop an index or a constraint.", func(c *call) ([][]graph.Value, error) {
			if isCommand, err := run(c.ProcedureContext, c.text("statement"), c.mapping("params")); isCommand || err != nil {
				return nil, err
			}
			return c.rowsOf(c.text("statement"))
		}), "statement")
}

func serverProcedures() []*exec.Procedure {
	return []*exec.Procedure{
		typed(procedure("DEFAULT", "apoc.cypher.runTimeboxed(statement :: STRING, params :: MAP, timeout :: INTEGER) :: (value :: MAP)",
			"Runs a statement that reads for at most so many milliseconds, and returns the rows found until then.", runTimeboxed),
			"statement", "timeout"),
		typed(procedure("DEFAULT", "apoc.help(proc :: STRING) :: (type :: STRING, name :: STRING, text :: STRING, signature :: STRING, "+
			"roles :: LIST<STRING>, writes :: BOOLEAN, core :: BOOLEAN, isDeprecated :: BOOLEAN)",
			"Lists the procedures and functions whose name contains a text; with a + behind it, also those whose description does.", help)),
		typed(procedure("DEFAULT", "apoc.warmup.run(loadProperties = false :: BOOLEAN, loadDynamicProperties = false :: BOOLEAN, "+
			"loadIndexes = false :: BOOLEAN) :: ("+warmupColumns+")",
			"Reads all nodes and relationships, and on request their properties and range indexes, into the caches.", warmUp)),
	}
}

var errTimebox = errors.New("the time of apoc.cypher.runTimeboxed is over")

func runTimeboxed(c *call) (out [][]graph.Value, err error) {
	const longest = 1 << 40 // milliseconds that a Duration holds
	ctx, cancel := context.WithTimeoutCause(c.Context, time.Duration(min(max(c.arg("timeout").AsInt(), 0), longest))*time.Millisecond, errTimebox)
	defer cancel()
	if plan, err := c.Prepare(c.text("statement")); err != nil || plan.Writes {
		if err == nil { // it would stop half done
			err = failed("the statement of apoc.cypher.runTimeboxed must not write")
		}
		return nil, err
	}
	boxed := *c.ProcedureContext
	boxed.Context = ctx
	_, err = boxed.Each(c.text("statement"), c.mapping("params"), func(rows *exec.Rows, row []graph.Value) error {
		v := graph.MapOf(rowMap(rows.Columns, row, graph.NewMap(len(row))))
		out = append(out, []graph.Value{v})
		return c.Keep(entityBytes + int64(v.Size()))
	})
	if err != nil && errors.Is(context.Cause(ctx), errTimebox) {
		return out, context.Cause(c.Context)
	}
	return out, err
}

// entry is what apoc.help tells of a procedure or function.
type entry struct{ kind, name, description, signature string }

// catalog lists the procedures and then the functions, each by name.
func catalog() (all []entry) {
	for _, p := range slices.Concat(Procedures(), JobProcedures(nil), TriggerProcedures(nil), LogProcedures(nil),
		[]*exec.Procedure{RunSchema(nil)}) {
		all = append(all, entry{"procedure", p.Name, p.Description, p.Signature})
	}
	for _, f := range Functions() {
		all = append(all, entry{"function", f.Name, f.Description, f.Signature})
	}
	slices.SortFunc(all, func(a, b entry) int { return strings.Compare(b.kind[:1]+a.name, a.kind[:1]+b.name) })
	return all
}

var helpEntries struct {
	once sync.Once
	all  []entry
}

func help(c *call) (rows [][]graph.Value, err error) {
	helpEntries.once.Do(func() { helpEntries.all = catalog() })
	text, inDescriptions := strings.CutSuffix(strings.TrimSpace(c.text("proc")), "+")
	has := func(s string) bool {
		return strings.Contains(strings.ToLower(s), strings.ToLower(strings.TrimSpace(text)))
	}
	for _, e := range helpEntries.all {
		if has(e.name) || inDescriptions && has(e.description) {
			rows = append(rows, []graph.Value{graph.String(e.kind), graph.String(e.name), graph.String(e.description),
				graph.String(e.signature), graph.Null, graph.Null, graph.True, graph.False})
		}
	}
	return rows, nil
}

const warmupColumns = "pageSize :: INTEGER, totalTime :: INTEGER, transactionWasTerminated :: BOOLEAN, " +
	"nodesPerPage :: INTEGER, nodesTotal :: INTEGER, nodePages :: INTEGER, nodesTime :: INTEGER, " +
	"relsPerPage :: INTEGER, relsTotal :: INTEGER, relPages :: INTEGER, relsTime :: INTEGER, " +
	"relGroupsPerPage :: INTEGER, relGroupsTotal :: INTEGER, relGroupPages :: INTEGER, relGroupsTime :: INTEGER, " +
	"propertiesLoaded :: BOOLEAN, dynamicPropertiesLoaded :: BOOLEAN, " +
	"propsPerPage :: INTEGER, propRecordsTotal :: INTEGER, propPages :: INTEGER, propsTime :: INTEGER, " +
	"stringPropsPerPage :: INTEGER, stringPropRecordsTotal :: INTEGER, stringPropPages :: INTEGER, stringPropsTime :: INTEGER, " +
	"arrayPropsPerPage :: INTEGER, arrayPropRecordsTotal :: INTEGER, arrayPropPages :: INTEGER, arrayPropsTime :: INTEGER, " +
	"indexesLoaded :: BOOLEAN, indexPages :: INTEGER, indexTime :: INTEGER"

// warmUp reports totals and times. The columns about Neo4j's record pages are 0.
func warmUp(c *call) ([][]graph.Value, error) {
	properties, dynamic, indexes := c.arg("loadProperties").IsTrue(), c.arg("loadDynamicProperties").IsTrue(), c.arg("loadIndexes").IsTrue()
	told := params("transactionWasTerminated", graph.False, "propertiesLoaded", graph.Bool(properties),
		"dynamicPropertiesLoaded", graph.Bool(dynamic), "indexesLoaded", graph.Bool(indexes))
	began := time.Now()
	for _, part := range []struct{ name, pattern, head string }{{"nodes", "(e)", "labels(e)"}, {"rels", "()-[e]->()", "type(e)"}} {
		text, count, since := "MATCH "+part.pattern+" RETURN "+part.head, int64(0), time.Now()
		if properties || dynamic {
			text += ", properties(e)"
		}
		if err := c.eachRow(text, nil, func([]graph.Value) error { count++; return nil }); err != nil {
			return nil, err
		}
		told.Put(part.name+"Total", graph.Int(count))
		told.Put(part.name+"Time", graph.Int(time.Since(since).Milliseconds()))
	}
	if since := time.Now(); indexes {
		for _, x := range c.Graph.Indexes() {
			if x.Relationship {
				continue
			}
			if _, _, err := c.measure(x); err != nil {
				return nil, err
			}
		}
		told.Put("indexTime", graph.Int(time.Since(since).Milliseconds()))
	}
	told.Put("totalTime", graph.Int(time.Since(began).Milliseconds()))
	var row []graph.Value
	for _, column := range exec.Declarations(warmupColumns) {
		v, known := told.Get(strings.Fields(column)[0])
		if !known {
			v = graph.Int(0)
		}
		row = append(row, v)
	}
	return oneRow(row...), nil
}
