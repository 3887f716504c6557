package node

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"runtime/debug"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"graticule/bolt"
	"graticule/catalog"
	"graticule/cypher"
	"graticule/cypher/apoc"
	"graticule/node/internal/admin"
	"graticule/node/internal/auth"
	"graticule/node/internal/cdc"
	"graticule/node/internal/clusterkey"
	"graticule/node/internal/commitid"
	"graticule/node/internal/controller"
	"graticule/node/internal/diagnostics"
	"graticule/node/internal/httpapi"
	"graticule/node/internal/jobs"
	"graticule/node/internal/local"
	"graticule/node/internal/logfile"
	"graticule/node/internal/observe"
	"graticule/node/internal/peer"
	"graticule/node/internal/replica"
	"graticule/node/internal/session"
	"graticule/node/internal/system"
	"graticule/queryapi"
	"graticule/region"
	"graticule/replication/consensus"
	"graticule/transport"
)

const (
	shutdownGrace  = 5 * time.Second
	requestTimeout = time.Minute     // for an HTTP request to arrive
	idleTimeout    = 2 * time.Minute // between two requests on an HTTP connection
)

// Node is one server.
type Node struct {
	local      local.Resources
	peers      peer.RPC
	auth       auth.Authenticator
	system     system.Database
	replicas   replica.Set
	controller controller.Controller
	admin      admin.Service
	sessions   session.Manager
	jobs       *jobs.Scheduler
	archiving  archiving
	http       httpapi.Server

	cfg      Config                 // as it was at the start
	live     atomic.Pointer[Config] // with what was changed since
	step     atomic.Pointer[string] // of the start; nil once the server stops
	boltTLS  *certificate           // nil means none
	httpsTLS *certificate           // nil means none
	keys     *clusterkey.Ring       // nil with certificates from files

	bolt        *bolt.Server // nil until it listens
	httpServers []*http.Server
	recentLog   diagnostics.Log
	logFiles    []*logfile.File

	mu sync.Mutex
}

// New checks cfg and prepares a node; Run starts it.
func New(cfg Config) (*Node, error) {
	cfg = cfg.withDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	n := &Node{cfg: cfg}
	n.local.Host, n.local.FlushLog = cfg.Host, logfile.QueueOf(cfg.Logger).Flush
	n.local.Log, n.local.ConfiguredName, n.local.DataDir = n.recentLog.Tee(cfg.Logger), cfg.Name, cfg.DataDir
	n.local.Log = observe.Throttled(n.local.Log, "replication keeps failing", "did not trust a server")
	n.local.EmulatedRTT = emulated(cfg.Emulate).RTT
	n.wire()
	n.wireArchives()
	n.replicas.Init()
	n.auth.Init()
	n.prepareLogs()
	err := n.auth.Configure(cfg.SignOn)
	if err != nil {
		return nil, err
	}
	if n.boltTLS, err = openCertificate(cfg.BoltTLS, n.local.Log); err != nil { // now, not when this server has joined the others
		return nil, err
	}
	if n.httpsTLS, err = openCertificate(cfg.HTTPSTLS, n.local.Log); err != nil {
		return nil, err
	}
	if err := errors.Join(n.boltTLS.restrict(cfg.BoltPolicy), n.httpsTLS.restrict(cfg.HTTPSPolicy)); err != nil {
		return nil, err
	}
	n.live.Store(&n.cfg)
	n.limitMemory()
	n.sessions.Init()
	n.local.Metrics = observe.NewMetrics()
	n.sessions.Analytics = n.newAnalytics()
	analytics := n.sessions.Analytics.Service
	n.jobs = n.newJobs()
	n.sessions.Engine = cypher.New(n.sessions.Procedures(apoc.JobProcedures(n.jobs), n.openTriggers(), n.serverProcedures(), cdc.Procedures(), n.admin.Procedures(), n.admin.PlacementProcedures(), n.admin.PinningProcedures(), n.admin.ArchiveProcedures(), analytics.Procedures()))
	n.sessions.Engine.AddFunctions(analytics.Functions())
	n.sessions.Engine.AddFunctions(apoc.TriggerFunctions())
	n.sessions.Engine.Log = n.local.Log
	n.http.Query = queryapi.New(n.sessions.Backend())
	return n, nil
}

