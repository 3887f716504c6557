package paged

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
)

func TestDiffYieldsExactlyTheRowsThatDiffer(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var ids []uint64
	for _, first := range []uint64{0, SpanSize - 100, fanout * SpanSize, 3 * fanout * fanout * SpanSize} {
		for i := range uint64(200) {
			ids = append(ids, first+i)
		}
	}
	var table Table
	var versions []Table
	for range 60 {
		table.Settle()
		versions, table = append(versions, table), table.Fork()
		from, deleting := r.IntN(len(ids)), r.IntN(4) == 0
		for _, id := range ids[from:min(from+1<<r.IntN(10), len(ids))] {
			if deleting {
				table.Set(id, "")
			} else {
				table.Set(id, strconv.Itoa(r.IntN(3)))
			}
		}
		for i := range versions {
			old := &versions[i]
			want := slices.DeleteFunc(slices.Clone(ids), func(id uint64) bool { return table.Get(id) == old.Get(id) })
			forward, back := slices.Collect(table.Diff(old)), slices.Collect(old.Diff(&table))
			if !slices.Equal(forward, want) || !slices.Equal(back, want) {
				t.Fatalf("versions %d and %d: %v and %v, want %v", i, len(versions), forward, back, want)
			}
		}
	}
}
