package analytics

import (
	"math"

	"graticule/internal/simd"
)

// FastRPConfig configures FastRP.
type FastRPConfig struct {
	Dimension        int
	IterationWeights []float64 // of the neighbourhoods at distance 1, 2, …
	SelfInfluence    float64   // the weight of a node's own random vector
	Normalization    float64   // a node's random vector is scaled by its degree to this power
	// The last FeatureDimension coordinates are a random projection of Features, which has a column for each feature.
	FeatureDimension int
	Features         []func(Node) float64
	Seed             uint64
	Keys             []int64 // with Seed, the key of a node decides its random vector
}

// FastRP embeds nodes by repeatedly averaging very sparse random vectors over neighbours (Chen et al., 2019).
// The result does not depend on the number of workers.
func FastRP(j *Job, g *Graph, cfg FastRPConfig) [][]float32 {
	n, dim := g.Nodes(), cfg.Dimension
	previous, current, result := makeScattered[float32](n*dim), makeScattered[float32](n*dim), makeScattered[float32](n*dim)
	j.reserve(len(cfg.Features) * (24 + 4*cfg.FeatureDimension))
	bases := make([][]float32, len(cfg.Features))
	for f := range bases {
		bases[f] = make([]float32, cfg.FeatureDimension)
		sparseRandom(bases[f], 1, newRandom(^cfg.Seed, uint64(f)))
	}
	out := make([][]float32, n)
	j.each(n, heavyGrain, func(_, lo, hi int) {
		for u := lo; u < hi; u++ {
			row, own := previous[u*dim:][:dim], dim-cfg.FeatureDimension
			scale := math.Pow(float64(max(g.Degree(Node(u)), 1)), cfg.Normalization)
			sparseRandom(row[:own], float32(scale), newRandom(cfg.Seed, uint64(cfg.Keys[u])))
			for f, feature := range cfg.Features {
				simd.AddScaled32(row[own:], bases[f], float32(feature(Node(u))))
			}
			if out[u] = result[u*dim:][:dim:dim]; cfg.SelfInfluence != 0 {
				simd.AddScaled32(out[u], row, float32(cfg.SelfInfluence)*inverseNorm(row))
			}
		}
	})
	j.Expect(n * len(cfg.IterationWeights))
	for _, weight := range cfg.IterationWeights {
		j.each(n, heavyGrain, func(_, lo, hi int) {
			var factors []float32
			for u := lo; u < hi; u++ {
				row := current[u*dim:][:dim]
				factors = g.factors(Node(u), factors)
				simd.SumRows32(row, previous, g.Neighbours(Node(u)), factors)
				mean, share := 1/float32(max(g.Degree(Node(u)), 1)), float32(weight)*inverseNorm(row)
				simd.AddScaled32(out[u], row, share)
				simd.Scale32(row, row, mean)
			}
			j.Advance(hi - lo)
		})
		previous, current = current, previous
	}
	return out
}

// sparseRandom sets a sixth of the coordinates to scale and a sixth to -scale (Achlioptas, 2003).
func sparseRandom(row []float32, scale float32, r random) {
	faces := [6]float32{scale, -scale}
	var bits uint64
	for i := range row {
		if i%4 == 0 {
			bits = r.Uint64()
		}
		row[i], bits = faces[bits&0xffff*6>>16], bits>>16
	}
}

func inverseNorm(row []float32) float32 {
	if square := dot(row, row); square > 0 {
		return float32(1 / math.Sqrt(square))
	}
	return 0
}

// factors returns a slice that starts with the weights of u's relationships. It reuses its last result.
func (g *Graph) factors(u Node, last []float32) []float32 {
	for len(last) < g.Degree(u) {
		last = append(last, 1)
	}
	for i, weight := range g.weights(u) {
		last[i] = float32(weight)
	}
	return last
}
