package gds

import (
	"math/rand/v2"
	"time"
)

// A commit that reaches the leader behind a batch waits for it. If batches take well under a hundredth of the time, that
// is too rare to show in the 99th percentile.
const pausePerCommit = 200

// pauseAfter returns how long a write-back yields after a batch, given how long its commit took and how many commits the
// database had meanwhile, its own included. The jitter keeps two write-backs from yielding to each other in step.
func pauseAfter(commit time.Duration, commits uint64, limit time.Duration) time.Duration {
	pause := min(pausePerCommit*commit, limit)
	if commits <= 1 || pause <= 0 {
		return 0
	}
	return pause - rand.N(pause)/2
}
