package node_test

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"graticule/internal/testing/freeport"
	"graticule/node"
)

// A server that accepted to found a cluster with others, who then did so without it,
// must not wait for them for ever.
func TestAServerThatWasLeftOutOfTheFoundingJoins(t *testing.T) {
	if simulated(t, TestAServerThatWasLeftOutOfTheFoundingJoins) {
		return
	}
	c := startCluster(t, "eu", "eu")
	late := &member{cfg: c.members[0].cfg}
	late.cfg.Name, late.cfg.DataDir = "late", t.TempDir()
	late.cfg.Bolt, late.cfg.HTTP, late.cfg.Cluster = node.Address{Listen: freeport.Address(t, "tcp")}, node.Address{Listen: freeport.Address(t, "tcp")}, node.Address{Listen: freeport.Address(t, "udp")}
	const id, other = "5f0e1d2c-3b4a-4958-8677-869504a3b2c1", "5f0e1d2c-3b4a-4958-8677-869504a3b2c2"
	for name, text := range map[string]string{"server-id": id, "membership.json": `{"voters":["` + id + `","` + other + `"]}`} {
		if err := os.WriteFile(filepath.Join(late.cfg.DataDir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	c.members = append(c.members, late)
	c.start(late)
	eventually(t, 30*time.Second, "the server is ready", func() bool {
		r, err := http.Get("http://" + late.cfg.HTTP.Listen + "/ready")
		if err != nil {
			return false
		}
		r.Body.Close()
		return r.StatusCode == http.StatusOK
	})
}
