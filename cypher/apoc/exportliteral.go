package apoc

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"graticule/cypher/fn"
	"graticule/cypher/internal/ddl"
	"graticule/graph"
)

var simpleName = regexp.MustCompile(`^[A-Za-z_]\w*$`)

// scriptName gives a label, type or key as it stands in a script.
func scriptName(name string) string {
	if simpleName.MatchString(name) {
		return name
	}
	return ddl.Name(name)
}

// literals writes property values as Cypher that gives them back exactly. Byte arrays have no such form and become
// lists of integers.
type literals struct {
	c        *fn.Context
	cypher25 bool // a value needed it
}

func (l *literals) value(v graph.Value) string {
	switch v.Kind() {
	case graph.KindBool, graph.KindInt:
		return fn.ToText(v)
	case graph.KindFloat:
		text := fn.FloatText(v.AsFloat())
		return cmp.Or(nonFinite[text], text)
	case graph.KindString: // the escapes of JSON are Cypher's too
		w := jsonWriter{c: l.c}
		w.text(v.AsString())
		return string(w.out)
	case graph.KindList, graph.KindBytes:
		var items []string
		for _, item := range fn.ListOf(v) {
			items = append(items, l.value(item))
		}
		return "[" + strings.Join(items, ", ") + "]"
	case graph.KindPoint:
		return "point(" + l.properties(pointMap(v.AsPoint()), nil) + ")"
	case graph.KindVector:
		l.cypher25 = true
		return fmt.Sprintf("vector(%s, %d, %v)", l.value(graph.List(v.Coordinates())), len(v.Coordinates()), v.Coordinate())
	case graph.KindUUID:
		l.cypher25 = true
		return "uuid('" + v.UUIDText() + "')"
	}
	return headerTypes[v.Kind()] + "('" + fn.ToText(v) + "')"
}

var nonFinite = map[string]string{"NaN": "0.0/0.0", "Infinity": "1.0/0.0", "-Infinity": "-1.0/0.0"}

// properties writes a map without some keys.
func (l *literals) properties(m *graph.Map, without []string) string {
	var items []string
	for _, key := range slices.Sorted(slices.Values(m.Keys())) {
		if v := option(m, key); !v.IsNull() && !slices.Contains(without, key) {
			items = append(items, scriptName(key)+":"+l.value(v))
		}
	}
	return "{" + strings.Join(items, ", ") + "}"
}
