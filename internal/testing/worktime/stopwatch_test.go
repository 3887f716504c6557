package worktime

import (
	"testing"
	"time"
)

func TestWhatIsCharged(t *testing.T) {
	for name, c := range map[string]struct{ wall, cpu, want time.Duration }{
		"an idle machine": {100, 100, 100},
		"a busy machine":  {100, 20, 20},
		"several cores":   {100, 190, 100},
		"a wait":          {100, 0, 10},
	} {
		if got := charged(c.wall, c.cpu); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
