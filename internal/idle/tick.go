package idle

import "time"

// UntilTick returns the time to the next multiple of period on the clock. Polls that wait for it share one wake-up of
// the process, which costs far more than most of them do.
func UntilTick(period time.Duration) time.Duration {
	now := time.Now()
	return now.Truncate(period).Add(period).Sub(now)
}
