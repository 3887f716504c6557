package analytics

import "math/rand/v2"

// random is a generator that is cheap enough to make for each node, so that what a node draws does not depend on
// which worker takes it.
type random struct{ rand.PCG }

func newRandom(seed, stream uint64) random {
	var r random
	r.Seed(seed, stream)
	r.Seed(r.Uint64(), r.Uint64()) // neighbouring streams begin far apart
	return r
}

// float returns a number in [0, 1).
func (r *random) float() float64 { return float64(r.Uint64()>>11) / (1 << 53) }

// below returns a number in [0, n), for n up to 2^32.
func (r *random) below(n int) int { return int(r.Uint64() >> 32 * uint64(n) >> 32) }

// sample moves a random choice of k nodes to the front, in random order, and returns them.
func (r *random) sample(nodes []Node, k int) []Node {
	k = min(k, len(nodes))
	for i := range k {
		other := i + r.below(len(nodes)-i)
		nodes[i], nodes[other] = nodes[other], nodes[i]
	}
	return nodes[:k]
}
