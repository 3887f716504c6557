package observe

import (
	"context"
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"graticule/commit"
	"graticule/node/internal/failure"
	"graticule/node/internal/querystats"
)

// Metrics are the figures that are counted as things happen; those of the state
// of the server are gathered when they are asked for.
type Metrics struct {
	Began      time.Time
	Links      *LinkMonitor // set when the server begins to answer the others
	Queries    *querystats.Table
	Statements *prometheus.HistogramVec
	commits    *prometheus.HistogramVec
	refusals   *prometheus.CounterVec
	Admission  *prometheus.HistogramVec
	Reruns     *prometheus.CounterVec
	Failures   *prometheus.CounterVec

	// Forget leaves these, because triggers follow a database that has moved away.
	TriggerRuns     *prometheus.CounterVec
	TriggersWaiting *prometheus.GaugeVec

	Logins     prometheus.Counter
	Routed     prometheus.Counter
	Syncs      prometheus.Histogram
	Backups    *prometheus.GaugeVec
	Checked    *prometheus.GaugeVec
	CheckedAt  *prometheus.GaugeVec
	Damage     *prometheus.CounterVec
	ScrubBytes prometheus.Counter
	ScrubbedAt *prometheus.GaugeVec
}

// buckets are the upper bounds, in seconds, of what waits for disks and other regions.
var buckets = []float64{.0005, .001, .002, .005, .01, .02, .05, .1, .15, .2, .3, .5, 1, 2, 5, 10}

func NewMetrics() Metrics {
	return Metrics{
		Began:   time.Now(),
		Queries: &querystats.Table{},
		Statements: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "graticule_statement_seconds", Help: "Time from the start of a statement of a client of this server to its last row, for an auto-commit update to the end of its commit.", Buckets: append(buckets, 30, 60),
		}, []string{"database"}),
		commits: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "graticule_commit_seconds", Help: "Time from the end of a transaction's work until its commit is durable on a quorum and applied here, by transactions of clients of this server.",
			Buckets: buckets,
		}, []string{"database"}),
		refusals: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "graticule_commit_failures_total", Help: "Commits of clients of this server that were refused or whose outcome is unknown, by status code; Outdated ones met a newer commit, and most of them run again.",
		}, []string{"database", "code"}),
		Admission: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "graticule_admission_wait_seconds", Help: "Waits of heavy statements for a processor or memory.",
			Buckets: []float64{.01, .05, .1, .5, 1, 2, 5, 10, 30, 60},
		}, []string{"database"}),
		Reruns: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "graticule_transaction_reruns_total", Help: "Transactions that this server has run again by itself because of a newer commit, each time.",
		}, []string{"database"}),
		TriggerRuns: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "graticule_trigger_runs_total", Help: "Runs of after, afterAsync and rollback triggers: succeeded, failed or dropped.",
		}, []string{"database", "phase", "outcome"}),
		TriggersWaiting: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "graticule_triggers_waiting", Help: "Transactions whose after, afterAsync or rollback triggers have not ended.",
		}, []string{"database"}),
		Failures: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "graticule_failures_total", Help: "Errors that clients of this server were told, by status code.",
		}, []string{"code"}),
		Logins: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "graticule_logins_refused_total", Help: "Logins with a wrong user or password, or of somebody who is locked out.",
		}),
		Routed: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "graticule_routed_statements_total", Help: "Statements of clients of this server that ran on another server.",
		}),
		Syncs: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "graticule_log_sync_seconds", Help: "Time to write entries of the raft logs to the disk and sync it.", Buckets: append([]float64{.0001, .0002}, buckets...),
		}),
		Checked: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "graticule_consistency_check_replicas", Help: "Replicas by their status in the last consistency check that this server ran.",
		}, []string{"database", "status"}),
		CheckedAt: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "graticule_consistency_check_timestamp_seconds", Help: "When that check ended.",
		}, []string{"database"}),
		Damage: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "graticule_damage_total", Help: "Damage found in replicas, by what had to be rebuilt: a file, the pages or the store.",
		}, []string{"rebuilt"}),
		ScrubBytes: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "graticule_scrub_bytes_total", Help: "Bytes of tables and pages that the scrub has read.",
		}),
		ScrubbedAt: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "graticule_scrub_timestamp_seconds", Help: "When the scrub last read the whole replica and found it sound.",
		}, []string{"database"}),
		Backups: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "graticule_backup_timestamp_seconds", Help: "When a backup of the database from this server was last stored, since the server was started.",
		}, []string{"database"}),
	}
}

// Committing measures a commit from now until the function it gives is called.
func (m *Metrics) Committing(ctx context.Context, database string) func(*error) {
	began := time.Now()
	return func(err *error) {
		if errors.Is(*err, commit.ErrReserved) { // it is sent again
			return
		}
		if *err != nil {
			m.refusals.WithLabelValues(database, failure.Of(*err).Code).Inc()
			return
		}
		Latency(ctx, m.commits.WithLabelValues(database), time.Since(began))
	}
}

// Forget drops what was counted of a database whose copy here is closed: in time there
// may be many of them.
func (m *Metrics) Forget(database string) {
	of := prometheus.Labels{"database": database}
	m.Queries.Forget(database)
	m.Statements.DeletePartialMatch(of)
	m.commits.DeletePartialMatch(of)
	m.refusals.DeletePartialMatch(of)
	m.Reruns.DeletePartialMatch(of)
	m.Admission.DeletePartialMatch(of)
	m.Checked.DeletePartialMatch(of)
	m.CheckedAt.DeletePartialMatch(of)
	m.Backups.DeletePartialMatch(of)
	m.ScrubbedAt.DeletePartialMatch(of)
}

// Registry returns a registry of these metrics, those of the Go runtime, and the given collectors.
func (m *Metrics) Registry(more ...prometheus.Collector) *prometheus.Registry {
	r := prometheus.NewRegistry()
	r.MustRegister(m.Statements, m.commits, m.refusals, m.Reruns, m.Admission, m.Failures, m.Logins, m.Routed, m.Syncs, m.Backups, m.Checked, m.CheckedAt, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	r.MustRegister(m.TriggerRuns, m.TriggersWaiting)
	for _, rebuilt := range []string{"file", "pages", "store"} { // so that the first damage is an increase
		m.Damage.WithLabelValues(rebuilt)
	}
	r.MustRegister(m.Damage, m.ScrubBytes, m.ScrubbedAt)
	r.MustRegister(more...)
	return r
}
