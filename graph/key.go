package graph

import (
	"crypto/sha256"
	"encoding/binary"
	"hash"
	"slices"
)

// keyWhole is the length in bytes beyond which a key is replaced by its digest. The length of the key decides, not
// the size of the value, which differs between equal values.
const keyWhole = 64 << 10

// digestMark is added to the kind that begins a key, if a digest follows.
const digestMark = 0x80

func appendBytesKey(dst []byte, kind Kind, b []byte) []byte {
	if len(b) > keyWhole {
		sum := sha256.Sum256(b)
		return append(append(dst, byte(kind)|digestMark), sum[:]...)
	}
	return append(binary.AppendUvarint(append(dst, byte(kind)), uint64(len(b))), b...)
}

func appendListKey(dst []byte, v Value) []byte {
	if b, ok := EqualBytes(v); ok {
		return appendBytesKey(dst, KindBytes, b)
	}
	w := keyWriter{start: len(dst), dst: binary.AppendUvarint(append(dst, byte(KindList)), v.n)}
	for _, e := range v.AsList() {
		w.add(e)
	}
	return w.finish(KindList)
}

func appendMapKey(dst []byte, m *Map) []byte {
	keys := slices.Clone(m.Keys())
	slices.Sort(keys)
	w := keyWriter{start: len(dst), dst: binary.AppendUvarint(append(dst, byte(KindMap)), uint64(len(keys)))}
	for _, k := range keys {
		v, _ := m.Get(k)
		w.add(String(k))
		w.add(v)
	}
	return w.finish(KindMap)
}

// keyWriter appends the key of a list or map. It needs little memory, however much the value shares.
type keyWriter struct {
	dst    []byte
	start  int       // of the key in dst
	digest hash.Hash // of what has been taken out of dst; nil while the key is short
}

func (w *keyWriter) add(v Value) {
	if w.dst = AppendKey(w.dst, v); len(w.dst)-w.start > keyWhole {
		if w.digest == nil {
			w.digest = sha256.New()
		}
		w.digest.Write(w.dst[w.start:])
		w.dst = w.dst[:w.start]
	}
}

func (w *keyWriter) finish(kind Kind) []byte {
	if w.digest == nil {
		return w.dst
	}
	w.digest.Write(w.dst[w.start:])
	return w.digest.Sum(append(w.dst[:w.start], byte(kind)|digestMark))
}
