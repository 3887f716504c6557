package graphstore

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestAGapBetweenWriteAheadLogsIsDamage(t *testing.T) {
	sound := t.TempDir()
	db := must[*pebble.DB](t)(pebble.Open(sound, &pebble.Options{MemTableSize: 64 << 20}))
	for i := range 100 { // memtables begin small and double, each with a log, and none is flushed
		noError(t, db.Set(fmt.Append(nil, i), make([]byte, 20<<10), pebble.NoSync))
	}
	noError(t, db.Close())
	logs := must[[]string](t)(filepath.Glob(filepath.Join(sound, "*.log")))
	if len(logs) < 3 {
		t.Fatalf("only the logs %v", logs)
	}
	damages := map[string]func(string) error{
		"sound":   func(string) error { return nil },
		"missing": os.Remove,
		"emptied": func(file string) error { return os.Truncate(file, 0) },
		"cut":     func(file string) error { return os.Truncate(file, 64<<10) },
	}
	for name, damage := range damages {
		for i, log := range logs {
			dir := filepath.Join(t.TempDir(), "store")
			noError(t, os.CopyFS(dir, os.DirFS(sound)))
			noError(t, damage(filepath.Join(dir, filepath.Base(log))))
			_, err := checkFolder(folder{fs: vfs.Default, dir: dir})
			if want := name != "sound" && i < len(logs)-1; errors.Is(err, errLogGap) != want || !want && err != nil {
				t.Errorf("log %d of %d is %s: %v", i+1, len(logs), name, err)
			}
		}
	}
}

func TestIngestsLeaveNoGap(t *testing.T) {
	logs := []logSpan{{number: 4}, {5, 21, 30}, {7, 32, 40}}
	if at := gapBefore(replayBounds{log: 4, sequence: 31}, logs); at != 0 {
		t.Errorf("a gap before log %d", at)
	}
	if at := gapBefore(replayBounds{log: 4, sequence: 20}, logs); at != 7 {
		t.Errorf("a gap before log %d, want 7", at)
	}
}
