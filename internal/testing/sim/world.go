package sim

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"graticule/internal/host"
	"graticule/internal/testing/simhost"
	"graticule/node"
)

// aftermath is how long after the end of a fault its effects may last, unless the world has settled meanwhile.
const aftermath = 15 * time.Second

// world is one run of a schedule.
type world struct {
	args      args
	dir       string
	log       io.Writer
	onFail    func(kind, message string) // does not return
	network   *simhost.Network
	bucket    *simhost.Bucket
	laptop    *simhost.Process // of all clients and commands
	identity  node.TLSFiles
	recipient string    // the public key of encrypted archives
	ready     time.Time // when the set-up ended
	history   history
	names     atomic.Int64 // makes them unique

	main *site

	// Owned by the goroutine of the steps.
	sites     []*site
	lateClock bool // one has been behind, which may have given commits earlier times
	fenced    bool // a database has been read-only

	life    context.Context // of clients; it ends before the checks
	clients sync.WaitGroup
	paused  atomic.Int32   // clients rest while it is above 0
	power   chan struct{}  // held to start or kill a server; not a mutex, because the holder waits for all to block
	running sync.WaitGroup // servers, also those that were killed

	mu           sync.Mutex
	databases    []*database
	faults       []func() // each ends one
	active       int
	troubleFrom  time.Time
	troubleUntil time.Time
	faulty       bool     // there has been a fault
	promises     []func() // checks that steps have left for the end
}

// play runs a schedule. It must be called in a bubble, and returns only if all checks pass.
func play(s schedule, dir string, log io.Writer, onFail func(kind, message string)) {
	life, stopClients := context.WithCancel(context.Background())
	w := &world{args: s.world, dir: dir, log: log, onFail: onFail, life: life, power: make(chan struct{}, 1)}
	w.setUp()
	time.Sleep(2 * time.Second)
	for _, l := range s.steps {
		w.note("step: %s", l)
		steps[l.name].run(w, l.args)
		time.Sleep(l.args.duration("then"))
	}
	w.note("healing")
	w.heal()
	stopClients()
	w.clients.Wait()
	for _, name := range slices.Sorted(maps.Keys(checks)) {
		w.note("check: %s", name)
		checks[name](w)
	}
	w.note("passed: %s", w.history.summary())
	w.close()
}

func (w *world) close() {
	for _, s := range w.sites {
		s.close()
	}
	w.running.Wait()
	w.laptop.Kill()
	w.must(w.bucket.Close())
	time.Sleep(2 * time.Minute) // timers of libraries outlive their Close; any goroutine after that is a leak
}

func (w *world) has(feature string) bool { return slices.Contains(w.args.list("features"), feature) }

func (w *world) note(format string, a ...any) {
	_, _ = fmt.Fprintf(w.log, "%s ==== %s\n", time.Now().UTC().Format(logTime), fmt.Sprintf(format, a...))
}

// fail ends the run.
func (w *world) fail(kind, format string, a ...any) {
	w.note("FAILED: "+format, a...)
	w.onFail(kind, fmt.Sprintf(format, a...))
}

// must is for errors of the simulator itself.
func (w *world) must(err error) {
	if err != nil {
		w.fail("simulator", "%v", err)
	}
}

// unique returns a name that no other call does.
func (w *world) unique(prefix string) string { return fmt.Sprint(prefix, w.names.Add(1)) }

func (w *world) newFolder(prefix string) string {
	dir := w.dir + "/" + w.unique(prefix+"-")
	w.must(os.Mkdir(dir, 0o700))
	return dir
}

// fault notes that something is wrong, and calls undo after that long, or at the next heal.
func (w *world) fault(length time.Duration, undo func()) {
	w.disturb()
	claimed := make(chan struct{}, 1)
	done := make(chan struct{})
	end := func() {
		select {
		case claimed <- struct{}{}:
			undo()
			w.mu.Lock()
			w.active, w.troubleUntil = w.active-1, time.Now().Add(aftermath)
			w.mu.Unlock()
			close(done)
		case <-done:
		}
	}
	w.mu.Lock()
	w.faults, w.active, w.faulty = append(w.faults, end), w.active+1, true
	w.mu.Unlock()
	time.AfterFunc(length, end)
}

// disturb notes something after which replicas and archives may lag for a while.
func (w *world) disturb() {
	from := w.calmUntil()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.troubleFrom, w.troubleUntil = from, time.Now().Add(aftermath)
}

// calmUntil returns when the present trouble began, or the present time if there is none.
func (w *world) calmUntil() time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.active > 0 || time.Now().Before(w.troubleUntil) {
		return w.troubleFrom
	}
	return time.Now()
}

// calm reports whether there is no trouble, not even one that has begun at this instant.
func (w *world) calm() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.active == 0 && !time.Now().Before(w.troubleUntil)
}

// heal ends all faults.
func (w *world) heal() {
	w.mu.Lock()
	faults := w.faults
	w.faults = nil
	w.mu.Unlock()
	for _, end := range faults {
		end()
	}
}

// promise leaves a check for the end of the run.
func (w *world) promise(check func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.promises = append(w.promises, check)
}

// command runs a command of the binary, and returns what it printed.
func (w *world) command(c *cobra.Command, arguments ...string) (string, error) {
	ctx, cancel := context.WithTimeout(host.NewContext(context.Background(), w.laptop.Host()), 2*time.Minute)
	defer cancel()
	var out lockedBuffer
	c.SetArgs(arguments)
	c.SetOut(&out)
	c.SetErr(&out)
	err := c.ExecuteContext(ctx)
	w.note("%s %v: %q, %v", c.Name(), arguments, out.String(), err)
	return out.String(), err
}

type lockedBuffer struct {
	mu sync.Mutex
	bytes.Buffer
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.Buffer.Write(p)
}

// within repeats try until it succeeds, and returns its last error if the time is up first.
func within(limit time.Duration, try func() error) error {
	for began := time.Now(); ; time.Sleep(min(100*time.Millisecond+time.Since(began)/8, 3*time.Second)) {
		if err := try(); err == nil || time.Since(began) >= limit {
			return err
		}
	}
}
