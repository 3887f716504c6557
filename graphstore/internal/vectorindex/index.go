package vectorindex

import (
	"maps"

	"graticule/graphstore/internal/paged"
	"graticule/graphstore/vector"
)

// Config holds the options of an index.
type Config struct {
	vector.Config
	Dimensions int // of all vectors; 0 means any
	Quantised  bool
}

// Source is the entities that an index covers, in the same snapshot as the index.
type Source interface {
	// Vector returns the numbers of an entity in buf, which it may grow; nil if it has none or is not covered.
	Vector(id uint64, buf []float32) []float32
	// IDs returns the first n covered ids at or after from, ascending.
	IDs(from uint64, n int) []uint64
	// End returns a number above all ids.
	End() uint64
}

// Index is one version of an index.
type Index struct {
	cfg    Config
	file   *paged.File
	recent paged.Table // by id: the clock of its last change, as paged.IDKey. It hides the id in the graphs.
	clock  uint64      // counts changes

	current generation
	next    generation // successors of some graphs; has none while current is incomplete

	// Awaited says that the replica is not available until the index is built.
	Awaited bool
}

// A generation is graphs that are filled by one scan of the entities. It changes only as a fork.
type generation struct {
	graphs    map[int]*vector.Graph // by dimension
	from, end uint64                // the ids that are not scanned yet
	scanned   int64                 // entities
}

func (g *generation) complete() bool           { return g.from >= g.end }
func (g *generation) unscanned(id uint64) bool { return id >= g.from && id < g.end }

func (g generation) fork() generation {
	g.graphs = maps.Clone(g.graphs)
	for dimensions, graph := range g.graphs {
		g.graphs[dimensions] = graph.Fork()
	}
	return g
}

// New returns an empty index in a file; nil keeps it in memory.
func New(cfg Config, f *paged.File) *Index {
	return &Index{cfg: cfg, file: f, recent: paged.NewTable(f), current: generation{graphs: map[int]*vector.Graph{}}}
}

// Fork returns a copy to change.
func (x *Index) Fork() *Index {
	c := *x
	c.recent = x.recent.Fork()
	return &c
}

// Cover tells an empty index that there are entities with ids below end.
func (x *Index) Cover(end uint64) { x.current.end = end }

// Built reports whether the entities of Cover were all scanned.
func (x *Index) Built() bool { return x.current.complete() }

// Scanned returns how many of them were.
func (x *Index) Scanned() int64 { return x.current.scanned }

// Touch notes that the vector of an id may have changed, come or gone.
func (x *Index) Touch(id uint64) {
	x.clock++
	x.recent.Set(id, paged.IDKey(x.clock))
}

// Len returns roughly the number of vectors.
func (x *Index) Len() int {
	n := x.recent.Len()
	for _, g := range x.current.graphs {
		n += g.Len()
	}
	return n
}

// Valid reports whether the similarity of the index can compare a vector.
func (x *Index) Valid(v []float32) bool { return x.cfg.Similarity.Valid(v) }

func (x *Index) fits(v []float32) bool { return x.cfg.Dimensions == 0 || len(v) == x.cfg.Dimensions }
