package graphstore

import "time"

// sightingsPerLimit is into how many steps the time limit is divided, which bounds both their number and the delay.
const sightingsPerLimit = 64

// sighting says that the commits up to an index existed at an instant of the monotonic clock.
type sighting struct {
	index uint64
	at    time.Time
}

// sightings give an age to commits whose time is in the future, after a leader whose clock was ahead. They are not
// stored, so such commits are kept for the whole limit again after a restart.
type sightings []sighting

// outlived notes the last commit if it is ahead, and returns the index up to which commits are older than a limit.
func (s *sightings) outlived(last uint64, ahead bool, limit time.Duration) (index uint64) {
	if limit <= 0 {
		*s = nil
		return 0
	}
	if n := len(*s) - 1; ahead && (n < 0 || (*s)[n].index < last && time.Since((*s)[n].at) >= limit/sightingsPerLimit) {
		*s = append(*s, sighting{last, time.Now()})
	}
	for len(*s) > 1 && time.Since((*s)[1].at) > limit {
		*s = (*s)[1:]
	}
	if len(*s) > 0 && time.Since((*s)[0].at) > limit {
		return (*s)[0].index
	}
	return 0
}
