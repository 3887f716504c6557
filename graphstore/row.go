package graphstore

import (
	"encoding/binary"
	"math"
	"slices"
	"strings"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
	"graticule/internal/headroom"
)

// A row is a node or relationship as pages hold it; "" is one that does not exist. It has the length of its head, the
// head (labels, or type and ends), and then key, length and value of each property by ascending key. Heads and values
// are encoded as in records. Rows are validated when they are made, so reading them cannot fail.
type row string

// props returns the encoded properties.
func (r row) props() string {
	if r == "" {
		return ""
	}
	size, at := paged.Uvarint(string(r), 0)
	return string(r[at+int(size):])
}

// labels appends the labels of a node.
func (r row) labels(dst []graph.LabelID) []graph.LabelID {
	if r == "" {
		return dst
	}
	_, at := paged.Uvarint(string(r), 0)
	n, at := paged.Uvarint(string(r), at)
	for range n {
		var l uint64
		l, at = paged.Uvarint(string(r), at)
		dst = append(dst, graph.LabelID(l))
	}
	return dst
}

// labelRoom is a buffer for the labels of most nodes.
type labelRoom [8]graph.LabelID

func (r row) hasLabel(l graph.LabelID) bool {
	return slices.Contains(r.labels(new(labelRoom)[:0]), l)
}

// ends returns the type and ends of a relationship.
func (r row) ends() (e graph.RelEnds) {
	r.readEnds(&e)
	return e
}

// readEnds is ends for loops, where copying the result would cost more than decoding it.
func (r row) readEnds(e *graph.RelEnds) {
	if r == "" {
		*e = graph.RelEnds{}
		return
	}
	t, at := paged.Uvarint(string(r), 1) // three numbers are always shorter than 128 bytes
	start, at := paged.Uvarint(string(r), at)
	end, _ := paged.Uvarint(string(r), at)
	e.Type, e.Start, e.End, e.Exists, e.Deleted = graph.TypeID(t), graph.NodeID(start), graph.NodeID(end), true, false
}

// find returns the bounds of a property and the start of its value; all three are equal where it would be inserted.
func (r row) find(key graph.KeyID) (from, value, to int) {
	from = len(r) - len(r.props())
	for from < len(r) {
		if k, size := r[from], r[from+1]; k|size < 0x80 && graph.KeyID(k) < key { // nearly always one byte each
			from += 2 + int(size)
			continue
		}
		k, at := paged.Uvarint(string(r), from)
		if k > uint64(key) {
			break
		}
		size, at := paged.Uvarint(string(r), at)
		if k == uint64(key) {
			return from, at, at + int(size)
		}
		from = at + int(size)
	}
	return from, from, from
}

// encoded returns the encoded value of a property, or "".
func (r row) encoded(key graph.KeyID) string {
	_, value, to := r.find(key)
	return string(r[value:to])
}

// prop returns a property for brief use: it may share the row's page. Tx.value makes those that callers keep.
func (r row) prop(key graph.KeyID) graph.Value { return decodeValue(r.encoded(key)) }

// properties yields the keys and encoded values.
func (r row) properties(yield func(graph.KeyID, string) bool) {
	for p := r.props(); p != ""; {
		key, at := paged.Uvarint(p, 0)
		size, at := paged.Uvarint(p, at)
		if !yield(graph.KeyID(key), p[at:at+int(size)]) {
			return
		}
		p = p[at+int(size):]
	}
}

func (r row) propCount() (n int) {
	for range r.properties {
		n++
	}
	return n
}

// A rowWriter changes properties. Entities mostly get theirs one after another by ascending key, so it extends the
// row it made last in place; bytes that a row already has never change.
type rowWriter struct{ last []byte }

// node takes ascending labels and the properties of another row.
func (w *rowWriter) node(labels []graph.LabelID, props string) row {
	return w.begin(appendNodeHead(make([]byte, 0, 32), labels), props, 48)
}

func (w *rowWriter) rel(t graph.TypeID, start, end graph.NodeID) row {
	return w.begin(appendRelHead(make([]byte, 0, 32), t, start, end), "", 16)
}

func (w *rowWriter) begin(head []byte, props string, room int) row {
	w.last = append(appendBytes(make([]byte, 0, max(room, 1+len(head)+len(props))), head), props...)
	return row(paged.String(w.last))
}

// with returns r with an encoded value for key; null removes it.
func (w *rowWriter) with(r row, key graph.KeyID, value []byte) row {
	from, _, to := r.find(key)
	inPlace := from == len(r) && len(w.last) == len(r) && &w.last[0] == &paged.Bytes(string(r))[0]
	if size := len(r) + len(value); size >= chunkedMin && (!inPlace || size > cap(w.last)) {
		headroom.MakeRoom(size)
	}
	if graph.Kind(value[0]) == graph.KindNull {
		return row(paged.String(slices.Concat(paged.Bytes(string(r[:from])), paged.Bytes(string(r[to:])))))
	}
	if !inPlace {
		const header = 6 // key and length, nearly always
		w.last = append(make([]byte, 0, len(r)-(to-from)+header+len(value)), r[:from]...)
	}
	w.last = append(appendBytes(binary.AppendUvarint(w.last, uint64(key)), value), r[to:]...)
	return row(paged.String(w.last))
}

