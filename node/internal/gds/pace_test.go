package gds

import (
	"testing"
	"time"
)

func TestWriteBackYieldsOnlyToOtherWriters(t *testing.T) {
	for _, c := range []struct {
		commit  time.Duration
		commits uint64
		most    time.Duration
	}{
		{time.Millisecond, 1, 0},
		{0, 5, 0},
		{time.Millisecond, 2, 200 * time.Millisecond},
		{time.Minute, 900, time.Second},
	} {
		if pause := pauseAfter(c.commit, c.commits, time.Second); pause < c.most/2 || pause > c.most {
			t.Errorf("%+v: pause of %v", c, pause)
		}
	}
}
