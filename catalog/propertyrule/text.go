package propertyrule

import (
	"fmt"
	"regexp"
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/graph"
)

// constructors are the functions that make values of a kind.
var constructors = map[graph.Kind]string{
	graph.KindDate: "date", graph.KindDateTime: "datetime", graph.KindLocalDateTime: "localdatetime",
	graph.KindTime: "time", graph.KindLocalTime: "localtime", graph.KindDuration: "duration", graph.KindPoint: "point",
}

func hasLiteral(k graph.Kind) bool { return k <= graph.KindString || constructors[k] != "" }

// pattern returns Cypher that compiles to the same rule.
func pattern(r *ast.PropertyRule, names []string, v graph.Value) string {
	variable, shape := "n", "(n%s) WHERE %s"
	if r.Relationship {
		variable, shape = "r", "()-[r%s]-() WHERE %s"
	}
	var labels strings.Builder
	for i, name := range names {
		labels.WriteString([]string{":", "|"}[min(i, 1)] + identifier(name))
	}
	predicate := variable + "." + identifier(r.Property)
	switch {
	case r.Value == nil:
		predicate += " " + r.Operator
	case r.Operator == "NOT IN":
		predicate = "NOT " + predicate + " IN " + literal(v)
	default:
		predicate += " " + r.Operator + " " + literal(v)
	}
	return fmt.Sprintf(shape, labels.String(), predicate)
}

var (
	plainName     = regexp.MustCompile(`^[A-Za-z_]\w*$`)
	stringEscapes = strings.NewReplacer(`\`, `\\`, `'`, `\'`, "\n", `\n`, "\r", `\r`, "\t", `\t`)
)

func identifier(name string) string {
	if plainName.MatchString(name) {
		return name
	}
	if strings.Contains(name, `\u`) { // Unicode escapes are resolved even between backticks
		name = strings.ReplaceAll(name, `\`, `\u005C`)
	}
	return "`" + strings.ReplaceAll(name, "`", "``") + "`"
}

func literal(v graph.Value) string {
	switch v.Kind() {
	case graph.KindNull:
		return "NULL"
	case graph.KindBool, graph.KindInt:
		return fn.ToText(v)
	case graph.KindFloat:
		return fn.FloatText(v.AsFloat())
	case graph.KindString:
		return "'" + stringEscapes.Replace(v.AsString()) + "'"
	case graph.KindList:
		items := make([]string, len(v.AsList()))
		for i, item := range v.AsList() {
			items[i] = literal(item)
		}
		return "[" + strings.Join(items, ", ") + "]"
	case graph.KindPoint:
		return fn.ToText(v)
	}
	return constructors[v.Kind()] + "('" + fn.ToText(v) + "')"
}
