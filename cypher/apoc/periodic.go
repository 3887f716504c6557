package apoc

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/status"
)

// defaultBatch is how many rows one transaction of apoc.periodic.iterate takes.
const defaultBatch = 10_000

// iterated are the columns that apoc.periodic.iterate has in common with others.
const iterated = "batches :: INTEGER, total :: INTEGER, timeTaken :: INTEGER, committedOperations :: INTEGER, failedOperations :: INTEGER, failedBatches :: INTEGER, retries :: INTEGER, errorMessages :: MAP, batch :: MAP, operations :: MAP, "

// periodic are the procedures that commit transactions of their own.
func periodic() []*exec.Procedure {
	all := []*exec.Procedure{
		procedure("WRITE", "apoc.periodic.iterate(cypherIterate :: STRING, cypherAction :: STRING, config :: MAP) :: ("+iterated+"wasTerminated :: BOOLEAN, failedParams :: MAP, updateStatistics :: MAP)",
			"Runs the second statement for the rows of the first, in batches that are each a transaction.",
			func(c *call) ([][]graph.Value, error) {
				row, err := c.iterate(c.text("cypherIterate"), c.text("cypherAction"), c.mapping("config"))
				return [][]graph.Value{row}, err
			}),
		procedure("WRITE", "apoc.periodic.commit(statement :: STRING, params = {} :: MAP) :: (updates :: INTEGER, executions :: INTEGER, runtime :: INTEGER, batches :: INTEGER, failedBatches :: INTEGER, batchErrors :: MAP, failedCommits :: INTEGER, commitErrors :: MAP, wasTerminated :: BOOLEAN)",
			"Runs a statement again and again, each time in a transaction, until it returns 0.", commitLoop),
		procedure("SCHEMA", "apoc.periodic.truncate(config = {} :: MAP)", "Deletes all nodes and relationships in batches, with `dropSchema` the indexes and constraints too.",
			func(c *call) ([][]graph.Value, error) {
				_, err := c.iterate("MATCH (n) RETURN n", "DETACH DELETE n", c.mapping("config"))
				if err == nil && truth(c.mapping("config"), "dropSchema", false) {
					err = dropSchema(c)
				}
				return nil, err
			}),
		procedure("WRITE", "apoc.nodes.delete(nodes :: ANY, batchSize :: INTEGER) :: (value :: INTEGER)", "Deletes nodes with their relationships in batches.",
			func(c *call) ([][]graph.Value, error) {
				config := params("batchSize", c.arg("batchSize"), "params", graph.MapOf(params("nodes", c.arg("nodes"))))
				row, err := c.iterate(nodesOf+" RETURN DISTINCT n", "DETACH DELETE n", config)
				if err != nil {
					return nil, err
				}
				return [][]graph.Value{{row[3]}}, nil
			}),
	}
	all = append(all, renaming()...)
	for _, p := range all {
		p.Batches = true
	}
	return all
}

func counted(m map[string]int64) graph.Value {
	out := graph.NewMap(len(m))
	for k, n := range m {
		out.Put(k, graph.Int(n))
	}
	return graph.MapOf(out)
}

// messageOf gives what an error says to clients.
func messageOf(err error) string {
	if e := status.As(err); e != nil {
		return e.Message
	}
	return err.Error()
}

// batches is one call of apoc.periodic.iterate at work.
type batches struct {
	*call
	action  string
	columns []string
	single  bool // the action runs for each row, not once for a batch
	given   *graph.Map

	taken, committed, failed int64         // rows
	updates                  exec.Counters // with those of rows whose batch then failed
}

