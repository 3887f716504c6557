package controller

import (
	"testing"
	"time"

	"graticule/catalog"
)

func TestDetectorDampsFlapping(t *testing.T) {
	const grace = 10 * time.Second
	var d detector
	for i, step := range []struct {
		down    bool
		seconds int
		want    catalog.Liveness
	}{
		{false, 1, catalog.Stable},
		// Short outages do not add up.
		{true, 9, catalog.Down}, {false, 1, catalog.Returned}, {true, 9, catalog.Down}, {true, 2, catalog.Lost},
		{false, 9, catalog.Returned}, {false, 2, catalog.Stable},
		// The second loss doubles the hold-down, and a long calm resets it.
		{true, 11, catalog.Lost}, {false, 19, catalog.Returned}, {false, 100, catalog.Stable},
		{true, 11, catalog.Lost}, {false, 11, catalog.Stable},
	} {
		var down []string
		if step.down {
			down = []string{"a"}
		}
		for range step.seconds {
			d.observe(down, time.Second, grace)
		}
		if got := d.liveness(grace)["a"]; got != step.want {
			t.Errorf("step %d: %v, want %v", i, got, step.want)
		}
		if off := d.liveness(-1)["a"]; off == catalog.Lost || off == catalog.Returned {
			t.Errorf("step %d, self-healing off: %v", i, off)
		}
	}
}
