package consensus

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

func TestPayloadsAreLoadedLate(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	db, err := OpenLogDB(LogConfig{Dir: "log", FS: vfs.NewMem()})
	check(err)
	defer func() { check(db.Close()) }()
	g, err := db.group("db")
	check(err)
	library := observedLog{groupLog: g}
	sizes := []int{1, payloadsMax / 2, payloadsMax / 2, stubMin}
	var held []*raft.Log
	for i, size := range sizes {
		check(g.StoreLog(&raft.Log{Index: uint64(i + 1), Term: 1, Data: make([]byte, size)}))
		held = append(held, new(raft.Log))
		check(library.GetLog(uint64(i+1), held[i]))
	}
	loaded, err := g.withPayloads(held)
	if check(err); len(loaded) != 3 {
		t.Fatalf("%d entries were loaded together", len(loaded))
	}
	for i, e := range loaded {
		if len(e.Data) != sizes[i] || isStub(held[i]) != (i > 0) {
			t.Errorf("entry %d has %d bytes, and %d in the library", e.Index, len(e.Data), len(held[i].Data))
		}
	}

	check(g.DeleteRange(4, 4))
	if err := library.GetLog(4, new(raft.Log)); !errors.Is(err, raft.ErrLogNotFound) {
		t.Errorf("a deleted entry: %v", err)
	}
	check(g.StoreLog(&raft.Log{Index: 4, Term: 2, Data: make([]byte, stubMin)}))
	if _, err := g.withPayloads(held[3:]); err == nil {
		t.Error("a stub got the payload of another term")
	}
}
