package session

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"graticule/bolt"
	"graticule/cypher"
	"graticule/cypher/exec"
	"graticule/graphstore"
	"graticule/internal/spill"
	"graticule/node/internal/activity"
	"graticule/node/internal/admission"
	"graticule/node/internal/failure"
	"graticule/node/internal/gdshost"
	"graticule/node/internal/proxy"
	"graticule/node/internal/trigger"
	"graticule/status"
)

// Manager holds the sessions of this server, and the engine and memory they share.
type Manager struct {
	Deps

	Engine    *cypher.Engine
	Analytics *gdshost.Host
	Triggers  *trigger.Runner
	Activity  activity.Tracker
	Admission admission.Controller
	Memory    exec.MemoryPool
	Disk      spill.Disk    // for rows that do not fit into memory
	Routed    proxy.Streams // transactions that run here for clients of other servers

	workers     exec.Workers // that help heavy reads
	sessions    sync.Map     // set of *session
	hosted      sync.Map     // *hosted by *replica.Replica
	directories sync.Map     // *composite.Directory by name
	emptyStore  func() (*graphstore.Store, error)
	openedEmpty atomic.Pointer[graphstore.Store]
	gateway     gateway
	warned      atomic.Pointer[time.Time] // when unknown routing names were last logged
}

// Init prepares what all sessions share.
func (m *Manager) Init() {
	m.emptyStore = sync.OnceValues(func() (*graphstore.Store, error) {
		store, err := graphstore.OpenMemory()
		m.openedEmpty.Store(store)
		return store, err
	})
	m.Activity.Server, m.Activity.LockTables = m.Resources, m.lockTables
	// Half of the memory is for estimates that prove too low, and for light statements.
	m.Admission.Slots, m.Admission.Memory = runtime.GOMAXPROCS(0), m.Memory.Limit/2
	m.Admission.DatabaseMemory = m.Config.DatabaseMemory / 2
	workers := m.Config.ParallelWorkers
	if workers == 0 {
		workers = runtime.GOMAXPROCS(0) - 1
		m.workers.Extra = min(workers, 1) // reads on secondaries may take the last core too
	}
	m.workers.Limit = max(workers-1, 0) // a statement's own goroutine is one of them
}

// Close releases what the sessions shared, after the last has ended.
func (m *Manager) Close() {
	m.workers.Close()
	if store := m.openedEmpty.Swap(nil); store != nil {
		_ = store.Close() // it is in memory
	}
}

func (m *Manager) lockTables() []activity.LockTable {
	var tables []activity.LockTable
	for _, r := range m.Replicas.All() {
		tables = append(tables, r.Store)
	}
	return tables
}

// Counts returns how many sessions and transactions are open.
func (m *Manager) Counts() (sessions, transactions int) {
	m.sessions.Range(func(any, any) bool { sessions++; return true })
	return sessions, m.Activity.Count()
}

// Backend returns what Bolt and the HTTP query API open sessions with.
func (m *Manager) Backend() bolt.Backend { return backend{m} }

type backend struct{ m *Manager }

func (b backend) Connect(_ context.Context, info bolt.ConnInfo) (bolt.Session, error) {
	s := &session{m: b.m, client: activity.Client{ConnInfo: info}, warnings: b.m.routingWarnings(info.RoutingContext)}
	// Routing tables live for minutes, and a former leader passes writes on, so such a driver may take any server for
	// the leader.
	s.strict = info.RoutingContext != nil && info.RoutingContext["region"] == ""
	b.m.sessions.Store(s, struct{}{})
	return s, nil
}

func (b backend) Failure(err error) *status.Error {
	e := failure.Of(err)
	b.m.Metrics.Failures.WithLabelValues(e.Code).Inc()
	return e
}
