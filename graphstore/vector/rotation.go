package vector

import (
	"math"
	"math/bits"
)

// A rotation spreads every coordinate of a vector evenly over all others and keeps distances. Afterwards coordinates are
// about normally distributed, even where a model puts most of the length into a few. It alternates changes of sign with
// Walsh-Hadamard transforms (Ailon and Chazelle, 2006). Stored codes depend on it, so it must never change.
type rotation struct {
	block   int         // the largest power of two within the length
	factors [][]float32 // of each transform: a sign that also keeps the length
}

// Transforms alternate between the first and the last block.
const transforms = 4

// newRotation takes a multiple of 32.
func newRotation(length int) rotation {
	r := rotation{block: 1 << (bits.Len(uint(length)) - 1)}
	size := float32(1 / math.Sqrt(float64(r.block)))
	for t := range transforms {
		factors := make([]float32, r.block)
		for i := range factors {
			factors[i] = size * float32(1-2*int(scramble(uint64(t<<32|i))>>63))
		}
		r.factors = append(r.factors, factors)
	}
	return r
}

func (r rotation) apply(v []float32) {
	for t, factors := range r.factors {
		block := v[t%2*(len(v)-r.block):][:len(factors)]
		for i, f := range factors {
			block[i] *= f
		}
		hadamard(block)
		if t == 1 { // the two blocks may hardly overlap
			a, b := v[:len(v)/2], v[len(v)/2:]
			for i := range a {
				a[i], b[i] = (a[i]+b[i])*(1/math.Sqrt2), (a[i]-b[i])*(1/math.Sqrt2)
			}
		}
	}
}

// hadamard transforms a power of two of numbers, at least 8, without scaling them.
func hadamard(v []float32) {
	for rest := v; len(rest) >= 8; rest = rest[8:] {
		x := (*[8]float32)(rest)
		a, b, c, d := butterfly(x[0], x[1], x[2], x[3])
		e, f, g, h := butterfly(x[4], x[5], x[6], x[7])
		*x = [8]float32{a + e, b + f, c + g, d + h, a - e, b - f, c - g, d - h}
	}
	step := 8
	for ; 4*step <= len(v); step *= 4 {
		for rest := v; len(rest) > 0; rest = rest[4*step:] {
			a, b, c, d := rest[:step], rest[step:][:step], rest[2*step:][:step], rest[3*step:][:step]
			for i := range a {
				a[i], b[i], c[i], d[i] = butterfly(a[i], b[i], c[i], d[i])
			}
		}
	}
	for i := 0; step < len(v) && i < step; i++ {
		v[i], v[step+i] = v[i]+v[step+i], v[i]-v[step+i]
	}
}

func butterfly(a, b, c, d float32) (_, _, _, _ float32) {
	a, b, c, d = a+b, a-b, c+d, c-d
	return a + c, b + d, a - c, b - d
}

// scramble is the output function of SplitMix64.
func scramble(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
