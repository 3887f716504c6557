package gcpace

import "testing"

func TestCachedBytesEarnLessGarbage(t *testing.T) {
	for _, c := range []struct{ cached, granted, want int64 }{{0, 0, 100}, {800, 500, 25}, {800, 1300, 50}, {2000, 0, 6}} {
		if got := percentBeside(1000<<20, c.cached<<20, c.granted<<20); int64(got) != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
