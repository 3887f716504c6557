package vector

import (
	"cmp"
	"encoding/binary"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"graticule/graphstore/internal/paged"
)

// Item is a Valid vector with its id.
type Item struct {
	ID     uint64
	Vector []float32
}

// BatchSize is how many items PutAll should get at once. They are all compared with each other.
const BatchSize = 128

// A newcomer is a vector on its way into the graph.
type newcomer struct {
	id       uint64
	prepared []float32 // nil if only its row is known
	row      string
	node     uint32
	near     [][]candidate // by level, nearest first
	copied   bool
}

// Put sets the vector of an id.
func (g *Graph) Put(id uint64, v []float32) { g.PutAll([]Item{{id, v}}, nil, 1) }

// PutAll sets the vectors of distinct ids. A graph with codes asks exact, unless that is nil, for some of its vectors.
//
// Workers only read the graph, and this goroutine writes between their steps (as in ParlayANN; Manohar et al., 2024).
func (g *Graph) PutAll(items []Item, exact Vectors, workers int) {
	crew, batch := g.crew(workers), make([]newcomer, len(items))
	crew.each(len(items), func(_ *walker, i int) {
		prepared := g.cfg.Similarity.prepare(items[i].Vector)
		batch[i] = newcomer{id: items[i].ID, prepared: prepared, row: g.rowOf(prepared)}
	})
	g.insert(slices.DeleteFunc(batch, func(n newcomer) bool {
		value, ok := g.byID.Get(paged.IDKey(n.id))
		return ok && g.row(nodeNumber(value)) == n.row
	}), exact, crew)
}

func (g *Graph) insert(batch []newcomer, exact Vectors, crew crew) {
	first := uint32(g.n)
	for i := range batch {
		n := &batch[i]
		g.Remove(n.id)
		n.node, n.near = uint32(g.n), make([][]candidate, g.levelOf(n.id)+1)
		g.n++
		g.vectors.Set(uint64(n.node), n.row)
		g.byID.Set(paged.IDKey(n.id), string(binary.AppendUvarint(nil, uint64(n.node))))
	}
	g.vectors.Settle()
	crew.each(len(batch), func(w *walker, i int) { w.findNeighbours(&batch[i], batch[:i]) })
	for i := range batch {
		n := &batch[i]
		for l, near := range n.near {
			near = slices.DeleteFunc(near, func(c candidate) bool { return c.node >= first && batch[c.node-first].copied })
			n.near[l] = near[:min(len(near), g.cfg.EfConstruction)]
		}
		if n.copied = g.attachCopy(n, exact); n.copied {
			n.near = nil
			continue
		}
		level := len(n.near) - 1
		if g.set(n.node, newNode(n.id, level)); level > g.top {
			g.entry, g.top = n.node, level
		}
	}
	g.linkBack(g.link(batch, crew), crew)
}

// findNeighbours looks in the graph as it was before the batch, and among the earlier newcomers.
func (w *walker) findNeighbours(n *newcomer, earlier []newcomer) {
	g, ef := w.g, w.g.cfg.EfConstruction
	g.load(n.row, &w.target)
	if level := min(len(n.near)-1, g.top); level >= 0 {
		for from := []candidate{w.descend(level)}; level >= 0; level-- {
			from = w.searchLevel(from, ef, level)
			n.near[level] = from
		}
	}
	for level, near := range n.near {
		linked := len(near)
		for i := range earlier {
			if other := &earlier[i]; level < len(other.near) {
				if d := g.estimate(&w.target, other.row); linked < ef || d < near[linked-1].distance {
					near = append(near, candidate{other.node, d})
				}
			}
		}
		sortCandidates(near)
		n.near[level] = near
	}
}

// An edge is a link that is still to be made.
type edge struct{ from, level, to uint32 }

// link gives the newcomers their links, and returns the reverse of those.
func (g *Graph) link(batch []newcomer, crew crew) (back []edge) {
	rows := make([]node, len(batch))
	crew.each(len(batch), func(w *walker, i int) {
		rows[i] = g.at(batch[i].node)
		for level, near := range batch[i].near {
			rows[i] = rows[i].withLinks(level, w.spread(near, g.cfg.M))
		}
	})
	for i, n := range batch {
		g.set(n.node, rows[i])
		for level := range n.near {
			for _, from := range rows[i].links(level) {
				back = append(back, edge{from, uint32(level), n.node})
			}
		}
	}
	return back
}

func (g *Graph) linkBack(edges []edge, crew crew) {
	slices.SortFunc(edges, func(a, b edge) int {
		if a.from != b.from {
			return cmp.Compare(a.from, b.from)
		}
		return cmp.Or(cmp.Compare(a.level, b.level), cmp.Compare(a.to, b.to))
	})
	var byNode [][]edge
	for len(edges) > 0 {
		n := 1
		for n < len(edges) && edges[n].from == edges[0].from {
			n++
		}
		byNode, edges = append(byNode, edges[:n]), edges[n:]
	}
	rows := make([]node, len(byNode))
	const grain = 16
	crew.each((len(byNode)+grain-1)/grain, func(w *walker, piece int) {
		for i := piece * grain; i < min((piece+1)*grain, len(byNode)); i++ {
			rows[i] = w.withEdges(byNode[i])
		}
	})
	for i, row := range rows {
		g.set(byNode[i][0].from, row)
	}
}

// withEdges returns the node that all edges come from, with links for them. A level that overflows loses a quarter of
// its links, the least useful ones: choosing them is costly, and need then not be done for each further link.
func (w *walker) withEdges(edges []edge) node {
	g, from := w.g, edges[0].from
	row := g.at(from)
	for len(edges) > 0 {
		level, most := int(edges[0].level), g.cfg.M
		links := append(make([]uint32, 0, 64), row.links(level)...)
		for ; len(edges) > 0 && int(edges[0].level) == level; edges = edges[1:] {
			links = append(links, edges[0].to)
		}
		if level == 0 {
			most *= 2
		}
		if len(links) > most {
			g.load(g.row(from), &w.target)
			all := w.measure(links)
			sortCandidates(all)
			links = w.spread(all, most-most/4)
		}
		row = row.withLinks(level, links)
	}
	return row
}

// A crew has a walker for each worker.
type crew []walker

func (g *Graph) crew(workers int) crew {
	return slices.Repeat(crew{{g: g}}, max(workers, 1))
}

// each calls work for the numbers below n. A worker's panic, such as a damaged page, is repeated in the caller.
func (c crew) each(n int, work func(w *walker, i int)) {
	var next atomic.Int64
	var panicked atomic.Pointer[any]
	run := func(w *walker) {
		for i := next.Add(1) - 1; i < int64(n); i = next.Add(1) - 1 {
			if work(w, int(i)); i%8 == 7 {
				runtime.Gosched() // replication must not wait for the runtime's preemption
			}
		}
	}
	var helpers sync.WaitGroup
	defer func() {
		if helpers.Wait(); panicked.Load() != nil {
			panic(*panicked.Load())
		}
	}()
	for i := 1; i < min(len(c), n); i++ {
		helpers.Go(func() {
			defer func() {
				if p := recover(); p != nil {
					panicked.Store(&p)
				}
			}()
			run(&c[i])
		})
	}
	run(&c[0])
}
