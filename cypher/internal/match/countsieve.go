package match

import (
	"slices"

	"graticule/cypher/internal/eval"
	"graticule/graph"
)

// When only conditions read the far node, as in a.id < c.id, it needs no rows and no classes. The conditions are
// computed on columns at the end of the spine, and the matches that pass are summed for the root.

// pairSieve sums the matches of one class of roots that pass the conditions.
type pairSieve struct {
	termSum
	r       *eval.Run
	preds   []predicate
	matches int64
	// Terms also reach nodes that are in no match, and then cancel out. An error counts only at the others.
	failed map[graph.NodeID]int64

	lane     [1]eval.Lane
	chunk    eval.Chunk
	verdicts graph.Column
	ways     []int64
}

func (s *pairSieve) add(f eval.Frame, nodes []graph.NodeID, ways []int64) error {
	if len(nodes) == 0 {
		return nil
	}
	s.lane[0].Nodes, s.ways = nodes, append(s.ways[:0], ways[:len(nodes)]...)
	s.chunk = eval.Chunk{F: f, N: len(nodes), Lanes: s.lane[:]}
	if slices.ContainsFunc(s.preds, func(p predicate) bool { return !s.sift(p.vector) }) {
		for i, id := range nodes {
			ok, err := s.passes(f, id)
			if s.ways[i] = ways[i] * int64(eval.Bit(ok)); err != nil {
				s.failed[id] += s.factor * ways[i]
			}
		}
	}
	total := int64(0)
	for _, n := range s.ways {
		total = addCounts(total, n)
	}
	s.matches += s.factor * total
	return s.admit(total)
}

// sift clears the ways to the nodes that fail a condition. It returns false if that must be done row by row.
func (s *pairSieve) sift(condition eval.Vector) bool {
	v := &s.verdicts
	if condition == nil || condition(s.r, &s.chunk, v) != nil {
		return false
	}
	ways := s.ways
	if !v.Boxed && !v.Mixed && v.Kind == graph.KindBool {
		for i, b := range v.Bits {
			ways[i] *= int64(b)
		}
		return true
	}
	for i := range ways {
		x, err := eval.Truth(v.At(i))
		if err != nil {
			return false
		}
		ways[i] *= int64(eval.Bit(x.IsTrue()))
	}
	return true
}

func (s *pairSieve) passes(f eval.Frame, far graph.NodeID) (bool, error) {
	f[s.lane[0].Slot] = graph.NodeRef(far)
	for i := range s.preds {
		if v, err := s.preds[i].test(s.r, f); err != nil || !v.IsTrue() {
			return false, err
		}
	}
	return true, nil
}

func (s *pairSieve) flush(f eval.Frame, next eval.Push) error {
	matches := s.matches
	defer clear(s.failed)
	s.matches = 0
	for id, n := range s.failed {
		if n == 0 {
			continue
		}
		ok, err := s.passes(f, id)
		if err != nil {
			return err
		}
		matches += n * int64(eval.Bit(ok))
	}
	return weigh(s.r, matches, f, next)
}
