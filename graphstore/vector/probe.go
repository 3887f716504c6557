package vector

import (
	"math"

	"graticule/graphstore/internal/paged"
)

// A probe is a vector in the form in which it is compared with the rows of a graph: integers if those are codes.
type probe struct {
	prepared []float32
	header
	integers []byte // signed
}

// unit is the distance of prepared vectors whose squared Euclidean distance is 1.
func (s Similarity) unit() float64 {
	if s == Cosine {
		return 0.5
	}
	return 1
}

// rowOf returns what the graph stores of a prepared vector.
func (g *Graph) rowOf(prepared []float32) string {
	if g.codes == nil {
		return paged.FromWords(prepared)
	}
	return g.codes.encode(prepared)
}

// load sets p to a row, and returns it.
func (g *Graph) load(row string, p *probe) *probe {
	if g.codes == nil {
		p.prepared = paged.Words[float32](row)
	} else {
		g.codes.decode(row, p)
	}
	return p
}

// estimate returns the distance by which the graph is built and walked. Without codes it is exact.
func (g *Graph) estimate(p *probe, row string) float32 {
	if g.codes == nil {
		return g.cfg.Similarity.distance(p.prepared, paged.Words[float32](row))
	}
	d := g.cfg.Similarity.unit() * g.codes.squaredDistance(p, row)
	switch {
	case d < 0:
		return 0
	case d > math.MaxFloat32:
		return math.MaxFloat32
	}
	return float32(d)
}

// floor returns about the least exact distance of a row that has an estimate.
func (g *Graph) floor(p *probe, row string, estimate float32) float32 {
	if g.codes == nil {
		return estimate
	}
	unit := g.cfg.Similarity.unit()
	return float32(unit * g.codes.floor(p, row, float64(estimate)/unit))
}
