package analytics

import (
	"math"
	"slices"
	"sync/atomic"

	"graticule/internal/simd"
)

// KMeansConfig configures KMeans.
type KMeansConfig struct {
	K, MaxIterations int
	Restarts         int
	DeltaThreshold   float64     // an iteration in which no more than this share of the points moves is the last
	PlusPlus         bool        // first centroids are drawn far apart (Arthur and Vassilvitskii, 2007)
	Centroids        [][]float64 // the first ones; nil draws them
	Seed             uint64
}

// Clustering is the result of KMeans.
type Clustering struct {
	Clusters     []Node // of each point
	Distances    []float64
	Centroids    [][]float64
	MeanDistance float64
}

// KMeans clusters finite points of one length by Lloyd's algorithm, and keeps the best of its restarts.
func KMeans(j *Job, points [][]float64, cfg KMeansConfig) (best Clustering) {
	if cfg.K > len(points) {
		return Clustering{identity(len(points)), make([]float64, len(points)), points, 0}
	}
	j.Expect(cfg.Restarts * cfg.MaxIterations)
	for restart := range cfg.Restarts {
		r := newRandom(cfg.Seed, uint64(restart))
		if c := lloyd(j, points, firstCentroids(j, points, cfg, &r), cfg); restart == 0 || c.MeanDistance < best.MeanDistance {
			best = c
		}
	}
	return best
}

func squaredDistance(a, b []float64) float64 { return simd.SquaredDistance64(a, b) }

func firstCentroids(j *Job, points [][]float64, cfg KMeansConfig, r *random) (out [][]float64) {
	switch {
	case cfg.Centroids != nil:
		for _, c := range cfg.Centroids {
			out = append(out, slices.Clone(c))
		}
	case cfg.PlusPlus:
		nearest := filled(len(points), math.Inf(1))
		for u := r.below(len(points)); ; {
			if out = append(out, slices.Clone(points[u])); len(out) == cfg.K {
				break
			}
			total := 0.0
			for v, p := range points {
				j.tick(v)
				nearest[v] = min(nearest[v], squaredDistance(p, points[u]))
				total += nearest[v]
			}
			j.check()
			for u, total = 0, total*r.float(); u < len(points)-1 && total >= nearest[u]; u++ {
				total -= nearest[u]
			}
		}
	default:
		for _, u := range r.sample(identity(len(points)), cfg.K) {
			out = append(out, slices.Clone(points[u]))
		}
	}
	return out
}

// lloyd compares a point with all centroids only if they have moved enough for another to be nearest (Hamerly, 2010).
func lloyd(j *Job, points, centroids [][]float64, cfg KMeansConfig) Clustering {
	n := len(points)
	c := Clustering{Clusters: filled(n, None), Distances: make([]float64, n), Centroids: centroids}
	others := make([]float64, n) // no other centroid is nearer to the point than this
	for iteration, drift := 1, 0.0; ; iteration++ {
		var moved atomic.Int64
		j.each(n, max(1, nodeGrain/len(centroids)), func(_, lo, hi int) {
			moves := 0
			for u := lo; u < hi; u++ {
				own := c.Clusters[u]
				if others[u] -= drift; own != None && math.Sqrt(squaredDistance(points[u], centroids[own])) < others[u] {
					continue
				}
				to, first, second := Node(0), math.Inf(1), math.Inf(1)
				for i, centroid := range centroids {
					if d := squaredDistance(points[u], centroid); d < first {
						to, first, second = Node(i), d, first
					} else if d < second {
						second = d
					}
				}
				if c.Clusters[u], others[u] = to, math.Sqrt(second); to != own {
					moves++
				}
			}
			moved.Add(int64(moves))
		})
		drift = c.recentre(j, points)
		j.Advance(1)
		if iteration == cfg.MaxIterations || iteration > 1 && float64(moved.Load()) <= cfg.DeltaThreshold*float64(n) {
			break
		}
	}
	for u, p := range points {
		c.Distances[u] = math.Sqrt(squaredDistance(p, centroids[c.Clusters[u]]))
		c.MeanDistance += c.Distances[u] / float64(n)
	}
	return c
}

// recentre moves each centroid that has points to their mean, and returns the longest move.
func (c *Clustering) recentre(j *Job, points [][]float64) (drift float64) {
	width := len(points[0])
	sums, sizes := make([]float64, width*len(c.Centroids)), make([]float64, len(c.Centroids))
	for u, p := range points {
		j.tick(u)
		sum := sums[int(c.Clusters[u])*width:][:len(p)]
		for i, x := range p {
			sum[i] += x
		}
		sizes[c.Clusters[u]]++
	}
	for i, size := range sizes {
		if mean := sums[i*width:][:width]; size > 0 {
			for d := range mean {
				mean[d] /= size
			}
			drift = max(drift, math.Sqrt(squaredDistance(mean, c.Centroids[i])))
			copy(c.Centroids[i], mean)
		}
	}
	return drift
}

// Silhouettes says for each point, from -1 to 1, how much nearer it is to its own cluster than to the next. It compares
// all pairs.
func (c *Clustering) Silhouettes(j *Job, points [][]float64) []float64 {
	out, members := make([]float64, len(points)), membersOf(c.Clusters, len(c.Centroids))
	j.Expect(len(points))
	j.each(len(points), 1, func(_, u, _ int) {
		own, next := 0.0, math.Inf(1)
		for cluster := range Node(len(c.Centroids)) {
			sum, size := 0.0, float64(members.Degree(cluster))
			for _, v := range members.Neighbours(cluster) {
				sum += math.Sqrt(squaredDistance(points[u], points[v]))
			}
			if cluster == c.Clusters[u] {
				own = sum / (size - 1)
			} else if size > 0 {
				next = min(next, sum/size)
			}
		}
		if s := (next - own) / max(next, own); !math.IsNaN(s) { // it is for a lone point and a lone cluster
			out[u] = s
		}
		j.Advance(1)
	})
	return out
}
