package vector

import (
	"cmp"
	"slices"

	"graticule/graphstore/internal/paged"
	"graticule/internal/simd"
)

// candidate is a node with its distance from what is searched.
type candidate struct {
	node     uint32
	distance float32
}

func compareCandidates(a, b candidate) int {
	if a.nearer(b) {
		return -1
	}
	return cmp.Or(cmp.Compare(a.distance, b.distance), cmp.Compare(a.node, b.node))
}

func sortCandidates(cs []candidate) { slices.SortFunc(cs, compareCandidates) }

// A walker moves through a graph towards a target. It holds the buffers of one goroutine.
type walker struct {
	g       *Graph
	target  probe
	open    minHeap
	nodes   []uint32
	rows    []string
	near    []candidate
	picked  []probe
	rowSize int
}

// ahead is how many rows are on their way into the cache while one is compared.
const ahead = 4

// measure returns the distances of nodes, and leaves their rows in w.rows. Both are valid until its next call.
func (w *walker) measure(nodes []uint32) []candidate {
	if w.rowSize == 0 {
		w.rowSize = len(w.g.row(0))
	}
	w.rows, w.near = paged.Gather(&w.g.vectors, w.rowSize, nodes, w.rows[:0]), w.near[:0]
	for _, row := range w.rows[:min(ahead, len(nodes))] {
		simd.Prefetch(paged.Bytes(row))
	}
	for j, i := range nodes {
		if j+ahead < len(nodes) {
			simd.Prefetch(paged.Bytes(w.rows[j+ahead]))
		}
		w.near = append(w.near, candidate{i, w.g.estimate(&w.target, w.rows[j])})
	}
	return w.near
}

// expand measures the links that were not seen yet.
func (w *walker) expand(links []uint32, seen *visited) []candidate {
	w.nodes = seen.addAll(links, w.nodes)
	return w.measure(w.nodes)
}

// descend walks from the entry to the nearest node that it meets above a level.
func (w *walker) descend(level int) candidate {
	at := w.measure([]uint32{w.g.entry})[0]
	for l := w.g.top; l > level; {
		from := at
		for _, c := range w.measure(w.g.at(at.node).links(l)) {
			if c.distance < at.distance {
				at = c
			}
		}
		if at.node == from.node {
			l--
		}
	}
	return at
}

// searchLevel walks from some nodes to the ef nearest of a level, and returns them nearest first.
func (w *walker) searchLevel(from []candidate, ef, level int) []candidate {
	seen := newVisited(w.g.n)
	defer seen.release()
	best := newShortlist(ef)
	w.open = w.open[:0]
	for _, c := range from {
		seen.add(c.node)
	}
	for next := from; ; {
		for _, c := range next {
			if best.admits(c.distance) {
				w.open.push(c)
				best.offer(c)
			}
		}
		if len(w.open) == 0 || best.full() && w.open[0].distance > best.farthest() {
			return best.drain()
		}
		next = w.expand(w.g.at(w.open.pop().node).links(level), seen)
	}
}

// spread picks up to m of the candidates, which come nearest first: those that are not nearer to one already picked
// than to the target, then the nearest others.
func (w *walker) spread(all []candidate, m int) []uint32 {
	links, others := make([]uint32, 0, m), w.nodes[:0]
	if len(w.picked) < m {
		w.picked = make([]probe, m)
	}
	for _, c := range all {
		if len(links) == m {
			break
		}
		row, lone := w.g.row(c.node), true
		for i := 0; lone && i < len(links) && len(all) > m; i++ {
			lone = w.g.estimate(&w.picked[i], row) >= c.distance
		}
		if lone {
			w.g.load(row, &w.picked[len(links)])
			links = append(links, c.node)
		} else {
			others = append(others, c.node)
		}
	}
	w.nodes = others
	return append(links, others[:min(len(others), m-len(links))]...)
}
