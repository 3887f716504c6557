package graphstore

import (
	"encoding/binary"
	"math"
	"slices"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
)

// A column holds one property of the packed nodes of a span, so that a scan reads eight bytes per value instead of
// parsing rows. It is a memo in the page cache, made once enough reads have asked for it. Nobody keeps it up to date:
// changed rows are read directly, and packing the span drops it.
//
// Layout: a word per node, a kind per node, then encoded values. The word has the
// bits of a boolean or number. For kindOther it has the offset and length of the encoded value, or 0 if that is long.
type column string

const (
	columnKinds  = 8 * paged.SpanSize
	columnHeader = columnKinds + paged.SpanSize

	columnValueMax            = 64
	kindOther      graph.Kind = 0xff
)

func makeColumn(span *paged.Span, key graph.KeyID) []byte {
	b := make([]byte, columnHeader)
	span.EachPacked(func(slot int, r string) {
		encoded := row(r).encoded(key)
		kind, word := graph.KindNull, uint64(0)
		if encoded != "" {
			kind = graph.Kind(encoded[0])
		}
		switch kind {
		case graph.KindNull:
		case graph.KindBool:
			word = uint64(encoded[1])
		case graph.KindInt:
			word = uint64(decodeValue(encoded).AsInt())
		case graph.KindFloat:
			word = math.Float64bits(decodeValue(encoded).AsFloat())
		default:
			if kind = kindOther; len(encoded) <= columnValueMax && encoded != elided {
				word = uint64(len(b))<<8 | uint64(len(encoded))
				b = append(b, encoded...)
			}
		}
		binary.LittleEndian.PutUint64(b[8*slot:], word)
		b[columnKinds+slot] = byte(kind)
	})
	return b
}

func (c column) at(id graph.NodeID) (graph.Kind, uint64) {
	header, slot := (*[columnHeader]byte)(paged.Bytes(string(c))), id%paged.SpanSize
	return graph.Kind(header[columnKinds+slot]), binary.LittleEndian.Uint64(header[8*slot : 8*slot+8])
}

// NodeColumn fills out with one property of many nodes. Runs of ids from one
// page are cheap.
func (tx *Tx) NodeColumn(ids []graph.NodeID, key graph.KeyID, out *graph.Column) error {
	out.Reset()
	if tx.reading() {
		for _, id := range ids {
			tx.fp.read(mix(fpNodeProp, uint64(id), tx.keyHash(key)))
		}
	}
	out.Bits = slices.Grow(out.Bits, len(ids))
	for gathers, unfetched := true, len(ids); len(ids) > 0; { // unfetched counts the last ids, whose rows are not prefetched
		if gathers && out.Len() > 0 && scattered(ids) {
			n := tx.gather(ids, key, out)
			ids, gathers = ids[n:], n > 0
			continue
		}
		gathers = true
		number := ids[0] / paged.SpanSize
		span := tx.state.nodes.Span(uint64(ids[0]))
		var c column
		if span != nil {
			if c = column(span.Memo(uint32(key))); c == "" {
				c = tx.columnIfWorthwhile(span, key, ids)
			}
		}
		if c == "" && len(ids) <= unfetched && scattered(ids) {
			paged.Prefetch(&tx.state.nodes.Table, ids)
			unfetched = len(ids) - paged.PrefetchMax
		}
		for len(ids) > 0 && ids[0]/paged.SpanSize == number {
			if c == "" || span.Changed(uint64(ids[0])) {
				out.Append(tx.value(tx.state.nodes.encoded(uint64(ids[0]), key)))
			} else if out.Boxed {
				out.Values = append(out.Values, tx.columnValue(c, ids[0], key))
			} else if out.Mixed {
				out.Append(tx.columnValue(c, ids[0], key))
			} else if kind, word := c.at(ids[0]); kind == out.Kind && len(ids) > 1 && ids[1]/paged.SpanSize != number {
				out.Bits = append(out.Bits, word) // ids at random
			} else if n := c.appendBits(span, ids, out); n > 0 {
				ids = ids[n:]
				continue
			} else {
				out.Append(tx.columnValue(c, ids[0], key))
			}
			ids = ids[1:]
		}
	}
	return nil
}

// inFirstSpan counts the leading ids that share a span.
func inFirstSpan(ids []graph.NodeID) int {
	run := 1
	for run < len(ids) && ids[run]/paged.SpanSize == ids[0]/paged.SpanSize {
		run++
	}
	return run
}

func (tx *Tx) columnIfWorthwhile(span *paged.Span, key graph.KeyID, ids []graph.NodeID) column {
	if !span.WorthMemo(inFirstSpan(ids)) {
		return ""
	}
	b := makeColumn(span, key)
	span.SetMemo(tx.state.file, uint32(key), b)
	return column(paged.String(b))
}

// appendBits appends values for as long as they are in the span and of the one kind that out has, and returns their
// number. out.Bits has room for all ids.
func (c column) appendBits(span *paged.Span, ids []graph.NodeID, out *graph.Column) int {
	bits := out.Bits[len(out.Bits):][:len(ids)]
	n, number, want, clean := 0, ids[0]/paged.SpanSize, out.Kind, span.Clean()
	for ; n < len(ids); n++ {
		id := ids[n]
		kind, word := c.at(id)
		if kind != want || id/paged.SpanSize != number || !clean && span.Changed(uint64(id)) {
			break
		}
		bits[n] = word
	}
	out.Bits = out.Bits[:len(out.Bits)+n]
	return n
}

func (tx *Tx) columnValue(c column, id graph.NodeID, key graph.KeyID) graph.Value {
	switch kind, word := c.at(id); {
	case kind == graph.KindNull:
		return graph.Null
	case kind == graph.KindBool:
		return graph.Bool(word == 1)
	case kind == graph.KindInt:
		return graph.Int(int64(word))
	case kind == graph.KindFloat:
		return graph.Float(math.Float64frombits(word))
	case word != 0:
		return tx.value(string(c[word>>8:][:word&0xff]))
	}
	return tx.value(tx.state.nodes.encoded(uint64(id), key))
}
