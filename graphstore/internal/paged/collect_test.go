package paged

import (
	"testing"
	"time"
)

func TestCollectionsComeSoonerTheMoreAFileHasGrown(t *testing.T) {
	for excess, want := range map[int64]time.Duration{1: 8 * time.Second, 2: 4 * time.Second, 4: 2 * time.Second, 99: 2 * time.Second} {
		if got := collectInterval(time.Second, excess); got != want {
			t.Errorf("at %d times the allowance: %v, want %v", excess, got, want)
		}
	}
}
