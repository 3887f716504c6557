package vector

import (
	"encoding/binary"
	"math"
)

// Many vectors in one place would link only to each other and fill the candidate list of every search that comes by,
// which then cannot leave. So only the first of them, the original, is linked. The others are its copies: each keeps
// its own vector and its offset, the distance from the original, and is compared only when a search finds the original.

const (
	// A vector is a copy if its offset is at most this share of the distance to its Mth neighbour. Distances are
	// squares, so that is 3 % of the way.
	copyShare = 1e-3

	// It is also one if rounding may explain the offset, which needs no neighbours for comparison.
	cosineRounding    = 1e-5
	euclideanRounding = 1e-10 // of the squared length
)

// offset is the distance of two prepared vectors, computed so that it is accurate near zero.
func (s Similarity) offset(a, b []float32) float32 {
	if s == Cosine {
		return Euclidean.distance(a, b) / 2
	}
	return Euclidean.distance(a, b)
}

// rounding is the offset from v that two computations of the same embedding may have.
func (s Similarity) rounding(v []float32) float32 {
	if s == Cosine {
		return cosineRounding
	}
	var squares float32
	for _, x := range v {
		squares += x * x
	}
	return euclideanRounding * squares
}

// copyKey orders the copies of an original by descending offset.
func copyKey(original uint32, offset float32, node uint32) string {
	key := binary.BigEndian.AppendUint32(make([]byte, 0, 12), original)
	return string(binary.BigEndian.AppendUint64(key, uint64(^math.Float32bits(offset))<<32|uint64(node)))
}

// attachCopy makes the new node i a copy if its neighbours, nearest first, include an original for it.
func (g *Graph) attachCopy(i uint32, v []float32, near []candidate) bool {
	original, limit := near[0].node, g.cfg.Similarity.rounding(v)
	if len(near) > g.cfg.M {
		limit = max(limit, copyShare*near[g.cfg.M].distance)
	}
	offset := g.cfg.Similarity.offset(v, g.vector(original))
	if offset > limit || math.IsInf(float64(limit), 1) {
		return false
	}
	g.set(i, newCopy(g.at(i).id(), original, offset))
	g.copies.Set(copyKey(original, offset, i), "")
	if n := g.at(original); !n.is(hasCopies) {
		g.set(original, n.marked(hasCopies))
	}
	return true
}

// offerCopies adds the copies of an original to best. By the triangle inequality none is nearer to v than the original
// less its offset, so of exact copies only as many are read as best has room for.
func (g *Graph) offerCopies(v []float32, original candidate, takes func(node) bool, best *shortlist) {
	prefix := copyKey(original.node, 0, 0)[:4]
	reach := math.Sqrt(float64(max(0, original.distance)))
	for c := g.copies.Seek(prefix); c.Next() && c.HasPrefix(prefix); {
		tail := c.Uint64(0)
		i, offset := uint32(tail), math.Float32frombits(^uint32(tail>>32))
		nearest := original.distance
		if offset > 0 {
			gap := max(0, reach-math.Sqrt(float64(offset)))
			nearest = min(nearest, float32(gap*gap))
		}
		if !best.admits(nearest) {
			return
		}
		if takes(g.at(i)) {
			best.offer(candidate{i, g.distance(v, i)})
		}
	}
}

// LinksCopies reports whether some node's two nearest links lead to copies of it. Such a graph may trap searches and
// must be built anew. It reads every vector.
func (g *Graph) LinksCopies() bool {
	s := g.cfg.Similarity
	for i := range uint32(g.n) {
		if links := g.at(i).links(0); len(links) >= 2 {
			v := g.vector(i)
			limit := max(s.rounding(v), copyShare*s.offset(v, g.vector(links[len(links)-1])))
			if s.offset(v, g.vector(links[0])) <= limit && s.offset(v, g.vector(links[1])) <= limit {
				return true
			}
		}
	}
	return false
}
