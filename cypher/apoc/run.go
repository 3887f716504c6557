package apoc

import (
	"context"
	"strings"
	"time"

	"graticule/cypher/exec"
	"graticule/graph"
)

// running are the procedures that run a statement given as text, and apoc.util.validate.
func running() []*exec.Procedure {
	var out []*exec.Procedure
	for name, mode := range map[string]string{"apoc.cypher.run": "DEFAULT", "apoc.cypher.doIt": "WRITE", "apoc.cypher.runWrite": "WRITE"} {
		out = append(out, procedure(mode, name+"(statement :: STRING, params :: MAP) :: (value :: MAP)", "Runs a statement that is computed.",
			func(c *call) ([][]graph.Value, error) { return c.rowsOf(c.text("statement")) }))
	}
	for name, mode := range map[string]string{"apoc.when": "DEFAULT", "apoc.do.when": "WRITE"} {
		elseQuery := "elseQuery :: STRING"
		if mode == "DEFAULT" {
			elseQuery = "elseQuery =  :: STRING"
		}
		out = append(out, procedure(mode, name+"(condition :: BOOLEAN, ifQuery :: STRING, "+elseQuery+", params = {} :: MAP) :: (value :: MAP)",
			"Runs one of two statements, by a condition.",
			func(c *call) ([][]graph.Value, error) {
				if c.arg("condition").IsTrue() {
					return c.branch(c.text("ifQuery"))
				}
				return c.branch(c.text("elseQuery"))
			}))
	}
	for name, mode := range map[string]string{"apoc.case": "DEFAULT", "apoc.do.case": "WRITE"} {
		out = append(out, procedure(mode, name+"(conditionals :: LIST<ANY>, elseQuery =  :: STRING, params = {} :: MAP) :: (value :: MAP)",
			"Runs the statement behind the first condition that is true, elseQuery when none is.",
			func(c *call) ([][]graph.Value, error) {
				pairs := c.arg("conditionals").AsListOrNil()
				if len(pairs)%2 != 0 {
					return nil, illegal("Conditionals must be an even-sized collection of boolean, query entries")
				}
				for i := 0; i < len(pairs); i += 2 {
					if pairs[i].IsTrue() {
						return c.branch(texts0(pairs[i+1], ""))
					}
				}
				return c.branch(c.text("elseQuery"))
			}))
	}
	for name, mode := range map[string]string{"apoc.cypher.runMany": "WRITE", "apoc.cypher.runManyReadOnly": "READ"} {
		out = append(out, procedure(mode, name+"(statement :: STRING, params :: MAP, config = {} :: MAP) :: (row :: INTEGER, result :: MAP)", "Runs statements that end with a semicolon and a line break, one after another.", runMany))
	}
	for _, p := range out {
		p.Dynamic = p.Mode == "WRITE"
	}
	return append(out,
		procedure("DEFAULT", "apoc.util.sleep(duration :: INTEGER)", "Waits for so many milliseconds.", sleep),
		procedure("DEFAULT", "apoc.util.validate(predicate :: BOOLEAN, message :: STRING, params :: LIST<ANY>)", "Fails with a message when the condition is true.",
			func(c *call) ([][]graph.Value, error) {
				if c.arg("predicate").IsTrue() {
					return nil, violated(c.text("message"), c.arg("params"))
				}
				return nil, nil
			}))
}

// branch runs one of several statements; an empty one gives an empty map.
func (c *call) branch(text string) ([][]graph.Value, error) {
	if text == "" {
		return [][]graph.Value{{graph.MapOf(&graph.Map{})}}, nil
	}
	return c.rowsOf(text)
}

// given runs a statement that may use the parameters of the call as variables too.
func (c *call) given(text string) (*exec.Rows, error) {
	p := c.mapping("params")
	if p.Len() > 0 {
		names := make([]string, p.Len())
		for i, name := range p.Keys() {
			names[i] = " $" + quote(name) + " as " + quote(name) + " "
		}
		text = " WITH " + strings.Join(names, ",") + text
	}
	return c.Query(text, p)
}

// rowsOf gives each row of a statement as a map.
func (c *call) rowsOf(text string) ([][]graph.Value, error) {
	rows, err := c.given(text)
	if err != nil {
		return nil, err
	}
	out := make([][]graph.Value, len(rows.Values))
	for i, row := range rows.Values {
		out[i] = []graph.Value{graph.MapOf(rowMap(rows.Columns, row, graph.NewMap(len(row))))}
	}
	return out, nil
}

func runMany(c *call) (out [][]graph.Value, err error) {
	for text := range strings.SplitSeq(strings.ReplaceAll(c.text("statement"), ";\r\n", ";\n"), ";\n") {
		text = strings.TrimSuffix(strings.TrimSpace(text), ";")
		if text == "" {
			continue
		}
		began := time.Now()
		rows, err := c.Query(text, c.mapping("params"))
		if err != nil {
			return nil, err
		}
		for i, row := range rows.Values {
			out = append(out, []graph.Value{graph.Int(int64(i)), graph.MapOf(rowMap(rows.Columns, row, graph.NewMap(len(row))))})
		}
		if truth(c.mapping("config"), "statistics", true) {
			changes := changed(&rows.Counters)
			changes.Put("rows", graph.Int(int64(len(rows.Values))))
			changes.Put("time", graph.Int(time.Since(began).Milliseconds()))
			out = append(out, []graph.Value{graph.Int(-1), graph.MapOf(changes)})
		}
	}
	return out, nil
}

func sleep(c *call) ([][]graph.Value, error) {
	if c.arg("duration").IsNull() {
		return nil, nil
	}
	select {
	case <-time.After(time.Duration(c.arg("duration").AsInt()) * time.Millisecond):
		return nil, nil
	case <-c.Context.Done():
		return nil, context.Cause(c.Context)
	}
}
