package sim

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"graticule/internal/testing/simhost"
)

// A child process gets its schedule and its folder through these variables.
const (
	scheduleVariable = "SIM_SCHEDULE"
	folderVariable   = "SIM_FOLDER"
)

// verdict is that of one run.
type verdict struct {
	kind    string // of the failure; "" if there was none
	message string
	log     string
	cpu     time.Duration
}

// inconclusive is the kind of a run that the simulator could not finish, through no fault of the servers.
const inconclusive = "inconclusive"

var failureLine = regexp.MustCompile(`(?s)SIMULATION FAILED (\S+): (.*)`)

func interruptions() []os.Signal { return []os.Signal{syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP} }

// interruptible returns a context that a signal ends, so that playInChild can remove its child and its folder.
func interruptible(t *testing.T) context.Context {
	ctx, stop := signal.NotifyContext(t.Context(), slices.DeleteFunc(interruptions(), signal.Ignored)...)
	t.Cleanup(stop)
	return ctx
}

// interrupted reports whether a signal has ended a child. Ctrl-C may reach it before it reaches this process.
func interrupted(child *os.ProcessState) bool {
	if child == nil {
		return false
	}
	status := child.Sys().(syscall.WaitStatus)
	return status.Signaled() && slices.Contains(interruptions(), os.Signal(status.Signal()))
}

// playInChild runs a schedule in a process of its own, on one core.
func playInChild(ctx context.Context, s schedule) (v verdict) {
	dir, err := os.MkdirTemp(simhost.MemoryFolder(), "graticule-sim-")
	if err != nil {
		return verdict{kind: "simulator", message: err.Error()}
	}
	defer func() { _ = os.RemoveAll(dir) }()
	child := exec.CommandContext(ctx, os.Args[0], "-test.run=^TestChild$", "-test.timeout=0", "-test.cpuprofile="+*childProfile)
	child.Env = append(simhost.BucketEnvironment(),
		"GOMAXPROCS=1", "TMPDIR="+dir, folderVariable+"="+dir, scheduleVariable+"="+s.String())
	out, err := child.CombinedOutput()
	if child.ProcessState != nil {
		v.cpu = child.ProcessState.UserTime() + child.ProcessState.SystemTime()
	}
	log, _ := os.ReadFile(filepath.Join(dir, "log")) // missing if the child did not start
	v.log = string(log)
	switch m := failureLine.FindStringSubmatch(string(out)); {
	case m != nil:
		v.kind, v.message = m[1], m[2]
	case err == nil:
	case ctx.Err() != nil || interrupted(child.ProcessState):
		v.kind, v.message = inconclusive, "the run was interrupted"
	case strings.Contains(string(out), "blocked goroutines remain"):
		v.kind, v.message = "leak", string(out)
	case strings.Contains(string(out), "DATA RACE"):
		v.kind, v.message = "race", string(out)
	default:
		v.kind, v.message = "panic", fmt.Sprintf("%v\n%s", err, out)
	}
	return v
}

// TestChild is the main function of playInChild's process.
func TestChild(t *testing.T) {
	if os.Getenv(scheduleVariable) == "" {
		t.Skip("other tests run this in a process of its own")
	}
	s, err := parse(os.Getenv(scheduleVariable))
	if err != nil {
		t.Fatal(err)
	}
	file, err := os.Create(filepath.Join(os.Getenv(folderVariable), "log"))
	if err != nil {
		t.Fatal(err)
	}
	log := &sharedWriter{Writer: bufio.NewWriter(file)}
	defer log.flush()
	fail := func(kind, message string) {
		log.flush()
		fmt.Printf("SIMULATION FAILED %s: %s\n", kind, message)
		os.Exit(1)
	}
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		fail("seam", "a name was looked up past the simulated network:\n"+stacks("net.(*Resolver)"))
		return nil, errors.ErrUnsupported
	}}
	debug.SetGCPercent(400)
	var ticks atomic.Int64
	go watchClock(t.Context(), &ticks, fail)
	synctest.Test(t, func(t *testing.T) {
		simhost.SetDate()
		go func() {
			for tick := time.Tick(time.Second); ticks.Add(1) < 3600; {
				select {
				case <-tick:
				case <-t.Context().Done():
					return
				}
			}
			fail("endless", "the run takes more than an hour:\n"+stacks("testing/sim."))
		}()
		play(s, os.Getenv(folderVariable), log, fail)
		log.flush()
	})
}

// watchClock fails if the bubble's clock stands. It goes by the process's own work, so that a busy machine is no cause:
// either nothing has run for a while, or a simulated second has taken far too much.
func watchClock(ctx context.Context, ticks *atomic.Int64, fail func(kind, message string)) {
	const idleLooks, busyMax = 5, 30 * time.Second
	last, since, idle := int64(-1), cpuTime(), 0
	for before := since; ctx.Err() == nil; time.Sleep(time.Second) {
		now := cpuTime()
		if idle++; now-before > 2*time.Millisecond {
			idle = 0
		}
		if before = now; ticks.Load() != last {
			last, since, idle = ticks.Load(), now, 0
		}
		if idle >= idleLooks && stacks("simhost.(*file).Sync") != "" {
			fail(inconclusive, "the clock stands, because a mutex is held across a sync of a hung disk:\n"+stacks("[sync.Mutex.Lock"))
		}
		if idle >= idleLooks && stacks("[sync.Mutex.Lock", "[sync.RWMutex") != "" || idle >= 10*idleLooks {
			fail("clock-stands", "a goroutine waits for a mutex, or for something outside the bubble:\n"+
				stacks("[sync.Mutex.Lock", "[sync.RWMutex", "[IO wait", "[chan receive, ", "[chan send, ", "[select, "))
		}
		if now-since > busyMax {
			fail("busy-loop", "a goroutine never waits:\n"+stacks("[runnable", "[running"))
		}
	}
}

func cpuTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // the arguments are valid
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

type sharedWriter struct {
	mu sync.Mutex
	*bufio.Writer
}

func (w *sharedWriter) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.Writer.Write(b)
}

func (w *sharedWriter) flush() {
	w.mu.Lock()
	defer w.mu.Unlock()
	_ = w.Flush()
}
