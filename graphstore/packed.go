package graphstore

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
	"graticule/replication"
)

// From format level 4 on, a list or vector of floats is packed (docs/format/store.md): a tag, the count, and the numbers
// in little-endian order. The server that runs a transaction decides on that. Replicas store the bytes of the changeset
// as they are, so their hashes agree whatever level they know of.
const (
	packedList32 = 32 + iota // every number is exact in 32 bits
	packedList64
	packedVector32 // VECTOR<FLOAT32>
	packedNarrowed // VECTOR<FLOAT> whose numbers are exact in 32 bits

	packedStoreVersion = 4
)

func isPacked(tag byte) bool { return tag >= packedList32 && tag <= packedNarrowed }

func isList(tag byte) bool {
	return tag == byte(graph.KindList) || tag == packedList32 || tag == packedList64
}

func packedWidth(tag byte) int {
	if tag == packedList64 {
		return 8
	}
	return 4
}

// packing returns the tag with which a value is packed, and its numbers; ok is false if it has no packed form.
func packing(v graph.Value) (tag byte, numbers []graph.Value, ok bool) {
	tag, numbers = packedList32, v.AsListOrNil()
	if v.Kind() == graph.KindVector {
		if tag, numbers = packedNarrowed, v.Coordinates(); v.Coordinate() == graph.Float32 {
			tag = packedVector32
		}
	}
	exact := true
	for _, x := range numbers {
		if x.Kind() != graph.KindFloat {
			return 0, nil, false
		}
		exact = exact && float64(float32(x.AsFloat())) == x.AsFloat() // not for NaN, whose bits a conversion may change
	}
	if !exact {
		return packedList64, numbers, tag == packedList32
	}
	return tag, numbers, len(numbers) > 0
}

// appendProperty is appendValue, but packs the value if it may and can.
func appendProperty(dst []byte, v graph.Value, mayPack bool) (_ []byte, packed bool, err error) {
	tag, numbers, ok := packing(v)
	if !ok || !mayPack {
		dst, err = appendValue(dst, v)
		return dst, false, err
	}
	dst = slices.Grow(binary.AppendUvarint(append(dst, tag), uint64(len(numbers))), packedWidth(tag)*len(numbers))
	for _, x := range numbers {
		if tag == packedList64 {
			dst = binary.LittleEndian.AppendUint64(dst, math.Float64bits(x.AsFloat()))
		} else {
			dst = binary.LittleEndian.AppendUint32(dst, math.Float32bits(float32(x.AsFloat())))
		}
	}
	return dst, true, nil
}

// packed reads what follows the tag of a packed value, and returns its numbers.
func (r *reader) packed(tag byte) []byte { return r.take(uint64(r.count()) * uint64(packedWidth(tag))) }

// unpack decodes the numbers of a packed value, into buffer if they fit.
func unpack(tag byte, b []byte, buffer []graph.Value) graph.Value {
	n := len(b) / packedWidth(tag)
	if cap(buffer) < n {
		buffer = make([]graph.Value, n)
	}
	values := buffer[:n]
	if tag == packedList64 {
		for i := range values {
			values[i] = graph.Float(math.Float64frombits(binary.LittleEndian.Uint64(b[8*i:])))
		}
		return graph.List(values)
	}
	for i := range values {
		values[i] = graph.Float(float64(math.Float32frombits(binary.LittleEndian.Uint32(b[4*i:]))))
	}
	switch tag {
	case packedVector32:
		return graph.VectorOf(values, graph.Float32)
	case packedNarrowed:
		return graph.VectorOf(values, graph.Float64)
	}
	return graph.List(values)
}

// singles returns the numbers of an encoded list or vector in buf, which it may grow; nil for any other value.
func singles(encoded string, buf []float32) []float32 {
	if encoded == "" {
		return nil
	}
	tag := encoded[0]
	if tag == byte(graph.KindVector) {
		return singlesOf(decodeValue(encoded).Coordinates(), buf)
	} else if !isPacked(tag) && tag != byte(graph.KindList) {
		return nil
	}
	n, at := paged.Uvarint(encoded, 1)
	b, v := paged.Bytes(encoded[at:]), slices.Grow(buf[:0], int(n))[:n]
	switch {
	case tag == byte(graph.KindList):
		for i := range v {
			if graph.Kind(b[0]) != graph.KindFloat {
				return singlesOf(decodeValue(encoded).AsList(), v)
			}
			v[i], b = float32(math.Float64frombits(binary.BigEndian.Uint64(b[1:]))), b[floatSize:]
		}
	case tag == packedList64:
		for i := range v {
			v[i] = float32(math.Float64frombits(binary.LittleEndian.Uint64(b[8*i:])))
		}
	case binary.NativeEndian.Uint16([]byte{1, 0}) == 1:
		copy(paged.Bytes(paged.FromWords(v)), b)
	default:
		for i := range v {
			v[i] = math.Float32frombits(binary.LittleEndian.Uint32(b[4*i:]))
		}
	}
	return v
}

func singlesOf(values []graph.Value, buf []float32) []float32 {
	buf = buf[:0]
	for _, x := range values {
		if !x.IsNumber() {
			return nil
		}
		buf = append(buf, float32(x.Number()))
	}
	return buf
}

// CheckpointLevel returns a format level at which all servers of a cluster can read the values of the checkpoint in dir.
func CheckpointLevel(dir string) (level replication.FormatLevel, err error) {
	level = replication.Level1
	err = inspect(vfs.Default, dir, func(s *Store) error {
		version, err := appendStored(nil, s.db, []byte{prefixFormat})
		if err == nil && version[0] >= packedStoreVersion { // inspect has validated it
			level = replication.Level4
		}
		return err
	})
	return level, err
}

// raiseFormat marks the store as one that builds before a version cannot open.
func (s *state) raiseFormat(version byte) {
	if s.format < version {
		if s.format = version; s.touched != nil {
			s.touched.format = true
		}
	}
}
