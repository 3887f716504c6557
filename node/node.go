package node

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"hash/crc32"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"graticule/bolt"
	"graticule/catalog"
	"graticule/cypher"
	"graticule/cypher/exec"
	"graticule/graphstore"
	"graticule/internal/durable"
	"graticule/internal/room"
	"graticule/internal/spill"
	"graticule/node/internal/clusterkey"
	"graticule/node/internal/peerauth"
	"graticule/queryapi"
	"graticule/region"
	"graticule/replication/consensus"
	"graticule/telemetry"
	"graticule/transport"
)

const (
	shutdownGrace  = 5 * time.Second
	requestTimeout = time.Minute     // for an HTTP request to arrive
	idleTimeout    = 2 * time.Minute // between two requests on an HTTP connection
)

// Node is one server.
type Node struct {
	cfg     Config                 // as it was at the start
	live    atomic.Pointer[Config] // with what was changed since
	log     *slog.Logger
	id      string // UUID
	engine  *cypher.Engine
	verify  catalog.Verifier
	locks   lockout
	txs     transactions
	memory  exec.MemoryPool
	disk    spill.Disk    // rows that do not fit into memory
	workers exec.Workers  // that help heavy reads
	commit  atomic.Uint64 // sequence of the last commit id
	traces  *telemetry.Telemetry
	metrics metrics

	boltTLS, httpsTLS *certificate // nil means none
	feeds             feeds

	room           *room.Watch
	roomed         chan struct{} // signals that room was lost or found
	stopSystemFeed func()        // ends the feed of the system database, on a server that is no member of its group
	queries        atomic.Uint64 // statements run, for their ids
	grants         sync.Map      // what users may do, by name: *grants
	sessions       sync.Map      // of clients: *session
	stopped        sync.Map      // why replicas stopped applying their log, by database id: error
	quarantined    chan struct{} // signals a new entry of stopped
	givenUp        sync.Map      // ids of databases whose files here may be replaced when they cannot be opened

	network    *transport.Endpoint
	keys       *clusterkey.Ring // nil with certificates from files
	members    *region.Directory
	logs       *consensus.LogDB
	heartbeats *consensus.Heartbeats
	catalog    *catalog.Machine
	system     atomic.Pointer[consensus.Group] // nil on a secondary of the system database
	ready      atomic.Bool
	dropped    atomic.Bool // a peer said so: a server dropped while it was down receives no more of the catalog
	gate       peerauth.Gate
	ops        peerOps

	query *queryapi.API

	void func() (*graphstore.Store, error) // the graph of statements that have none; opened on first use

	mu        sync.Mutex
	databases map[string]*database // by id
	closing   map[string]copyStatus
	unopened  map[string]string // why copies that should be open are not, by id
	pledged   pledge            // before there is a cluster
}

// New checks cfg and prepares a node; Run starts it.
func New(cfg Config) (*Node, error) {
	cfg = cfg.withDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	n := &Node{cfg: cfg, log: cfg.Logger, locks: lockout{limits: cfg.Logins}, databases: map[string]*database{}, closing: map[string]copyStatus{}, unopened: map[string]string{}, roomed: make(chan struct{}, 1)}
	var err error
	if n.boltTLS, err = openCertificate(cfg.BoltTLS, n.log); err != nil { // now, not when this server has joined the others
		return nil, err
	}
	if n.httpsTLS, err = openCertificate(cfg.HTTPSTLS, n.log); err != nil {
		return nil, err
	}
	n.quarantined = make(chan struct{}, 1)
	n.live.Store(&n.cfg)
	n.limitMemory()
	n.workers.Limit = helpers(n.cfg.ParallelWorkers)
	n.metrics = newMetrics()
	n.void = sync.OnceValues(graphstore.OpenMemory)
	n.engine = cypher.New(n.procedures())
	n.engine.Log = n.log
	n.query = queryapi.New(&boltBackend{n})
	return n, nil
}

