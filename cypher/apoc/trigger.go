package apoc

import (
	"slices"
	"strings"

	"graticule/cypher/exec"
	"graticule/graph"
)

// Trigger is a statement that runs with each transaction that changes a database.
type Trigger struct {
	Name, Statement, Phase string
	Selector, Params       graph.Value
	Paused                 bool
	Language               int // the version of Cypher of a statement without a prefix; 0: the database's default
}

// triggerLanguages is a TriggerStore whose triggers keep their version of Cypher.
type triggerLanguages interface {
	// Language returns that of a trigger which the call installs in a database.
	Language(c *exec.ProcedureContext, database string) int
}

// TriggerChange returns the triggers of a database after a procedure, and its rows. It may be called again, with
// newer triggers, and may change the list.
type TriggerChange func(triggers []Trigger) (after []Trigger, rows [][]graph.Value)

// TriggerStore keeps the triggers of all databases. Its lists are sorted by name.
type TriggerStore interface {
	// Enabled reports whether this server accepts new triggers.
	Enabled() bool
	// Database returns the name of the database in which a procedure was called.
	Database(c *exec.ProcedureContext) string
	// List returns the triggers of a database, and whether there is such a database.
	List(c *exec.ProcedureContext, database string) (triggers []Trigger, exists bool)
	// Check says why a trigger could never run in a database.
	Check(c *exec.ProcedureContext, database string, t Trigger) error
	// Change applies a change to an existing database, and returns the rows.
	Change(c *exec.ProcedureContext, database string, change TriggerChange) ([][]graph.Value, error)
}

var triggerPhases = []string{"before", "after", "afterAsync", "rollback"}

// triggerCall is a call of an apoc.trigger procedure, about one database.
type triggerCall struct {
	*call
	store    TriggerStore
	database string
	exists   bool
	triggers []Trigger
}

// TriggerProcedures returns apoc.trigger.*. Those that name a database run on system, and the older ones on the
// database itself.
func TriggerProcedures(store TriggerStore) []*exec.Procedure {
	const (
		database   = "databaseName :: STRING"
		name       = "name :: STRING"
		definition = name + ", statement :: STRING, selector :: MAP, config = {} :: MAP"
	)
	type body = func(*triggerCall) ([][]graph.Value, error)
	pause := func(paused bool) body {
		return func(c *triggerCall) ([][]graph.Value, error) { return c.pause(paused) }
	}
	var out []*exec.Procedure
	for _, d := range []struct {
		mode, name, inputs, description string
		body                            body
	}{
		{"WRITE", "install", database + ", " + definition, "Adds a trigger to a database, in place of one with its name.", (*triggerCall).install},
		{"WRITE", "drop", database + ", " + name, "Removes a trigger.", (*triggerCall).drop},
		{"WRITE", "dropAll", database, "Removes all triggers of a database.", (*triggerCall).dropAll},
		{"WRITE", "stop", database + ", " + name, "Pauses a trigger.", pause(true)},
		{"WRITE", "start", database + ", " + name, "Resumes a paused trigger.", pause(false)},
		{"READ", "show", database, "Lists the triggers of a database.", (*triggerCall).list},
		{"READ", "list", "", "Lists the triggers of the current database.", (*triggerCall).list},
		// They change the catalog and not the graph, so the statement must not count as an update, which may be rerun.
		{"DBMS", "add", definition, "The older form of `apoc.trigger.install`.", (*triggerCall).install},
		{"DBMS", "remove", name, "The older form of `apoc.trigger.drop`.", (*triggerCall).drop},
		{"DBMS", "removeAll", "", "The older form of `apoc.trigger.dropAll`.", (*triggerCall).dropAll},
		{"DBMS", "pause", name, "The older form of `apoc.trigger.stop`.", pause(true)},
		{"DBMS", "resume", name, "The older form of `apoc.trigger.start`.", pause(false)},
	} {
		onSystem := strings.HasPrefix(d.inputs, database)
		signature := "apoc.trigger." + d.name + "(" + d.inputs + ") :: (name :: STRING, query :: STRING, " +
			"selector :: MAP, params :: MAP, installed :: BOOLEAN, paused :: BOOLEAN)"
		p := typed(procedure(d.mode, signature, d.description, func(c *call) ([][]graph.Value, error) {
			t, err := newTriggerCall(c, store, onSystem)
			if err != nil {
				return nil, err
			}
			return d.body(t)
		}), "databaseName", "name", "statement")
		p.Admin, p.System = true, onSystem
		out = append(out, p)
	}
	return out
}

var errTriggersDisabled = failed("Triggers have not been enabled. Set 'apoc.trigger.enabled=true' in your apoc.conf file " +
	"or in the server's configuration.")

