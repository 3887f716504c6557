package analytics

import (
	"slices"

	"graticule/internal/simd"
)

const (
	// randomGroup is how many consecutive nodes share their random partners, which are then read from memory once.
	randomGroup = 16
	// offerBatch is how many offers are made together. Taking a lock waits for a cache miss, so their lists are
	// prefetched first.
	offerBatch = 128
)

// A joiner is the state of one worker in an iteration of KNN.
type joiner struct {
	*descent
	random
	partners            []Node
	similarities, worst []float64
	offers              []Pair // not made yet
	updates, compared   int64
}

func (w *joiner) prefetch(nodes []Node) {
	w.similarity.Prefetch(nodes)
	for _, v := range nodes {
		simd.Prefetch(w.guards[v:][:1])
	}
}

// join compares each of the first nodes with all that follow it.
func (w *joiner) join(nodes []Node, first int) {
	w.loadWorst(nodes)
	for i, a := range nodes[:first] {
		w.compare(a, w.worst[i], nodes[i+1:], w.worst[i+1:])
	}
}

// joinAtRandom compares each node of a range with RandomJoins random ones.
func (w *joiner) joinAtRandom(from, to Node) {
	for left := min(w.RandomJoins, len(w.guards)); left > 0; left -= len(w.partners) {
		w.job.check()
		w.partners = w.partners[:0]
		for range min(left, 32) {
			w.partners = append(w.partners, Node(w.below(len(w.guards))))
		}
		w.prefetch(w.partners)
		w.loadWorst(w.partners)
		for u := from; u < to; u++ {
			w.compare(u, w.guards[u].worst.load(), w.partners, w.worst)
		}
	}
}

// loadWorst copies the least similarity that each node accepts. That only rises, so a copy is enough to refuse most.
func (w *joiner) loadWorst(nodes []Node) {
	w.similarities, w.worst = slices.Grow(w.similarities[:0], len(nodes))[:len(nodes)], w.worst[:0]
	for _, v := range nodes {
		w.worst = append(w.worst, w.guards[v].worst.load())
	}
}

// compare offers a node and each of the others to each other, unless they are less similar than the worst.
func (w *joiner) compare(a Node, ownWorst float64, others []Node, worst []float64) {
	w.similarity.Compare(a, others, w.similarities)
	w.compared += int64(len(others))
	for at, s := range w.similarities[:len(others)] {
		if s >= ownWorst && a != others[at] {
			w.offers = append(w.offers, Pair{a, others[at], s})
		}
		if s >= worst[at] && a != others[at] {
			w.offers = append(w.offers, Pair{others[at], a, s})
		}
	}
	if len(w.offers) >= offerBatch {
		w.flush()
	}
}

func (w *joiner) flush() {
	last := None
	for _, p := range w.offers {
		if p.Source != last {
			last = p.Source
			simd.Prefetch(w.of(last))
		}
	}
	for _, p := range w.offers {
		w.updates += w.offer(p.Source, p.Target, p.Similarity, &w.random)
	}
	w.offers = w.offers[:0]
}
