package seed

import (
	"path/filepath"
	"strconv"
	"testing"

	"graticule/graph"
)

func TestIDMapBeyondMemory(t *testing.T) {
	const keys, limit = 20_000, 100
	m := newIDMap(filepath.Join(t.TempDir(), "ids"), limit)
	for i := range keys {
		if err := m.Add(strconv.Itoa(i), graph.NodeID(keys-1-i)); err != nil {
			t.Fatal(err)
		}
	}
	for i := range 2 * keys {
		id, ok, err := m.Get(strconv.Itoa(i))
		if err != nil || ok != (i < keys) || ok && int(id) != keys-1-i {
			t.Fatalf("key %d gives %d, %t, %v", i, id, ok, err)
		}
	}
	if len(m.resident) != limit {
		t.Errorf("%d keys are in memory", len(m.resident))
	}
	if err := m.close(); err != nil {
		t.Error(err)
	}
}
