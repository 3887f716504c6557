package upgrade

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/internal/testing/freeport"
	"graticule/internal/testing/process"
)

const (
	password = "password123"
	timeout  = 2 * time.Minute
)

func binaries(t testing.TB) (released, current string) {
	released, current = os.Getenv("GRATICULE_RELEASED"), os.Getenv("GRATICULE_CURRENT")
	if released == "" || current == "" {
		t.Skip("run by make upgrade-test")
	}
	return released, current
}

// server is one process at a time on one data folder.
type server struct {
	t                         testing.TB
	name, dir                 string
	bolt, http, clusterListen string
	settings                  []string
	process                   *process.Process
}

// newCluster prepares servers without starting them. They have no cluster secret, like the shortest configuration.
func newCluster(t testing.TB, primaries, secondaries int) []*server {
	var servers []*server
	var endpoints []string
	for i := range primaries + secondaries {
		s := &server{t: t, name: fmt.Sprint("server", i), dir: t.TempDir(),
			bolt: freeport.Address(t, "tcp"), http: freeport.Address(t, "tcp"), clusterListen: freeport.Address(t, "udp")}
		servers, endpoints = append(servers, s), append(endpoints, s.clusterListen)
		t.Cleanup(func() {
			s.stop(syscall.SIGKILL)
			if log, err := os.ReadFile(filepath.Join(s.dir, "log")); t.Failed() && err == nil {
				t.Logf("end of the log of %s:\n%s", s.name, log[max(0, len(log)-3000):])
			}
		})
	}
	for i, s := range servers {
		s.settings = []string{
			"server.name=" + s.name,
			"server.bolt.listen_address=" + s.bolt, "server.bolt.advertised_address=" + s.bolt,
			"server.http.listen_address=" + s.http, "server.http.advertised_address=" + s.http,
			"server.cluster.listen_address=" + s.clusterListen, "server.cluster.advertised_address=" + s.clusterListen,
			"initial.dbms.automatically_enable_free_servers=true",
			fmt.Sprint("initial.dbms.default_primaries_count=", primaries),
			fmt.Sprint("initial.dbms.default_secondaries_count=", secondaries),
		}
		if len(servers) > 1 {
			s.settings = append(s.settings, "dbms.cluster.endpoints="+strings.Join(endpoints, ","))
		}
		if i >= primaries {
			s.settings = append(s.settings, "initial.server.mode_constraint=SECONDARY")
		}
	}
	return servers
}

func (s *server) command(binary string, settings ...string) process.Server {
	return process.Server{
		Binary: binary, Args: []string{"--data", filepath.Join(s.dir, "data")}, Settings: append(settings, s.settings...),
		Env: []string{"NEO4J_AUTH=neo4j/" + password}, Dir: s.dir, Log: filepath.Join(s.dir, "log"),
	}
}

func (s *server) start(binary string, settings ...string) {
	var err error
	if s.process, err = s.command(binary, settings...).Start(); err != nil {
		s.t.Fatal(err)
	}
}

func (s *server) stop(signal syscall.Signal) {
	if s.process == nil {
		return
	}
	if err := s.process.Stop(signal); err != nil && signal != syscall.SIGKILL {
		s.t.Errorf("stop %s: %v", s.name, err)
	}
	s.process = nil
}

func (s *server) awaitAvailable() {
	s.t.Helper()
	client := http.Client{Timeout: 10 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	for _, path := range []string{"/ready", "/db/neo4j/cluster/available"} {
		eventually(s.t, s.name+path, func() error {
			resp, err := client.Get("http://neo4j:" + password + "@" + s.http + path)
			if err != nil {
				return err
			}
			return errors.Join(resp.Body.Close(), expect(resp.StatusCode, http.StatusOK))
		})
	}
}

func (s *server) driver(scheme, user string) neo4j.DriverWithContext {
	s.t.Helper()
	d, err := neo4j.NewDriverWithContext(scheme+"://"+s.bolt, neo4j.BasicAuth(user, password, ""))
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = d.Close(context.Background()) })
	eventually(s.t, user+" logs in at "+s.name, func() error { return d.VerifyConnectivity(s.t.Context()) })
	return d
}

// query runs an auto-commit statement and returns its rows as text.
func query(d neo4j.DriverWithContext, database, text string, config ...func(*neo4j.TransactionConfig)) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	session := d.NewSession(ctx, neo4j.SessionConfig{DatabaseName: database, BookmarkManager: d.ExecuteQueryBookmarkManager()})
	result, err := session.Run(ctx, text, nil, config...)
	records, err := neo4j.CollectWithContext(ctx, result, err)
	var rows []string
	for _, r := range records {
		rows = append(rows, strings.TrimSpace(fmt.Sprintln(r.Values...)))
	}
	return strings.Join(rows, "\n"), errors.Join(err, session.Close(ctx))
}

func mustQuery(t testing.TB, d neo4j.DriverWithContext, database, text string, config ...func(*neo4j.TransactionConfig)) string {
	t.Helper()
	rows, err := query(d, database, text, config...)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return rows
}

// awaitRows repeats a read until it returns want: replicas catch up and populate their indexes in the background.
func awaitRows(t testing.TB, d neo4j.DriverWithContext, database, text, want string) {
	t.Helper()
	eventually(t, text, func() error {
		got, err := query(d, database, text)
		return errors.Join(err, expect(got, want))
	})
}

func expect[T comparable](got, want T) error {
	if got != want {
		return fmt.Errorf("got %v, want %v", got, want)
	}
	return nil
}

func eventually(t testing.TB, what string, check func() error) {
	t.Helper()
	deadline := time.Now().Add(timeout)
	for err := check(); err != nil; err = check() {
		if time.Now().After(deadline) {
			t.Fatalf("%s: %v", what, err)
		}
		time.Sleep(100 * time.Millisecond)
	}
}
