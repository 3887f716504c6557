package consensus

import (
	"context"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"graticule/replication"
)

// One member has the first state; the others get it from there, and go on without that member.
func TestAGroupIsFoundedWithAState(t *testing.T) {
	servers := []string{"a", "b", "c"}
	c := newCluster(t)
	for _, s := range servers {
		log, err := OpenLogDB(LogConfig{Dir: s, FS: vfs.NewMem()})
		if err != nil {
			t.Fatal(err)
		}
		c.logs[s], c.data[s] = log, &journal{}
	}
	state := filepath.Join(t.TempDir(), "state")
	if _, err := (&journal{at: replication.Founding(0), entries: []string{"first"}}).Checkpoint(state); err != nil {
		t.Fatal(err)
	}
	cfg := Config{Group: "db", Server: "a", Log: c.logs["a"], Dir: t.TempDir(), Machine: c.data["a"], Network: c, Term: c.term}
	for range 2 { // as after a crash in the first
		if err := Found(cfg, servers, state); err != nil {
			t.Fatal(err)
		}
	}
	if log, err := c.logs["a"].State("db"); err != nil || fmt.Sprint(log.WithSnapshots(cfg.Dir).Voters) != "[a b c]" {
		t.Errorf("the stored voters are %v (%v)", log.WithSnapshots(cfg.Dir).Voters, err)
	}
	a, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	c.mu.Lock()
	c.up["a"] = a
	c.mu.Unlock()
	c.start("b")
	c.start("c")
	_, leader := c.leader()
	c.propose(leader, "second")
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	awaitAll := func(index uint64) {
		t.Helper()
		for s := range c.up {
			if err := c.data[s].WaitApplied(ctx, index); err != nil {
				t.Fatalf("%s does not get the state: %v", s, err)
			}
		}
	}
	awaitAll(leader.Committed())
	c.stop("a")
	_, leader = c.leader()
	awaitAll(c.propose(leader, "third"))
	for s := range c.up {
		if got := fmt.Sprint(c.data[s].list()); got != "[first second third]" {
			t.Errorf("%s has %s", s, got)
		}
	}
}