// iterate runs the first statement, then the second for its rows, in batches. With
// batchMode BATCH, which is the default, the second gets the columns as variables by an
// UNWIND of the batch; with SINGLE it runs for each row, and with BATCH_SINGLE it gets
// the batch as $_batch.
func (c *call) iterate(source, action string, config *graph.Map) ([]graph.Value, error) {
	size := number(config, "batchSize", defaultBatch)
	if size < 1 {
		return nil, illegal("batchSize parameter must be > 0")
	}
	if number(config, "concurrency", 1) < 1 {
		return nil, illegal("concurrency parameter must be > 0")
	}
	mode := "BATCH"
	if !truth(config, "iterateList", true) {
		mode = "SINGLE"
	}
	mode = textOption(config, "batchMode", mode)
	began := time.Now()
	b := &batches{call: c, action: action, given: mapOr(option(config, "params"))}
	rows, err := c.Look(source, b.given)
	if err != nil {
		return nil, err
	}
	b.columns = rows.Columns
	switch strings.ToUpper(mode) {
	case "BATCH":
		if b.single = takesRows(action, rows.Columns); !b.single {
			b.action = "UNWIND $_batch AS _batch WITH " + renamed("_batch.", rows.Columns) + "  " + action
		}
	case "SINGLE":
		if b.single = true; !takesRows(action, rows.Columns) {
			b.action = " WITH " + renamed("$", rows.Columns) + " " + action
		}
	case "BATCH_SINGLE":
	default:
		return nil, illegal("Invalid batch mode: `%s`. Valid values are: [BATCH, BATCH_SINGLE, SINGLE]", mode)
	}
	messages, batchMessages, failedParams := map[string]int64{}, map[string]int64{}, &graph.Map{}
	retries, keep := number(config, "retries", 0), number(config, "failedParams", -1)
	var done, bad, retried int64
	for at := 0; at == 0 || at < len(rows.Values); at += int(size) {
		part := rows.Values[at:min(at+int(size), len(rows.Values))]
		for try := int64(0); ; try++ {
			if c.Context.Err() != nil {
				return nil, context.Cause(c.Context)
			}
			if err = b.run(part); err == nil {
				break
			}
			b.failed += int64(len(part))
			messages[messageOf(err)]++
			if try == retries {
				break
			}
			retried++
		}
		b.taken += int64(len(part))
		if err != nil {
			bad++
			batchMessages["org.neo4j.graphdb.QueryExecutionException: "+messageOf(err)]++
			if keep >= 0 {
				failedParams.Put(fmt.Sprint(done), graph.List(b.maps(part[:min(int(keep)+1, len(part))])))
			}
		}
		done++
	}
	batch := params("total", graph.Int(done), "failed", graph.Int(bad), "committed", graph.Int(done-bad), "errors", counted(batchMessages))
	operations := params("total", graph.Int(b.taken), "failed", graph.Int(b.failed), "committed", graph.Int(b.committed), "errors", counted(messages))
	return []graph.Value{graph.Int(done), graph.Int(b.taken), graph.Int(int64(time.Since(began).Seconds())), graph.Int(b.committed), graph.Int(b.failed), graph.Int(bad), graph.Int(retried), counted(messages),
		graph.MapOf(batch), graph.MapOf(operations), graph.False, graph.MapOf(failedParams), graph.MapOf(updated(&b.updates))}, nil
}

// updated gives what a statement changed by the names APOC has for it.
func updated(u *exec.Counters) *graph.Map {
	return params("nodesCreated", graph.Int(u.NodesCreated), "nodesDeleted", graph.Int(u.NodesDeleted), "relationshipsCreated", graph.Int(u.RelsCreated), "relationshipsDeleted", graph.Int(u.RelsDeleted),
		"propertiesSet", graph.Int(u.PropertiesSet), "labelsAdded", graph.Int(u.LabelsAdded), "labelsRemoved", graph.Int(u.LabelsRemoved))
}

// changed is updated with what became of constraints and indexes.
func changed(u *exec.Counters) *graph.Map {
	out := updated(u)
	out.Put("constraintsAdded", graph.Int(u.ConstraintsAdded))
	out.Put("constraintsRemoved", graph.Int(u.ConstraintsRemoved))
	out.Put("indexesAdded", graph.Int(u.IndexesAdded))
	out.Put("indexesRemoved", graph.Int(u.IndexesRemoved))
	return out
}

// run carries the action out for some rows, in one transaction.
func (b *batches) run(rows [][]graph.Value) error {
	before := b.updates
	_, err := b.transact(func(tx exec.InnerTransaction) error {
		b.updates = before
		return b.runIn(tx, rows)
	})
	if err == nil {
		b.committed += int64(len(rows))
	}
	return err
}

