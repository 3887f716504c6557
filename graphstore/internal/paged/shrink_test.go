package paged

import (
	"runtime"
	"testing"
	"testing/synctest"
	"time"
)

func TestAShrunkCacheGrowsBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const limit, size = 1 << 20, 1 << 10
		cache := NewCache(limit)
		file := &File{cfg: FileConfig{Cache: cache}}
		var pages []*page
		fill := func() int64 {
			for range limit / size {
				pages = append(pages, file.newPage(make([]byte, size), disposable))
			}
			return cache.Stats().Used
		}
		fill()
		if dropped := cache.Shrink(limit / 4); dropped < limit/4 || dropped > limit/2 || fill() != limit-dropped {
			t.Errorf("dropped %d bytes, and holds %d", dropped, cache.Stats().Used)
		}
		if cache.Shrink(limit); cache.Shrink(limit) != 0 || fill() != limit/4 {
			t.Errorf("%d bytes are left", cache.Stats().Used)
		}
		for range regrowSteps {
			time.Sleep(2 * regrowInterval)
			fill()
		}
		if used := fill(); used != limit {
			t.Errorf("grew back to %d bytes", used)
		}
		runtime.KeepAlive(pages)
	})
}
