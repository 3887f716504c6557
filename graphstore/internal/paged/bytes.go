package paged

import (
	"encoding/binary"
	"sync/atomic"
	"unsafe"
)

// String returns b as a string without copying. b must not change while the string is in use.
func String(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// Bytes returns s as a slice without copying. The slice must not be written to.
func Bytes(s string) []byte { return unsafe.Slice(unsafe.StringData(s), len(s)) }

// Uvarint decodes the number at s[at:], which must be well formed, and returns the offset after it.
func Uvarint(s string, at int) (v uint64, next int) {
	for shift := uint(0); ; shift += 7 {
		b := s[at]
		at++
		v |= uint64(b&0x7f) << (shift & 63)
		if b < 0x80 {
			return v, at
		}
	}
}

func uint16At(s string, at int) int { return int(s[at+1])<<8 | int(s[at]) }

func putUint16(b []byte, at, v int) { binary.LittleEndian.PutUint16(b[at:], uint16(v)) }

// An owner marks the directory nodes that one version of a collection may change in place. Forking revokes it for
// both sides.
type owner struct{ revoked atomic.Bool }

func (o *owner) valid() bool { return o != nil && !o.revoked.Load() }

func (o *owner) revoke() {
	if o.valid() {
		o.revoked.Store(true)
	}
}

// evenSize returns the size at which to cut total bytes into the fewest equal pieces of at most limit.
func evenSize(total, limit int) int { return total/(total/limit+1) + 1 }

func bigEndian(s string) uint64 { return binary.BigEndian.Uint64(Bytes(s)) }

// IDKey returns an id as a key that sorts as ids do. Cursor.Uint64 reads it back.
func IDKey(id uint64) string {
	var b [8]byte
	binary.BigEndian.PutUint64(b[:], id)
	return string(b[:])
}

// FromWords returns words as a row, in the machine's byte order, without copying.
func FromWords[W uint32 | float32](words []W) string {
	return unsafe.String((*byte)(unsafe.Pointer(unsafe.SliceData(words))), 4*len(words))
}

// Words is the inverse of FromWords, for tables that hold only such rows. The slice must not be written to.
func Words[W uint32 | float32](row string) []W {
	if row == "" {
		return nil
	}
	return unsafe.Slice((*W)(unsafe.Pointer(unsafe.StringData(row))), len(row)/4)
}
