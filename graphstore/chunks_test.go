package graphstore

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"graticule/graph"
	"graticule/internal/testing/golden"
	"graticule/replication"
)

func atLevel3() replication.FormatLevel { return replication.Level3 }

func longestValue(t *testing.T, s *Store) (size int) {
	it := must[*pebble.Iterator](t)(s.db.NewIter(nil))
	defer func() { _ = it.Close() }()
	for it.First(); it.Valid(); it.Next() {
		size = max(size, len(it.Value()))
	}
	return size
}

// A replica that stores chunks equals one that does not, as records grow, shrink and go.
func TestLargeRecordsAreStoredInChunks(t *testing.T) {
	plain := newFixture(t)
	cfg := Config{Dir: "db", FS: vfs.NewMem(), Level: atLevel3}
	s := must[*Store](t)(Open(cfg))
	defer func() { _ = s.Close() }()
	tx := plain.begin()
	node := must[graph.NodeID](t)(tx.CreateNode(nil))
	must[graph.NodeID](t)(tx.CreateNode(nil))
	plain.commit(tx)
	for step, sizes := range [][]int{{3 << 20}, {17 << 20}, {5 << 20, 1 << 20}, {10}, {2<<20 - 8}, {2 << 20, 0}} {
		for _, size := range sizes {
			tx := plain.begin()
			if size == 0 {
				must[bool](t)(tx.DeleteNode(node))
			} else if err := setText(tx, node, strings.Repeat("x", size)); err != nil {
				t.Fatal(err)
			}
			plain.commit(tx)
		}
		must[[]replication.Result](t)(s.Apply(plain.log))
		if must[[32]byte](t)(s.Hash()) != must[[32]byte](t)(plain.store.Hash()) ||
			must[[32]byte](t)(checksum(t.Context(), s.db)) != must[[32]byte](t)(checksum(t.Context(), plain.store.db)) {
			t.Errorf("step %d: the hashes differ", step)
		}
		if size := longestValue(t, s); size > chunkSize {
			t.Errorf("step %d: Pebble holds a value of %d bytes", step, size)
		}
		looked := must[row](t)(new(recordReader).lookUp(s.db, recordKey(prefixNode, uint64(node))))
		if looked != plain.store.state.Load().nodes.get(uint64(node)) {
			t.Errorf("step %d: a lookup gives another node", step)
		}
		middle := chunkKey(recordKey(prefixNode, uint64(node)), 2) // a repair of a table that has only some chunks
		span := pebble.KeyRange{Start: middle, End: append(bytes.Clone(middle), 0)}
		if err := errors.Join(s.rewrite(t.Context(), span, s.withoutApply), s.Close(), cfg.folder().removePages()); err != nil {
			t.Fatal(err)
		}
		s = must[*Store](t)(Open(cfg))
		if s.state.Load().nodes.get(uint64(node)) != plain.store.state.Load().nodes.get(uint64(node)) {
			t.Errorf("step %d: the node differs after its pages were rebuilt", step)
		}
	}
}

func setText(tx *Tx, node graph.NodeID, text string) error {
	key, err := tx.EnsureKey("text")
	if err == nil {
		_, err = tx.SetNodeProperty(node, key, graph.String(text))
	}
	return err
}

func TestGoldenChunks(t *testing.T) {
	var rows rowWriter
	r := rows.with(rows.node([]graph.LabelID{2}, ""), 3, must[[]byte](t)(appendValue(nil, graph.String(strings.Repeat("x", chunkedMin)))))
	var got []golden.Bytes
	var record []byte
	w := recordWriter{chunked: true, put: func(key, value []byte) error {
		if len(key) > recordKeySize {
			record = append(record, value...)
		}
		got = append(got, golden.Bytes{Name: fmt.Sprintf("%x", key), Data: bytes.Clone(value[:min(len(value), 16)])})
		return nil
	}}
	if err := w.write(recordKey(prefixNode, 7), r, 0); err != nil || !bytes.Equal(record, r.appendRecord(nil)) {
		t.Errorf("the chunks are not the record: %v", err)
	}
	golden.Check(t, "chunks.golden", got...)
}

func TestWhichCommitsFreeSpace(t *testing.T) {
	f := newFixture(t)
	tx := f.begin()
	a, b := must[graph.NodeID](t)(tx.CreateNode(nil)), must[graph.NodeID](t)(tx.CreateNode(nil))
	if err := setText(tx, a, "text"); err != nil || f.commit(tx).Frees() {
		t.Errorf("creating frees nothing (%v)", err)
	}
	tx = f.begin()
	must[bool](t)(tx.DeleteNode(b))
	if err := setText(tx, a, "more"); err != nil || must[*Commit](t)(tx.Prepare()).Frees() {
		t.Errorf("a deletion does not excuse a write beside it (%v)", err)
	}
	f.commit(tx)
	tx = f.begin()
	must[bool](t)(tx.SetNodeProperty(a, must[graph.KeyID](t)(tx.EnsureKey("text")), graph.Null))
	must[bool](t)(tx.DeleteNode(a))
	if !f.commit(tx).Frees() || !EntryFrees(f.log[len(f.log)-1].Data) || EntryFrees(f.log[0].Data) || EntryFrees(nil) {
		t.Error("only the removal frees space")
	}
}
