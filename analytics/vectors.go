package analytics

import (
	"cmp"
	"math"
	"unsafe"

	"graticule/internal/simd"
)

// Float is the type of a vector's coordinates.
type Float interface{ float32 | float64 }

// isSingle is decided by the compiler.
func isSingle[T Float](a []T) bool { return unsafe.Sizeof(a[0]) == 4 }

// as reinterprets a slice whose elements are known to have the type U.
func as[U, T Float](a []T) []U {
	return unsafe.Slice((*U)(unsafe.Pointer(unsafe.SliceData(a))), len(a))
}

func dot[T Float](a, b []T) float64 {
	if isSingle(a) {
		return float64(simd.Dot32(as[float32](a), as[float32](b)))
	}
	return simd.Dot64(as[float64](a), as[float64](b))
}

// Cosine returns the cosine of the angle between two vectors of one length; NaN if one is zero.
func Cosine[T Float](a, b []T) float64 { return dot(a, b) / math.Sqrt(dot(a, a)*dot(b, b)) }

// Cosines returns Cosine for pairs of vectors of one length. It copies them.
func Cosines[T Float](vectors [][]T) func(u, v Node) float64 { return newCosineTable(vectors).cosine }

// A cosineTable has vectors in one array, so that a random one costs few cache misses.
type cosineTable[T Float] struct {
	width   int
	rows    []T
	squares []T // of their lengths
}

func newCosineTable[T Float](vectors [][]T) *cosineTable[T] {
	t := &cosineTable[T]{squares: make([]T, len(vectors))}
	if len(vectors) > 0 {
		t.width = len(vectors[0])
	}
	t.rows = makeScattered[T](t.width * len(vectors))[:0]
	for u, a := range vectors {
		t.rows, t.squares[u] = append(t.rows, a...), T(dot(a, a))
	}
	return t
}

func (t *cosineTable[T]) row(u Node) []T { return t.rows[int(u)*t.width:][:t.width] }

func (t *cosineTable[T]) cosine(u, v Node) float64 {
	return dot(t.row(u), t.row(v)) / math.Sqrt(float64(t.squares[u])*float64(t.squares[v]))
}

// CosineMeasure returns the cosine of vectors of one length, scaled to lie between 0 and 1; it is 0 if one is zero.
func CosineMeasure[T Float](vectors [][]T) Measure { return newCosineTable(vectors) }

func (t *cosineTable[T]) Prefetch(nodes []Node) {
	for _, u := range nodes {
		simd.Prefetch(t.row(u))
		simd.Prefetch(t.squares[u:][:1])
	}
}

func (t *cosineTable[T]) Compare(u Node, others []Node, out []float64) {
	a, square := t.row(u), float64(t.squares[u])
	if isSingle(a) {
		simd.DotRows32(as[float32](a), as[float32](t.rows), others, out)
	} else {
		for i, v := range others {
			out[i] = dot(a, t.row(v))
		}
	}
	for i, v := range others { // apart from the calls, so that the divisions overlap
		out[i] = scaled(out[i] / math.Sqrt(square*float64(t.squares[v])))
	}
}

func (t *cosineTable[T]) Of(u, v Node) float64 { return scaled(t.cosine(u, v)) }

func scaled(cosine float64) float64 {
	switch {
	case cosine > 1:
		return 1
	case cosine > -1:
		return (1 + cosine) / 2
	}
	return 0
}

// Distance returns the Euclidean distance between two vectors of one length.
func Distance[T Float](a, b []T) float64 {
	if !isSingle(a) {
		return math.Sqrt(simd.SquaredDistance64(as[float64](a), as[float64](b)))
	}
	sum := float64(simd.SquaredDistance32(as[float32](a), as[float32](b)))
	if sum < 1e-30 || sum > math.MaxFloat32 { // the squares may not have fitted into 32 bits
		sum = 0
		for i, x := range a {
			sum += float64(x-b[i]) * float64(x-b[i])
		}
	}
	return math.Sqrt(sum)
}

// Pearson returns the correlation of two vectors of one length; 0 if one is constant.
func Pearson[T Float](a, b []T) float64 {
	var meanA, meanB, ab, aa, bb float64
	for i, x := range a {
		meanA, meanB = meanA+float64(x), meanB+float64(b[i])
	}
	meanA, meanB = meanA/float64(len(a)), meanB/float64(len(a))
	for i := range a {
		x, y := float64(a[i])-meanA, float64(b[i])-meanB
		ab, aa, bb = ab+x*y, aa+x*x, bb+y*y
	}
	if aa*bb == 0 {
		return 0
	}
	return ab / math.Sqrt(aa*bb)
}

// Shared returns the size of the intersection of two sorted multisets.
func Shared[T cmp.Ordered](a, b []T) (n int) {
	for len(a) > 0 && len(b) > 0 {
		switch {
		case a[0] == b[0]:
			n, a, b = n+1, a[1:], b[1:]
		case cmp.Less(a[0], b[0]):
			a = a[1:]
		default:
			b = b[1:]
		}
	}
	return n
}
