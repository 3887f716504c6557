package node_test

import (
	"log/slog"
	"net/http"
	"testing"
	"time"

	"graticule/node"
)

const builtInSecret = "graticule"

func TestThePasswordGuardsAClusterWithoutSecret(t *testing.T) {
	if simulated(t, TestThePasswordGuardsAClusterWithoutSecret) {
		return
	}
	log := &journal{}
	c := startClusterWith(t, func(_ int, cfg *node.Config) { useSecret(cfg, ""); cfg.Logger = log.logger() }, "eu")
	if !log.has("server.cluster.secret") {
		t.Error("a single server does not say how to set a secret")
	}
	second := c.joining("second")
	c.start(second)
	c.awaitReadiness(second, "ready")
	for _, m := range c.members {
		if newTestPeer(t, "stranger", builtInSecret, m).call("status", nil) {
			t.Errorf("%s accepts the built-in key", m.cfg.Name)
		}
	}

	own := &journal{}
	stranger := c.joining("stranger")
	stranger.cfg.Password, stranger.cfg.Logger = "another password", own.logger()
	c.start(stranger)
	eventually(t, time.Minute, "the stranger is refused", func() bool { return own.has("does not trust this one") })
	c.awaitReadiness(stranger, "not ready: waiting for a cluster to join, or for 3 servers to form one; it sees 1; "+
		"another server has a different cluster secret")
	if code, _ := c.backup(stranger, "/live", "", ""); code != http.StatusOK {
		t.Errorf("/live while waiting for a cluster: %d", code)
	}
	stranger.stop()
	stranger.cfg.Password, stranger.cfg.Logger = testPassword, slog.New(slog.DiscardHandler)
	c.start(stranger)
	c.awaitReadiness(stranger, "ready")
}

// After each restart the secondary must take a write, which needs a connection to the primary.
func TestSecretsAreSetAndRotatedByRollingRestarts(t *testing.T) {
	if simulated(t, TestSecretsAreSetAndRotatedByRollingRestarts) {
		return
	}
	const first, second = "the first secret of this cluster", "the second secret of this cluster"
	c := startClusterWith(t, func(_ int, cfg *node.Config) { useSecret(cfg, ""); cfg.NoAuth = true }, "eu", "eu")
	for _, step := range [][2]string{{"", first}, {first, ""}, {second, first}, {second, ""}} {
		for _, m := range c.members {
			m.stop()
			m.cfg.Secret, m.cfg.AcceptedSecret = step[0], step[1]
			c.start(m)
			c.awaitReady(m)
			c.run(c.driver("bolt", c.members[1]), "CREATE ()", nil)
		}
	}
	for secret, want := range map[string]bool{builtInSecret: false, first: false, second: true} {
		if got := newTestPeer(t, "peer", secret, c.members[0]).call("status", nil); got != want {
			t.Errorf("%q is accepted: %v", secret, got)
		}
	}
}
