package cypher

import (
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
)

// Routine is a procedure or a function.
type Routine struct {
	Name      string
	Procedure *exec.Procedure // nil for a function
	BuiltIn   bool            // a function that everybody may call
}

// RoutineRights says who may execute a routine.
type RoutineRights struct {
	Executable bool // by the user whom the command asks about
	// Roles and BoostedRoles are the columns rolesExecution and rolesBoostedExecution; nil shows as null.
	Roles, BoostedRoles []string
}

// RoutineGuard is implemented by a Commander that knows privileges. Without it every routine is executable.
type RoutineGuard interface {
	// RoutineRights answers for SHOW PROCEDURES or SHOW FUNCTIONS. user is that of EXECUTABLE BY, or "" for the
	// current one.
	RoutineRights(user string) (func(Routine) RoutineRights, error)
}

// withRights fills in the role columns of SHOW PROCEDURES and SHOW FUNCTIONS, and applies EXECUTABLE.
func (p *Prepared) withRights(s *ast.Show, env Env, columns []ShowColumn, rows [][]graph.Value) ([][]graph.Value, error) {
	guard, ok := env.Commands.(RoutineGuard)
	if !ok || s.Kind != "PROCEDURES" && s.Kind != "FUNCTIONS" {
		return rows, nil
	}
	user := ""
	if s.User != nil {
		user = s.User.Value
		if s.User.Parameter != "" {
			v, _ := env.Params.Get(s.User.Parameter)
			if v.Kind() != graph.KindString {
				return nil, fn.TypeError("Expected the user of EXECUTABLE BY to be a STRING, but was %v", v.Kind())
			}
			user = v.AsString()
		}
	}
	rightsOf, err := guard.RoutineRights(user)
	if err != nil {
		return nil, err
	}
	at := map[string]int{}
	for i, c := range columns {
		at[c.Name] = i
	}
	kept := rows[:0]
	for _, row := range rows {
		routine := Routine{Name: row[at["name"]].AsString()}
		if s.Kind == "PROCEDURES" {
			routine.Procedure = p.engine.lib.Procedures[strings.ToLower(routine.Name)]
		} else {
			routine.BuiltIn = row[at["isBuiltIn"]].IsTrue()
		}
		rights := rightsOf(routine)
		if rights.Roles != nil {
			row[at["rolesExecution"]] = graph.Strings(rights.Roles)
			row[at["rolesBoostedExecution"]] = graph.Strings(rights.BoostedRoles)
		}
		if rights.Executable || !s.Exec {
			kept = append(kept, row)
		}
	}
	return kept, nil
}
