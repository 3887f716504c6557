package node

import (
	"errors"
	"net/http"
	"runtime"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"graticule/commit"
	"graticule/replication/consensus"
	"graticule/replication/stream"
)

// metrics are the figures that are counted as things happen; those of the state
// of the server are gathered when they are asked for.
type metrics struct {
	began      time.Time
	statements *prometheus.HistogramVec
	commits    *prometheus.HistogramVec
	refusals   *prometheus.CounterVec
	reruns     *prometheus.CounterVec
	failures   *prometheus.CounterVec
	logins     prometheus.Counter
	syncs      prometheus.Histogram
	backups    *prometheus.GaugeVec
	checked    *prometheus.GaugeVec
	checkedAt  *prometheus.GaugeVec
}

// buckets are the upper bounds, in seconds, of what waits for disks and other regions.
var buckets = []float64{.0005, .001, .002, .005, .01, .02, .05, .1, .15, .2, .3, .5, 1, 2, 5, 10}

func newMetrics() metrics {
	return metrics{
		began: time.Now(),
		statements: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "graticule_statement_seconds", Help: "Time from the start of a statement of a client of this server to its last row, for an auto-commit update to the end of its commit.", Buckets: append(buckets, 30, 60),
		}, []string{"database"}),
		commits: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "graticule_commit_seconds", Help: "Time from the end of a transaction's work until its commit is durable on a quorum and applied here, by transactions of clients of this server.",
			Buckets: buckets,
		}, []string{"database"}),
		refusals: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "graticule_commit_failures_total", Help: "Commits of clients of this server that were refused or whose outcome is unknown, by status code; Outdated ones met a newer commit, and most of them run again.",
		}, []string{"database", "code"}),
		reruns: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "graticule_transaction_reruns_total", Help: "Transactions that this server has run again by itself because of a newer commit, each time.",
		}, []string{"database"}),
		failures: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "graticule_failures_total", Help: "Errors that clients of this server were told, by status code.",
		}, []string{"code"}),
		logins: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "graticule_logins_refused_total", Help: "Logins with a wrong user or password, or of somebody who is locked out.",
		}),
		syncs: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "graticule_log_sync_seconds", Help: "Time to write entries of the raft logs to the disk and sync it.", Buckets: append([]float64{.0001, .0002}, buckets...),
		}),
		checked: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "graticule_consistency_check_replicas", Help: "Replicas by their status in the last consistency check that this server ran.",
		}, []string{"database", "status"}),
		checkedAt: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "graticule_consistency_check_timestamp_seconds", Help: "When that check ended.",
		}, []string{"database"}),
		backups: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "graticule_backup_timestamp_seconds", Help: "When this server has last given a whole backup of the database, since it was started.",
		}, []string{"database"}),
	}
}

// committing measures a commit from now until the function it gives is called.
func (m *metrics) committing(database string) func(*error) {
	began := time.Now()
	return func(err *error) {
		if errors.Is(*err, commit.ErrReserved) { // it is sent again
			return
		}
		if *err != nil {
			m.refusals.WithLabelValues(database, failureOf(*err).Code).Inc()
			return
		}
		m.commits.WithLabelValues(database).Observe(time.Since(began).Seconds())
	}
}

// forget drops what was counted of a database whose copy here is closed: in time there
// may be many of them.
func (m *metrics) forget(database string) {
	of := prometheus.Labels{"database": database}
	m.statements.DeletePartialMatch(of)
	m.commits.DeletePartialMatch(of)
	m.refusals.DeletePartialMatch(of)
	m.reruns.DeletePartialMatch(of)
	m.checked.DeletePartialMatch(of)
	m.checkedAt.DeletePartialMatch(of)
	m.backups.DeletePartialMatch(of)
}

// ran measures a statement that has ended.
func (t *tx) ran(began time.Time) {
	t.n.metrics.statements.WithLabelValues(t.def.Name).Observe(time.Since(began).Seconds())
}

