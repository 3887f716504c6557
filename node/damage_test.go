package node_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
	"graticule/replication/backup"
)

// damageNodes is enough for a store to keep its pages on disk.
const damageNodes = 10_500

// loadForDamage fills the default database until its log no longer reaches back to the start, restarts the cluster so
// that all records are in tables, and returns a function that gives a member's folder of the database.
func (c *cluster) loadForDamage() func(*member) string {
	c.t.Helper()
	d := c.driver("neo4j", c.members[0])
	for range 100 { // more entries than a log always keeps
		c.run(d, "UNWIND range(1, $n) AS i CREATE (:D {text: randomUUID()})", map[string]any{"n": damageNodes / 100})
	}
	id := c.run(d, "SHOW DATABASE neo4j YIELD databaseID", nil)[0][0].(string)
	folder := func(m *member) string { return filepath.Join(m.cfg.DataDir, "databases", id) }
	for _, m := range c.members {
		c.awaitNodes(m, damageNodes)
		eventually(c.t, time.Minute, "a snapshot is taken", func() bool {
			found, _ := filepath.Glob(filepath.Join(folder(m), "snapshots", "snapshots", "*[0-9]"))
			return len(found) > 0
		})
	}
	c.restart()
	return folder
}

func (c *cluster) awaitNodes(m *member, want int64) {
	c.t.Helper()
	d := c.driver("bolt", m)
	eventually(c.t, 2*time.Minute, m.cfg.Name+" has all nodes", func() bool {
		s := d.NewSession(c.t.Context(), neo4j.SessionConfig{AccessMode: neo4j.AccessModeRead})
		defer func() { _ = s.Close(c.t.Context()) }()
		r, err := s.Run(c.t.Context(), "MATCH (n:D) WHERE size(n.text) > 0 RETURN count(n)", nil)
		if err != nil {
			return false
		}
		row, err := r.Single(c.t.Context())
		return err == nil && row.Values[0] == want
	})
}

func largestTable(t *testing.T, folder string) (name string, content []byte) {
	t.Helper()
	tables, _ := filepath.Glob(filepath.Join(folder, "store", "*.sst"))
	for _, table := range tables {
		if b, err := os.ReadFile(table); err == nil && len(b) > len(content) {
			name, content = table, b
		}
	}
	if name == "" {
		t.Fatal("there is no table")
	}
	return name, content
}

