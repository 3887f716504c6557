package vector

import (
	"cmp"
	"context"
	"math"
	"slices"
)

// Hit is a vector that was found, with its score from 0 to 1.
type Hit struct {
	ID    uint64
	Score float32
}

// Best sorts hits by descending score and then by id, and returns the first k.
func Best(hits []Hit, k int) []Hit {
	slices.SortFunc(hits, func(a, b Hit) int { return cmp.Or(cmp.Compare(b.Score, a.Score), cmp.Compare(a.ID, b.ID)) })
	return hits[:min(k, len(hits))]
}

// Query asks for the K vectors nearest to a Valid one.
type Query struct {
	Vector []float32
	K      int
	// Accept says which ids may be found; nil means all. Its error ends the search.
	Accept func(id uint64) (bool, error)
	// Exact has the vectors of the accepted ids. A graph with codes needs it, or its scores are estimates.
	Exact Vectors
}

const exactMax = 1000 // vectors that are all compared exactly

// A walk goes on until the next node is slack times as far as the Kth nearest so far (Al-Jazzazi et al., 2025). It so
// does more work where many vectors are about equally near, which is where a graph misses most. It finds at least efMin
// vectors more than K, and at most efSpan times that many.
const (
	efMin  = 30
	efSpan = 32
)

// slack grows slowly with a graph, as the share of the nearest that a walk misses would otherwise.
func (g *Graph) slack() float32 {
	return float32(1.2 + 0.012*max(0, math.Log2(float64(g.Len())/16_000)))
}

// Search gives the k vectors nearest to v that accept takes, the nearest first; a nil accept takes all.
func (g *Graph) Search(v []float32, k int, accept func(id uint64) bool) []Hit {
	q := Query{Vector: v, K: k}
	if accept != nil {
		q.Accept = func(id uint64) (bool, error) { return accept(id), nil }
	}
	hits, _ := g.Find(context.Background(), q) // neither can fail
	return hits
}

// Find returns the hits of a query, the nearest first.
func (g *Graph) Find(ctx context.Context, q Query) ([]Hit, error) {
	if q.K = min(q.K, g.Len()); q.K <= 0 {
		return nil, nil
	}
	s := g.newSearch(ctx, q)
	ef, done := q.K+efMin, false
	if g.Len() > exactMax {
		for share := s.selectivity(); !done && s.err == nil && walkPays(g.n, ef, share); ef *= 4 {
			done = s.walk(ef)
		}
	}
	if !done {
		s.scan()
	}
	return s.hits()
}

// What the steps of a search cost, in calls of a simple filter.
const (
	costOfComparing = 1  // one code, in a scan
	costOfExpanding = 16 // one node, in a walk
	usualWalk       = 4  // times ef is how many vectors a walk finds
)

// walkPays reports whether a walk to ef accepted vectors is cheaper than a scan, if a share of the nodes is accepted.
func walkPays(nodes, ef int, share float64) bool {
	return usualWalk*float64(ef)*costOfExpanding < share*scanCost(nodes, share)
}

func scanCost(nodes int, share float64) float64 { return float64(nodes) * (1 + share*costOfComparing) }

// A search is one run of Find.
type search struct {
	walker
	Query
	ctx   context.Context
	err   error
	asked int
	best  shortlist // by exact distance

	buf  []float32
	last struct { // vector that was ranked, since equal ones come in runs
		fingerprint fingerprint
		distance    float32
	}
}

func (g *Graph) newSearch(ctx context.Context, q Query) *search {
	s := &search{walker: walker{g: g}, Query: q, ctx: ctx}
	if s.target.prepared = g.cfg.Similarity.prepare(q.Vector); g.codes != nil {
		g.codes.round(s.target.prepared, false, &s.target)
	}
	return s
}

// takes reports whether a node may be found.
func (s *search) takes(n node) (ok bool) {
	if s.asked++; s.asked%1024 == 0 && s.err == nil {
		s.err = context.Cause(s.ctx)
	}
	if ok = s.err == nil && !n.is(removed); ok && s.Accept != nil {
		ok, s.err = s.Accept(n.id())
	}
	return ok
}

// selectivity estimates the share of the nodes that may be found, at a small part of the cost of either way to search.
func (s *search) selectivity() float64 {
	const enough = 12
	taken, tries := 0, 0
	for ; taken < enough && tries < max(s.g.n/64, 4*enough); tries++ {
		if s.takes(s.g.at(s.g.randomNode(uint64(tries)))) {
			taken++
		}
	}
	return float64(taken) / float64(tries)
}