// Run serves until ctx ends. The steps stand in start order.
func (n *Node) Run(ctx context.Context) error {
	group, gctx := errgroup.WithContext(ctx)
	work, stopWork := context.WithCancel(context.WithoutCancel(gctx)) // outlives ctx: leadership is handed over first
	defer stopWork()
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
		{"watch the disk", func() (func(), error) { return n.openRoom(group, work) }}, // it gives room for all that follows
		{"look for the Bolt port", n.tryBolt},
		{"take the data folder", n.takeData},                                     // the server's id lives there
		{"set up tracing", n.openTraces},                                         // its spans carry the server's id
		{"listen for HTTP", func() (func(), error) { return n.openHTTP(group) }}, // so that /ready answers from the start
		{"listen for HTTPS", func() (func(), error) { return n.openHTTPS(group) }},
		{"listen for metrics", func() (func(), error) { return n.openMetrics(group) }},                           // they tell of the start, too
		{"open the QUIC endpoint", func() (func(), error) { return n.openNetwork(group, work) }},                 // everything between servers rides on it
		{"open the log store", n.openLogs},                                                                       // before any group
		{"clear the temporary files", n.openDisk},                                                                // the log store is open: they are no other server's
		{"open the catalog", n.openCatalog},                                                                      // what is known of the cluster
		{"join the gossip", func() (func(), error) { return n.openGossip(group, work) }},                         // finds the others
		{"answer the other servers", n.answerServers},                                                            // who know of this one by the gossip, and ask for all of the above
		{"join or found the system database", func() (func(), error) { return n.openSystem(gctx, group, work) }}, // needs the others
		{"settle the cluster keys", func() (func(), error) { return nil, n.settleKeys(gctx) }},                   // asks the cluster it has joined
		{"hold the copies placed here", func() (func(), error) { return n.openDatabases(gctx, group, work) }},    // needs the catalog
		{"pace the garbage collector", n.openPace},                                                               // for the traffic to come
		{"listen for Bolt", func() (func(), error) { return n.openBolt(group) }},                                 // last: clients come when all is there
	} {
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
	debug.FreeOSMemory() // what the start took and an idle server does not need
	n.ready.Store(true)
	n.log.Info("ready", "server", n.id, "name", n.name(), "bolt", n.cfg.Bolt.Advertised, "http", n.cfg.HTTP.Advertised)
	<-gctx.Done()
	n.ready.Store(false)
	n.log.Info("stopping")
	n.handOver()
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

func (n *Node) name() string {
	if n.cfg.Name != "" {
		return n.cfg.Name
	}
	return n.id
}

func (n *Node) path(parts ...string) string {
	return filepath.Join(append([]string{n.cfg.DataDir}, parts...)...)
}

func (n *Node) takeData() (func(), error) {
	file := n.path("server-id")
	id, err := readDurable(file)
	if errors.Is(err, os.ErrNotExist) {
		id = newUUID()
		err = writeDurably(file, id)
	}
	if err == nil {
		_, err = originOf(id)
	}
	if err != nil {
		return nil, fmt.Errorf("%w; write this server's id into %s, as SHOW SERVERS YIELD serverId gives it at another one", err, file)
	}
	n.id = id
	return nil, n.countStart()
}

// startBits is how many commits one start of a server may number.
const startBits = 40

// countStart counts the starts of this server, so that the ids of its commits
// never repeat: an id is the number of the start, then that of the commit.
func (n *Node) countStart() error {
	file := n.path("starts")
	text, err := readDurable(file)
	if errors.Is(err, os.ErrNotExist) {
		text, err = "0", nil
	}
	var starts uint64
	if err == nil {
		starts, err = strconv.ParseUint(text, 10, 64-startBits)
	}
	if err != nil {
		return fmt.Errorf("read the number of starts: %w; write one into %s that is surely higher than it was, as 1000000", err, file)
	}
	starts++
	n.commit.Store(starts << startBits)
	return writeDurably(file, strconv.FormatUint(starts, 10))
}

// errDamaged means that a small file is not as it was written.
var errDamaged = errors.New("the file is damaged")

// writeDurably replaces a small file by a line of text and its sum; after a crash it
// holds the old text or the new.
func writeDurably(file, text string) error {
	if err := durable.Replace(file, fmt.Appendf(nil, "%s\n%08x\n", text, crc32.ChecksumIEEE([]byte(text))), 0o600); err != nil {
		return fmt.Errorf("write %s: %w", file, err)
	}
	return nil
}

// readDurable reads the text that writeDurably wrote. One without a sum is of an
// earlier release, or was written by hand.
func readDurable(file string) (string, error) {
	b, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	text, sum, _ := strings.Cut(strings.TrimSpace(string(b)), "\n")
	if text == "" || sum != "" && sum != fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(text))) {
		return "", fmt.Errorf("%s: %w", file, errDamaged)
	}
	return text, nil
}

