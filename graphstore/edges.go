package graphstore

import (
	"encoding/binary"
	"math"
	"slices"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
)

// adjacency finds the relationships of a node. For each direction a node has a row with one group per type, in order
// of first use. A small group lists its edges in order of creation. A dense group keeps only its count there, and its
// edges in a tree, where finding, adding and removing one takes logarithmic time.
type adjacency struct {
	rows  [2]paged.Table // outgoing, incoming
	dense paged.Tree     // groupKey, other node, relationship
}

const (
	groupMax = 512 // edges of a group that is not dense

	// Every change copies the row, so groups become dense earlier at a node with many types.
	longRow         = 8 << 10
	longRowGroupMax = 16
)

type edge struct {
	rel   graph.RelID
	other graph.NodeID
}

// A group is encoded as its type, its count, the size of an edge, and the edges.
type group struct {
	typ   graph.TypeID
	count int
	size  int // bytes per edge
	edges string
}

const (
	denseEdge  = 0
	narrowEdge = 8  // both ids in 32 bits
	wideEdge   = 16 // in 64 bits
)

// groupKey names a group.
type groupKey struct {
	node graph.NodeID
	dir  int
	typ  graph.TypeID
}

const denseKeySize = 8 + 1 + 4 + 8 + 8

// dense returns the key of an edge in the tree.
func (k groupKey) dense(e edge) (b [denseKeySize]byte) {
	binary.BigEndian.PutUint64(b[:], uint64(k.node))
	b[8] = byte(k.dir)
	binary.BigEndian.PutUint32(b[9:], uint32(k.typ))
	binary.BigEndian.PutUint64(b[13:], uint64(e.other))
	binary.BigEndian.PutUint64(b[21:], uint64(e.rel))
	return b
}

func edgeAt(c *paged.Cursor) edge { return edge{graph.RelID(c.Uint64(0)), graph.NodeID(c.Uint64(8))} }

func newAdjacency(f *paged.File) adjacency {
	return adjacency{[2]paged.Table{paged.NewTable(f), paged.NewTable(f)}, paged.NewTree(f)}
}

func (a *adjacency) fork() adjacency {
	return adjacency{[2]paged.Table{a.rows[0].Fork(), a.rows[1].Fork()}, a.dense.Fork()}
}

// groups returns the row of a node, for group.cut.
func (a *adjacency) groups(node graph.NodeID, dir int) string { return a.rows[dir].Get(uint64(node)) }

// cut reads the first of some groups into g and returns the others.
func (g *group) cut(groups string) string {
	typ, at := paged.Uvarint(groups, 0)
	count, at := paged.Uvarint(groups, at)
	g.typ, g.count, g.size = graph.TypeID(typ), int(count), int(groups[at])
	end := at + 1 + g.count*g.size
	g.edges = groups[at+1 : end]
	return groups[end:]
}

func (g *group) among(types []graph.TypeID) bool {
	return len(types) == 0 || slices.Contains(types, g.typ)
}

// at returns an edge of a group that is not dense.
func (g *group) at(i int) edge {
	b := paged.Bytes(g.edges[i*g.size:])
	first := binary.LittleEndian.Uint64(b)
	if g.size == narrowEdge {
		return edge{graph.RelID(uint32(first)), graph.NodeID(first >> 32)}
	}
	return edge{graph.RelID(first), graph.NodeID(binary.LittleEndian.Uint64(b[8:]))}
}

// find splits a node's row around one group, which is empty if it is not there.
func (a *adjacency) find(k groupKey) (before string, g group, after string) {
	groups := a.groups(k.node, k.dir)
	for rest := groups; rest != ""; rest = after {
		if after = g.cut(rest); g.typ == k.typ {
			return groups[:len(groups)-len(rest)], g, after
		}
	}
	return groups, group{typ: k.typ, size: narrowEdge}, ""
}

// beginGroup starts a row with before and the header of a group, and leaves room for its edges and after.
func beginGroup(before string, typ graph.TypeID, count, size int, after string) []byte {
	const header = 6 // nearly always
	b := append(make([]byte, 0, len(before)+header+count*size+len(after)), before...)
	if count == 0 {
		return b
	}
	return append(binary.AppendUvarint(binary.AppendUvarint(b, uint64(typ)), uint64(count)), byte(size))
}

func (a *adjacency) add(k groupKey, edges ...edge) {
	before, g, after := a.find(k)
	count, size := g.count+len(edges), g.size
	if size == denseEdge || count > groupMax || count > longRowGroupMax && len(before)+len(after) > longRow {
		size = denseEdge
	} else if slices.ContainsFunc(edges, func(e edge) bool { return uint64(e.rel)|uint64(e.other) > math.MaxUint32 }) {
		size = wideEdge
	}
	b := beginGroup(before, k.typ, count, size, after)
	if size == g.size {
		b = append(b, g.edges...)
	} else {
		for i := range g.count {
			b = a.place(b, k, size, g.at(i))
		}
	}
	for _, e := range edges {
		b = a.place(b, k, size, e)
	}
	a.rows[k.dir].Set(uint64(k.node), paged.String(append(b, after...)))
}

// place appends an edge to the row b, or puts it into the tree.
func (a *adjacency) place(b []byte, k groupKey, size int, e edge) []byte {
	switch size {
	case narrowEdge:
		return binary.LittleEndian.AppendUint64(b, uint64(e.rel)|uint64(e.other)<<32)
	case wideEdge:
		return binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(b, uint64(e.rel)), uint64(e.other))
	}
	key := k.dense(e)
	a.dense.Set(string(key[:]), "")
	return b
}

