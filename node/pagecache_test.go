package node

import "testing"

func TestMemoryBudget(t *testing.T) {
	const mib = 1 << 20
	for name, c := range map[string]struct {
		limits                    MemoryLimits
		available, cache, process int64
	}{
		"defaults":           {MemoryLimits{}, 1000, 250, 800},
		"unknown machine":    {MemoryLimits{}, 0, 1024, 0},
		"heap and cache":     {MemoryLimits{Heap: 256 * mib, PageCache: 80 * mib}, 8000, 80, 346},
		"tiny heap":          {MemoryLimits{Heap: mib, PageCache: 80 * mib}, 0, 80, 218},
		"of a larger server": {MemoryLimits{Heap: 8000 * mib, PageCache: 8000 * mib}, 1000, 500, 800},
	} {
		cache, process := c.limits.pageCacheBytes(c.available*mib)/mib, c.limits.processBytes(c.available*mib)/mib
		if cache != c.cache || process != c.process {
			t.Errorf("%s: cache %d MiB and process %d MiB, want %d and %d", name, cache, process, c.cache, c.process)
		}
	}
}
