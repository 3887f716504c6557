package cdc

import (
	"fmt"
	"io"
	"testing"
	"time"
)

// BenchmarkFollow reads one large transaction. The server runs in the same process.
func BenchmarkFollow(b *testing.B) {
	const events = 100_000
	uri, run := serve(b)
	run(fmt.Sprintf("UNWIND range(1, %d) AS i CREATE (:Item {i: i, name: 'item' + i})", events))
	o := &options{address: uri, from: "earliest", once: true, interval: time.Second}
	for b.Loop() {
		must(b, o.run(b.Context(), io.Discard, io.Discard))
	}
	b.ReportMetric(float64(events*b.N)/b.Elapsed().Seconds(), "events/s")
}
