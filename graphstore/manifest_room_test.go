package graphstore

import (
	"strings"
	"sync/atomic"
	"testing"

	"graticule/graph"
	"graticule/internal/room"
)

func TestAManifestLeavesTheLastOfTheDiskAlone(t *testing.T) {
	const minimum, data = 8 << 20, 16 << 20
	var free, lost atomic.Int64 // lost is what other writers take after the next look
	free.Store(1 << 30)
	watch := must[*room.Watch](t)(room.Open(room.Config{
		Dir: t.TempDir(), Low: minimum, Free: func(string) (uint64, error) {
			taken := lost.Swap(0)
			return uint64(free.Add(-taken) + taken), nil
		},
	}))
	l := newCaptureLog(t, Config{Room: watch})
	l.store.quiesce()
	l.write(func(w writer) {
		for i := range data / 4096 {
			w.done(w.SetNodeProperty(w.node("A", int64(i)), w.key("v"), graph.String(strings.Repeat("v", 4096))))
		}
	})
	l.check(l.store.save())
	file := l.store.pages.Load().file
	before := file.Usage().Live
	for _, c := range []struct {
		name       string
		free, lost int64
	}{
		{"too little from the start", minimum + data/2, 0},
		{"taken meanwhile", 1 << 30, 1<<30 - minimum},
	} {
		free.Store(c.free)
		lost.Store(c.lost)
		if err := l.store.writeManifest(); err == nil || file.Usage().Live-before > data/4 {
			t.Errorf("%s: wrote %d bytes, error %v", c.name, file.Usage().Live-before, err)
		}
	}
	free.Store(1 << 30)
	l.check(l.store.writeManifest())
	hash := must[[32]byte](t)(l.store.Hash())
	if l.reopen(); must[[32]byte](t)(l.store.Hash()) != hash {
		t.Error("the graph differs after an abandoned manifest")
	}
}