// decodeValue decodes a value of a row; "" is null. Strings and byte arrays share s.
func decodeValue(s string) graph.Value {
	if s == "" {
		return graph.Null
	}
	switch graph.Kind(s[0]) {
	case graph.KindInt:
		u, _ := paged.Uvarint(s, 1)
		return zigzag(u)
	case graph.KindFloat:
		return decodeFloat(s)
	case graph.KindBool:
		return graph.Bool(s[1] == 1)
	case graph.KindString:
		_, at := paged.Uvarint(s, 1)
		return graph.String(s[at:])
	case graph.KindBytes:
		_, at := paged.Uvarint(s, 1)
		return graph.Bytes(paged.Bytes(s[at:]))
	case graph.KindList, packedList32, packedList64:
		return decodeList(s, nil)
	}
	r := reader{b: paged.Bytes(s)}
	v := r.value(0)
	r.mustHaveRead()
	return v
}

func zigzag(u uint64) graph.Value { return graph.Int(int64(u>>1) ^ -int64(u&1)) }

const floatSize = 9

func decodeFloat(s string) graph.Value {
	return graph.Float(math.Float64frombits(binary.BigEndian.Uint64(paged.Bytes(s[1:]))))
}

// decodeList uses buffer for the elements if they fit.
func decodeList(s string, buffer []graph.Value) graph.Value {
	n, at := paged.Uvarint(s, 1)
	if isPacked(s[0]) {
		return unpack(s[0], paged.Bytes(s[at:]), buffer)
	}
	if uint64(cap(buffer)) < n {
		buffer = make([]graph.Value, n)
	}
	values, i := buffer[:n], 0
	for rest := paged.Bytes(s[at:]); i < len(values) && len(rest) >= floatSize; i, at = i+1, at+floatSize {
		if graph.Kind(rest[0]) != graph.KindFloat {
			break
		}
		values[i], rest = graph.Float(math.Float64frombits(binary.BigEndian.Uint64(rest[1:]))), rest[floatSize:]
	}
	for ; i < len(values) && graph.Kind(s[at]) == graph.KindInt; i++ {
		n, at = paged.Uvarint(s, at+1)
		values[i] = zigzag(n)
	}
	for ; i < len(values) && graph.Kind(s[at]) == graph.KindString; i, at = i+1, at+int(n) {
		n, at = paged.Uvarint(s, at+1)
		values[i] = graph.String(s[at : at+int(n)])
	}
	r := reader{b: paged.Bytes(s[at:])}
	for ; i < len(values); i++ {
		values[i] = r.value(1)
	}
	r.mustHaveRead()
	return graph.List(values)
}

// mustHaveRead keeps a value that another build has validated, with a time zone unknown here, from reading as null.
func (r *reader) mustHaveRead() {
	if r.err != nil {
		panic(&paged.Fault{Err: r.err})
	}
}

const (
	sharedMin     = 8 << 10 // bytes from which a string is most of its page, and is never copied
	rememberedMin = 64      // bytes from which a decoded list is remembered
	borrowedMax   = 4 << 10 // bytes up to which a list is decoded anew for each borrower
)

// value decodes a property for the caller of a transaction, who may keep it for long.
func (tx *Tx) value(s string) graph.Value {
	if s == "" {
		return graph.Null
	}
	switch graph.Kind(s[0]) {
	case graph.KindInt:
		u, _ := paged.Uvarint(s, 1)
		return zigzag(u)
	case graph.KindString:
		_, at := paged.Uvarint(s, 1)
		return graph.String(tx.unpinned(s[at:]))
	case graph.KindBytes:
		s = tx.unpinned(s)
	case graph.KindList, graph.KindVector, packedList32, packedList64, packedVector32, packedNarrowed:
		if len(s) >= rememberedMin {
			return tx.longList(s)
		}
		s = tx.unpinned(s)
	}
	return decodeValue(s)
}

// unpinned copies s if it would keep much more than itself in memory after its page is evicted.
func (tx *Tx) unpinned(s string) string {
	if len(s) < sharedMin && tx.state.file.Evicting() {
		return strings.Clone(s)
	}
	return s
}

// recentLists keeps a loop over n.list[i] from decoding the list for each element.
type recentLists struct {
	encoded [8]string
	values  [8]graph.Value
	next    int
}

func (tx *Tx) longList(s string) graph.Value {
	if tx.lists == nil {
		tx.lists = new(recentLists)
	}
	l := tx.lists
	if i := slices.Index(l.encoded[:], s); i >= 0 {
		l.encoded[i] = s // strings at the same address compare in constant time
		return l.values[i]
	}
	own := s
	if _, at := paged.Uvarint(s, 1); !isPacked(s[0]) && graph.Kind(s[at]) == graph.KindString {
		own = tx.unpinned(s)
	}
	v := decodeValue(own)
	l.encoded[l.next], l.values[l.next], l.next = s, v, (l.next+1)%len(l.values)
	return v
}