// handler serves the figures in the formats of Prometheus.
func (m *metrics) handler(n *Node) http.Handler {
	r := prometheus.NewRegistry()
	r.MustRegister(m.statements, m.commits, m.refusals, m.reruns, m.failures, m.logins, m.syncs, m.backups, m.checked, m.checkedAt, stateCollector{n}, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return metricsByPrivilege(r)
}

// stateCollector gathers the state of the server and of its copies.
type stateCollector struct{ n *Node }

func describe(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc("graticule_"+name, help, labels, nil)
}

var (
	infoDesc         = describe("build_info", "Always 1; the labels tell of the server.", "version", "go", "server", "region", "zone")
	levelDesc        = describe("cluster_format_level", "The format level of the cluster, as this server knows it.")
	readyDesc        = describe("ready", "1 when the server serves clients.")
	transactionsDesc = describe("transactions_active", "Open transactions of clients of this server.")
	membersDesc      = describe("servers_alive", "Servers that gossip believes to be alive, this one included.")
	fullDesc         = describe("disk_full", "1 when writes are refused because the disk of this server is nearly full.")
	appliedDesc      = describe("applied_index", "The last index of the log that this copy has applied.", "database")
	committedDesc    = describe("committed_index", "The last index of the log that this copy knows to be committed.", "database")
	termDesc         = describe("raft_term", "The raft term of this primary.", "database")
	leaderDesc       = describe("is_leader", "1 when this server is the leader of the database.", "database")
	lagEntriesDesc   = describe("replication_lag_entries", "Committed entries that this secondary has heard of and not applied.", "database")
	lagSecondsDesc   = describe("replication_lag_seconds", "How long the oldest of these entries has been known.", "database")
	silenceDesc      = describe("replication_silence_seconds", "Time since this secondary last heard of its feed; a sign of life comes each second.", "database")
	feedEntriesDesc  = describe("feed_lag_entries", "Committed entries that a secondary fed by this server has not acknowledged.", "database", "secondary")
	connectionsDesc  = describe("connections", "Open Bolt connections, and requests over HTTP under way.")
	memoryDesc       = describe("transaction_memory_bytes", "Memory that the transactions of this server keep.")
	memoryLimitDesc  = describe("transaction_memory_limit_bytes", "The most they may keep together; 0 means no limit.")
	freeDesc         = describe("disk_free_bytes", "Free space of the volume that holds the data folder.")
	unopenedDesc     = describe("databases_failed", "Copies of databases that belong on this server and cannot be opened; SHOW DATABASES tells why.")
	planHitsDesc     = describe("plan_cache_hits_total", "Statements whose plan was in the cache.")
	planMissesDesc   = describe("plan_cache_misses_total", "Statements that were planned anew.")
	waitingDesc      = describe("transactions_waiting", "Transactions that wait for a lock of another one on this server.", "database")
	inFlightDesc     = describe("commits_in_flight", "Commits that this leader has put into the log and that no majority has yet.", "database")
	leaderSilentDesc = describe("leader_silence_seconds", "Time since this primary last heard from the leader of the database; 0 on the leader.", "database")
	copyingDesc      = describe("store_copying", "1 while this replica loads its state from another server and serves no reads.", "database")
	copyBytesDesc    = describe("store_copy_bytes", "Bytes that the store copy under way has received.", "database")
	copySizeDesc     = describe("store_copy_size_bytes", "Size of the store copy under way; 0 when unknown.", "database")
	copyRatioDesc    = describe("store_copy_ratio", "Share of the store copy under way that has arrived, from 0 to 1.", "database")
	feedSecondsDesc  = describe("feed_lag_seconds", "How long the oldest of these entries has been known here.", "database", "secondary")
)

// Describe tells of nothing ahead: the databases come and go.
func (stateCollector) Describe(chan<- *prometheus.Desc) {}

// Collect gathers the figures.
func (s stateCollector) Collect(out chan<- prometheus.Metric) {
	n := s.n
	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		out <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	if !n.ready.Load() {
		gauge(readyDesc, 0)
		return
	}
	gauge(readyDesc, 1)
	gauge(levelDesc, float64(n.formatLevel()))
	gauge(infoDesc, 1, Version, runtime.Version(), n.name(), n.cfg.Region, n.cfg.Zone)
	gauge(transactionsDesc, float64(n.txs.count()))
	connections := 0
	n.sessions.Range(func(any, any) bool { connections++; return true })
	gauge(connectionsDesc, float64(connections))
	gauge(memoryDesc, float64(n.memory.Used()))
	gauge(memoryLimitDesc, float64(n.memory.Limit))
	gauge(fullDesc, truth(n.room.Err() != nil))
	gauge(freeDesc, float64(n.room.Free()))
	hits, misses := n.engine.PlansFound()
	out <- prometheus.MustNewConstMetric(planHitsDesc, prometheus.CounterValue, float64(hits))
	out <- prometheus.MustNewConstMetric(planMissesDesc, prometheus.CounterValue, float64(misses))
	gauge(membersDesc, float64(len(n.members.Topology().Alive())))
	primary := func(name string, g *consensus.Group) {
		gauge(committedDesc, float64(g.Committed()), name)
		gauge(termDesc, float64(g.Term()), name)
		_, leads := g.LeaderReady()
		gauge(leaderDesc, truth(leads), name)
		gauge(leaderSilentDesc, min(g.Silence(), time.Since(n.metrics.began)).Seconds(), name) // it may have heard of none yet
	}
	gauge(appliedDesc, float64(n.catalog.Applied().Index), systemGroup)
	if g := n.system.Load(); g != nil {
		primary(systemGroup, g)
	}
	names := map[string]string{systemGroup: systemGroup}
	n.mu.Lock()
	open := make([]*database, 0, len(n.databases))
	for id, d := range n.databases {
		open = append(open, d)
		names[id] = d.def.Name
	}
	unopened := len(n.unopened)
	n.mu.Unlock()
	gauge(unopenedDesc, float64(unopened))
	for _, d := range open {
		gauge(appliedDesc, float64(d.store.Applied().Index), d.def.Name)
		copying := d.copying()
		gauge(copyingDesc, truth(copying.Active), d.def.Name)
		gauge(copyBytesDesc, float64(copying.Bytes), d.def.Name)
		gauge(copySizeDesc, float64(copying.TotalBytes), d.def.Name)
		gauge(copyRatioDesc, float64(copying.Percent)/100, d.def.Name)
		gauge(waitingDesc, float64(len(d.store.Waits())), d.def.Name)
		if d.group != nil {
			primary(d.def.Name, d.group)
			gauge(inFlightDesc, float64(d.door.InFlight()), d.def.Name)
		}
		if d.feed != nil {
			lag := d.feed.Lag()
			gauge(lagEntriesDesc, float64(lag.Entries), d.def.Name)
			gauge(lagSecondsDesc, lag.Behind.Seconds(), d.def.Name)
			gauge(silenceDesc, lag.Silence.Seconds(), d.def.Name)
		}
	}
	servers := map[string]string{}
	for _, m := range n.members.Topology().Alive() {
		servers[m.ID] = m.Name
	}
	for _, f := range n.feeds.list() {
		name, server := names[f.database], servers[f.subscriber]
		if name == "" || server == "" {
			continue // dropped, or gone
		}
		lag := f.progress.Lag()
		gauge(feedEntriesDesc, float64(lag.Entries), name, server)
		gauge(feedSecondsDesc, lag.Behind.Seconds(), name, server)
	}
}

func truth(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// feed is a secondary's copy that this server feeds.
type feed struct {
	database, subscriber string // ids
	progress             *stream.Progress
}

// feeds are the secondaries' copies that this server feeds now; a subscriber that
// connected again replaces its earlier feed.
type feeds struct {
	mu  sync.Mutex
	all map[[2]string]feed
}

// add takes note of a feed until the function it gives is called.
func (f *feeds) add(one feed) (end func()) {
	key := [2]string{one.database, one.subscriber}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.all == nil {
		f.all = map[[2]string]feed{}
	}
	f.all[key] = one
	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		if f.all[key].progress == one.progress {
			delete(f.all, key)
		}
	}
}

func (f *feeds) list() []feed {
	f.mu.Lock()
	defer f.mu.Unlock()
	out := make([]feed, 0, len(f.all))
	for _, one := range f.all {
		out = append(out, one)
	}
	return out
}
