package analytics

import (
	"cmp"
	"math"
)

// Float is the type of a vector's coordinates.
type Float interface{ float32 | float64 }

func dot[T Float](a, b []T) float64 {
	var even, odd T
	for b = b[:len(a)]; len(a) >= 4 && len(b) >= 4; a, b = a[4:], b[4:] {
		even += a[0]*b[0] + a[2]*b[2]
		odd += a[1]*b[1] + a[3]*b[3]
	}
	for i, x := range a {
		even += x * b[i]
	}
	return float64(even + odd)
}

// Cosine returns the cosine of the angle between two vectors of one length; NaN if one is zero.
func Cosine[T Float](a, b []T) float64 { return dot(a, b) / math.Sqrt(dot(a, a)*dot(b, b)) }

// Cosines returns Cosine for pairs of vectors of one length. It copies them into one array, each behind its squared
// norm, so that a random vector costs one cache miss instead of three.
func Cosines[T Float](vectors [][]T) func(u, v Node) float64 {
	width := 1
	if len(vectors) > 0 {
		width += len(vectors[0])
	}
	rows := make([]T, 0, width*len(vectors))
	for _, a := range vectors {
		rows = append(append(rows, T(dot(a, a))), a...)
	}
	return func(u, v Node) float64 {
		a, b := rows[int(u)*width:][:width], rows[int(v)*width:][:width]
		return dot(a[1:], b[1:]) / math.Sqrt(float64(a[0])*float64(b[0]))
	}
}

// Distance returns the Euclidean distance between two vectors of one length.
func Distance[T Float](a, b []T) float64 {
	sum := 0.0
	for i, x := range a {
		d := float64(x - b[i])
		sum += d * d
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
