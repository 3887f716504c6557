package sim

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"runtime"
	"sync/atomic"
	"testing/synctest"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/internal/testing/simhost"
	"graticule/node"
)

const logTime = "15:04:05.000"

// server is a machine with a data folder, on which one process after the other runs.
type server struct {
	w       *world
	site    *site
	name    string
	machine *simhost.Machine
	driver  neo4j.DriverWithContext // bolt://
	process atomic.Pointer[process] // nil while it is down
	mayExit atomic.Int32            // above 0 while a step expects that
	exit    atomic.Pointer[error]   // why it last ended by itself

	// Guarded by world.power.
	dir     string
	held    int // faults that keep it down
	retired bool
}

type process struct {
	*simhost.Process
	disk   *simhost.Disk
	cancel context.CancelFunc
	ended  chan struct{}
}

func (s *site) addServer(name, region string) *server {
	m := s.newServer(name, region)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.members = append(s.members, m)
	return m
}

// newServer returns one that has the site's configuration, and that clients and checks do not know.
func (s *site) newServer(name, region string) *server {
	m := &server{w: s.w, site: s, name: name, machine: s.w.network.Add(name, region), dir: s.w.newFolder(name)}
	var err error
	m.driver, err = s.w.laptop.Driver("bolt://"+name+":7687", neo4j.NoAuth())
	s.w.must(err)
	return m
}

func (m *server) up() bool { return m.process.Load() != nil }

func (m *server) httpAddress() string { return m.name + ":7474" }

func (m *server) clusterAddress() string {
	if m.w.args["addresses"] == "numbers" {
		return m.machine.IP().String() + ":6000"
	}
	return m.name + ":6000"
}

func (m *server) config() node.Config {
	w, s := m.w, m.site
	cfg := node.Config{
		Name: m.name, Region: m.machine.Region, DataDir: m.dir, NoAuth: true, AutoEnable: true, CloneName: s.cloneName,
		DefaultDatabase: s.defaultDatabase, DefaultPrimaries: s.primaries, DefaultSecondaries: s.secondaries,
		FoundingPrimaries: s.bootstrap, Identity: w.identity, Disk: node.DiskLimits{Reserve: 64 << 10},
		Cluster: node.Address{Listen: ":6000", Advertised: m.clusterAddress()},
		Bolt:    node.Address{Listen: ":7687", Advertised: m.name + ":7687"},
		HTTP:    node.Address{Listen: ":7474", Advertised: m.httpAddress()},
		Logger:  slog.New(slog.NewTextHandler(w.log, &slog.HandlerOptions{ReplaceAttr: shortTime})).With("at", m.name),

		SelfHealingGracePeriod: -1,
	}
	for _, other := range s.servers() {
		cfg.Seeds = append(cfg.Seeds, other.clusterAddress())
	}
	if w.args["identity"] == "secret" {
		cfg.Identity, cfg.Secret = node.TLSFiles{}, "the secret of a simulated cluster"
	}
	if w.args["raftlog"] == "small" {
		cfg.RaftLogBytes = 4 << 10
	}
	if w.args["cache"] == "small" {
		cfg.Memory.PageCache = 64 << 10
	}
	if grace := w.args.duration("healing"); grace > 0 {
		cfg.SelfHealingGracePeriod = grace
	}
	for name, f := range features {
		if w.has(name) && f.config != nil {
			f.config(w, &cfg)
		}
	}
	return cfg
}

func shortTime(_ []string, a slog.Attr) slog.Attr {
	if a.Key == slog.TimeKey && a.Value.Kind() == slog.KindTime {
		a.Value = slog.StringValue(a.Value.Time().UTC().Format(logTime))
	}
	return a
}

// withPower runs f while no other goroutine starts or kills a server.
func (w *world) withPower(f func()) {
	w.power <- struct{}{}
	defer func() { <-w.power }()
	f()
}