// walk reports whether it has found the result. It gives up once it has cost as much as a scan, which happens when the
// accepted vectors lie far from the query. It also fails if the codes were too coarse to tell where to stop.
func (s *search) walk(ef int) bool {
	g, seen, slack := s.g, newVisited(s.g.n), s.g.slack()
	defer seen.release()
	var found, passed []candidate // accepted ones, nearest first; others that have copies
	s.open = append(s.open[:0], s.descend(0))
	seen.add(s.open[0].node)
	reach, beyond := float32(math.Inf(1)), candidate{distance: float32(math.Inf(1))}
	for budget := scanCost(g.n, 1); len(s.open) > 0 && s.open[0].distance <= reach; budget -= costOfExpanding {
		if budget < 0 || s.err != nil {
			return false
		}
		c := s.open.pop()
		n := g.at(c.node)
		if s.takes(n) {
			at, _ := slices.BinarySearchFunc(found, c, compareCandidates)
			found = slices.Insert(found, at, c)
			reach = reachOf(found, s.K, ef, slack)
		} else if n.is(hasCopies) {
			passed = append(passed, c)
		}
		for _, next := range s.expand(n.links(0), seen) {
			if next.distance <= reach {
				s.open.push(next)
			} else if next.nearer(beyond) {
				beyond = next
			}
		}
	}
	if len(s.open) > 0 && s.open[0].nearer(beyond) {
		beyond = s.open[0]
	}
	s.rankWithCopies(found, passed)
	stopped := !math.IsInf(float64(beyond.distance), 1)
	return s.best.full() && (!stopped || !s.best.admits(s.floorOf(beyond)))
}

// reachOf returns the distance beyond which a walk ends.
func reachOf(found []candidate, k, ef int, slack float32) float32 {
	if len(found) < ef {
		return float32(math.Inf(1))
	}
	reach := max(found[ef-1].distance, slack*found[k-1].distance)
	if len(found) >= efSpan*ef {
		return min(reach, found[efSpan*ef-1].distance)
	}
	return reach
}

func (s *search) floorOf(c candidate) float32 {
	if s.Exact == nil {
		return c.distance
	}
	return s.g.floor(&s.target, s.g.row(c.node), c.distance)
}

func (s *search) rankWithCopies(found, passed []candidate) {
	s.best = newShortlist(s.K)
	for _, c := range found {
		floor := s.floorOf(c)
		if s.best.admits(floor) {
			floor = s.rank(c.node)
		}
		if s.g.at(c.node).is(hasCopies) {
			s.offerCopies(c.node, floor)
		}
	}
	for _, c := range passed {
		s.offerCopies(c.node, s.floorOf(c))
	}
}

// scan compares the codes of all accepted nodes, and ranks those that may be among the nearest.
func (s *search) scan() {
	g := s.g
	s.best, s.open, s.nodes = newShortlist(s.K), s.open[:0], s.nodes[:0]
	coarse := g.codes != nil && s.Exact != nil && g.Len() > exactMax
	for i := 0; i < g.n && s.err == nil; i++ {
		switch {
		case !s.takes(g.at(uint32(i))):
		case coarse:
			s.nodes = append(s.nodes, uint32(i))
		default:
			s.rank(uint32(i))
		}
	}
	for nodes := range slices.Chunk(s.nodes, 16) {
		for j, c := range s.measure(nodes) {
			s.open.push(candidate{c.node, g.floor(&s.target, s.rows[j], c.distance)})
		}
	}
	for len(s.open) > 0 && s.best.admits(s.open[0].distance) && s.err == nil {
		s.rank(s.open.pop().node)
		s.err = s.ctx.Err()
	}
}

// rank offers a node to the result by its exact distance, and returns that.
func (s *search) rank(i uint32) float32 {
	g, row := s.g, s.g.row(i)
	if g.codes == nil || s.Exact == nil {
		s.last.distance = g.estimate(&s.target, row)
	} else if f := headerOf(row).fingerprint; f != s.last.fingerprint {
		s.buf = s.Exact(g.at(i).id(), s.buf)
		if len(s.buf) != len(s.Vector) || !g.cfg.Similarity.prepareInPlace(s.buf) {
			panic("vector: an accepted id has no exact vector")
		}
		s.last.fingerprint, s.last.distance = f, g.cfg.Similarity.distance(s.target.prepared, s.buf)
	}
	s.best.offer(candidate{i, s.last.distance})
	return s.last.distance
}

func (s *search) hits() ([]Hit, error) {
	if s.err != nil {
		return nil, cmp.Or(context.Cause(s.ctx), s.err)
	}
	found := s.best.drain()
	hits := make([]Hit, len(found))
	for i, c := range found {
		hits[i] = Hit{s.g.at(c.node).id(), s.g.cfg.Similarity.score(c.distance)}
	}
	return Best(hits, s.K), nil
}
