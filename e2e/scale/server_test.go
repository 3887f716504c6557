package scale

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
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
	timeout  = 30 * time.Minute
)

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// server runs one process at a time on one data folder.
type server struct {
	t                   testing.TB
	binary, dir         string
	bolt, http, cluster string
	settings            []string
	memoryMiB           int64 // limit of each process; 0 is none
	cgroup              string
	process             *process.Process
	mode                neo4j.AccessMode
	driver              neo4j.DriverWithContext
}

func newServer(t testing.TB, memoryMiB int64, settings ...string) *server {
	s := &server{t: t, binary: os.Getenv("GRATICULE_CURRENT"), memoryMiB: memoryMiB, settings: settings}
	if s.binary == "" {
		t.Skip("run by make scale-test")
	}
	s.dir, s.cgroup = t.TempDir(), newCgroup(t, memoryMiB)
	s.bolt, s.http, s.cluster = freeport.Address(t, "tcp"), freeport.Address(t, "tcp"), freeport.Address(t, "udp")
	for name, address := range map[string]string{"bolt": s.bolt, "http": s.http, "cluster": s.cluster} {
		s.settings = append(s.settings, "server."+name+".listen_address="+address, "server."+name+".advertised_address="+address)
	}
	t.Cleanup(func() {
		if s.process != nil {
			s.stop(syscall.SIGKILL)
		}
		if log, err := os.ReadFile(filepath.Join(s.dir, "log")); t.Failed() && err == nil {
			t.Logf("end of the log:\n%s", log[max(0, len(log)-3000):])
		}
	})
	return s
}

func (s *server) command(cgroup string, args ...string) *exec.Cmd {
	cmd := commandIn(cgroup, s.binary, args...)
	cmd.Dir, cmd.Env = s.dir, []string{"NEO4J_AUTH=neo4j/" + password}
	return cmd
}

// tool runs a subcommand to its end.
func (s *server) tool(args ...string) *os.ProcessState {
	cmd := s.command(newCgroup(s.t, s.memoryMiB), args...)
	if out, err := cmd.CombinedOutput(); err != nil {
		s.t.Fatalf("%v: %v\n%s", args, err, out)
	}
	return cmd.ProcessState
}

func (s *server) start() {
	var err error
	s.driver, err = neo4j.NewDriverWithContext("bolt://"+s.bolt, neo4j.BasicAuth("neo4j", password, ""))
	check(s.t, err)
	s.process, err = process.Server{
		Prefix: joining(s.cgroup), Binary: s.binary, Args: []string{"--data", "data"}, Settings: s.settings,
		Env: []string{"NEO4J_AUTH=neo4j/" + password}, Dir: s.dir, Log: filepath.Join(s.dir, "log"),
	}.Start()
	check(s.t, err)
}

func (s *server) stop(signal syscall.Signal) *os.ProcessState {
	p := s.process
	s.process = nil
	err := errors.Join(s.driver.Close(context.Background()), p.Stop(signal))
	if signal != syscall.SIGKILL {
		check(s.t, err)
	}
	return p.Wait()
}

func peakBytes(p *os.ProcessState) int64 { return p.SysUsage().(*syscall.Rusage).Maxrss << 10 }

// killAndPeakMiB fails if the server has died before. Unlike peakBytes, its figure never includes what the test's own
// process had reached when it started the server.
func (s *server) killAndPeakMiB() int64 {
	s.usage()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", s.process.Pid()))
	check(s.t, err)
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	var kib int64
	_, err = fmt.Sscan(rest, &kib)
	check(s.t, err)
	s.stop(syscall.SIGKILL)
	return kib >> 10
}

// usage returns the resident bytes and the processor time of the running process.
func (s *server) usage() (resident int64, cpu time.Duration) {
	resident, cpu, err := s.process.Usage()
	if err != nil {
		s.t.Fatalf("the server has exited, or the kernel has killed it at its memory limit: %v", err)
	}
	return resident, cpu
}

// metric returns a metric without labels; 0 if the server has none of that name.
func (s *server) metric(name string) (value float64) {
	resp, err := http.Get("http://neo4j:" + password + "@" + s.http + "/metrics")
	check(s.t, err)
	body, err := io.ReadAll(resp.Body)
	check(s.t, errors.Join(err, resp.Body.Close()))
	if _, rest, ok := strings.Cut(string(body), "\n"+name+" "); ok {
		_, err = fmt.Sscan(rest, &value)
		check(s.t, err)
	}
	return value
}

// query runs an auto-commit statement with the parameter $x and returns its rows as text.
func (s *server) query(database, text string, x any) (string, error) {
	ctx, cancel := context.WithTimeout(s.t.Context(), timeout)
	defer cancel()
	session := s.driver.NewSession(ctx, neo4j.SessionConfig{DatabaseName: database, AccessMode: s.mode})
	result, err := session.Run(ctx, text, map[string]any{"x": x})
	records, err := neo4j.CollectWithContext(ctx, result, err)
	var rows strings.Builder
	for _, r := range records {
		fmt.Fprintln(&rows, r.Values...)
	}
	return strings.TrimSpace(rows.String()), errors.Join(err, session.Close(ctx))
}

func (s *server) run(database, text string, x any) string {
	s.t.Helper()
	rows, err := s.query(database, text, x)
	if err != nil {
		s.t.Fatalf("%s: %v", text, err)
	}
	return rows
}

// write is run that tries again after a change of leader, as a driver's managed transaction does.
func (s *server) write(database, text string, x any) {
	s.t.Helper()
	for range 5 {
		var e *neo4j.Neo4jError
		if _, err := s.query(database, text, x); !errors.As(err, &e) || !strings.HasSuffix(e.Code, "LeaderSwitch") {
			check(s.t, err)
			return
		}
		s.t.Log("the leader has changed")
	}
	s.run(database, text, x)
}

// await repeats a query until it returns want.
func (s *server) await(database, text, want string) {
	s.t.Helper()
	for began := time.Now(); ; time.Sleep(min(10*time.Millisecond+time.Since(began)/50, time.Second)) {
		got, err := s.query(database, text, nil)
		if err == nil && got == want {
			return
		}
		if s.usage(); time.Since(began) > timeout {
			s.t.Fatalf("%s: got %q, %v; want %q", text, got, err, want)
		}
	}
}
