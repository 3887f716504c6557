package node_test

import (
	"context"
	"flag"
	"net/http"
	"os"
	"os/exec"
	"testing"
	"testing/synctest"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
	"github.com/neo4j/neo4j-go-driver/v5/neo4j/config"

	"graticule/internal/host"
	"graticule/internal/testing/simhost"
	"graticule/node"
)

var simulate = flag.Bool("simulate", false, "run the only selected test in a bubble of this process")

// The machine of the simulated test that this process runs, and the process of its clients; nil otherwise.
var (
	simulatedMachine *simhost.Machine
	simulatedClients *simhost.Process
)

// simulated runs a test in parallel with others, under a simulated clock and on a network in memory. Its timeouts then
// cost no time, and a busy machine cannot make them expire. The test begins with
//
//	if simulated(t, TestName) {
//		return
//	}
//
// and is called again inside the bubble. It cannot have subtests, and connects through newDriver and http.DefaultClient.
// Each bubble has a process of its own, because libraries keep pools of channels and timers, which bubbles cannot share.
func simulated(t *testing.T, test func(*testing.T)) (done bool) {
	switch {
	case simulatedMachine != nil:
		return false
	case *simulate:
		synctest.Test(t, func(t *testing.T) {
			simhost.SetDate()
			simulatedMachine = simhost.NewLoopback()
			simulatedClients = simulatedMachine.Start()
			http.DefaultClient = simulatedClients.HTTPClient()
			t.Cleanup(func() {
				simulatedClients.Kill()
				time.Sleep(2 * time.Minute) // timers of libraries outlive their Close
			})
			test(t)
		})
		return true
	}
	t.Parallel()
	child := exec.CommandContext(t.Context(), os.Args[0], "-simulate", "-test.run=^"+t.Name()+"$", "-test.v", "-test.timeout=10m")
	child.Env = append(os.Environ(), "GOMAXPROCS=1", "GOGC=400")
	if folder := simhost.MemoryFolder(); folder != "" {
		child.Env = append(child.Env, "TMPDIR="+folder)
	}
	out, err := child.CombinedOutput()
	if t.Logf("%s", out); err != nil {
		t.Error(err)
	}
	return true
}

// onTestMachine returns the configuration for the machine that the test has.
func onTestMachine(cfg node.Config) node.Config {
	if simulatedMachine != nil {
		cfg.Host = simulatedMachine.Start().Host()
	}
	return cfg
}

// onClientMachine returns the context for a command of the binary.
func onClientMachine(ctx context.Context) context.Context {
	if simulatedClients != nil {
		return host.NewContext(ctx, simulatedClients.Host())
	}
	return ctx
}

func newDriver(uri string, auth neo4j.AuthToken, options ...func(*config.Config)) (neo4j.DriverWithContext, error) {
	if simulatedClients != nil {
		return simulatedClients.Driver(uri, auth, options...)
	}
	return neo4j.NewDriverWithContext(uri, auth, options...)
}

// inMemory puts the data folders where a sync costs nothing, for tests that commit thousands of times and never crash.
func inMemory(t *testing.T) func(int, *node.Config) {
	return func(_ int, cfg *node.Config) {
		dir, err := os.MkdirTemp(simhost.MemoryFolder(), "graticule-test-")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = os.RemoveAll(dir) })
		cfg.DataDir = dir
	}
}
