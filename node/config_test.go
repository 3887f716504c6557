package node_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/internal/testing/freeport"
	"graticule/node"
)

func TestConfigurationsThatCannotWorkAreRefused(t *testing.T) {
	for want, cfg := range map[string]node.Config{
		"default database": {DefaultDatabase: "system"},
		"not both":         {AllowedDatabases: []string{"orders"}, DeniedDatabases: []string{"archive"}},
	} {
		if _, err := node.New(cfg); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want an error with %q", cfg, err, want)
		}
	}
}

// A second server on a data folder ends, and leaves the first one's files alone.
func TestTwoServersOnOneDataFolder(t *testing.T) {
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.DeniedDatabases = []string{"archive"} }, "here")
	first := c.members[0]
	spilled := filepath.Join(first.cfg.DataDir, "temporary", "rows")
	if err := errors.Join(os.MkdirAll(filepath.Dir(spilled), 0o700), os.WriteFile(spilled, nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	cfg := first.cfg
	cfg.Bolt, cfg.HTTP, cfg.Cluster = node.Address{Listen: freeport.Address(t, "tcp")}, node.Address{Listen: freeport.Address(t, "tcp")}, node.Address{Listen: freeport.Address(t, "udp")}
	n, err := node.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	if err := n.Run(t.Context()); err == nil {
		t.Error("a second server ran on the data folder")
	}
	if _, err := os.Stat(spilled); err != nil {
		t.Errorf("a temporary file of the first server: %v", err)
	}
	if code := c.code(c.driver("neo4j", first), neo4j.SessionConfig{}, "CREATE DATABASE archive"); code == "" {
		t.Error("a server holds a database that its configuration denies")
	}
}
