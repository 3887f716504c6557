package headroom

import "sync"

// Cache is memory that can be given up at the cost of speed.
type Cache interface {
	// Shrink drops about n bytes for a while, and returns how many it dropped.
	Shrink(n int64) int64
}

var caches sync.Map // of Cache

// Register offers a cache to Reclaim until unregister is called.
func Register(c Cache) (unregister func()) {
	caches.Store(c, nil)
	return func() { caches.Delete(c) }
}

// Reclaim asks the caches for n bytes and reports whether they dropped any. The next collection frees those.
func Reclaim(n int64) bool {
	missing := n
	for c := range caches.Range {
		if missing > 0 {
			missing -= c.(Cache).Shrink(missing)
		}
	}
	return missing < n
}
