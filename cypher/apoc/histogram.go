package apoc

import (
	"maps"
	"math"
	"slices"
)

// histogram rounds numbers as the HdrHistogram of APOC does, so that percentiles are equal to APOC's: integers to 3
// significant digits, and all numbers to 5 once there is a float.
type histogram struct {
	counts map[float64]int64 // by the lower bound of a bucket
	total  int64
	floats bool
}

// A power of two is divided into this many buckets, as a power of two.
const (
	integerPrecision = 10
	floatPrecision   = 17
)

// width returns that of the bucket of v.
func (h *histogram) width(v float64) float64 {
	_, exponent := math.Frexp(v)
	switch {
	case !h.floats:
		return max(1, math.Ldexp(1, exponent-1-integerPrecision))
	case v == 0:
		return 0
	}
	return max(math.SmallestNonzeroFloat64, math.Ldexp(1, exponent-1-floatPrecision))
}

// record adds a finite number that is not negative.
func (h *histogram) record(v float64, isFloat bool) {
	if h.counts == nil {
		h.counts = map[float64]int64{}
	}
	if h.floats = h.floats || isFloat; v > 0 {
		v -= math.Mod(v, h.width(v))
	}
	h.counts[v]++
	h.total++
}

// distribution is a histogram that takes no more numbers.
type distribution struct {
	*histogram
	bounds     []float64 // ascending
	minNonZero float64
	unit       float64 // the smallest difference
}

func (h *histogram) distribution() distribution {
	d := distribution{histogram: h, bounds: slices.Sorted(maps.Keys(h.counts)), minNonZero: math.MaxInt64}
	if at := slices.IndexFunc(d.bounds, func(v float64) bool { return v > 0 }); at >= 0 {
		d.minNonZero, d.unit = d.bounds[at], h.width(d.bounds[at])
	}
	if !h.floats {
		d.unit = 1
	}
	return d
}

// percentile returns the highest number of the bucket in which a share of the numbers, from 0 to 100, is reached.
func (d distribution) percentile(percent float64) float64 {
	left := max(1, int64(math.Round(min(percent, 100)/100*float64(d.total))))
	for _, low := range d.bounds {
		if left -= d.counts[low]; left > 0 {
			continue
		}
		if percent == 0 || low == 0 {
			return low
		}
		return low + d.width(low) - d.unit
	}
	return 0
}

func (d distribution) middle(low float64) float64 {
	if width := d.width(low); width > d.unit {
		return low + width/2
	}
	return low
}

func (d distribution) meanAndDeviation() (mean, deviation float64) {
	if d.total == 0 {
		return 0, 0
	}
	for _, low := range d.bounds {
		mean += float64(d.middle(low) * float64(d.counts[low]))
	}
	mean /= float64(d.total)
	for _, low := range d.bounds {
		distance := d.middle(low) - mean
		deviation += float64(distance * distance * float64(d.counts[low]))
	}
	return mean, math.Sqrt(deviation / float64(d.total))
}
