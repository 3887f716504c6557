package vector

import (
	"encoding/binary"
	"math"
	"slices"
	"unsafe"

	"github.com/cespare/xxhash/v2"

	"graticule/graphstore/internal/paged"
	"graticule/internal/simd"
)

// A quantiser turns prepared vectors into codes. It subtracts a centre, rotates the rest, and rounds each coordinate to
// a small integer. A code stands for those integers times a scale, which is chosen so that the error is orthogonal to
// the vector (as in RaBitQ; Gao and Long, 2024). The error is then a random direction of known length, and its effect on
// a distance shrinks with the root of the dimension. It is immutable.
type quantiser struct {
	centre   []float32
	width    int // the dimension, rounded up to whole blocks of the kernels
	nibbles  bool
	rotation rotation
}

const (
	codesMin   = 32      // dimensions below which a vector is smaller than its links
	nibblesMin = 512     // dimensions from which 4 bits are enough
	codesMax   = 1 << 16 // dimensions up to which sums of products fit into 32 bits

	// nibbleStep is the spacing of 16 levels with the least error for a normal distribution, in standard deviations.
	nibbleStep = 0.335
)

func quantisable(dimensions int) bool { return dimensions >= codesMin && dimensions <= codesMax }

func newQuantiser(centre []float32) *quantiser {
	q := &quantiser{centre: centre, width: (len(centre) + 31) &^ 31, nibbles: len(centre) >= nibblesMin}
	if q.nibbles {
		q.width = (q.width + 63) &^ 63
	}
	q.rotation = newRotation(q.width)
	return q
}

// medians returns the median of each coordinate: a centre that outliers cannot move.
func medians(sample [][]float32) []float32 {
	centre, column := make([]float32, len(sample[0])), make([]float32, len(sample))
	for i := range centre {
		for j, v := range sample {
			column[j] = v[i]
		}
		slices.Sort(column)
		centre[i] = column[len(column)/2]
	}
	return centre
}

// A header starts a code, in the machine's byte order. The integers follow: a signed byte each, or half a byte c for the
// integer 2c - 15, arranged as simd.Dot4 takes them.
type header struct {
	scale        float32
	error        float32 // distance from the vector
	sum, squares int32   // of the integers
	fingerprint  fingerprint
}

const headerSize = int(unsafe.Sizeof(header{}))

func headerOf(code string) *header {
	return (*header)(unsafe.Pointer(unsafe.StringData(code[:headerSize])))
}

// A fingerprint is a hash of a prepared vector. It has two words so that codes need no more alignment than other rows.
type fingerprint [2]uint32

func fingerprintOf(prepared []float32) fingerprint {
	h := xxhash.Sum64String(paged.FromWords(prepared))
	return fingerprint{uint32(h), uint32(h >> 32)}
}

func signed(b []byte) []int8 {
	return unsafe.Slice((*int8)(unsafe.Pointer(unsafe.SliceData(b))), len(b))
}

// round sets p to a vector, rounded to the odd integers up to 15 if nibbles is set, and else to a byte.
func (q *quantiser) round(prepared []float32, nibbles bool, p *probe) {
	v := make([]float32, q.width)
	copy(v, prepared)
	simd.AddScaled32(v[:len(q.centre)], q.centre, -1)
	q.rotation.apply(v)
	squared := squaredNorm(v)
	p.header, p.integers = header{}, resized(p.integers, q.width)
	if nibbles {
		perStep := 1 / max(nibbleStep*math.Sqrt(squared/float64(len(v))), math.SmallestNonzeroFloat32)
		for i, x := range v {
			p.integers[i] = byte(2*min(max(int(float64(x)*perStep+8), 0), 15) - 15)
		}
	} else {
		var largest uint32
		for _, x := range v {
			largest = max(largest, math.Float32bits(x)&^(1<<31))
		}
		perStep := 127 / float64(math.Float32frombits(max(largest, 1)))
		for i, x := range v {
			p.integers[i] = byte(int(float64(x)*perStep+128.5) - 128)
		}
	}
	var product float64
	for i, u := range signed(p.integers) {
		product += float64(u) * float64(v[i])
		p.sum, p.squares = p.sum+int32(u), p.squares+int32(u)*int32(u)
	}
	if product > 0 {
		p.scale = float32(squared / product)
		p.error = float32(math.Sqrt(max(p.squaredLength()-squared, roundingShare*squared)))
	}
}

// roundingShare is the least squared error of a code, as a share of its squared length. It covers the rounding of floats.
const roundingShare = 1e-6

func (h *header) squaredLength() float64 {
	return float64(h.scale) * float64(h.scale) * float64(h.squares)
}

func resized(b []byte, n int) []byte { return slices.Grow(b[:0], n)[:n] }

func (q *quantiser) encode(prepared []float32) string {
	var p probe
	q.round(prepared, q.nibbles, &p)
	p.fingerprint = fingerprintOf(prepared)
	if q.nibbles {
		low, high := p.integers[:q.width/2], p.integers[q.width/2:]
		for i := range low {
			low[i] = (low[i]+15)>>1 | (high[i]+15)>>1<<4
		}
		p.integers = low
	}
	return paged.String(slices.Concat(unsafe.Slice((*byte)(unsafe.Pointer(&p.header)), headerSize), p.integers))
}

// decode sets p to a code.
func (q *quantiser) decode(code string, p *probe) {
	p.header = *headerOf(code)
	packed := paged.Bytes(code[headerSize:])
	if !q.nibbles {
		p.integers = append(p.integers[:0], packed...)
		return
	}
	p.integers = resized(p.integers, q.width)
	const each = 0x0101010101010101
	// Adding 128 - 15 and flipping the top bit subtracts 15 from each byte without a borrow between bytes.
	odd := func(doubled uint64) uint64 { return (doubled&(30*each) + (128-15)*each) ^ 128*each }
	for low, high := p.integers, p.integers[len(packed):]; len(packed) >= 8; packed, low, high = packed[8:], low[8:], high[8:] {
		word := binary.LittleEndian.Uint64(packed)
		binary.LittleEndian.PutUint64(low, odd(word<<1))
		binary.LittleEndian.PutUint64(high, odd(word>>3))
	}
}

// squaredDistance compares what a probe and a code stand for. It is exactly zero if they are equal.
func (q *quantiser) squaredDistance(p *probe, code string) float64 {
	h, packed := headerOf(code), paged.Bytes(code[headerSize:])
	var product int32
	if q.nibbles {
		product = 2*simd.Dot4(packed, signed(p.integers)) - 15*p.sum
	} else {
		product = simd.Dot8(signed(packed), signed(p.integers))
	}
	a, b := float64(p.scale), float64(h.scale)
	return a*(a*float64(p.squares)-b*float64(product)) + b*(b*float64(h.squares)-a*float64(product))
}

// deviations is how many standard deviations an estimate is taken to be too high at most. One in 4,000 is higher.
const deviations = 3.5

// floor returns about the least that the exact squared distance can be, given that of the codes. The errors add their
// squared length, and a product with the difference of the vectors whose mean is zero.
func (q *quantiser) floor(p *probe, code string, squared float64) float64 {
	own, other := float64(p.error), float64(headerOf(code).error)
	errors := own*own + other*other
	return squared - errors - deviations*2*math.Sqrt(squared*errors/float64(q.width))
}
