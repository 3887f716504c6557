package csvimport

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"graticule/cypher/fn"
	"graticule/graph"
	"graticule/graph/temporal"
)

// parser makes a value of a field's text.
type parser func(text string) (graph.Value, error)

var temporals = map[string]graph.Kind{
	"date": graph.KindDate, "localtime": graph.KindLocalTime, "time": graph.KindTime, "localdatetime": graph.KindLocalDateTime, "datetime": graph.KindDateTime, "duration": graph.KindDuration,
}

// integers have a range, by their number of bits.
var integers = map[string]int{"byte": 8, "short": 16, "int": 32, "integer": 32, "long": 64}

// parserOf gives the parser of a type of a header; none means a text. Points take from common what they do not say themselves.
func parserOf(kind, zone, common string) (parser, error) {
	kind = strings.ToLower(kind)
	if bits, ok := integers[kind]; ok {
		return func(text string) (graph.Value, error) {
			n, err := strconv.ParseInt(strings.TrimSpace(text), 10, bits)
			return graph.Int(n), err
		}, nil
	}
	if k, ok := temporals[kind]; ok {
		loc, named := time.UTC, false
		if zone != "" {
			var err error
			if loc, named, err = temporal.Zone(zone); err != nil {
				return nil, err
			}
		}
		return func(text string) (graph.Value, error) { return temporal.Parse(k, strings.TrimSpace(text), loc, named) }, nil
	}
	switch kind {
	case "", "string", "char":
		return func(text string) (graph.Value, error) { return graph.String(text), nil }, nil
	case "float", "double":
		return func(text string) (graph.Value, error) {
			f, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
			if err != nil && math.IsInf(f, 0) {
				err = nil // beyond the range
			}
			return graph.Float(f), err
		}, nil
	case "boolean":
		return func(text string) (graph.Value, error) {
			return graph.Bool(strings.EqualFold(strings.TrimSpace(text), "true")), nil
		}, nil
	case "point":
		return func(text string) (graph.Value, error) {
			return parsePoint(common + "," + strings.Trim(strings.TrimSpace(text), "{}"))
		}, nil
	}
	return nil, fmt.Errorf("there is no type %q", kind)
}

// listOf parses each part of a field.
func listOf(each parser, delimiter string) parser {
	return func(text string) (graph.Value, error) {
		parts := strings.Split(text, delimiter)
		list := make([]graph.Value, len(parts))
		for i, part := range parts {
			var err error
			if list[i], err = each(part); err != nil {
				return graph.Null, err
			}
		}
		return graph.List(list), nil
	}
}

var point = fn.Builtins()["point"].Eval

// parsePoint reads x: 1, y: 2.5, crs: 'cartesian'; the last of one name counts.
func parsePoint(text string) (graph.Value, error) {
	m := graph.NewMap(4)
	for part := range strings.SplitSeq(text, ",") {
		k, v, ok := strings.Cut(part, ":")
		if !ok {
			continue
		}
		k, v = strings.Trim(strings.TrimSpace(k), `"'`), strings.Trim(strings.TrimSpace(v), `"'`)
		if f, err := strconv.ParseFloat(v, 64); err == nil {
			m.Put(k, graph.Float(f))
		} else {
			m.Put(k, graph.String(v))
		}
	}
	return point(&fn.Context{}, []graph.Value{graph.MapOf(m)})
}