// remove takes out an edge that is there.
func (a *adjacency) remove(k groupKey, e edge) {
	before, g, after := a.find(k)
	b := beginGroup(before, k.typ, g.count-1, g.size, after)
	if g.size == denseEdge {
		key := k.dense(e)
		a.dense.Delete(string(key[:]))
	} else {
		i := 0
		for g.at(i) != e {
			i++
		}
		b = append(append(b, g.edges[:i*g.size]...), g.edges[(i+1)*g.size:]...)
	}
	a.rows[k.dir].Set(uint64(k.node), paged.String(append(b, after...)))
}

func (a *adjacency) link(id graph.RelID, r graph.RelEnds) {
	a.add(groupKey{r.Start, 0, r.Type}, edge{id, r.End})
	a.add(groupKey{r.End, 1, r.Type}, edge{id, r.Start})
}

func (a *adjacency) unlink(id graph.RelID, r graph.RelEnds) {
	a.remove(groupKey{r.Start, 0, r.Type}, edge{id, r.End})
	a.remove(groupKey{r.End, 1, r.Type}, edge{id, r.Start})
}

// seek returns a cursor before the i-th edge of a dense group.
func (a *adjacency) seek(k groupKey, i int) paged.Cursor {
	first := k.dense(edge{})
	return a.dense.SeekRank(a.dense.Rank(paged.String(first[:])) + i)
}

// degree counts the edges of the types; none means all.
func (a *adjacency) degree(node graph.NodeID, dir int, types []graph.TypeID) (n int) {
	var g group
	for rest := a.groups(node, dir); rest != ""; {
		if rest = g.cut(rest); g.among(types) {
			n += g.count
		}
	}
	return n
}

// first returns the first relationship of the types that matches.
func (a *adjacency) first(node graph.NodeID, dir int, types []graph.TypeID, match func(graph.RelID) bool) (graph.RelID, bool) {
	var g group
	for rest := a.groups(node, dir); rest != ""; {
		if rest = g.cut(rest); !g.among(types) {
			continue
		}
		var c paged.Cursor
		if g.size == denseEdge {
			c = a.seek(groupKey{node, dir, g.typ}, 0)
		}
		for i := range g.count {
			var e edge
			if c.Next() {
				e = edgeAt(&c)
			} else {
				e = g.at(i)
			}
			if match(e.rel) {
				return e.rel, true
			}
		}
	}
	return 0, false
}

// between visits the edges from node to other.
func (a *adjacency) between(node, other graph.NodeID, dir int, types []graph.TypeID, visit func(graph.RelID, graph.TypeID)) {
	const short = 32 * narrowEdge // quicker to search than to look at the other end
	rest := a.groups(node, dir)
	if len(rest) > short {
		if theirs := a.groups(other, 1-dir); len(theirs) < len(rest) {
			node, other, dir, rest = other, node, 1-dir, theirs
		}
	}
	var g group
	for rest != "" {
		switch rest = g.cut(rest); {
		case !g.among(types):
		case g.size == denseEdge:
			key := groupKey{node, dir, g.typ}.dense(edge{other: other})
			prefix := paged.String(key[:denseKeySize-8])
			c := a.dense.Seek(prefix)
			for c.Next() && c.HasPrefix(prefix) {
				visit(graph.RelID(c.Uint64(0)), g.typ)
			}
		case g.size == narrowEdge:
			for b := paged.Bytes(g.edges); len(b) >= narrowEdge; b = b[narrowEdge:] {
				if both := binary.LittleEndian.Uint64(b); graph.NodeID(both>>32) == other {
					visit(graph.RelID(uint32(both)), g.typ)
				}
			}
		default:
			for i := range g.count {
				if e := g.at(i); e.other == other {
					visit(e.rel, g.typ)
				}
			}
		}
	}
}

// expand appends the edges [from, to) of a group to out, leaving loops out if asked to.
func (a *adjacency) expand(k groupKey, g *group, from, to int, skipLoops bool, out *graph.Adjacency) {
	old, most := len(out.Rel), to-from
	if min(cap(out.Rel), cap(out.Neighbour), cap(out.Type), cap(out.Outgoing)) < old+most {
		out.Rel, out.Neighbour = slices.Grow(out.Rel, most), slices.Grow(out.Neighbour, most)
		out.Type, out.Outgoing = slices.Grow(out.Type, most), slices.Grow(out.Outgoing, most)
	}
	end := old + most
	rels, others, types, outgoing := out.Rel[old:end], out.Neighbour[old:end], out.Type[old:end], out.Outgoing[old:end]
	switch g.size {
	case narrowEdge:
		b := paged.Bytes(g.edges[from*narrowEdge:])
		for i := range rels {
			both := binary.LittleEndian.Uint64(b[i*narrowEdge : i*narrowEdge+narrowEdge])
			rels[i], others[i] = graph.RelID(uint32(both)), graph.NodeID(both>>32)
			types[i], outgoing[i] = k.typ, k.dir == 0
		}
	case wideEdge:
		for i := range rels {
			e := g.at(from + i)
			rels[i], others[i], types[i], outgoing[i] = e.rel, e.other, k.typ, k.dir == 0
		}
	default:
		c := a.seek(k, from)
		for i := range rels {
			c.Next()
			e := edgeAt(&c)
			rels[i], others[i], types[i], outgoing[i] = e.rel, e.other, k.typ, k.dir == 0
		}
	}
	if skipLoops && slices.Contains(others, k.node) {
		end = old
		for i, other := range others {
			if other != k.node {
				rels[end-old], others[end-old] = rels[i], other
				end++
			}
		}
	}
	out.Rel = out.Rel[:end]
	out.Neighbour = out.Neighbour[:end]
	out.Type = out.Type[:end]
	out.Outgoing = out.Outgoing[:end]
}