// Run serves until ctx ends. The steps stand in start order.
func (n *Node) Run(ctx context.Context) error {
	group, gctx := errgroup.WithContext(ctx)
	work, stopWork := context.WithCancel(context.WithoutCancel(gctx)) // outlives ctx: leadership is handed over first
	defer stopWork()
	defer n.closeLogs()
	defer n.sessions.Close()
	var undo []func()
	defer func() {
		for i := len(undo) - 1; i >= 0; i-- {
			undo[i]()
		}
	}()
	for _, step := range []struct {
		name string
		run  func() (func(), error)
	}{
		{"watch the disk", func() (func(), error) { return n.replicas.WatchDisk(group, work) }}, // it gives room for all that follows
		{"look for the Bolt port", n.tryBolt},
		{"take the data folder", n.takeData},                                                     // the server's id lives there
		{"probe the disk", n.startDiskProbe},                                                     // until all stores are closed
		{"set up tracing", n.openTraces},                                                         // its spans carry the server's id
		{"fetch signing keys", func() (func(), error) { return n.startKeyRefresh(group, work) }}, // in the background
		{"listen for HTTP", func() (func(), error) { return n.openHTTP(group) }},                 // so that /ready answers from the start
		{"listen for HTTPS", func() (func(), error) { return n.openHTTPS(group) }},
		{"listen for metrics", func() (func(), error) { return n.openMetrics(group) }},                  // they tell of the start, too
		{stepResolve, func() (func(), error) { return nil, n.awaitOwnName(gctx) }},                      // gossip announces it
		{"read the generations", n.openGenerations},                                                     // before the log is written
		{"open the log store", n.openLogs},                                                              // it outlives all that answers other servers
		{"open the QUIC endpoint", func() (func(), error) { return n.openNetwork(group, work) }},        // everything between servers rides on it
		{"clear the temporary files", n.openDisk},                                                       // the log store is open: they are no other server's
		{"open the catalog", n.openCatalog},                                                             // what is known of the cluster
		{"forget the original of a copy", n.forgetOriginal},                                             // before gossip dials it
		{"join the gossip", func() (func(), error) { return n.openGossip(group, work) }},                // finds the others
		{"answer the other servers", n.answerServers},                                                   // who know of this one by the gossip, and ask for all of the above
		{"exchange generations", func() (func(), error) { return n.startGenerations(group, work) }},     // before any group votes
		{"monitor the links", func() (func(), error) { return n.startLinkMonitor(group, work) }},        // also while it waits for the others
		{"compare the clocks", func() (func(), error) { return n.startClock(group, work) }},             // before any entry is stamped
		{"start the controller", func() (func(), error) { return n.startController(group, work) }},      // it bootstraps the catalog
		{stepSystem, func() (func(), error) { return n.system.Open(gctx, group, work) }},                // needs the others
		{"settle the cluster keys", func() (func(), error) { return nil, n.settleKeys(gctx) }},          // asks the cluster it has joined
		{"archive the system database", func() (func(), error) { return n.startArchives(group, work) }}, // the others are archived by their replicas
		{"open the replicas", func() (func(), error) { return n.replicas.Open(gctx, group, work) }},     // needs the catalog
		{"maintain projected graphs", func() (func(), error) { return n.startAnalytics(group, work) }},  // by the catalog
		{"run triggers", func() (func(), error) { return n.sessions.Triggers.Close, nil }},
		{"run background jobs", func() (func(), error) { return n.jobs.Close, nil }}, // they end before the replicas close
		{"pace the garbage collector", n.openPace},                                   // for the traffic to come
		{"record the history", func() (func(), error) { return n.startHistory(group, work) }},
		{"listen for Bolt", func() (func(), error) { return n.openBolt(group) }}, // last: clients come when all is there
	} {
		n.step.Store(&step.name)
		stop, err := step.run()
		if stop != nil { // also of what has begun and then failed
			undo = append(undo, stop)
		}
		if err != nil {
			stopWork()
			if gctx.Err() != nil && ctx.Err() != nil {
				return nil // asked to stop while starting
			}
			return fmt.Errorf("%s: %w", step.name, err)
		}
	}
	if n.local.Host.OwnsRuntime() {
		debug.FreeOSMemory() // what the start took and an idle server does not need
	}
	n.local.Ready.Store(true)
	n.local.Log.Info("ready", "server", n.local.ID, "name", n.local.Name(), "bolt", n.cfg.Bolt.Advertised, "http", n.cfg.HTTP.Advertised)
	<-gctx.Done()
	if ctx.Err() != nil { // asked to stop, not failed
		n.drain()
	}
	n.step.Store(nil)
	n.local.Ready.Store(false)
	n.local.Log.Info("stopping")
	n.replicas.HandOver()
	for i := len(undo) - 1; i >= 0; i-- {
		undo[i]()
	}
	undo = nil
	stopWork()
	if err := group.Wait(); err != nil && !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

func (n *Node) takeData() (func(), error) {
	file := n.local.Path("server-id")
	id, err := local.ReadDurable(file)
	if errors.Is(err, os.ErrNotExist) {
		id = local.NewUUID()
		err = local.WriteDurably(file, id)
	}
	if err == nil {
		_, err = local.OriginOf(id)
	}
	if err != nil {
		return nil, fmt.Errorf("%w; write this server's id into %s, as SHOW SERVERS YIELD serverId gives it at another one", err, file)
	}
	n.local.ID = id
	n.countStart()
	return nil, nil
}

// countStart counts the starts of this server, which keeps the ids of its commits rising. They are unique without the
// count, so a file that cannot be read or written does not stop the start.
func (n *Node) countStart() {
	file := n.local.Path("starts")
	var starts uint64
	text, err := local.ReadDurable(file)
	if err == nil {
		starts, err = strconv.ParseUint(text, 10, commitid.StartBits-1)
	}
	if err != nil {
		starts = 0
	}
	starts++
	n.replicas.CommitSequence.Start(starts)
	if errors.Is(err, os.ErrNotExist) {
		err = nil
	}
	if err = errors.Join(err, local.WriteDurably(file, strconv.FormatUint(starts, 10))); err != nil {
		n.local.Log.Warn("the count of starts is not kept", "error", err)
	}
}

func (n *Node) openNetwork(group *errgroup.Group, work context.Context) (func(), error) {
	if err := n.openKeys(); err != nil {
		return nil, err
	}
	written := n.cfg.Identity.written()
	identity, err := n.readIdentity()
	if err != nil {
		return nil, err
	}
	cfg := transport.Config{Server: n.local.ID, Listen: n.cfg.Cluster.Listen, Identity: identity, Logger: n.local.Log}
	cfg.Realm, cfg.Host = n.cfg.CloneName, n.local.Host
	cfg.Limits.StreamWindow = int(windowShare * float64(availableMemory()))
	if len(n.cfg.Emulate) > 0 {
		cfg.Latency = emulated(n.cfg.Emulate)
	}
	if n.local.Network, err = transport.Listen(cfg); err != nil {
		return nil, err
	}
	group.Go(func() error { n.watchIdentity(work, written); return nil })
	group.Go(func() error { n.watchEnds(work); return nil })
	return func() { n.local.Network.Close() }, nil
}

// answerServers lets the other servers ask. Until then they are refused, and ask again.
func (n *Node) answerServers() (func(), error) {
	n.local.Heartbeats = consensus.NewHeartbeats(n.peers.RaftNetwork(peer.HeartbeatsGroup), n.local.ID, n.replicas.Group, n.local.Log)
	n.attachKeys()
	n.local.Network.CompressTo(n.compressesTo)
	n.servePeers()
	return func() { n.local.Heartbeats.Close() }, nil
}

func (n *Node) openLogs() (func(), error) {
	var err error
	cfg := consensus.LogConfig{
		Dir: n.local.Path("raft"), FS: n.local.Host.FS(), MustExist: n.wasVoter(), Room: n.local.Room, Wrote: n.wroteLog,
		Logger: n.local.Log, OnFatal: n.local.Fatal,
	}
	if n.local.Logs, err = consensus.OpenLogDB(cfg); errors.Is(err, syscall.EAGAIN) {
		return nil, fmt.Errorf("another server runs on the data folder %s; give each one its own: %w", n.cfg.DataDir, err)
	} else if err != nil {
		return nil, err
	}
	return func() { n.local.Logs.Close() }, nil
}

// wasVoter reports whether a Raft group was ever opened on this data folder, which leaves a folder for its snapshots.
func (n *Node) wasVoter() bool {
	data := os.DirFS(n.cfg.DataDir)
	system, _ := fs.Glob(data, "system/snapshots") // the patterns are valid
	others, _ := fs.Glob(data, "databases/*/snapshots")
	return len(system)+len(others) > 0
}

func (n *Node) openCatalog() (func(), error) {
	if _, err := n.replicas.SetAside(local.SystemGroup, n.local.Path("system", "catalog.json")); err != nil {
		return nil, err
	}
	var err error
	n.local.Catalog, err = catalog.Open(n.local.Path("system"))
	if errors.Is(err, catalog.ErrDamaged) {
		n.local.Log.Warn("the catalog is read anew, from the log or from other servers", "error", err)
		err = nil
	}
	return nil, err
}

func (n *Node) openGossip(group *errgroup.Group, work context.Context) (func(), error) {
	var err error
	state, _ := n.local.Catalog.State()
	n.local.Members, err = region.New(region.Config{
		Self: region.Member{ID: n.local.ID, Name: n.local.Name(), Region: n.cfg.Region, Zone: n.cfg.Zone, Cluster: n.cfg.Cluster.Advertised, Bolt: n.cfg.Bolt.Advertised,
			HTTP: n.cfg.HTTP.Advertised, Tags: n.cfg.Tags, Version: local.Version, Mode: n.cfg.systemMode(), Formed: local.Short(state.ClusterAs(n.cfg.CloneName)),
			FormatLevel: int(system.OfferedLevel(n.cfg.MaxFormatLevel, state))},
		Network: n.local.Network, Seeds: n.cfg.Seeds, Snapshot: n.local.Path("gossip"), Host: n.local.Host, Logger: n.local.Log,
	})
	if err != nil {
		return nil, err
	}
	group.Go(func() error { return n.local.Members.Run(work) })
	group.Go(func() error { n.renameClone(work); return nil })
	return func() {
		_ = n.local.Members.Leave()
		n.local.Members.Close()
	}, nil
}

// tryBolt finds out at the start whether another program has the Bolt port, which
// this server takes last.
func (n *Node) tryBolt() (func(), error) {
	if n.cfg.NoBolt {
		return nil, nil
	}
	l, err := n.local.Host.Listen(n.cfg.Bolt.Listen)
	if err != nil {
		return nil, err
	}
	return nil, l.Close()
}

func (n *Node) openBolt(group *errgroup.Group) (func(), error) {
	if n.cfg.NoBolt {
		return n.http.Query.Close, nil
	}
	l, err := n.local.Host.Listen(n.cfg.Bolt.Listen)
	if err != nil {
		return nil, err
	}
	together := func() bool {
		state, _ := n.local.Catalog.State()
		return state.Together() || n.sessions.Proxies()
	}
	s := bolt.NewServer(bolt.Config{Backend: n.sessions.Backend(), Agent: "Neo4j/" + local.Neo4jVersion, TLS: n.boltTLS.config(), TLSOnly: n.cfg.TLSOnly, MessageMax: int(n.cfg.BoltMessageMax), Room: n.sessions.Memory.Room, Together: together, FailoverTimeout: n.sessions.FailoverTimeout, Evicted: n.http.Quorum.Evicted, Logger: n.local.Log})
	n.bolt = s
	n.sessions.Routed.Start()
	group.Go(func() error { return s.Serve(l) })
	return func() {
		ctx, cancel := context.WithTimeout(context.Background(), shutdownGrace)
		defer cancel()
		var routed sync.WaitGroup
		defer routed.Wait()
		routed.Go(func() { n.sessions.Routed.Drain(ctx) })
		if len(n.local.Members.Topology().Alive()) > 1 {
			s.Leave(ctx) // while the port is open: drivers take one that refuses them for a failure
		}
		l.Close()
		n.http.Query.Close() // the transactions of HTTP end as those of Bolt do
		s.Close(ctx)
	}, nil
}

func (n *Node) openHTTP(group *errgroup.Group) (func(), error) {
	if n.cfg.NoHTTP {
		return nil, nil
	}
	return n.serveHTTP(group, n.cfg.HTTP.Listen, nil, n.http.Handler())
}

// openHTTPS serves over TLS what openHTTP does, where there is a certificate for it.
func (n *Node) openHTTPS(group *errgroup.Group) (func(), error) {
	if n.httpsTLS == nil {
		return nil, nil
	}
	return n.serveHTTP(group, n.cfg.HTTPS.Listen, n.httpsTLS.config(), withStrictTransport(n.cfg.StrictTransport, n.http.Handler()))
}

// openMetrics opens the port for those who collect numbers, where one is wanted.
func (n *Node) openMetrics(group *errgroup.Group) (func(), error) {
	if !n.cfg.OpenMetrics {
		return nil, nil
	}
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", n.metricsHandler())
	return n.serveHTTP(group, n.cfg.MetricsListen, nil, mux) // under any host name: scrapers use those of their own discovery
}

// serveHTTP serves h, over TLS if there is a configuration for that.
func (n *Node) serveHTTP(group *errgroup.Group, listen string, secure *tls.Config, h http.Handler) (func(), error) {
	l, err := n.local.Host.Listen(listen)
	if err != nil {
		return nil, err
	}
	if secure != nil {
		secure.NextProtos = []string{"http/1.1"}
		l = tls.NewListener(l, secure)
	}
	s := &http.Server{Handler: h, ReadHeaderTimeout: 5 * time.Second, ReadTimeout: requestTimeout, IdleTimeout: idleTimeout, MaxHeaderBytes: 64 << 10}
	s.ErrorLog = httpErrorLog(n.local.Log)
	if !n.cfg.NoAuth {
		httpapi.LimitStrangers(s)
	}
	n.httpServers = append(n.httpServers, s)
	group.Go(func() error {
		if err := s.Serve(l); !errors.Is(err, http.ErrServerClosed) {
			return fmt.Errorf("serve HTTP: %w", err)
		}
		return nil
	})
	return func() { s.Close() }, nil
}

func (n *Node) startController(group *errgroup.Group, work context.Context) (func(), error) {
	return background(group, work, n.controller.Run, n.controller.WatchServers, n.controller.PublishEvents), nil
}
