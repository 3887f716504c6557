package vector

import (
	"math"
	"slices"

	"graticule/graphstore/internal/paged"
)

// A node is an immutable row of words: its id in two, its flags, and for each level a count and the links. A copy has
// one level without links, followed by its original's node and its offset.
type node []uint32

const nodeHeader = 3

// The flags of a node.
const (
	removed   = 1 << iota
	copied    // it is a copy
	hasCopies // it has or had some
)

func newCopy(id uint64, original uint32, offset float32) node {
	return append(newNode(id, 0), original, math.Float32bits(offset)).marked(copied)
}

func (n node) original() uint32 { return n[nodeHeader+1] }
func (n node) offset() float32  { return math.Float32frombits(n[nodeHeader+2]) }

func newNode(id uint64, level int) node {
	n := make(node, nodeHeader+level+1)
	n[0], n[1] = uint32(id), uint32(id>>32)
	return n
}

func (n node) id() uint64          { return uint64(n[0]) | uint64(n[1])<<32 }
func (n node) is(flag uint32) bool { return n[2]&flag != 0 }

func (n node) marked(flag uint32) node {
	n = slices.Clone(n)
	n[2] |= flag
	return n
}

// level returns the bounds of a level's count and links.
func (n node) level(level int) (from, to uint32) {
	from = nodeHeader
	for range level {
		from += 1 + n[from]
	}
	return from, from + 1 + n[from]
}

func (n node) links(level int) []uint32 {
	from, to := n.level(level)
	return n[from+1 : to]
}

func (n node) withLinks(level int, links []uint32) node {
	from, to := n.level(level)
	return slices.Concat(n[:from], node{uint32(len(links))}, links, n[to:])
}

// nodeNumber decodes a value of Graph.byID.
func nodeNumber(value string) uint32 {
	i, _ := paged.Uvarint(value, 0)
	return uint32(i)
}

func (g *Graph) at(i uint32) node     { return paged.Words[uint32](g.nodes.Get(uint64(i))) }
func (g *Graph) set(i uint32, n node) { g.nodes.Set(uint64(i), paged.FromWords(n)) }
func (g *Graph) row(i uint32) string  { return g.vectors.Get(uint64(i)) }

// vector is for graphs without codes.
func (g *Graph) vector(i uint32) []float32 { return paged.Words[float32](g.row(i)) }

// Place puts an empty graph into a store's page file. Without it the graph stays in memory.
func (g *Graph) Place(f *paged.File) {
	g.file, g.vectors, g.nodes, g.byID = f, paged.NewTable(f), paged.NewTable(f), paged.NewTree(f)
	g.copies = paged.NewTree(f)
}

// Settle packs recent changes, which makes searches faster.
func (g *Graph) Settle() {
	g.vectors.Settle()
	g.nodes.Settle()
}

// Encode adds the graph to the manifest of its file.
func (g *Graph) Encode(e *paged.Encoder) {
	e.Table(&g.vectors)
	e.Table(&g.nodes)
	e.Tree(&g.byID)
	e.Uint(uint64(g.entry))
	e.Int(g.top + 1)
	e.Tree(&g.copies)
	e.Int(g.inherited)
	var centre []float32
	if g.codes != nil {
		centre = g.codes.centre
	}
	e.String(paged.FromWords(centre))
}

// Decode reads what Encode wrote into an empty graph of the same Config.
func (g *Graph) Decode(d *paged.Decoder) {
	g.DecodeVersion2(d)
	g.inherited = d.Int()
	if centre := paged.Words[float32](d.Text()); centre != nil {
		g.codes = newQuantiser(centre)
	}
}

// DecodeVersion2 reads a graph of a format that has no codes.
func (g *Graph) DecodeVersion2(d *paged.Decoder) {
	g.DecodeVersion1(d)
	g.copies = d.Tree()
}

// DecodeVersion1 reads a graph in which all vectors are linked. It can be used further unless it LinksCopies.
func (g *Graph) DecodeVersion1(d *paged.Decoder) {
	g.copies = paged.NewTree(d.File())
	g.file, g.vectors, g.nodes, g.byID = d.File(), d.Table(), d.Table(), d.Tree()
	g.entry, g.top = uint32(d.Uint()), d.Int()-1
	g.n, g.dead = g.nodes.Len(), g.nodes.Len()-g.byID.Len()
}
