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
	return float32(euclideanRounding * squaredNorm(v))
}

// copyKey orders the copies of an original by descending offset.
func copyKey(original uint32, offset float32, node uint32) string {
	key := binary.BigEndian.AppendUint32(make([]byte, 0, 12), original)
	return string(binary.BigEndian.AppendUint64(key, uint64(^math.Float32bits(offset))<<32|uint64(node)))
}

// attachCopy makes a newcomer a copy if its neighbours, nearest first, include an original for it.
func (g *Graph) attachCopy(n *newcomer, exact Vectors) bool {
	near := n.near[0]
	if len(near) == 0 {
		return false
	}
	original, limit := near[0], g.cfg.Similarity.rounding(n.prepared)
	if len(near) > g.cfg.M {
		limit = max(limit, copyShare*near[g.cfg.M].distance)
	}
	offset, within := g.offsetFrom(original, n, limit, exact)
	if !within || math.IsInf(float64(limit), 1) {
		return false
	}
	g.set(n.node, newCopy(n.id, original.node, offset))
	g.copies.Set(copyKey(original.node, offset, n.node), "")
	if o := g.at(original.node); !o.is(hasCopies) {
		g.set(original.node, o.marked(hasCopies))
	}
	return true
}

// offsetFrom returns at least the exact offset of a newcomer from a node, and whether the two are within limit. Equal
// codes always are, since a walk could not tell them apart.
func (g *Graph) offsetFrom(original candidate, n *newcomer, limit float32, exact Vectors) (offset float32, within bool) {
	s := g.cfg.Similarity
	if g.codes == nil {
		offset = s.offset(n.prepared, g.vector(original.node))
		return offset, offset <= limit
	}
	own, other := headerOf(n.row), headerOf(g.row(original.node))
	if own.fingerprint == other.fingerprint {
		return 0, true
	}
	between, errors := math.Sqrt(float64(original.distance)), math.Sqrt(s.unit())*(float64(own.error)+float64(other.error))
	if between-errors > math.Sqrt(float64(limit)) {
		return 0, false
	}
	if exact != nil && n.prepared != nil { // the original may have been replaced since it was linked
		v := exact(g.at(original.node).id(), nil)
		if s.prepareInPlace(v) && fingerprintOf(v) == other.fingerprint {
			offset = s.offset(n.prepared, v)
			return offset, offset <= limit || original.distance == 0
		}
	}
	return float32((between + errors) * (between + errors)), original.distance <= limit
}

// offerCopies ranks the copies of an original that is at least floor away. By the triangle inequality none is nearer
// than the original less its offset, so of exact copies only as many are read as the result has room for.
func (s *search) offerCopies(original uint32, floor float32) {
	prefix := copyKey(original, 0, 0)[:4]
	for c := s.g.copies.Seek(prefix); c.Next() && c.HasPrefix(prefix) && s.err == nil; {
		tail := c.Uint64(0)
		i, offset := uint32(tail), math.Float32frombits(^uint32(tail>>32))
		if !s.best.admits(closer(floor, offset)) {
			return
		}
		if s.takes(s.g.at(i)) {
			floor = max(floor, closer(s.rank(i), offset))
		}
	}
}

// closer returns the least distance of a vector that is offset away from one at distance.
func closer(distance, offset float32) float32 {
	if offset == 0 {
		return distance
	}
	gap := math.Sqrt(float64(max(0, distance))) - math.Sqrt(float64(offset))
	if gap > 0 {
		return float32(gap * gap)
	}
	return min(distance, 0)
}

// LinksCopies reports whether some node's two nearest links lead to copies of it. Such a graph may trap searches and
// must be built anew. It is for graphs from DecodeVersion1, and reads every vector.
func (g *Graph) LinksCopies() bool {
	s := g.cfg.Similarity
	for i := uint32(0); g.codes == nil && int(i) < g.n; i++ {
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
