package vector

import (
	"math"
	"slices"

	"graticule/internal/simd"
)

// Similarity says what makes vectors near.
type Similarity uint8

// The similarities, by the names index configurations have for them.
const (
	Cosine    Similarity = iota // COSINE
	Euclidean                   // EUCLIDEAN
)

// Valid tells whether a vector can be compared: finite, and for Cosine not zero.
func (s Similarity) Valid(v []float32) bool { return len(v) > 0 && s.validNorm(squaredNorm(v)) }

func (s Similarity) validNorm(squared float64) bool {
	return squared <= math.MaxFloat32 && (s != Cosine || squared > 0)
}

// kernelsMin is the length from which the kernels' speed is worth their lower precision.
const kernelsMin = 32

// moderate reports whether a sum of squares in 32 bits has neither overflowed nor lost digits to underflow.
func moderate(squared float64) bool { return squared > 1e-20 && squared < 1e30 }

func squaredNorm(v []float32) (sum float64) {
	if len(v) >= kernelsMin {
		if quick := float64(simd.Dot32(v, v)); moderate(quick) {
			return quick
		}
	}
	for _, x := range v {
		sum += float64(x) * float64(x)
	}
	return sum
}

// prepare returns the form of a vector that distance takes: of length one for Cosine.
func (s Similarity) prepare(v []float32) []float32 {
	v = slices.Clone(v)
	s.prepareInPlace(v)
	return v
}

// prepareInPlace reports whether the vector is Valid.
func (s Similarity) prepareInPlace(v []float32) bool {
	squared := squaredNorm(v)
	switch norm := math.Sqrt(squared); {
	case s != Cosine:
	case len(v) >= kernelsMin && moderate(squared):
		simd.Scale32(v, v, float32(1/norm))
	default:
		for i, x := range v {
			v[i] = float32(float64(x) / norm)
		}
	}
	return len(v) > 0 && s.validNorm(squared)
}

// distance of prepared vectors: smaller is nearer.
func (s Similarity) distance(a, b []float32) float32 {
	if s == Cosine {
		return 1 - simd.Dot32(a, b)
	}
	return simd.SquaredDistance32(a, b)
}

// score turns a distance into a score from 0 to 1, the nearer the higher.
func (s Similarity) score(distance float32) float32 {
	if s == Cosine {
		return max(0, min(1, (2-distance)/2))
	}
	return 1 / (1 + distance)
}

// Score compares two vectors of the same length that are Valid.
func (s Similarity) Score(a, b []float32) float32 {
	return s.score(s.distance(s.prepare(a), s.prepare(b)))
}

// Scorer returns Score for one Valid query and many vectors, which it overwrites. ok is false for a vector that is not
// Valid or has another length.
func (s Similarity) Scorer(query []float32) func(v []float32) (score float32, ok bool) {
	query = s.prepare(query)
	return func(v []float32) (float32, bool) {
		if len(v) != len(query) || !s.prepareInPlace(v) {
			return 0, false
		}
		return s.score(s.distance(query, v)), true
	}
}
