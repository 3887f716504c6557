//go:build unix

package timeseries

import (
	"fmt"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// BenchmarkHundredDatabases measures one point, from gathering to recording, and the memory that stays. Every database
// is busy and lags, so all of its series exist; a ring has its full size from its first point. The registry stands in for
// a server's, with 3 histograms and 30 gauges for each database.
func BenchmarkHundredDatabases(b *testing.B) {
	registry, labels := prometheus.NewRegistry(), []string{"database"}
	var histograms []*prometheus.HistogramVec
	for _, name := range []string{"statement", "commit", "admission_wait"} {
		options := prometheus.HistogramOpts{Name: "graticule_" + name + "_seconds", Buckets: prometheus.ExponentialBuckets(1e-4, 2, 20)}
		h := prometheus.NewHistogramVec(options, labels)
		registry.MustRegister(h)
		histograms = append(histograms, h)
	}
	gauges := []string{"replication_lag_seconds", "replication_lag_entries", "applied_index", "committed_index"}
	for len(gauges) < 30 {
		gauges = append(gauges, fmt.Sprint("other_", len(gauges)))
	}
	for _, name := range gauges {
		g := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "graticule_" + name}, labels)
		registry.MustRegister(g)
		for database := range 100 {
			g.WithLabelValues(fmt.Sprint(database)).Set(1)
		}
	}
	gather := func() *reading {
		for _, h := range histograms {
			for database := range 100 {
				h.WithLabelValues(fmt.Sprint(database)).Observe(.01)
			}
		}
		families, err := registry.Gather()
		if err != nil {
			b.Fatal(err)
		}
		return read(families)
	}
	gather() // creates the histograms, which are not the history's memory
	before := liveBytes()
	store, last, began := new(Store), gather(), cpuTime(b)
	for b.Loop() {
		next := gather()
		store.record(time.Now(), derive(last, next, Interval))
		last = next
	}
	b.ReportMetric(100*(cpuTime(b)-began).Seconds()/float64(b.N)/Interval.Seconds(), "%core")
	b.ReportMetric((liveBytes()-before)/(1<<20), "MiB")
	if want := 100 * len(names("any")); len(store.rings) < want {
		b.Fatalf("%d series, want at least %d", len(store.rings), want)
	}
	runtime.KeepAlive([]any{registry, last})
}

func liveBytes() float64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return float64(stats.HeapAlloc)
}

func cpuTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
