package ddl

import (
	"fmt"
	"slices"
	"strings"

	"graticule/cypher/fn"
	"graticule/graph"
)

// FiltersOption is the entry of a vector index's options that lists the properties of its WITH. They take no part in
// the index's structure: SEARCH reads them from the entities.
const FiltersOption = "filterProperties"

// Filters gives the properties of a vector index's WITH.
func Filters(d graph.Index) (names []string) {
	list, _ := d.Options.Get(FiltersOption)
	for _, name := range list.AsListOrNil() {
		names = append(names, name.AsString())
	}
	return names
}

func escape(name string) string {
	if strings.Contains(name, `\u`) { // Neo4j resolves \u0060 before it looks for the closing backtick
		name = strings.ReplaceAll(name, `\`, `\u005C`)
	}
	return strings.ReplaceAll(name, "`", "``")
}

// Name gives a name in backticks.
func Name(name string) string { return "`" + escape(name) + "`" }

// schemaPattern gives the pattern of a CREATE statement and the variable in it.
func schemaPattern(relationship bool, tokens []string) (pattern, variable string) {
	names := "`" + strings.Join(quoteNames(tokens), "`|`") + "`"
	if relationship {
		return "()-[r:" + names + "]-()", "r"
	}
	return "(n:" + names + ")", "n"
}

func quoteNames(names []string) []string {
	out := make([]string, len(names))
	for i, n := range names {
		out[i] = escape(n)
	}
	return out
}

// Properties gives n.a, n.b.
func Properties(variable string, props []string) string {
	parts := quoteNames(props)
	for i, p := range parts {
		parts[i] = variable + ".`" + p + "`"
	}
	return strings.Join(parts, ", ")
}

// Index gives the command that creates an index.
func Index(d graph.Index) string {
	name := quoteNames([]string{d.Name})[0]
	if d.Type == graph.IndexLookup {
		if d.Relationship {
			return "CREATE LOOKUP INDEX `" + name + "` FOR ()-[r]-() ON EACH type(r)"
		}
		return "CREATE LOOKUP INDEX `" + name + "` FOR (n) ON EACH labels(n)"
	}
	pattern, variable := schemaPattern(d.Relationship, d.Labels)
	on := "ON (" + Properties(variable, d.Properties) + ")"
	if d.Type == graph.IndexFulltext {
		on = "ON EACH [" + Properties(variable, d.Properties) + "]"
	}
	if filters := Filters(d); filters != nil {
		on += " WITH [" + Properties(variable, filters) + "]"
	}
	return fmt.Sprintf("CREATE %s INDEX `%s` FOR %s %s%s", d.Type, name, pattern, on, optionsText(d.Options))
}

// optionsText gives the OPTIONS of a CREATE statement, nothing when there is no configuration.
func optionsText(m *graph.Map) string {
	v, _ := m.Get("indexConfig")
	if v.Kind() != graph.KindMap || v.AsMap().Len() == 0 {
		return ""
	}
	keys := slices.Clone(v.AsMap().Keys())
	slices.Sort(keys)
	for i, k := range keys {
		e, _ := v.AsMap().Get(k)
		text := fn.ToText(e)
		if e.Kind() == graph.KindString {
			text = "'" + e.AsString() + "'"
		}
		keys[i] = "`" + k + "`: " + text
	}
	return " OPTIONS {indexConfig: {" + strings.Join(keys, ",") + "}}"
}

// Constraint gives the command that creates a constraint on properties.
func Constraint(d graph.Constraint) string {
	pattern, variable := schemaPattern(d.Relationship, []string{d.Label})
	var what string
	switch d.Type {
	case graph.ConstraintNodeKey:
		what = "IS NODE KEY"
	case graph.ConstraintRelKey:
		what = "IS RELATIONSHIP KEY"
	case graph.ConstraintNodeExists, graph.ConstraintRelExists:
		what = "IS NOT NULL"
	case graph.ConstraintNodeType, graph.ConstraintRelType:
		what = "IS :: " + d.PropertyType
	default:
		what = "IS UNIQUE"
	}
	return fmt.Sprintf("CREATE CONSTRAINT `%s` FOR %s REQUIRE (%s) %s", quoteNames([]string{d.Name})[0], pattern, Properties(variable, d.Properties), what)
}
