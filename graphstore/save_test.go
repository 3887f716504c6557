package graphstore

import (
	"testing"
	"time"
)

func TestSavePause(t *testing.T) {
	for _, c := range []struct {
		name                   string
		records, logged, large int
		want                   time.Duration
	}{
		{"a few small changes", 3, 300, 0, 500 * time.Millisecond},
		{"many small changes", 64, 6400, 0, 0},
		{"one large new value", 1, 1 << 20, 1 << 20, 0},
		{"a small change to a large record", 1, 100, 1 << 20, 500 * time.Millisecond},
		{"small changes to many large records", 64, 6400, 16 << 20, 2 * time.Second},
		{"a small change to a huge record", 1, 100, 200 << 20, 5 * time.Second},
	} {
		if got := savePause(c.records, c.logged, c.large); got != c.want {
			t.Errorf("after %s: %v, want %v", c.name, got, c.want)
		}
	}
}
