package observe

import (
	"context"
	"encoding/hex"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"graticule/telemetry"
)

// Latency adds a duration to a histogram, with the trace of ctx as an exemplar if that is sampled.
func Latency(ctx context.Context, histogram prometheus.Observer, took time.Duration) {
	trace, _ := telemetry.Carried(ctx)
	if trace == [16]byte{} {
		histogram.Observe(took.Seconds())
		return
	}
	exemplar := prometheus.Labels{"trace_id": hex.EncodeToString(trace[:])}
	histogram.(prometheus.ExemplarObserver).ObserveWithExemplar(took.Seconds(), exemplar)
}
