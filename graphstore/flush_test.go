package graphstore

import (
	"errors"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"graticule/graph"
	"graticule/internal/room"
)

// onFillingDisk returns a store whose disk, while full is set, reports free bytes and takes no write to a file with suffix.
func onFillingDisk(t *testing.T, free uint64, suffix string) (l *captureLog, full *atomic.Bool, failures *atomic.Int64) {
	full, failures = new(atomic.Bool), new(atomic.Int64)
	watch := must[*room.Watch](t)(room.Open(room.Config{Dir: t.TempDir(), Free: func(string) (uint64, error) {
		if full.Load() {
			return free, nil
		}
		return 1 << 30, nil
	}}))
	disk := errorfs.Wrap(vfs.Default, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if full.Load() && op.Kind == errorfs.OpFileWrite && strings.HasSuffix(op.Path, suffix) {
			failures.Add(1)
			return syscall.ENOSPC
		}
		return nil
	}))
	return newCaptureLog(t, Config{Room: watch, FS: disk}), full, failures
}

func TestALargeSaveGivesUpOnAFlushWithoutRoom(t *testing.T) {
	l, full, _ := onFillingDisk(t, 1<<30, ".sst")
	l.write(func(w writer) { w.node("A", 0) })
	l.check(l.store.save())
	full.Store(true)
	l.write(func(w writer) {
		w.done(w.SetNodeProperty(w.node("A", 1), w.key("v"), graph.String(strings.Repeat("v", batchMax+1))))
	})
	if err := l.store.save(); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("saved with %v", err)
	}
	full.Store(false)
	for err := l.store.save(); err != nil; err = l.store.save() { // a failure of the flush may still be on its way
		if !errors.Is(err, syscall.ENOSPC) {
			t.Fatal(err)
		}
	}
	hash := must[[32]byte](t)(l.store.Hash())
	if l.reopen(); must[[32]byte](t)(l.store.Hash()) != hash {
		t.Error("the retried save has lost something")
	}
}

func TestReclaimingWaitsForRoom(t *testing.T) {
	l, full, _ := onFillingDisk(t, 0, "")
	l.write(func(w writer) { w.node("A", 0) })
	l.check(l.store.save())
	l.store.quiesce()
	full.Store(true)
	defer full.Store(false)
	_, err := l.store.compactIfWorthwhile(t.Context(), prefixNode, shrinkage{end: 1, bytes: 1 << 30})
	if !errors.Is(err, room.ErrFull) {
		t.Errorf("compacted with %v", err)
	}
}

func TestClosingOnAFullDisk(t *testing.T) {
	for name, c := range map[string]struct {
		free   uint64
		suffix string // of the files that find no space
	}{
		"nothing is left":             {0, ""},
		"the rest goes while it runs": {1 << 30, ".sst"},
	} {
		t.Run(name, func(t *testing.T) {
			l, full, failures := onFillingDisk(t, c.free, c.suffix)
			l.write(func(w writer) { w.node("A", 0) })
			l.reopen()
			l.write(func(w writer) { w.node("A", 1) })
			hash := must[[32]byte](t)(l.store.Hash())
			l.check(l.store.save())

			full.Store(true)
			if err := l.store.Close(); !errors.Is(err, room.ErrFull) {
				t.Errorf("closed with %v", err)
			}
			if n := failures.Load(); n > 20 {
				t.Errorf("%d writes were tried", n)
			}
			full.Store(false)
			l.store = must[*Store](t)(Open(l.cfg))
			must[any](t)(l.store.Apply(l.entries[l.store.Applied().Index:]))
			if must[[32]byte](t)(l.store.Hash()) != hash {
				t.Error("the store and its log do not give what was there")
			}
		})
	}
}
