package gdshost

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"graticule/node/internal/gds"
)

type metrics struct{ jobs, seconds *prometheus.CounterVec }

func newMetrics() metrics {
	return metrics{
		jobs: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "graticule_gds_jobs_total", Help: "Analytics jobs that ended on this server.",
		}, []string{"procedure", "outcome"}),
		seconds: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "graticule_gds_job_seconds_total", Help: "Duration of the analytics jobs that ended, queueing included.",
		}, []string{"procedure"}),
	}
}

// Collectors returns the metrics of analytics.
func (h *Host) Collectors() []prometheus.Collector {
	gauge := func(name, help string, of func(gds.Stats) int64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, func() float64 {
			return float64(of(h.Service.Stats()))
		})
	}
	return []prometheus.Collector{
		h.metrics.jobs, h.metrics.seconds,
		gauge("graticule_gds_graphs", "Projected graphs on this server.", func(s gds.Stats) int64 { return int64(s.Graphs) }),
		gauge("graticule_gds_jobs_running", "Analytics jobs that run.", func(s gds.Stats) int64 { return int64(s.Running) }),
		gauge("graticule_gds_jobs_queued", "Analytics jobs that wait.", func(s gds.Stats) int64 { return int64(s.Queued) }),
		gauge("graticule_gds_memory_bytes", "Memory of graphs and jobs.", func(s gds.Stats) int64 { return s.Bytes }),
		gauge("graticule_gds_memory_limit_bytes", "gds.memory.max.", func(s gds.Stats) int64 { return s.BytesMax }),
	}
}

// Observe starts the span of a job. end ends it and counts the job.
func (h *Host) Observe(ctx context.Context, job *gds.Job) (end func(error)) {
	began := time.Now()
	_, span := h.deps.Traces.Start(ctx, "gds.job")
	span.Text("db.stored_procedure.name", job.Procedure)
	span.Text("gds.job.id", job.ID)
	return func(err error) {
		outcome := "ok"
		if span.End(err); err != nil {
			outcome = "failed"
		}
		h.metrics.jobs.WithLabelValues(job.Procedure, outcome).Inc()
		h.metrics.seconds.WithLabelValues(job.Procedure).Add(time.Since(began).Seconds())
	}
}
