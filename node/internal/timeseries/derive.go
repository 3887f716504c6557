package timeseries

import (
	"math"
	"slices"
	"strings"
	"time"

	dto "github.com/prometheus/client_model/go"
)

// names lists the series of a database, or of the server for "". Latencies are in seconds and rates per second.
func names(database string) []string {
	shared := []string{
		"statements", "statementP50", "statementP99", "commits", "commitP50", "commitP99", "lagSeconds", "lagEntries",
	}
	if database != "" {
		return shared
	}
	return append(shared, "failures", "transactions", "connections", "cpu", "memory", "transactionMemory", "diskFree",
		"syncP50", "syncP99", "pageCache", "pageCacheLimit", "pageCacheMisses", "clockSkew")
}

// rest returns the value of a series while nothing happens.
func rest(name string) float32 {
	if strings.HasSuffix(name, "P50") || strings.HasSuffix(name, "P99") {
		return float32(math.NaN())
	}
	return 0
}

// A reading is one gathering of the metrics, by series.
type reading struct {
	gauges, counters map[key]float64
	histograms       map[key]histogram // by the prefix of their series
}

// A histogram has cumulative counts. The last one, which has no bound, is the total.
type histogram struct{ bounds, counts []float64 }

func read(families []*dto.MetricFamily) *reading {
	gauges := map[string]string{
		"graticule_transactions_active": "transactions", "graticule_connections": "connections",
		"graticule_transaction_memory_bytes": "transactionMemory", "graticule_disk_free_bytes": "diskFree",
		"graticule_page_cache_bytes": "pageCache", "graticule_page_cache_limit_bytes": "pageCacheLimit",
		"process_resident_memory_bytes": "memory", "go_memstats_sys_bytes": "reserved",
		"graticule_replication_lag_seconds": "lagSeconds", "graticule_replication_lag_entries": "lagEntries",
		"graticule_applied_index": "applied", "graticule_committed_index": "committed",
		"graticule_clock_skew_seconds": "clockSkew",
	}
	counters := map[string]string{
		"process_cpu_seconds_total": "cpu", "graticule_failures_total": "failures",
		"graticule_page_cache_misses_total": "pageCacheMisses",
	}
	histograms := map[string]string{
		"graticule_statement_seconds": "statement", "graticule_commit_seconds": "commit", "graticule_log_sync_seconds": "sync",
	}
	r := &reading{map[key]float64{}, map[key]float64{}, map[key]histogram{}}
	for _, family := range families {
		metric := family.GetName()
		for _, m := range family.Metric {
			database := ""
			if i := slices.IndexFunc(m.Label, func(l *dto.LabelPair) bool { return l.GetName() == "database" }); i >= 0 {
				database = m.Label[i].GetValue()
			}
			if name := gauges[metric]; name != "" {
				r.gauges[key{database, name}] = m.GetGauge().GetValue()
			} else if name := counters[metric]; name != "" {
				r.counters[key{database, name}] += m.GetCounter().GetValue()
			} else if name := histograms[metric]; name != "" {
				r.histograms[key{database, name}] = histogramOf(m.GetHistogram())
			}
		}
	}
	return r
}

func histogramOf(m *dto.Histogram) (h histogram) {
	for _, b := range m.Bucket {
		if !math.IsInf(b.GetUpperBound(), 0) {
			h.bounds, h.counts = append(h.bounds, b.GetUpperBound()), append(h.counts, float64(b.GetCumulativeCount()))
		}
	}
	h.counts = append(h.counts, float64(m.GetSampleCount()))
	return h
}

// derive returns the point between two readings. The server's rates and percentiles cover all databases, and its lag is
// the worst one.
func derive(before, after *reading, elapsed time.Duration) map[key]float64 {
	point := map[key]float64{}
	worst := func(database, name string, v float64) {
		for _, k := range []key{{database, name}, {"", name}} {
			point[k] = max(point[k], v)
		}
	}
	for k, v := range after.gauges {
		switch k.name {
		case "applied":
		case "committed":
			worst(k.database, "lagEntries", v-after.gauges[key{k.database, "applied"}])
		case "reserved": // stands in where the system does not tell the resident memory
			if after.gauges[key{"", "memory"}] == 0 {
				point[key{"", "memory"}] = v
			}
		default:
			worst(k.database, k.name, math.Abs(v))
		}
	}
	for k, v := range after.counters {
		point[k] = max(0, v-before.counters[k]) / elapsed.Seconds()
	}
	observed := map[key]histogram{}
	for k, h := range after.histograms {
		recent := h.since(before.histograms[k])
		observed[k] = recent.plus(observed[k])
		if server := (key{"", k.name}); k != server {
			observed[server] = recent.plus(observed[server])
		}
	}
	for k, h := range observed {
		if k.name != "sync" {
			point[key{k.database, k.name + "s"}] = h.total() / elapsed.Seconds()
		}
		point[key{k.database, k.name + "P50"}], point[key{k.database, k.name + "P99"}] = h.quantile(.5), h.quantile(.99)
	}
	return point
}

func (h histogram) total() float64 { return h.counts[len(h.counts)-1] }

// since returns what was observed after an earlier reading. A histogram starts over when its replica is reopened.
func (h histogram) since(earlier histogram) histogram {
	if len(earlier.counts) != len(h.counts) {
		return h
	}
	recent := histogram{h.bounds, slices.Clone(h.counts)}
	for i, count := range earlier.counts {
		if recent.counts[i] -= count; recent.counts[i] < 0 {
			return h
		}
	}
	return recent
}

func (h histogram) plus(other histogram) histogram {
	sum := histogram{h.bounds, slices.Clone(h.counts)}
	for i, count := range other.counts {
		sum.counts[i] += count
	}
	return sum
}

// quantile interpolates within a bucket, as Prometheus does. It is NaN without observations.
func (h histogram) quantile(q float64) float64 {
	if h.total() == 0 {
		return math.NaN()
	}
	rank, lower, below := q*h.total(), 0.0, 0.0
	for i, bound := range h.bounds {
		if h.counts[i] >= rank {
			return lower + (bound-lower)*(rank-below)/(h.counts[i]-below)
		}
		lower, below = bound, h.counts[i]
	}
	return lower
}
