package backup

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"graticule/internal/objectstore"
	"graticule/replication/backup"
)

func TestRetention(t *testing.T) {
	own := []string{
		"shop-2026-03-10T00-00-00.backup", "shop-2026-03-09T00-00-00.backup",
		"shop-2026-03-08T00-00-00.backup", "shop-2026-01-01T00-00-00.backup",
	}
	untouched := []string{"shop-2-2020-01-01T00-00-00.backup", "shop-2099-01-01T00-00-00.backup", "shop-manual.backup"}
	for policy, kept := range map[retention]int{
		{}: 4, {count: 1}: 1, {count: 2}: 2, {days: 1}: 1, {days: 7}: 3, {count: 2, days: 7}: 3, {count: 9, days: 1}: 4,
	} {
		folder, err := objectstore.OpenFolder(t.Context(), t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range slices.Concat(own, untouched) {
			if err := folder.Put(t.Context(), name, strings.NewReader("")); err != nil {
				t.Fatal(err)
			}
		}
		written, _ := parseName(own[0])
		if err := policy.apply(t.Context(), folder, written, time.Time{}, io.Discard); err != nil {
			t.Fatal(err)
		}
		want := slices.Sorted(slices.Values(slices.Concat(own[:kept], untouched)))
		if got, err := folder.List(t.Context()); !slices.Equal(got, want) {
			t.Errorf("%+v left %v (%v), want %v", policy, got, err, want)
		}
	}
}

func TestBackupsNamedByAClockThatWasAhead(t *testing.T) {
	dir, now, day := t.TempDir(), time.Now(), 24*time.Hour
	folder, err := objectstore.OpenFolder(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	put := func(named, stored time.Duration) file {
		f, _ := parseName((&backup.Meta{Database: "shop"}).FileName(now.Add(named)))
		if err := folder.Put(t.Context(), f.name, strings.NewReader("")); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(filepath.Join(dir, f.name), now, now.Add(stored)); err != nil {
			t.Fatal(err)
		}
		return f
	}
	leaves := func(days int, written file, want ...string) {
		t.Helper()
		if err := (retention{days: days}).apply(t.Context(), folder, written, now, io.Discard); err != nil {
			t.Fatal(err)
		}
		if got, err := folder.List(t.Context()); !slices.Equal(got, want) {
			t.Errorf("%d days leave %v (%v), want %v", days, got, err, want)
		}
	}
	newest := func() seed {
		seeds, err := (&restoreOptions{from: dir, log: io.Discard}).newestBackups(t.Context(), true)
		if err != nil {
			t.Fatal(err)
		}
		return seeds["shop"]
	}
	put(-20*day, -20*day)
	recent, ahead := put(-5*day, -5*day), put(400*day, -3*day)
	leaves(7, ahead, recent.name, ahead.name)
	last := put(0, 0)
	if got := newest(); got != (seed{location: folder.Locate(last.name), taken: last.taken}) {
		t.Errorf("the newest is %+v", got)
	}
	leaves(2, last, last.name)

	ahead = put(400*day, 400*day) // the storage shared that clock
	leaves(2, ahead, last.name, ahead.name)
	if newest().doubt == nil {
		t.Error("a backup of the future is taken for the newest")
	}
}
