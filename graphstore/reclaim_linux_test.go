package graphstore

import (
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"

	"graticule/graph"
)

func allocated(dir, pattern string) (bytes int64) {
	files, _ := filepath.Glob(filepath.Join(dir, pattern))
	for _, file := range files {
		if info, err := os.Stat(file); err == nil {
			bytes += info.Sys().(*syscall.Stat_t).Blocks * 512
		}
	}
	return bytes
}

// The last node stays, so that the page file cannot just be cut short.
func TestSpaceReturnsAfterDeletes(t *testing.T) {
	const data = 12 << 20
	for name, size := range map[string]int{"small values": 4 << 10, "large values": 512 << 10} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f, cfg := newFixture(t), Config{Dir: t.TempDir(), PageCache: NewPageCache(1 << 20)}
			noError(t, f.store.Close())
			f.store = must[*Store](t)(Open(cfg))
			var ids []graph.NodeID
			var key graph.KeyID
			random := rand.NewChaCha8([32]byte{})
			f.commit(f.change(func(tx *Tx) {
				key = must[graph.KeyID](t)(tx.EnsureKey("b"))
				for range data / size {
					value := make([]byte, size)
					must[int](t)(random.Read(value))
					ids = append(ids, must[graph.NodeID](t)(tx.CreateNode(nil)))
					must[bool](t)(tx.SetNodeProperty(ids[len(ids)-1], key, graph.Bytes(value)))
				}
			}))
			noError(t, errors.Join(f.store.writeManifest(), f.store.db.Flush()))
			if tables, pages := allocated(cfg.Dir, "*.sst"), allocated(cfg.Dir, pagesPrefix+"*"); min(tables, pages) < data {
				t.Fatalf("loaded: %d bytes of tables, %d of pages", tables, pages)
			}
			f.commit(f.change(func(tx *Tx) {
				for _, id := range ids[:len(ids)-1] {
					must[bool](t)(tx.DeleteNode(id))
				}
			}))
			eventually(t, "the files shrink", func() bool {
				runtime.GC()
				return allocated(cfg.Dir, "*.sst")+allocated(cfg.Dir, pagesPrefix+"*") < data/5
			})
			noError(t, f.store.Close())
			f.store = must[*Store](t)(Open(cfg))
			if last := f.store.state.Load().nodes.get(uint64(ids[len(ids)-1])); len(last) < size {
				t.Errorf("the node that stays has %d bytes", len(last))
			}
			noError(t, f.store.Close())
		})
	}
}
