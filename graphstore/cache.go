package graphstore

import "graticule/graphstore/internal/paged"

// PageCache limits the memory that the graphs and indexes of several stores take together.
type PageCache struct{ cache *paged.Cache }

// defaultPageCache is the size in bytes of the cache that a store gets without Config.PageCache.
const defaultPageCache = 256 << 20

// NewPageCache returns a cache of the given size. It takes memory only as pages are used.
func NewPageCache(bytes int64) *PageCache { return &PageCache{paged.NewCache(max(bytes, 0))} }

// PageCacheStats are the sizes of a cache, in bytes, and its counters.
type PageCacheStats struct {
	Limit, Used int64
	FileBytes   int64 // of the page files of all open stores

	Misses, Evictions       int64 // in pages
	BytesRead, BytesWritten int64

	LiveFileBytes int64 // the part of FileBytes that holds pages in use
}

// Stats returns the current figures.
func (c *PageCache) Stats() PageCacheStats { return PageCacheStats(c.cache.Stats()) }

// Shrink evicts about n bytes for a process that is short of memory, and returns how many. The cache grows back.
func (c *PageCache) Shrink(n int64) int64 { return c.cache.Shrink(n) }
