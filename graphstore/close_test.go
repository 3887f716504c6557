package graphstore

import (
	"errors"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"graticule/internal/room"
)

func TestClosingOnAFullDisk(t *testing.T) {
	for name, c := range map[string]struct {
		free   uint64
		suffix string // of the files that find no space
	}{
		"nothing is left":             {0, ""},
		"the rest goes while it runs": {1 << 30, ".sst"},
	} {
		t.Run(name, func(t *testing.T) {
			var full atomic.Bool
			var failures atomic.Int64
			watch := must[*room.Watch](t)(room.Open(room.Config{Dir: t.TempDir(), Free: func(string) (uint64, error) {
				if full.Load() {
					return c.free, nil
				}
				return 1 << 30, nil
			}}))
			disk := errorfs.Wrap(vfs.Default, errorfs.InjectorFunc(func(op errorfs.Op) error {
				if full.Load() && op.Kind == errorfs.OpFileWrite && strings.HasSuffix(op.Path, c.suffix) {
					failures.Add(1)
					return syscall.ENOSPC
				}
				return nil
			}))
			l := newCaptureLog(t, Config{Room: watch, FS: disk})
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
