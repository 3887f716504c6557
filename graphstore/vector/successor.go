package vector

import (
	"context"

	"graticule/graphstore/internal/paged"
	"graticule/internal/simd"
)

const (
	sampleSize = 128
	deadMin    = 64 // removed vectors that are never worth a new graph

	// The centre of the codes is renewed once the mean's distance from it makes up this share of their squared length,
	// and so of their squared error. Medians leave at most half.
	driftMax = 0.75
)

// Train makes an empty graph hold codes in place of vectors like those of a sample, unless they have very few or very
// many dimensions. Searches then need Query.Exact.
func (g *Graph) Train(sample []Item) {
	if len(sample) == 0 || !quantisable(len(sample[0].Vector)) {
		return
	}
	prepared := make([][]float32, len(sample))
	for i, item := range sample {
		prepared[i] = g.cfg.Similarity.prepare(item.Vector)
	}
	g.codes = newQuantiser(medians(prepared))
}

// sample returns nodes from all over the graph that were not removed.
func (g *Graph) sample() (nodes []uint32) {
	for try := uint64(0); g.n > 0 && try < 8*sampleSize && len(nodes) < sampleSize; try++ {
		if i := g.randomNode(try); !g.at(i).is(removed) {
			nodes = append(nodes, i)
		}
	}
	return nodes
}

func (g *Graph) randomNode(number uint64) uint32 { return uint32(scramble(number) % uint64(g.n)) }

func (g *Graph) mostlyRemoved() bool { return g.dead > deadMin && g.dead > g.Len() }

// Outdated reports whether a Successor would be much better: most vectors were removed, or they have moved away from
// the centre of their codes, or they should be codes and are not.
func (g *Graph) Outdated(wantCodes bool) bool {
	switch {
	case g.mostlyRemoved():
		return true
	case g.Len() == 0 || g.n <= g.inherited+g.inherited/4: // rebuilding must not go on forever
		return false
	case g.codes == nil:
		return wantCodes && quantisable(len(g.vector(0)))
	}
	return g.Len() > exactMax && g.drift() > driftMax
}

func (g *Graph) drift() float64 {
	var p probe
	var squares float64
	sample, sum := g.sample(), make([]float64, g.codes.width)
	for _, i := range sample {
		squares += g.load(g.row(i), &p).squaredLength()
		for j, u := range signed(p.integers) {
			sum[j] += float64(p.scale) * float64(u)
		}
	}
	if squares == 0 {
		return 0
	}
	return simd.Dot64(sum, sum) / (squares * float64(len(sample)))
}

// Successor returns an empty graph in the same file, for the same vectors. If exact is not nil, it is trained on those
// of them that still have the given dimensions.
func (g *Graph) Successor(dimensions int, exact Vectors) *Graph {
	next := New(g.cfg)
	next.Place(g.file)
	next.inherited = g.Len()
	if exact == nil {
		return next
	}
	var sample []Item
	for _, i := range g.sample() {
		if v := exact(g.at(i).id(), nil); len(v) == dimensions && g.cfg.Similarity.Valid(v) {
			sample = append(sample, Item{Vector: v})
		}
	}
	if next.Train(sample); len(sample) == 0 {
		next.codes = g.codes
	}
	return next
}

// Compact builds the graph anew if most of its nodes were removed, and calls tick after each vector. If ctx ends first,
// the graph stays as it was.
func (g *Graph) Compact(ctx context.Context, tick func()) error {
	if !g.mostlyRemoved() {
		return nil
	}
	fresh := g.Successor(0, nil)
	fresh.codes = g.codes
	crew := fresh.crew(1)
	for c := g.byID.Seek(""); c.Next(); tick() {
		if err := ctx.Err(); err != nil {
			return err
		}
		n := newcomer{id: c.Uint64(0), row: g.row(nodeNumber(c.Value()))}
		if g.codes == nil {
			n.prepared = paged.Words[float32](n.row)
		}
		fresh.insert([]newcomer{n}, nil, crew)
	}
	*g = *fresh
	return nil
}
