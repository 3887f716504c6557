package apoc

import (
	"context"

	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/status"
)

// binder returns what calls a body with the arguments of a procedure: by name, with defaults, and with checked options.
func binder(p *exec.Procedure) func(*exec.ProcedureContext, []graph.Value, func(*call) error) error {
	inputs, _ := p.Parameters()
	options := make([]optionSpecs, len(inputs))
	for i, in := range inputs {
		options[i] = optionsOf(p.Name, in.Name)
	}
	return func(pc *exec.ProcedureContext, args []graph.Value, body func(*call) error) (err error) {
		c := &call{ProcedureContext: pc, args: make(map[string]graph.Value, len(inputs))}
		for i, in := range inputs {
			if i >= len(args) {
				c.args[in.Name] = literal(in.Default, in.Type)
			} else if c.args[in.Name], err = options[i].check(args[i]); err != nil {
				return err
			}
		}
		_, err = pc.Functions().Interruptible(func() (graph.Value, error) { return graph.Null, body(c) })
		return err
	}
}

// streaming makes a procedure of one column that passes its values on as it finds them.
func streaming(mode, signature, description string, body func(*call, func(graph.Value) error) error) *exec.Procedure {
	p := procedure(mode, signature, description, func(c *call) (rows [][]graph.Value, err error) {
		err = body(c, func(v graph.Value) error {
			rows = append(rows, []graph.Value{v})
			return nil
		})
		return rows, err
	})
	bind := binder(p)
	p.Stream = func(pc *exec.ProcedureContext, args []graph.Value, emit func([]graph.Value) error) error {
		var row [1]graph.Value
		err := bind(pc, args, func(c *call) error {
			return body(c, func(v graph.Value) error {
				if err := pc.Functions().Alive(); err != nil {
					return err
				}
				row[0] = v
				return emit(row[:])
			})
		})
		f, ok := err.(*failure)
		switch {
		case !ok:
			return err
		case pc.Context.Err() != nil: // which broke the input off
			return context.Cause(pc.Context)
		}
		return status.New(status.ProcedureCallFailed, "50N42", "Failed to invoke procedure `%s`: Caused by: %s: %s", p.Name, f.class, f.text)
	}
	return p
}

// typed makes a procedure check and convert its arguments by its signature before it runs, as a function does. It
// fails for a null in place of the arguments that needed names, and for a null in a list of entities or paths.
func typed(p *exec.Procedure, needed ...string) *exec.Procedure {
	inputs, _ := p.Parameters()
	types := make([]*argument, len(inputs))
	for i, in := range inputs {
		types[i] = argumentOf(in.Type)
		types[i].name = in.Name
		for _, name := range needed {
			types[i].needed = types[i].needed || name == in.Name
		}
	}
	body := p.Call
	p.Call = func(pc *exec.ProcedureContext, given []graph.Value) ([][]graph.Value, error) {
		args := make([]graph.Value, len(given))
		_, err := pc.Functions().Interruptible(func() (_ graph.Value, err error) {
			for i := 0; err == nil && i < len(given); i++ {
				if args[i], err = types[i].of(pc.Functions(), given[i]); err == nil {
					err = types[i].complete(args[i])
				}
			}
			return graph.Null, err
		})
		if err != nil {
			return nil, err
		}
		return body(pc, args)
	}
	return p
}

func (t *argument) complete(v graph.Value) error {
	if t.needed && v.IsNull() {
		return missing(t.name)
	}
	const entities = 1<<graph.KindNode | 1<<graph.KindRel | 1<<graph.KindPath
	if t.element != nil && t.element.kinds&^entities == 0 {
		for _, element := range v.AsListOrNil() {
			if element.IsNull() {
				return missing("an element of " + t.name)
			}
		}
	}
	return nil
}

// column runs a statement and returns its first column.
func (c *call) column(text string, parameters *graph.Map) ([]graph.Value, error) {
	rows, err := c.Query(text, parameters)
	if err != nil {
		return nil, err
	}
	values := make([]graph.Value, len(rows.Values))
	for i, row := range rows.Values {
		values[i] = row[0]
	}
	return values, nil
}

// eachRow passes on the rows of a statement without keeping them.
func (c *call) eachRow(text string, parameters *graph.Map, take func(row []graph.Value) error) error {
	_, err := c.Each(text, parameters, func(_ *exec.Rows, row []graph.Value) error { return take(row) })
	return err
}

func listValue(values ...graph.Value) graph.Value { return graph.List(values) }

func oneRow(values ...graph.Value) [][]graph.Value { return [][]graph.Value{values} }
