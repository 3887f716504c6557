package replica

import (
	"errors"
	"path/filepath"
	"testing"

	"graticule/graph"
	"graticule/graphstore"
	"graticule/replication"
)

func TestSeedWithPackedFloatsWaitsForLevel4(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "store")
	b, err := graphstore.NewBuilder(dir)
	if err != nil {
		t.Fatal(err)
	}
	b.PackFloats()
	_, err = b.Node(nil, []graph.Property{{Key: b.Key("e"), Value: graph.List([]graph.Value{graph.Float(1)})}})
	if err = errors.Join(err, b.Close(), checkSeedLevel(dir, replication.Level4)); err != nil {
		t.Fatal(err)
	}
	if err := checkSeedLevel(dir, replication.Level3); !errors.Is(err, replication.ErrFormatLevel) {
		t.Errorf("at level 3: %v", err)
	}
}
