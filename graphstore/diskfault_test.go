package graphstore

import (
	"errors"
	"io/fs"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"graticule/graph"
	"graticule/replication"
)

// failingPages returns a disk on which one kind of operation on the page file fails while failing is set.
func failingPages(disk vfs.FS, kind errorfs.OpKind, failing *atomic.Bool) vfs.FS {
	return errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if failing.Load() && op.Kind == kind && strings.HasSuffix(op.Path, pagesName) {
			return syscall.ENOSPC
		}
		return nil
	}))
}

func TestRestoreOnAFullDisk(t *testing.T) {
	r := newRig(t, 7, 1<<30)
	r.grow(t, newModel(r.fixture), 600)
	for _, next := range []string{"apply", "restore", "restart"} {
		var full atomic.Bool
		cfg := Config{Dir: next, FS: failingPages(r.disk, errorfs.OpFileWriteAt, &full), PageCache: NewPageCache(20 << 10)}
		s := must[*Store](t)(Open(cfg))
		restore := func() error {
			must[replication.Position](t)(r.store.Checkpoint("checkpoint"))
			return s.Restore("checkpoint")
		}
		full.Store(true)
		if err := restore(); !errors.Is(err, syscall.ENOSPC) {
			t.Fatalf("Restore: %v", err)
		}
		if _, err := r.disk.Stat(cfg.folder().path(pagesName)); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("the incomplete page file stays: %v", err)
		}
		if _, err := s.Checkpoint("other"); !errors.Is(err, errRestoring) {
			t.Errorf("Checkpoint: %v", err)
		}
		switch full.Store(false); next {
		case "apply":
			must[[]replication.Result](t)(s.Apply(r.log[:1]))
		case "restore":
			noError(t, restore())
		case "restart":
			noError(t, s.Close())
			s = must[*Store](t)(Open(cfg))
		}
		if must[[32]byte](t)(s.Hash()) != must[[32]byte](t)(r.store.Hash()) {
			t.Errorf("after %s the records differ", next)
		}
		noError(t, s.Close())
	}
}

func TestNoManifestAfterAFailedSync(t *testing.T) {
	var failing atomic.Bool
	s := must[*Store](t)(Open(Config{Dir: "db", FS: failingPages(vfs.NewMem(), errorfs.OpFileSync, &failing)}))
	for _, fails := range []bool{true, false} {
		if failing.Store(fails); s.writeManifest() == nil {
			t.Error("a manifest names pages that may be lost")
		}
	}
	noError(t, s.Close())
}

func TestRestoredPagesAreDurableAtOnce(t *testing.T) {
	r := newRig(t, 8, 20<<10)
	r.grow(t, newModel(r.fixture), 300)
	must[replication.Position](t)(r.store.Checkpoint("checkpoint"))
	noError(t, r.store.Restore("checkpoint"))
	must[[]byte](t)(folder{r.crashed(100), "db"}.read(manifestName))
}

func TestShortPropertiesLoadNoLongOnes(t *testing.T) {
	r := newRig(t, 9, 1<<30)
	var ids []graph.NodeID
	var short, long graph.KeyID
	text := graph.String(strings.Repeat("x", 4000))
	r.commit(r.change(func(tx *Tx) {
		long, short = must[graph.KeyID](t)(tx.EnsureKey("long")), must[graph.KeyID](t)(tx.EnsureKey("short"))
		for i := range 300 {
			ids = append(ids, must[graph.NodeID](t)(tx.CreateNode(nil)))
			must[bool](t)(tx.SetNodeProperty(ids[i], long, text))
			must[bool](t)(tx.SetNodeProperty(ids[i], short, graph.Int(7)))
		}
	}))
	noError(t, r.store.writeManifest())
	r.restartOn(r.disk)
	tx := r.read()
	defer tx.Close()
	for key, want := range []graph.Value{graph.Int(7), text} {
		keys := []graph.KeyID{short, long}[key:][:1]
		sameList(t, "found", must[[]graph.NodeID](t)(tx.FindNodes(nil, keys, []graph.Value{want}, nil)), ids)
		var column graph.Column
		noError(t, tx.NodeColumn(ids, keys[0], &column))
		sameStored(t, keys[0], column.At(len(ids)-1), want)
		if read := r.store.cfg.PageCache.Stats().BytesRead; (read > 20<<10) != (keys[0] == long) {
			t.Errorf("key %d: read %d bytes", keys[0], read)
		}
	}
}