// flipMiddle changes one bit in place, so that every hard link has it.
func flipMiddle(t *testing.T, file string) {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	f, err := os.OpenFile(file, os.O_WRONLY, 0)
	if err == nil {
		_, err = f.WriteAt([]byte{b[len(b)/2] ^ 0x10}, int64(len(b)/2))
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
}

// ruin leaves a stopped member its Raft log, and neither a store that opens nor the content of a snapshot.
func ruin(t *testing.T, folder string) {
	t.Helper()
	for _, pattern := range []string{"store/marker.manifest.*", "snapshots/snapshots/*/files/*.sst", "snapshots/snapshots/*/state.bin"} {
		files, _ := filepath.Glob(filepath.Join(folder, pattern))
		for _, file := range files {
			if err := os.Rename(file, filepath.Join(folder, "lost-"+filepath.Base(file))); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func awaitDamage(t *testing.T, m *member, rebuilt string) {
	t.Helper()
	eventually(t, 2*time.Minute, m.cfg.Name+" rebuilds: "+rebuilt, func() bool {
		return metric(t, m, `graticule_damage_total{rebuilt="`+rebuilt+`"}`) != "0"
	})
}

func TestDamageOnASingleServer(t *testing.T) {
	if simulated(t, TestDamageOnASingleServer) {
		return
	}
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.RaftLogBytes, cfg.NoScrub = 32<<10, true }, "eu")
	m := c.members[0]
	folder := c.loadForDamage()(m)
	download := func() (int, []byte) { return c.backup(m, "/db/neo4j/backup", "neo4j", testPassword) }

	// What 0.2.0 wrote: a damaged table under a checksum that matches.
	_, file := download()
	table, content := largestTable(t, folder)
	file[bytes.Index(file, content)+len(content)/2] ^= 0x10
	sum := sha256.Sum256(file[:len(file)-sha256.Size])
	copy(file[len(file)-sha256.Size:], sum[:])
	if _, err := backup.Check(bytes.NewReader(file)); err == nil || !strings.Contains(err.Error(), filepath.Base(table)) {
		t.Errorf("the check of a damaged backup gave %v", err)
	}
	seed := filepath.Join(c.imports, "damaged.backup")
	if err := os.WriteFile(seed, file, 0o600); err != nil {
		t.Fatal(err)
	}
	d := c.driver("bolt", m)
	_, _, err := c.autoCommit(d, "CREATE DATABASE copy OPTIONS {seedURI: 'file://"+seed+"'}")
	if err == nil || !strings.Contains(err.Error(), "is damaged") || len(c.run(d, "SHOW DATABASE copy", nil)) > 0 {
		t.Errorf("a damaged seed gave %v", err)
	}

	flipMiddle(t, table)
	if code, body := download(); code == http.StatusOK || !bytes.Contains(body, []byte(filepath.Base(table)+" is damaged")) {
		t.Errorf("a backup of a damaged table gave %d %.200s", code, body)
	}
	awaitDamage(t, m, "file")
	if _, file = download(); !sound(file) {
		t.Errorf("after the repair, the backup is %.200s", file)
	}

	m.stop()
	ruin(t, folder)
	tables, _ := filepath.Glob(filepath.Join(folder, "store", "*.sst"))
	for range 2 {
		c.start(m)
		eventually(t, time.Minute, "the replica is quarantined", func() bool {
			r, err := newDriver("bolt://"+m.cfg.Bolt.Listen, neo4j.BasicAuth("neo4j", testPassword, ""))
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = r.Close(t.Context()) }()
			s := r.NewSession(t.Context(), neo4j.SessionConfig{DatabaseName: "system"})
			rows, err := s.Run(t.Context(), "SHOW DATABASE neo4j YIELD currentStatus, statusMessage", nil)
			return err == nil && rows.Next(t.Context()) && rows.Record().Values[0] == "quarantined" &&
				strings.Contains(rows.Record().Values[1].(string), "store.damaged")
		})
		m.stop()
	}
	if kept, _ := filepath.Glob(filepath.Join(folder, "store.damaged", "*.sst")); len(kept) != len(tables) {
		t.Errorf("%v are kept of %v", kept, tables)
	}
}

func sound(file []byte) bool {
	_, err := backup.Check(bytes.NewReader(file))
	return err == nil
}

func TestDamageInACluster(t *testing.T) {
	if simulated(t, TestDamageInACluster) {
		return
	}
	c := startClusterWith(t, func(_ int, cfg *node.Config) {
		cfg.RaftLogBytes, cfg.ScrubInterval, cfg.LeadersStay = 32<<10, 200*time.Millisecond, true
	}, "eu", "us", "ap")
	folder := c.loadForDamage()
	leader := func(not *member) (found *member) {
		t.Helper()
		eventually(t, 2*time.Minute, "a leader is elected", func() bool {
			for _, m := range c.members {
				if m == not {
					continue
				}
				if code, _ := c.backup(m, "/db/neo4j/cluster/writable", "neo4j", testPassword); code == http.StatusOK {
					found = m
				}
			}
			return found != nil
		})
		return found
	}

	// The scrub finds a cold table of the leader, which hands over and repairs it.
	first := leader(nil)
	table, _ := largestTable(t, folder(first))
	flipMiddle(t, table)
	second := leader(first)
	awaitDamage(t, first, "file")

	// It finds the pages of the next one, none of which are in memory.
	pages := filepath.Join(folder(second), "store", "pages.data")
	if err := os.Truncate(pages, 0); err != nil {
		t.Fatal(err)
	}
	awaitDamage(t, second, "pages")
	c.awaitNodes(second, damageNodes)

	// A member that is behind loses its store and its snapshot, and is needed for the quorum.
	ruined, away, other := c.members[0], c.members[1], c.members[2]
	ruined.stop()
	ruin(t, folder(ruined))
	write := func() { c.run(c.driver("neo4j", leader(ruined)), "CREATE (:D {text: 'later'})", nil) }
	write()
	c.awaitNodes(other, damageNodes+1)
	away.stop()
	c.start(ruined)
	c.awaitReady(ruined)
	c.run(c.driver("neo4j", other), "CREATE (:D {text: 'last'})", nil)
	c.start(away)
	c.awaitReady(away)
	for _, m := range c.members {
		c.awaitNodes(m, damageNodes+2)
	}
	for _, row := range c.run(c.driver("bolt", other), "CALL dbms.cluster.checkConsistency('neo4j') YIELD status, error", nil) {
		if row[0] != "consistent" {
			t.Errorf("a replica is %v", row)
		}
	}
}