// newUUID makes a random UUID (RFC 9562, version 4).
func newUUID() string {
	var u [16]byte
	_, _ = rand.Read(u[:])
	u[6], u[8] = u[6]&0x0f|0x40, u[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", u[:4], u[4:6], u[6:8], u[8:10], u[10:])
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
	cfg := transport.Config{Server: n.id, Listen: n.cfg.Cluster.Listen, Identity: identity, Logger: n.log}
	if len(n.cfg.Emulate) > 0 {
		cfg.Latency = emulated(n.cfg.Emulate)
	}
	if n.network, err = transport.Listen(cfg); err != nil {
		return nil, err
	}
	group.Go(func() error { n.watchIdentity(work, written); return nil })
	group.Go(func() error { n.watchEnds(work); return nil })
	return func() { n.network.Close() }, nil
}

// answerServers lets the other servers ask. Until then they are refused, and ask again.
func (n *Node) answerServers() (func(), error) {
	n.heartbeats = consensus.NewHeartbeats(groupNetwork{n, heartbeatsGroup}, n.id, n.member, n.log)
	n.attachKeys()
	n.servePeers()
	return func() { n.heartbeats.Close() }, nil
}

func (n *Node) openLogs() (func(), error) {
	var err error
	if n.logs, err = consensus.OpenLogDB(consensus.LogConfig{Dir: n.path("raft"), Room: n.room, Wrote: func(took time.Duration) { n.metrics.syncs.Observe(took.Seconds()) }, Logger: n.log}); errors.Is(err, syscall.EAGAIN) {
		return nil, fmt.Errorf("another server runs on the data folder %s; give each one its own: %w", n.cfg.DataDir, err)
	} else if err != nil {
		return nil, err
	}
	return func() { n.logs.Close() }, nil
}

func (n *Node) openCatalog() (func(), error) {
	if _, err := n.setAside(systemGroup, n.path("system", "catalog.json")); err != nil {
		return nil, err
	}
	var err error
	n.catalog, err = catalog.Open(n.path("system"))
	if errors.Is(err, catalog.ErrDamaged) {
		n.log.Warn("the catalog is read anew, from the log or from other servers", "error", err)
		err = nil
	}
	return nil, err
}

func (n *Node) openGossip(group *errgroup.Group, work context.Context) (func(), error) {
	var err error
	state, _ := n.catalog.State()
	n.members, err = region.New(region.Config{
		Self: region.Member{ID: n.id, Name: n.name(), Region: n.cfg.Region, Zone: n.cfg.Zone, Cluster: n.cfg.Cluster.Advertised, Bolt: n.cfg.Bolt.Advertised,
			HTTP: n.cfg.HTTP.Advertised, Tags: n.cfg.Tags, Version: Version, Mode: n.cfg.ModeConstraint, Formed: short(state.Cluster),
			FormatLevel: int(offeredLevel(n.cfg.MaxFormatLevel, state))},
		Network: n.network, Seeds: n.cfg.Seeds, Snapshot: n.path("gossip"), Logger: n.log,
	})
	if err != nil {
		return nil, err
	}
	group.Go(func() error { return n.members.Run(work) })
	return func() {
		_ = n.members.Leave()
		n.members.Close()
	}, nil
}

// short abbreviates a cluster id for the gossip, where space is scarce.
func short(id string) string { return id[:min(8, len(id))] }

// tryBolt finds out at the start whether another program has the Bolt port, which
// this server takes last.
func (n *Node) tryBolt() (func(), error) {
	l, err := net.Listen("tcp", n.cfg.Bolt.Listen)
	if err != nil {
		return nil, err
	}
	return nil, l.Close()
}

func (n *Node) openBolt(group *errgroup.Group) (func(), error) {
	l, err := net.Listen("tcp", n.cfg.Bolt.Listen)
	if err != nil {
		return nil, err
	}
	together := func() bool {
		state, _ := n.catalog.State()
		return state.Together()
	}
	s := bolt.NewServer(bolt.Config{Backend: &boltBackend{n}, Agent: "Neo4j/" + Neo4jVersion, TLS: n.boltTLS.config(), TLSOnly: n.cfg.TLSOnly, Room: n.memory.Room, Together: together, Logger: n.log})
	group.Go(func() error { return s.Serve(l) })
	return func() {
		ctx, cancel := context.WithTimeout(context.Background(), shutdownGrace)
		defer cancel()
		if len(n.members.Topology().Alive()) > 1 {
			s.Leave(ctx) // while the port is open: drivers take one that refuses them for a failure
		}
		l.Close()
		n.query.Close() // the transactions of HTTP end as those of Bolt do
		s.Close(ctx)
	}, nil
}

func (n *Node) openHTTP(group *errgroup.Group) (func(), error) {
	return n.serveHTTP(group, n.cfg.HTTP.Listen, nil, n.httpHandler())
}

// openHTTPS serves over TLS what openHTTP does, where there is a certificate for it.
func (n *Node) openHTTPS(group *errgroup.Group) (func(), error) {
	if n.httpsTLS == nil {
		return nil, nil
	}
	return n.serveHTTP(group, n.cfg.HTTPS.Listen, n.httpsTLS.config(), n.httpHandler())
}

// openMetrics opens the port for those who collect numbers, where one is wanted.
func (n *Node) openMetrics(group *errgroup.Group) (func(), error) {
	if !n.cfg.OpenMetrics {
		return nil, nil
	}
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", n.metrics.handler(n))
	return n.serveHTTP(group, n.cfg.MetricsListen, nil, mux) // under any host name: scrapers use those of their own discovery
}

// serveHTTP serves h, over TLS if there is a configuration for that.
func (n *Node) serveHTTP(group *errgroup.Group, listen string, secure *tls.Config, h http.Handler) (func(), error) {
	l, err := net.Listen("tcp", listen)
	if err != nil {
		return nil, err
	}
	if secure != nil {
		secure.NextProtos = []string{"http/1.1"}
		l = tls.NewListener(l, secure)
	}
	s := &http.Server{Handler: h, ReadHeaderTimeout: 5 * time.Second, ReadTimeout: requestTimeout, IdleTimeout: idleTimeout, MaxHeaderBytes: 64 << 10}
	group.Go(func() error {
		if err := s.Serve(l); !errors.Is(err, http.ErrServerClosed) {
			return fmt.Errorf("serve HTTP: %w", err)
		}
		return nil
	})
	return func() { s.Close() }, nil
}