func (b *batches) runIn(tx exec.InnerTransaction, rows [][]graph.Value) (err error) {
	run := func(p *graph.Map) error {
		got, err := b.QueryIn(tx, b.action, p)
		if err == nil {
			b.updates.Add(&got.Counters)
		}
		return err
	}
	if b.single {
		for i, row := range rows {
			if err = run(rowMap(b.columns, row, with(b.given, "_count", graph.Int(b.taken+int64(i))))); err != nil {
				break
			}
		}
	} else {
		p := with(b.given, "_batch", graph.List(b.maps(rows)))
		p.Put("_count", graph.Int(b.taken))
		err = run(p)
	}
	return err
}

func (b *batches) maps(rows [][]graph.Value) []graph.Value {
	out := make([]graph.Value, len(rows))
	for i, row := range rows {
		out[i] = graph.MapOf(rowMap(b.columns, row, graph.NewMap(len(row))))
	}
	return out
}

// takesRows tells whether an action makes variables of the columns itself, as in
// WITH $name AS name.
func takesRows(action string, columns []string) bool {
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = regexp.QuoteMeta(c)
	}
	found, err := regexp.MatchString(`(?i)[{$](`+strings.Join(names, "|")+`)\}?\s+AS\s`, action)
	return found && err == nil
}

var plainName = regexp.MustCompile(`^[\pL_][\pL\d_]*$`)

// renamed makes variables of columns: prefix.a AS a,prefix.b AS b.
func renamed(prefix string, columns []string) string {
	names := make([]string, len(columns))
	for i, name := range columns {
		if !plainName.MatchString(name) {
			name = quote(name)
		}
		names[i] = prefix + name + " AS " + name
	}
	return strings.Join(names, ",")
}

// with gives a copy of m with one more entry.
func with(m *graph.Map, key string, v graph.Value) *graph.Map {
	out := graph.NewMap(m.Len() + 1)
	for i := range m.Len() {
		k, x := m.At(i)
		out.Put(k, x)
	}
	out.Put(key, v)
	return out
}

func rowMap(columns []string, row []graph.Value, into *graph.Map) *graph.Map {
	for i, v := range row {
		into.Put(columns[i], v)
	}
	return into
}

func mapOr(v graph.Value) *graph.Map {
	if v.Kind() == graph.KindMap && v.AsMap() != nil {
		return v.AsMap()
	}
	return &graph.Map{}
}

func texts0(v graph.Value, otherwise string) string {
	if v.Kind() == graph.KindString {
		return v.AsString()
	}
	return otherwise
}

// commitLoop runs a statement again and again, each time in a transaction of
// its own, until it returns 0.
func commitLoop(c *call) ([][]graph.Value, error) {
	text := c.text("statement")
	if !strings.Contains(strings.ToLower(text), "limit") {
		return nil, illegal("the statement sent to apoc.periodic.commit must contain a `limit`")
	}
	began := time.Now()
	errs, commitErrs := map[string]int64{}, map[string]int64{}
	var updates, executions, runs int64
	for {
		if err := c.Context.Err(); err != nil {
			return nil, context.Cause(c.Context)
		}
		runs++
		var got *exec.Rows
		begun := false
		atCommit, err := c.transact(func(tx exec.InnerTransaction) (err error) {
			begun = true
			got, err = c.QueryIn(tx, text, c.mapping("params"))
			return err
		})
		if err != nil && !atCommit {
			if e := status.As(err); !begun || e != nil && e.Code == status.SyntaxError || errors.Is(err, context.Canceled) {
				return nil, err
			}
			errs[messageOf(err)]++
			break
		}
		if err != nil {
			commitErrs[messageOf(err)]++
			break
		}
		n := int64(0)
		if len(got.Values) > 0 && len(got.Values[0]) > 0 && got.Values[0][0].Kind() == graph.KindInt {
			n = got.Values[0][0].AsInt()
		}
		if n == 0 {
			break
		}
		updates += n
		executions++
	}
	return [][]graph.Value{{graph.Int(updates), graph.Int(executions), graph.Int(int64(time.Since(began).Seconds())), graph.Int(runs), graph.Int(int64(len(errs))), counted(errs), graph.Int(int64(len(commitErrs))), counted(commitErrs), graph.False}}, nil
}
