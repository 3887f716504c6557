package fn

import "graticule/graph"

// BytesAsList gives a byte array as the list of signed integers that list operations take it for, and any other
// value as it is.
func BytesAsList(v graph.Value) graph.Value {
	if v.Kind() != graph.KindBytes {
		return v
	}
	if len(v.AsBytes()) > listedBytesMax {
		// As graph.List does for a list that is too large, but before it is allocated.
		panic(&graph.ExtentError{Size: 24 * uint64(len(v.AsBytes())), Max: 24 * listedBytesMax})
	}
	list := make([]graph.Value, len(v.AsBytes()))
	for i, b := range v.AsBytes() {
		list[i] = byteValue(b)
	}
	return graph.List(list)
}

// listedBytesMax limits BytesAsList, whose result is 24 times as large. Sizes, elements and slices need no list.
const listedBytesMax = 4 << 20

func byteValue(b byte) graph.Value { return graph.Int(int64(int8(b))) }

// listLength is len(ListOf(v)).
func listLength(v graph.Value) int64 {
	if v.Kind() == graph.KindBytes {
		return int64(len(v.AsBytes()))
	}
	return int64(len(ListOf(v)))
}
