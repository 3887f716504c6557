package vectorindex

import (
	"maps"
	"slices"

	"graticule/graphstore/internal/paged"
	"graticule/graphstore/vector"
)

// Encode adds the index to the manifest of its file (docs/format/pages.md).
func (x *Index) Encode(e *paged.Encoder) {
	e.Uint(x.clock)
	e.Table(&x.recent)
	awaited := 0
	if x.Awaited {
		awaited = 1
	}
	e.Int(awaited)
	for _, g := range []generation{x.current, x.next} {
		e.Uint(g.from)
		e.Uint(g.end)
		e.Uint(uint64(g.scanned))
		e.Int(len(g.graphs))
		for _, dimensions := range slices.Sorted(maps.Keys(g.graphs)) {
			e.Int(dimensions)
			g.graphs[dimensions].Encode(e)
		}
	}
}

// Decode reads what Encode wrote into an empty index with the same Config.
func (x *Index) Decode(d *paged.Decoder) {
	x.clock, x.recent, x.Awaited = d.Uint(), d.Table(), d.Int() == 1
	for _, g := range []*generation{&x.current, &x.next} {
		g.from, g.end, g.scanned = d.Uint(), d.Uint(), int64(d.Uint())
		g.graphs = x.decodeGraphs(d, (*vector.Graph).Decode)
	}
}

// DecodeOld reads an index from pages of version 1 or 2. Its graphs hold exact vectors until Renew has them replaced.
func (x *Index) DecodeOld(d *paged.Decoder, version int) {
	x.clock, x.recent = d.Uint(), d.Table()
	d.Table() // the vectors of the recent ids
	decode := (*vector.Graph).DecodeVersion2
	if version == 1 {
		decode = (*vector.Graph).DecodeVersion1
	}
	x.current.graphs = x.decodeGraphs(d, decode)
}

func (x *Index) decodeGraphs(d *paged.Decoder, decode func(*vector.Graph, *paged.Decoder)) map[int]*vector.Graph {
	graphs := map[int]*vector.Graph{}
	for range d.Count() {
		g := vector.New(x.cfg.Config)
		graphs[d.Int()] = g
		decode(g, d)
	}
	return graphs
}

// LinksCopies reports whether an index from pages of version 1 must be built anew.
func (x *Index) LinksCopies() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(x.current.graphs)), (*vector.Graph).LinksCopies)
}
