package node_test

import (
	"context"
	"errors"
	"os"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/internal/testing/freeport"
	"graticule/node"
	"graticule/region"
)

// A server that is started on a copy of another one's data folder ends, and clients are
// sent to the other one as before.
func TestACopyOfADataFolderIsShutOut(t *testing.T) {
	if simulated(t, TestACopyOfADataFolderIsShutOut) {
		return
	}
	c := startCluster(t, "eu", "us", "ap")
	m := c.members[2]
	m.stop()
	cfg := m.cfg
	cfg.DataDir = t.TempDir()
	if err := os.CopyFS(cfg.DataDir, os.DirFS(m.cfg.DataDir)); err != nil {
		t.Fatal(err)
	}
	cfg.Bolt, cfg.HTTP, cfg.Cluster = node.Address{Listen: freeport.Address(t, "tcp")}, node.Address{Listen: freeport.Address(t, "tcp")}, node.Address{Listen: freeport.Address(t, "udp")}
	c.start(m)
	c.awaitReady(m)
	double, err := node.New(onTestMachine(cfg))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := double.Run(ctx); !errors.Is(err, region.ErrConflict) {
		t.Fatalf("the double ended with %v", err)
	}
	d := c.driver("neo4j", c.members[0])
	eventually(t, 20*time.Second, "the server is where it was", func() bool {
		got := c.run(d, "SHOW SERVERS YIELD name, address WHERE name = $name", map[string]any{"name": m.cfg.Name}, neo4j.ExecuteQueryWithDatabase("system"))
		return len(got) == 1 && got[0][1] == m.cfg.Bolt.Listen
	})
}
