package region

import (
	"testing"
	"testing/synctest"
	"time"
)

// untilDiscovered returns how long that took on the test's clock.
func untilDiscovered(r *running) time.Duration {
	began := time.Now()
	for tick := time.Tick(time.Millisecond); !r.Discovered() && time.Since(began) < time.Minute; {
		<-tick
		synctest.Wait() // for what happens at the same instant
	}
	return time.Since(began)
}

func TestDiscoveryEndsWithTheClusterInView(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1)
		defer w.stopAll()
		w.net.SetRTT(id(1), id(2), 400*time.Millisecond)
		if took := untilDiscovered(w.start(1)); took != 0 {
			t.Errorf("the only seed waited %v", took)
		}
		late := w.start(2)
		if took := untilDiscovered(late); took >= discoveryTimeout || len(late.Topology().Alive()) != 2 {
			t.Errorf("after %v it sees %v", took, late.Topology().Alive())
		}
	})
}

func TestDiscoveryEndsThoughSeedsAreDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 2)
		defer w.stopAll()
		if took := untilDiscovered(w.start(3)); took != discoveryTimeout {
			t.Errorf("a server that reaches no seed waited %v", took)
		}
		if took := untilDiscovered(w.start(1)); took > dialLimit {
			t.Errorf("a seed waited %v for another", took)
		}
	})
}
