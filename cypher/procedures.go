package cypher

import (
	"slices"
	"sync"

	"graticule/cypher/apoc"
	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
)

// builtins are safe for concurrent use and never changed, so all engines share them.
var builtins = sync.OnceValues(func() (map[string]*fn.Function, exec.Procedures) {
	functions := fn.Builtins()
	for _, f := range apoc.Functions() {
		functions[lowerASCII(f.Name)] = f
	}
	return functions, builtinProcedures()
})

// builtinProcedures are those that need nothing but the graph.
func builtinProcedures() exec.Procedures {
	names := func(f func(exec.Graph) []string) func(*exec.ProcedureContext, []graph.Value) ([][]graph.Value, error) {
		return func(c *exec.ProcedureContext, _ []graph.Value) ([][]graph.Value, error) {
			var rows [][]graph.Value
			for _, n := range f(c.Graph) {
				rows = append(rows, []graph.Value{graph.String(n)})
			}
			return rows, nil
		}
	}
	out := exec.Procedures{}
	for _, p := range []*exec.Procedure{
		{Name: "db.labels", Signature: "db.labels() :: (label :: STRING)", Description: "List all labels attached to nodes within a database.", Mode: "READ", System: true, Outputs: []string{"label"}, Call: names(labelsInUse)},
		{Name: "db.relationshipTypes", Signature: "db.relationshipTypes() :: (relationshipType :: STRING)", Description: "List all types attached to relationships within a database.", Mode: "READ", System: true, Outputs: []string{"relationshipType"}, Call: names(typesInUse)},
		{Name: "db.propertyKeys", Signature: "db.propertyKeys() :: (propertyKey :: STRING)", Description: "List all property keys in the database.", Mode: "READ", System: true, Outputs: []string{"propertyKey"}, Call: names(exec.Graph.KeyNames)},
		{Name: "db.ping", Signature: "db.ping() :: (success :: BOOLEAN)", Description: "Test whether the database is available.", Mode: "READ", System: true, Outputs: []string{"success"}, Call: func(*exec.ProcedureContext, []graph.Value) ([][]graph.Value, error) {
			return [][]graph.Value{{graph.True}}, nil
		}},
	} {
		out[lowerASCII(p.Name)] = p
	}
	for _, p := range schemaProcedures() {
		out[lowerASCII(p.Name)] = p
	}
	for _, p := range apoc.Procedures() {
		out[lowerASCII(p.Name)] = p
	}
	for _, p := range indexProcedures() {
		out[lowerASCII(p.Name)] = p
	}
	return out
}

// labelsInUse gives the labels that a node, an index or a constraint has, by name.
func labelsInUse(g exec.Graph) []string { return union(g.LabelNames(), g.SchemaNames(false)) }

// typesInUse gives the types that a relationship, an index or a constraint has, by name.
func typesInUse(g exec.Graph) []string { return union(g.TypeNames(), g.SchemaNames(true)) }

func union(a, b []string) []string {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

func lowerASCII(s string) string {
	b := []byte(s)
	for i := range b {
		if b[i] >= 'A' && b[i] <= 'Z' {
			b[i] |= 0x20
		}
	}
	return string(b)
}
