package vector

import (
	"context"
	"encoding/binary"
	"math"
	"math/bits"
	"slices"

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
	cfg     Config
	file    *paged.File
	vectors paged.Table // by node: prepared
	nodes   paged.Table
	n       int // nodes, dead ones included
	dead    int
	byID    paged.Tree
	copies  paged.Tree // see copyKey
	entry   uint32
	top     int // level of entry, -1: empty
}

// New makes an empty graph.
func New(cfg Config) *Graph { return &Graph{cfg: cfg.withDefaults(), top: -1} }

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
	h := id + 0x9e3779b97f4a7c15
	h = (h ^ h>>30) * 0xbf58476d1ce4e5b9
	h = (h ^ h>>27) * 0x94d049bb133111eb
	h ^= h >> 31
	u := (float64(bits.Reverse64(h)>>11) + 0.5) / (1 << 53)
	return min(int(-math.Log(u)/math.Log(float64(g.cfg.M))), 30)
}

// Put sets the vector of an id.
func (g *Graph) Put(id uint64, v []float32) {
	g.Remove(id)
	g.insert(id, g.cfg.Similarity.prepare(v))
}

func (g *Graph) insert(id uint64, prepared []float32) {
	level := g.levelOf(id)
	i := uint32(g.n)
	g.n++
	g.vectors.Set(uint64(i), paged.FromWords(slices.Clone(prepared)))
	g.vectors.Settle()
	g.set(i, newNode(id, level))
	g.byID.Set(paged.IDKey(id), string(binary.AppendUvarint(nil, uint64(i))))
	if g.top < 0 {
		g.entry, g.top = i, level
		return
	}
	at := candidate{g.entry, g.distance(prepared, g.entry)}
	for l := g.top; l > level; l-- {
		at = g.descend(prepared, at, l)
	}
	found := make([][]candidate, min(level, g.top)+1)
	for l, from := len(found)-1, []candidate{at}; l >= 0; l-- {
		from = g.searchLevel(prepared, from, g.cfg.EfConstruction, l)
		found[l] = from
	}
	if g.attachCopy(i, prepared, found[0]) {
		return
	}
	for l, near := range found {
		var links []uint32
		for _, c := range g.spread(near, g.cfg.M) {
			links = append(links, c.node)
			g.link(c.node, candidate{i, c.distance}, l)
		}
		g.set(i, g.at(i).withLinks(l, links))
	}
	if level > g.top {
		g.entry, g.top = i, level
	}
}

// link adds a link from a node, dropping the least useful one when there are too many.
func (g *Graph) link(from uint32, to candidate, level int) {
	n := g.at(from)
	links := slices.Concat(n.links(level), []uint32{to.node})
	most := g.cfg.M
	if level == 0 {
		most *= 2
	}
	if len(links) > most {
		all, v := make([]candidate, len(links)), g.vector(from)
		for i, c := range links {
			all[i] = candidate{c, g.distance(v, c)}
		}
		sortCandidates(all)
		links = links[:0]
		for _, c := range g.spread(all, most) {
			links = append(links, c.node)
		}
	}
	g.set(from, n.withLinks(level, links))
}

// spread picks up to m of the candidates, which come nearest first: those that
// are not nearer to one already picked than to the vector, then the nearest others.
func (g *Graph) spread(all []candidate, m int) []candidate {
	if len(all) <= m {
		return all
	}
	var picked, others []candidate
	vectors := make([][]float32, 0, 32) // of picked
	for _, c := range all {
		if len(picked) == m {
			break
		}
		lone, v := true, g.vector(c.node)
		for _, p := range vectors {
			if g.cfg.Similarity.distance(v, p) < c.distance {
				lone = false
				break
			}
		}
		if lone {
			picked, vectors = append(picked, c), append(vectors, v)
		} else {
			others = append(others, c)
		}
	}
	return append(picked, others[:min(len(others), m-len(picked))]...)
}

// Remove takes the vector of an id out. Its node stays as a waypoint until Compact.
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

// Compact builds the graph anew if most of its nodes were removed, and calls tick after each vector. If ctx ends first,
// the graph stays as it was.
func (g *Graph) Compact(ctx context.Context, tick func()) error {
	if g.dead <= 64 || g.dead <= g.Len() {
		return nil
	}
	fresh := New(g.cfg)
	fresh.Place(g.file)
	for c := g.byID.Seek(""); c.Next(); tick() {
		if err := ctx.Err(); err != nil {
			return err
		}
		fresh.insert(c.Uint64(0), g.vector(nodeNumber(c.Value())))
	}
	*g = *fresh
	return nil
}

func (g *Graph) distance(v []float32, i uint32) float32 {
	return g.cfg.Similarity.distance(v, g.vector(i))
}
