package graph

import (
	"cmp"
	"math"
)

// A byte array is a list of signed integers that is stored compactly: it equals, sorts and groups as that list does.

func (v Value) isSequence() bool { return v.kind == KindList || v.kind == KindBytes }

// element returns an element of a list or a byte array.
func (v Value) element(i int) Value {
	if v.kind == KindBytes {
		return Int(int64(int8(v.AsBytes()[i])))
	}
	return v.AsList()[i]
}

// compareSequences is Compare for lists and byte arrays in any combination.
func compareSequences(a, b Value) int {
	for i := range int(min(a.n, b.n)) {
		if c := Compare(a.element(i), b.element(i)); c != 0 {
			return c
		}
	}
	return cmp.Compare(a.n, b.n)
}

// EqualBytes returns the byte array that v equals: v itself, or that of a list of whole numbers from -128 to 127.
// The result must not be changed.
func EqualBytes(v Value) (b []byte, ok bool) {
	if v.kind == KindBytes {
		return v.AsBytes(), true
	}
	if v.kind != KindList {
		return nil, false
	}
	for _, e := range v.AsList() {
		if e = AsWhole(e); e.kind != KindInt || e.AsInt() < math.MinInt8 || e.AsInt() > math.MaxInt8 {
			return nil, false
		}
	}
	b = make([]byte, v.n)
	for i, e := range v.AsList() {
		b[i] = byte(AsWhole(e).AsInt())
	}
	return b, true
}