func newTriggerCall(c *call, store TriggerStore, onSystem bool) (*triggerCall, error) {
	t := &triggerCall{call: c, store: store, database: store.Database(c.ProcedureContext)}
	if onSystem && t.database != "system" {
		return nil, failed("The procedure should be executed against a system database.")
	}
	if onSystem {
		t.database = c.text("databaseName")
	}
	t.triggers, t.exists = store.List(c.ProcedureContext, t.database)
	if !store.Enabled() && len(t.triggers) == 0 { // those that run can always be seen and removed
		return nil, errTriggersDisabled
	}
	return t, nil
}

// older reports whether the procedure is one of those without a database argument.
func (c *triggerCall) older() bool { return c.arg("databaseName").IsNull() }

func (t Trigger) row(installed bool) []graph.Value {
	return []graph.Value{
		graph.String(t.Name), graph.String(t.Statement), t.Selector, t.Params, graph.Bool(installed),
		graph.Bool(t.Paused && installed),
	}
}

func triggerRows(triggers []Trigger, installed bool) (rows [][]graph.Value) {
	for _, t := range triggers {
		rows = append(rows, t.row(installed))
	}
	return rows
}

func (c *triggerCall) list() ([][]graph.Value, error) { return triggerRows(c.triggers, true), nil }

// change calls f with the place of the trigger that the call names.
func (c *triggerCall) change(f func(all []Trigger, at int, found bool) ([]Trigger, [][]graph.Value)) ([][]graph.Value, error) {
	if !c.exists {
		return nil, nil
	}
	return c.store.Change(c.ProcedureContext, c.database, func(all []Trigger) ([]Trigger, [][]graph.Value) {
		at, found := slices.BinarySearchFunc(all, c.text("name"), func(t Trigger, name string) int {
			return strings.Compare(t.Name, name)
		})
		return f(all, at, found)
	})
}

func (c *triggerCall) install() ([][]graph.Value, error) {
	switch {
	case !c.store.Enabled():
		return nil, errTriggersDisabled
	case strings.EqualFold(c.database, "system"):
		return nil, failed("Triggers can only be installed on user databases.")
	case !c.exists:
		return nil, failed("The user database with name '%s' does not exist", c.database)
	}
	t, err := c.definition()
	if store, ok := c.store.(triggerLanguages); ok {
		t.Language = store.Language(c.ProcedureContext, c.database)
	}
	if err == nil {
		err = c.store.Check(c.ProcedureContext, c.database, t)
	}
	if err != nil {
		return nil, err
	}
	return c.change(func(all []Trigger, at int, found bool) (_ []Trigger, rows [][]graph.Value) {
		if !found {
			return slices.Insert(all, at, t), oneRow(t.row(true)...)
		}
		if c.older() {
			rows = oneRow(all[at].row(false)...)
		}
		all[at] = t
		return all, append(rows, t.row(true))
	})
}

// definition reads the trigger of install. APOC would store an unknown phase, and then fail every transaction.
func (c *triggerCall) definition() (Trigger, error) {
	t := Trigger{
		Name: c.text("name"), Statement: c.text("statement"), Phase: "before",
		Selector: c.arg("selector"), Params: option(c.mapping("config"), "params"),
	}
	if phase := option(c.mapping("selector"), "phase"); !phase.IsNull() {
		if phase.Kind() != graph.KindString || !slices.Contains(triggerPhases, phase.AsString()) {
			return t, illegal("The phase of a trigger is one of %s.", strings.Join(triggerPhases, ", "))
		}
		t.Phase = phase.AsString()
	}
	if t.Params.IsNull() {
		t.Params = graph.MapOf(nil)
	}
	if t.Params.Kind() != graph.KindMap {
		return t, illegal("The params of a trigger must be a map.")
	}
	if graph.HoldsEntity(t.Params) || graph.HoldsEntity(t.Selector) {
		return t, illegal("The selector and params of a trigger cannot hold nodes, relationships or paths.")
	}
	return t, nil
}

func (c *triggerCall) drop() ([][]graph.Value, error) {
	return c.change(func(all []Trigger, at int, found bool) (_ []Trigger, rows [][]graph.Value) {
		if found {
			rows = oneRow(all[at].row(false)...)
			return slices.Delete(all, at, at+1), rows
		}
		if c.older() {
			rows = oneRow(c.arg("name"), graph.Null, graph.Null, graph.Null, graph.False, graph.False)
		}
		return all, rows
	})
}

func (c *triggerCall) dropAll() ([][]graph.Value, error) {
	return c.change(func(all []Trigger, _ int, _ bool) ([]Trigger, [][]graph.Value) {
		return nil, triggerRows(all, false)
	})
}

func (c *triggerCall) pause(paused bool) ([][]graph.Value, error) {
	rows, err := c.change(func(all []Trigger, at int, found bool) ([]Trigger, [][]graph.Value) {
		if !found {
			return all, nil
		}
		all[at].Paused = paused
		return all, oneRow(all[at].row(true)...)
	})
	if err == nil && len(rows) == 0 && c.older() {
		err = failed("There is no trigger with name '%s'", c.text("name"))
	}
	return rows, err
}
