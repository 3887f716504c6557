package node

import (
	"net/http"
	"runtime"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"graticule/node/internal/httpapi"
	"graticule/node/internal/local"
	"graticule/replication/consensus"
)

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
	queuedDesc       = describe("statements_queued", "Heavy statements that wait for a processor or memory.", "database")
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
	for port, expiry := range n.certificateExpiries() {
		gauge(expiryDesc, float64(expiry.Unix()), port)
	}
	if !n.local.Ready.Load() {
		gauge(readyDesc, 0)
		return
	}
	gauge(readyDesc, 1)
	n.collectLinks(out)
	n.collectSurvival(gauge)
	n.collectArchives(gauge)
	n.collectClock(gauge)
	n.collectChanges(gauge)
	gauge(levelDesc, float64(n.local.FormatLevel()))
	gauge(infoDesc, 1, local.Version, runtime.Version(), n.local.Name(), n.cfg.Region, n.cfg.Zone)
	connections, transactions := n.sessions.Counts()
	gauge(transactionsDesc, float64(transactions))
	gauge(connectionsDesc, float64(connections))
	gauge(memoryDesc, float64(n.sessions.Memory.Used()))
	gauge(memoryLimitDesc, float64(n.sessions.Memory.Limit))
	collectPageCache(out, n.replicas.PageCache.Stats())
	gauge(fullDesc, truth(n.local.Room.Err() != nil))
	gauge(freeDesc, float64(n.local.Room.Free()))
	hits, misses := n.sessions.Engine.PlansFound()
	out <- prometheus.MustNewConstMetric(planHitsDesc, prometheus.CounterValue, float64(hits))
	out <- prometheus.MustNewConstMetric(planMissesDesc, prometheus.CounterValue, float64(misses))
	gauge(membersDesc, float64(len(n.local.Members.Topology().Alive())))
	primary := func(name string, g *consensus.Group) {
		gauge(committedDesc, float64(g.Committed()), name)
		gauge(termDesc, float64(g.Term()), name)
		_, leads := g.LeaderReady()
		gauge(leaderDesc, truth(leads), name)
		gauge(leaderSilentDesc, min(g.Silence(), time.Since(n.local.Metrics.Began)).Seconds(), name) // it may have heard of none yet
	}
	gauge(appliedDesc, float64(n.local.Catalog.Applied().Index), local.SystemGroup)
	if g := n.system.Group(); g != nil {
		primary(local.SystemGroup, g)
	}
	names := map[string]string{local.SystemGroup: local.SystemGroup}
	open := n.replicas.All()
	for _, d := range open {
		names[d.Def.ID] = d.Def.Name
	}
	gauge(unopenedDesc, float64(n.replicas.FailedCount()))
	queued := n.sessions.Admission.Waiting()
	for _, d := range open {
		gauge(queuedDesc, float64(queued[d.Def.Name]), d.Def.Name)
		gauge(appliedDesc, float64(d.Store.Applied().Index), d.Def.Name)
		copying := d.Copying()
		gauge(copyingDesc, truth(copying.Active), d.Def.Name)
		gauge(copyBytesDesc, float64(copying.Bytes), d.Def.Name)
		gauge(copySizeDesc, float64(copying.TotalBytes), d.Def.Name)
		gauge(copyRatioDesc, float64(copying.Percent)/100, d.Def.Name)
		gauge(waitingDesc, float64(len(d.Store.Waits())), d.Def.Name)
		if d.Group != nil {
			primary(d.Def.Name, d.Group)
			gauge(inFlightDesc, float64(d.Door.InFlight()), d.Def.Name)
		}
		if d.Feed != nil {
			lag := d.Feed.Lag()
			gauge(lagEntriesDesc, float64(lag.Entries), d.Def.Name)
			gauge(lagSecondsDesc, lag.Behind.Seconds(), d.Def.Name)
			gauge(silenceDesc, lag.Silence.Seconds(), d.Def.Name)
		}
	}
	servers := map[string]string{}
	for _, m := range n.local.Members.Topology().Alive() {
		servers[m.ID] = m.Name
	}
	for _, f := range n.replicas.Feeds.List() {
		name, server := names[f.Database], servers[f.Subscriber]
		if name == "" || server == "" {
			continue // dropped, or gone
		}
		lag := f.Progress.Lag()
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

// metricsHandler serves the figures in the formats of Prometheus.
func (n *Node) metricsHandler() http.Handler {
	return httpapi.MetricsByPrivilege(n.local.Metrics.Registry(append(n.sessions.Analytics.Collectors(), stateCollector{n})...))
}
