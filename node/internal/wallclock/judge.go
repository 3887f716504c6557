package wallclock

import (
	"slices"
	"time"
)

// Tolerance is how far two clocks may differ and still agree.
const Tolerance = 5 * time.Second

// verdict is what a comparison of clocks gives. Offsets are from this server's clock.
type verdict struct {
	offset time.Duration // of the clock to go by
	agreed bool          // it is that of a majority of at least two
	skew   time.Duration // how far this server's clock is ahead of the median of its peers
}

// judge chooses among the own clock and those of the peers. Without a majority it takes the earliest that is not before
// floor, a time that has been reached: a late stamp holds all later ones up, and an early one is corrected by the next.
func judge(peers []time.Duration, floor time.Duration) verdict {
	if len(peers) == 0 {
		return verdict{}
	}
	peers = slices.Sorted(slices.Values(peers))
	v := verdict{skew: -slices.MinFunc(peers[(len(peers)-1)/2:len(peers)/2+1], byMagnitude)}
	all := append([]time.Duration{0}, peers...) // the own clock first: it stays if it can
	near := func(a, b time.Duration) bool { return a-Tolerance <= b && b <= a+Tolerance }
	for _, candidate := range all {
		votes := 0
		for _, other := range all {
			if near(candidate, other) {
				votes++
			}
		}
		if votes > len(all)/2 {
			v.offset, v.agreed = candidate, true
			return v
		}
	}
	plausible := slices.DeleteFunc(all, func(offset time.Duration) bool { return offset+Tolerance < floor })
	if len(plausible) > 0 && !near(slices.Min(plausible), 0) {
		v.offset = slices.Min(plausible)
	}
	return v
}

func byMagnitude(a, b time.Duration) int { return int(min(max(a.Abs()-b.Abs(), -1), 1)) }
