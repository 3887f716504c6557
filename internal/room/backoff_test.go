package room

import (
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

func TestTablesAreRetriedWithAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := (&volume{}).watch(t, nil)
		disk := w.FS(errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(errorfs.Op) error { return syscall.ENOSPC })))
		for _, c := range []struct {
			name string
			want time.Duration
		}{{"1.sst", 0}, {"2.log", 0}, {"3.sst", w.cfg.Every}, {"4.sst", w.cfg.Every}} {
			began := time.Now()
			if _, err := disk.Create(c.name, vfs.WriteCategoryUnspecified); err == nil || time.Since(began) != c.want {
				t.Errorf("%s: %v after %v, want an error after %v", c.name, err, time.Since(began), c.want)
			}
		}
	})
}
