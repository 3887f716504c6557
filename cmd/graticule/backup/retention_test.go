package backup

import (
	"io"
	"slices"
	"strings"
	"testing"

	"graticule/internal/objectstore"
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
		if err := policy.apply(t.Context(), folder, written, io.Discard); err != nil {
			t.Fatal(err)
		}
		want := slices.Sorted(slices.Values(slices.Concat(own[:kept], untouched)))
		if got, err := folder.List(t.Context()); !slices.Equal(got, want) {
			t.Errorf("%+v left %v (%v), want %v", policy, got, err, want)
		}
	}
}
