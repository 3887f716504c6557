package vector

import (
	"math"
	"math/bits"

	"graticule/graphstore/internal/paged"
)

// Config shapes a graph. Zero values mean the usual ones.
type Config struct {
	Similarity     Similarity
	M              int // links of a vector on each level above the lowest, which has twice as many; 16
	EfConstruction int // candidates looked at to find them; 100
}

func (c Config) withDefaults() Config {
	if c.M <= 1 {
		c.M = 16
	}
	if c.EfConstruction <= 0 {
		c.EfConstruction = 100
	}
	return c
}

// Graph holds vectors of one length by id.
type Graph struct {
	cfg       Config
	file      *paged.File
	codes     *quantiser  // nil: the graph holds exact vectors
	vectors   paged.Table // by node: prepared, or a code
	nodes     paged.Table
	n         int // nodes, dead ones included
	dead      int
	byID      paged.Tree
	copies    paged.Tree // see copyKey
	entry     uint32
	top       int // level of entry, -1: empty
	inherited int // vectors of the graph that this one succeeds
}

// New makes an empty graph.
func New(cfg Config) *Graph { return &Graph{cfg: cfg.withDefaults(), top: -1} }

// Vectors returns the exact vector of an id in buf, which it may grow; nil if there is none.
type Vectors func(id uint64, buf []float32) []float32

// Fork gives a copy to change.
func (g *Graph) Fork() *Graph {
	c := *g
	c.vectors, c.nodes, c.byID, c.copies = g.vectors.Fork(), g.nodes.Fork(), g.byID.Fork(), g.copies.Fork()
	return &c
}

// Len gives the number of vectors.
func (g *Graph) Len() int { return g.byID.Len() }

// Has tells whether there is a vector of the id.
func (g *Graph) Has(id uint64) bool { _, ok := g.byID.Get(paged.IDKey(id)); return ok }

// levelOf gives the highest level of an id: level l has about one in M^l.
func (g *Graph) levelOf(id uint64) int {
	u := (float64(bits.Reverse64(scramble(id))>>11) + 0.5) / (1 << 53)
	return min(int(-math.Log(u)/math.Log(float64(g.cfg.M))), 30)
}

// Remove takes the vector of an id out. Its node stays as a waypoint.
func (g *Graph) Remove(id uint64) {
	value, ok := g.byID.Get(paged.IDKey(id))
	if !ok {
		return
	}
	g.byID.Delete(paged.IDKey(id))
	i := nodeNumber(value)
	n := g.at(i)
	if n.is(copied) {
		g.copies.Delete(copyKey(n.original(), n.offset(), i))
	}
	g.set(i, n.marked(removed))
	g.dead++
}
