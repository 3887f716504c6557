package gds

import (
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"graticule/analytics"
	"graticule/analytics/projection"
)

// distribution returns min, max, mean and exact percentiles, given in ascending order. It reorders the values.
func distribution[T int64 | float64](values []T, percentiles ...float64) fields {
	if len(values) == 0 {
		values = []T{0}
	}
	sum, least, most := 0.0, values[0], values[0]
	for _, x := range values {
		sum, least, most = sum+float64(x), min(least, x), max(most, x)
	}
	out, from := fields{"min": least, "max": most, "mean": sum / float64(len(values))}, 0
	for _, p := range percentiles {
		rank := max(int(math.Ceil(p*float64(len(values))/100-1e-9))-1, 0)
		selectRank(values[from:], rank-from)
		out["p"+strings.Replace(strconv.FormatFloat(p, 'f', -1, 64), ".", "", 1)], from = values[rank], rank
	}
	return out
}

// selectRank puts the k-th smallest value in place k, with none smaller behind it (Hoare's Find).
func selectRank[T int64 | float64](values []T, k int) {
	for lo, hi := 0, len(values)-1; lo < hi; {
		pivot, i, j := values[lo+rand.IntN(hi-lo+1)], lo, hi
		for i <= j {
			for values[i] < pivot {
				i++
			}
			for values[j] > pivot {
				j--
			}
			if i <= j {
				values[i], values[j] = values[j], values[i]
				i, j = i+1, j-1
			}
		}
		if j < k {
			lo = i
		}
		if k < i {
			hi = j
		}
	}
}

func scoreDistribution(scores []float64) fields {
	return distribution(slices.DeleteFunc(slices.Clone(scores), math.IsNaN), 50, 75, 90, 95, 99, 99.9)
}

func sizeDistribution(sizes []int64) fields {
	return distribution(sizes, 1, 5, 10, 25, 50, 75, 90, 95, 99, 99.9)
}

func degreeDistribution(p *projection.Projection) fields {
	degrees := make([]int64, len(p.IDs))
	for _, r := range p.Relationships {
		for u := range degrees {
			degrees[u] += int64(r.Graph.Degree(analytics.Node(u)))
		}
	}
	return distribution(degrees, 50, 75, 90, 95, 99, 99.9)
}

func similarityDistribution(pairs []analytics.Pair) fields {
	values := make([]float64, len(pairs))
	for i, p := range pairs {
		values[i] = p.Similarity
	}
	_, deviation := moments(values)
	return distribution(values, 1, 5, 10, 25, 50, 75, 90, 95, 99, 100).with(fields{"stdDev": deviation})
}

// moments returns the mean and the standard deviation of a population.
func moments(values []float64) (mean, deviation float64) {
	n := float64(max(len(values), 1))
	for _, x := range values {
		mean += x
	}
	mean /= n
	for _, x := range values {
		deviation += (x - mean) * (x - mean)
	}
	return mean, math.Sqrt(deviation / n)
}
