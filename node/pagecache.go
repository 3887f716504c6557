package node

import (
	"github.com/prometheus/client_golang/prometheus"

	"graticule/graphstore"
)

const (
	pageCacheShare    = 0.25    // of the available memory, by default
	pageCacheShareMax = 0.5     // more would leave transactions nothing below heapShare
	pageCacheFallback = 1 << 30 // where the available memory is unknown

	heapMin = 128 << 20 // a lower target would keep the collector running all the time
)

// pageCacheBytes returns the size of the page cache. available is 0 if unknown.
func (m MemoryLimits) pageCacheBytes(available int64) int64 {
	switch {
	case m.PageCache > 0 && available > 0:
		return min(m.PageCache, int64(pageCacheShareMax*float64(available)))
	case m.PageCache > 0:
		return m.PageCache
	case available > 0:
		return int64(pageCacheShare * float64(available))
	}
	return pageCacheFallback
}

// processBytes returns the size that Go's collector holds the process to; 0 means none.
func (m MemoryLimits) processBytes(available int64) int64 {
	limit := int64(limitShare * float64(available))
	cache := m.pageCacheBytes(available)
	configured := max(m.Heap, m.Total, heapMin) + cache + cache/8 // allocations are rounded up by as much
	if m.Heap > 0 && (limit == 0 || configured < limit) {
		return configured
	}
	return limit
}

func (n *Node) newPageCache() *graphstore.PageCache {
	bytes := n.cfg.Memory.pageCacheBytes(availableMemory())
	if bytes < n.cfg.Memory.PageCache {
		n.local.Log.Warn("server.memory.pagecache.size is reduced to half of the available memory", "bytes", bytes)
	}
	return graphstore.NewPageCache(bytes)
}

var (
	pageCacheUsedDesc      = describe("page_cache_bytes", "Pages of graphs and indexes that are in memory.")
	pageCacheLimitDesc     = describe("page_cache_limit_bytes", "Size of the page cache.")
	pageFilesDesc          = describe("page_file_bytes", "Length of the page files of all open databases, including holes.")
	pageFilesLiveDesc      = describe("page_file_live_bytes", "Pages in those files that are in use.")
	pageCacheMissesDesc    = describe("page_cache_misses_total", "Pages that had to be read from a page file.")
	pageCacheEvictionsDesc = describe("page_cache_evictions_total", "Pages that left memory to make room for others.")
	pageCacheReadDesc      = describe("page_cache_read_bytes_total", "Bytes read from page files.")
	pageCacheWrittenDesc   = describe("page_cache_written_bytes_total", "Bytes written to page files.")
)

func collectPageCache(out chan<- prometheus.Metric, s graphstore.PageCacheStats) {
	out <- prometheus.MustNewConstMetric(pageCacheUsedDesc, prometheus.GaugeValue, float64(s.Used))
	out <- prometheus.MustNewConstMetric(pageCacheLimitDesc, prometheus.GaugeValue, float64(s.Limit))
	out <- prometheus.MustNewConstMetric(pageFilesDesc, prometheus.GaugeValue, float64(s.FileBytes))
	out <- prometheus.MustNewConstMetric(pageFilesLiveDesc, prometheus.GaugeValue, float64(s.LiveFileBytes))
	out <- prometheus.MustNewConstMetric(pageCacheMissesDesc, prometheus.CounterValue, float64(s.Misses))
	out <- prometheus.MustNewConstMetric(pageCacheEvictionsDesc, prometheus.CounterValue, float64(s.Evictions))
	out <- prometheus.MustNewConstMetric(pageCacheReadDesc, prometheus.CounterValue, float64(s.BytesRead))
	out <- prometheus.MustNewConstMetric(pageCacheWrittenDesc, prometheus.CounterValue, float64(s.BytesWritten))
}