// start does nothing if the server runs, or something keeps it down.
func (m *server) start() {
	m.w.withPower(func() {
		if m.up() || m.held > 0 || m.retired {
			return
		}
		ctx, cancel := context.WithCancel(context.Background())
		p := &process{Process: m.machine.Start(), disk: simhost.NewDisk(), cancel: cancel, ended: make(chan struct{})}
		cfg := m.config()
		cfg.Logger = slog.New(whileAlive{cfg.Logger.Handler(), m, p})
		cfg.Host = p.Host()
		cfg.Host.Disk = p.disk
		cfg.Host.Terminate = func(code int) {
			m.exited(p, fmt.Errorf("exit code %d", code))
			runtime.Goexit()
		}
		m.process.Store(p)
		m.w.note("%s starts at %s", m.name, m.machine.IP())
		n, err := node.New(cfg)
		m.w.must(err)
		m.w.running.Go(func() {
			defer close(p.ended)
			if err := n.Run(ctx); ctx.Err() == nil {
				m.exited(p, err)
			}
		})
	})
}

// whileAlive drops what a killed process logs while its goroutines end.
type whileAlive struct {
	slog.Handler
	server  *server
	process *process
}

func (h whileAlive) Enabled(ctx context.Context, level slog.Level) bool {
	return h.server.process.Load() == h.process && h.Handler.Enabled(ctx, level)
}

func (h whileAlive) WithAttrs(attrs []slog.Attr) slog.Handler {
	return whileAlive{h.Handler.WithAttrs(attrs), h.server, h.process}
}

// exited handles a process that has ended by itself. The step that expected that starts it again.
func (m *server) exited(p *process, cause error) {
	if m.process.Load() != p {
		return
	}
	if m.mayExit.Load() == 0 {
		m.w.fail("exit", "%s ended by itself: %v", m.name, cause)
	}
	m.exit.Store(&cause)
	m.w.note("%s ended by itself: %v", m.name, cause)
	m.w.running.Go(func() {
		m.w.withPower(func() {
			if m.process.Load() == p {
				m.killLocked(false)
			}
		})
	})
}

// image returns a copy of the data folder as a crash would leave it.
func (m *server) image() (dir string) {
	m.w.withPower(func() { dir = m.imageLocked(false) })
	return dir
}

func (m *server) imageLocked(powerCut bool) string {
	dir, disk := m.w.newFolder(m.name), simhost.NewDisk()
	if p := m.process.Load(); p != nil {
		disk = p.disk
	}
	synctest.Wait()
	m.w.must(disk.Image(m.dir, dir, powerCut))
	return dir
}

// killLocked leaves the old folder to the goroutines of the process, which end unseen.
func (m *server) killLocked(powerCut bool) {
	p, old := m.process.Load(), m.dir
	if p == nil {
		return
	}
	m.dir = m.imageLocked(powerCut)
	m.process.Store(nil)
	p.Kill()
	p.disk.Hang(false)
	p.cancel()
	m.w.note("%s is killed", m.name)
	m.w.running.Go(func() {
		m.awaitEnd(p)
		m.w.must(os.RemoveAll(old))
	})
}

func (m *server) awaitEnd(p *process) {
	select {
	case <-p.ended:
	case <-time.After(2 * time.Minute):
		m.w.fail("shutdown", "%s does not stop:\n%s", m.name, stacks("graticule/node"))
	}
}

// kill keeps the server down until release is called.
func (m *server) kill(powerCut bool) (release func()) {
	m.w.withPower(func() { m.held++; m.killLocked(powerCut) })
	return m.release
}

// stop is kill with SIGTERM.
func (m *server) stop() (release func()) {
	m.w.withPower(func() { m.held++ })
	if p := m.process.Load(); p != nil {
		p.cancel()
		m.awaitEnd(p)
		p.Kill()
		m.process.CompareAndSwap(p, nil)
	}
	return m.release
}

func (m *server) release() {
	m.w.withPower(func() { m.held-- })
	m.start()
}

// useFolder replaces the folder of a server that is down.
func (m *server) useFolder(dir string) { m.w.withPower(func() { m.dir = dir }) }

func (m *server) folder() (dir string) {
	m.w.withPower(func() { dir = m.dir })
	return dir
}

// retire ends the server for good.
func (m *server) retire() {
	m.w.withPower(func() {
		m.retired = true
		if p := m.process.Swap(nil); p != nil {
			p.Kill()
			p.disk.Hang(false)
			p.cancel()
			m.w.running.Go(func() { m.awaitEnd(p) })
		}
	})
	_ = m.driver.Close(context.Background()) // its connections are broken
}
