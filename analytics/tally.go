package analytics

import "math"

// tally sums weights by node or community. Clearing it takes time proportional to what was added.
type tally struct {
	sums  []float64
	order []Node // one longer than sums: add writes before it knows whether the key is new
	used  int
}

func newTally(n int) tally { return tally{sums: make([]float64, n), order: make([]Node, n+1)} }

// add ignores weights that are not positive.
func (t *tally) add(key Node, weight float64) {
	if weight > 0 {
		sum, fresh := t.sums[key], 0
		if sum <= 0 { // compiles without a branch, which would be mispredicted half of the time
			fresh = 1
		}
		t.order[t.used], t.sums[key] = key, sum+weight
		t.used += fresh
	}
}

// addSigned is add for weights of any sign. A sum that cancels out is kept as -0, to tell it from an unused key.
func (t *tally) addSigned(key Node, weight float64) {
	if math.Float64bits(t.sums[key]) == 0 {
		t.order[t.used] = key
		t.used++
	}
	if t.sums[key] += weight; t.sums[key] == 0 {
		t.sums[key] = math.Copysign(0, -1)
	}
}

func (t *tally) keys() []Node { return t.order[:t.used] }

func (t *tally) clear() {
	for _, key := range t.keys() {
		t.sums[key] = 0
	}
	t.used = 0
}
