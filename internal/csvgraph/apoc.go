package csvgraph

import (
	"bytes"
	"errors"
	"math"
	"slices"
	"strings"

	"graticule/graph"
)

// apocParser returns the parser of a column by APOC's rules, given that by the rules of neo4j-admin.
func apocParser(c *column, plain parser) parser {
	switch {
	case c.role != property, c.kind == "byte" && c.array:
		return plain
	case c.kind == "boolean":
		return func(text string) (graph.Value, error) {
			if text = strings.ToLower(strings.TrimSpace(text)); text == "" {
				return graph.Null, errors.New("an element is empty")
			}
			return graph.Bool(!slices.Contains([]string{"false", "no", "0"}, text)), nil
		}
	case integers[c.kind] > 0: // a fraction is cut off, as spreadsheets and pandas write 34.0
		return func(text string) (graph.Value, error) {
			if !strings.Contains(text, ".") {
				return plain(text)
			}
			v, err := parseFloat(text, 64)
			if err == nil && math.Abs(v.AsFloat()) >= 1<<63 {
				err = errors.New("value out of range")
			}
			return graph.Int(int64(v.AsFloat())), err
		}
	}
	return plain
}

// absent tells whether a field stands for no value. It is nil if it is empty and has no quotes.
func (g *Group) absent(c *column, text []byte) bool {
	isText := c.kind == "string" || c.kind == "char"
	switch {
	case !g.APOC || c.role != property:
		return len(text) == 0 && (text == nil || g.IgnoreEmpty || c.array || !isText)
	case isText:
		return len(text) == 0 && c.array && g.IgnoreEmptyLists
	}
	return len(bytes.TrimSpace(text)) == 0
}
