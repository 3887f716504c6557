package projection

import (
	"math"

	"graticule/analytics"
	"graticule/graph"
)

// MissingInt stands for a missing integer, as NaN does for a float and nil for a list.
const MissingInt = math.MinInt64

// Column has one value for each node. It is Ints, Floats or Lists.
type Column interface {
	Value(u analytics.Node) graph.Value
	// Missing tells whether the value stands for none.
	Missing(u analytics.Node) bool
	// Pick returns the values of the nodes, and a missing one for analytics.None.
	Pick(nodes []analytics.Node) Column
	Bytes() int64
	// Type names the type of the values.
	Type() string
}

// The kinds of columns.
type (
	Ints                               []int64
	Floats                             []float64
	Lists[T int64 | float32 | float64] [][]T
)

func (c Ints) Value(u analytics.Node) graph.Value { return graph.Int(c[u]) }
func (c Ints) Missing(u analytics.Node) bool      { return c[u] == MissingInt }
func (c Ints) Pick(nodes []analytics.Node) Column { return pick(c, nodes, MissingInt) }
func (c Ints) Bytes() int64                       { return int64(8 * len(c)) }
func (c Ints) Type() string                       { return "Integer" }

// Floats converts the column.
func (c Ints) Floats() Floats {
	out := make(Floats, len(c))
	for u, x := range c {
		if out[u] = float64(x); x == MissingInt {
			out[u] = math.NaN()
		}
	}
	return out
}

func (c Floats) Value(u analytics.Node) graph.Value { return graph.Float(c[u]) }
func (c Floats) Missing(u analytics.Node) bool      { return math.IsNaN(c[u]) }
func (c Floats) Pick(nodes []analytics.Node) Column { return pick(c, nodes, math.NaN()) }
func (c Floats) Bytes() int64                       { return int64(8 * len(c)) }
func (c Floats) Type() string                       { return "Float" }

func (c Lists[T]) Missing(u analytics.Node) bool      { return c[u] == nil }
func (c Lists[T]) Pick(nodes []analytics.Node) Column { return pick(c, nodes, nil) }

func (c Lists[T]) Value(u analytics.Node) graph.Value {
	if c[u] == nil {
		return graph.Null
	}
	return List(c[u])
}

func (c Lists[T]) Bytes() (n int64) {
	width := 8
	if _, narrow := any(T(0)).(float32); narrow {
		width = 4
	}
	for _, list := range c {
		n += int64(24 + width*len(list))
	}
	return n
}

func (c Lists[T]) Type() string {
	if _, integer := any(T(0)).(int64); integer {
		return "List of Integer"
	}
	return "List of Float"
}

// List makes a value of numbers.
func List[T int64 | float32 | float64](numbers []T) graph.Value {
	_, integer := any(T(0)).(int64)
	out := make([]graph.Value, len(numbers))
	for i, x := range numbers {
		if integer {
			out[i] = graph.Int(int64(x))
		} else {
			out[i] = graph.Float(float64(x))
		}
	}
	return graph.List(out)
}

func pick[S ~[]T, T any](values S, nodes []analytics.Node, missing T) S {
	out := make(S, len(nodes))
	for i, u := range nodes {
		if out[i] = missing; int(u) < len(values) {
			out[i] = values[u]
		}
	}
	return out
}

// newColumn makes a column of the narrowest type that holds all values: one float makes floats of all integers.
func newColumn(name string, values []graph.Value, reserve func(int64) error) (Column, error) {
	var scalars, lists, floats bool
	elements := int64(0)
	for u, v := range values {
		numbers := values[u : u+1]
		switch v.Kind() {
		case graph.KindNull:
			continue
		case graph.KindList:
			numbers, lists = v.AsList(), true
			elements += int64(3 + len(numbers))
		default:
			scalars = true
		}
		for _, x := range numbers {
			if !x.IsNumber() {
				return nil, invalid("Node property `%s` has a value of type %s. Only numbers and lists of numbers can be projected.",
					name, TypeName(x))
			}
			floats = floats || x.Kind() == graph.KindFloat
		}
	}
	if err := reserve(8 * elements); err != nil {
		return nil, err
	}
	switch {
	case scalars && lists:
		return nil, invalid("Node property `%s` is a number on some nodes and a list on others.", name)
	case lists && floats:
		return convertLists(values, graph.Value.Number), nil
	case lists:
		return convertLists(values, graph.Value.AsInt), nil
	case scalars && !floats:
		return Ints(convert(values, graph.Value.AsInt, MissingInt)), nil
	}
	return Floats(convert(values, graph.Value.Number, math.NaN())), nil
}

func convert[T any](values []graph.Value, of func(graph.Value) T, missing T) []T {
	out := make([]T, len(values))
	for i, v := range values {
		if out[i] = missing; !v.IsNull() {
			out[i] = of(v)
		}
	}
	return out
}

func convertLists[T int64 | float64](values []graph.Value, of func(graph.Value) T) Lists[T] {
	return convert(values, func(v graph.Value) []T { return convert(v.AsList(), of, 0) }, nil)
}

var typeNames = map[graph.Kind]string{
	graph.KindNull: "Null", graph.KindBool: "Boolean", graph.KindInt: "Integer", graph.KindFloat: "Float",
	graph.KindString: "String", graph.KindBytes: "ByteArray", graph.KindList: "List", graph.KindMap: "Map",
	graph.KindNode: "Node", graph.KindRel: "Relationship", graph.KindPath: "Path", graph.KindDate: "Date",
	graph.KindLocalTime: "LocalTime", graph.KindTime: "Time", graph.KindLocalDateTime: "LocalDateTime",
	graph.KindDateTime: "DateTime", graph.KindDuration: "Duration", graph.KindPoint: "Point",
	graph.KindVector: "Vector", graph.KindUUID: "UUID",
}

// TypeName names the type of a value for a message.
func TypeName(v graph.Value) string { return typeNames[v.Kind()] }
