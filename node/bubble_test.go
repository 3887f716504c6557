package node_test

import (
	"bytes"
	"context"
	"flag"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strings"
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

// The machine of the simulated test that this process runs, the process of its clients and the links between its
// servers; nil otherwise.
var (
	simulatedMachine *simhost.Machine
	simulatedClients *simhost.Process
	simulatedWires   *wires
)

// simulated runs a test in parallel with others, under a simulated clock and on a network in memory. Its timeouts then
// cost no time, and a busy machine cannot make them expire. The test begins with
//
//	if simulated(t, TestName) {
//		return
//	}
//
// and is called again inside the bubble. It may be a subtest, but cannot have any. It connects through newDriver and
// http.DefaultClient.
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
			simulatedWires = &wires{cut: map[[2]string]bool{}}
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
	only := "^" + strings.ReplaceAll(regexp.QuoteMeta(t.Name()), "/", "$/^") + "$"
	child := exec.CommandContext(t.Context(), os.Args[0], "-simulate", "-test.run="+only, "-test.v", "-test.timeout=5m")
	child.Env = append(os.Environ(), "GOMAXPROCS=1")
	out, err := child.CombinedOutput()
	switch t.Logf("%s", out); {
	case err != nil:
		t.Error(err)
	case bytes.Contains(out, []byte("--- SKIP: "+t.Name()+" ")):
		t.SkipNow()
	case !bytes.Contains(out, []byte("--- PASS: "+t.Name()+" ")):
		t.Error("the child process has not run the test")
	}
	return true
}

// onTestMachine returns the configuration for the machine that the test has.
func onTestMachine(cfg node.Config) node.Config {
	cfg.Host = &host.Host{SharedRuntime: true}
	if simulatedMachine != nil {
		cfg.Host = simulatedMachine.Start().Host()
		cfg.Host.Network = simulatedNetwork{cfg.Host.Network, cfg.Emulate}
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
