package upgrade

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"graticule/replication"
)

const levelQuery = "CALL dbms.cluster.formatLevel() YIELD clusterLevel RETURN DISTINCT clusterLevel"

var (
	releasedLevel = cmp.Or(os.Getenv("GRATICULE_RELEASED_LEVEL"), "1")
	currentLevel  = fmt.Sprint(replication.SupportedLevel())
	holdLevel     = "server.cluster.max_format_level=" + releasedLevel
)

// load is one writer for each server. Each write has an idempotency key and is repeated until it is acknowledged, so
// in the end each must be there exactly once.
type load struct {
	acknowledged []atomic.Int64
	stop         func()
}

func startLoad(t *testing.T, servers []*server) *load {
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	l := &load{acknowledged: make([]atomic.Int64, len(servers)), stop: func() { cancel(); wg.Wait() }}
	for i, s := range servers {
		scheme := "bolt" // so that commits travel between versions, whoever leads
		if i == 0 {
			scheme = "neo4j"
		}
		d := s.driver(scheme, "neo4j")
		wg.Go(func() {
			for err := error(nil); t.Context().Err() == nil && (ctx.Err() == nil || err != nil); {
				key := fmt.Sprint(i, "-", l.acknowledged[i].Load())
				text := "MATCH (c:Counter) SET c.n = c.n + 1 CREATE (:Write {key: '" + key + "'})"
				if _, err = query(d, "neo4j", text, idempotent(key)); err == nil {
					l.acknowledged[i].Add(1)
				}
				time.Sleep(20 * time.Millisecond) // paces the load
			}
		})
	}
	t.Cleanup(l.stop)
	return l
}

// awaitProgress waits until every writer has committed again.
func (l *load) awaitProgress(t *testing.T) {
	t.Helper()
	for i := range l.acknowledged {
		before := l.acknowledged[i].Load()
		eventually(t, fmt.Sprint("progress of writer ", i), func() error { return expect(l.acknowledged[i].Load() > before+2, true) })
	}
}

func (l *load) total() (sum int64) {
	for i := range l.acknowledged {
		sum += l.acknowledged[i].Load()
	}
	return sum
}

func TestRollingUpgradeWithoutASecret(t *testing.T) { rollingUpgrade(t) }

func TestRollingUpgradeWithASecret(t *testing.T) { rollingUpgrade(t, "server.cluster.secret=short") }

func rollingUpgrade(t *testing.T, settings ...string) {
	released, current := binaries(t)
	servers := newCluster(t, 3, 1)
	for _, s := range servers {
		s.settings = append(s.settings, settings...)
		s.start(released)
	}
	for _, s := range servers {
		s.awaitAvailable()
	}
	want := populate(t, servers[0])
	backup := takeBackup(t, released, servers[0])
	writers := startLoad(t, servers)
	replace := func(s *server, signal syscall.Signal, binary string, settings ...string) {
		t.Logf("%s restarts as %s %v", s.name, filepath.Base(binary), settings)
		s.stop(signal)
		s.start(binary, settings...)
		s.awaitAvailable()
		writers.awaitProgress(t)
		want.checkServer(t, s)
	}
	// A restore sends catalog commands, a Raft snapshot and a checkpoint between the versions that run now.
	restore := func(name string) {
		mustQuery(t, servers[0].driver("bolt", "neo4j"), "system", "CREATE DATABASE "+name+
			" TOPOLOGY 3 PRIMARIES 1 SECONDARY OPTIONS {existingData: 'use', seedURI: 'file://"+backup+"'}")
		for _, s := range servers {
			want.check(t, s.driver("bolt", "neo4j"), name, graphReads)
		}
	}

	replace(servers[0], syscall.SIGTERM, current)
	restore("early")
	replace(servers[1], syscall.SIGKILL, current)
	replace(servers[2], syscall.SIGTERM, current)
	restore("late")
	replace(servers[3], syscall.SIGTERM, current, holdLevel)
	admin := servers[0].driver("bolt", "neo4j")
	awaitRows(t, admin, "system", levelQuery, releasedLevel)

	replace(servers[1], syscall.SIGTERM, released) // a rollback, after all have run the new version
	replace(servers[3], syscall.SIGTERM, current)
	awaitRows(t, admin, "system", levelQuery, releasedLevel)
	replace(servers[1], syscall.SIGTERM, current)
	awaitRows(t, admin, "system", levelQuery, currentLevel)

	restore("upgraded")
	replace(servers[2], syscall.SIGKILL, current)
	for _, database := range []string{"neo4j", "system", "early", "late", "upgraded"} {
		awaitRows(t, admin, "system",
			"CALL dbms.cluster.checkConsistency('"+database+"') YIELD status RETURN status, count(*)", "consistent 4")
	}
	writers.stop()
	n := writers.total()
	t.Logf("%d writes acknowledged", n)
	for _, s := range servers {
		want.checkServer(t, s)
		awaitRows(t, s.driver("bolt", "neo4j"), "neo4j",
			"MATCH (c:Counter), (w:Write) RETURN c.n, count(w), count(DISTINCT w.key)", fmt.Sprint(n, n, n))
	}

	joiner := newCluster(t, 1, 0)[0]
	joiner.start(current, append(settings, "dbms.cluster.endpoints="+servers[0].clusterListen)...)
	want.check(t, joiner.driver("bolt", "neo4j"), "system", systemReads)
}

func TestSingleServerUpgradeIsFinalOnceTheLevelRises(t *testing.T) {
	released, current := binaries(t)
	s := newCluster(t, 1, 0)[0]
	s.start(released)
	s.awaitAvailable()
	want := populate(t, s)
	for _, step := range [][]string{{current, holdLevel}, {released}, {current}} {
		s.stop(syscall.SIGTERM)
		s.start(step[0], step[1:]...)
		s.awaitAvailable()
		want.checkServer(t, s)
	}
	awaitRows(t, s.driver("bolt", "neo4j"), "system", levelQuery, currentLevel)
	s.stop(syscall.SIGTERM)

	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	if out, err := s.command(released).Command(ctx).CombinedOutput(); ctx.Err() != nil || !strings.Contains(string(out), "newer version") {
		t.Errorf("the release did not refuse a folder of level %s: %v\n%s", currentLevel, err, out)
	}
	s.start(current)
	s.awaitAvailable()
	want.checkServer(t, s)
}

func takeBackup(t *testing.T, binary string, from *server) string {
	dir := t.TempDir()
	cmd := exec.CommandContext(t.Context(), binary, "backup", "--from", from.http, "-u", "neo4j", "-p", password, "--to-path", dir, "neo4j")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("backup: %v\n%s", err, out)
	}
	files, err := filepath.Glob(filepath.Join(dir, "*.backup"))
	if err != nil || len(files) != 1 {
		t.Fatalf("backup files: %v, %v", files, err)
	}
	return files[0]
}
