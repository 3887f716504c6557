package proxy

import (
	"encoding/json"
	"testing"

	"graticule/graph"
	"graticule/internal/testing/golden"
)

func TestGoldenConstituentFrames(t *testing.T) {
	open, err := json.Marshal(Request{Database: "d1", Explicit: true, Constituent: "atStart"})
	if err != nil {
		t.Fatal(err)
	}
	pinned := golden.Check(t, "constituent.golden",
		golden.Bytes{Name: "open", Data: open}, golden.Bytes{Name: "pause", Data: appendFrame(nil, framePause, []byte{1})})
	var read Request
	if err := json.Unmarshal(pinned[0].Data, &read); err != nil || read.Constituent != "atStart" {
		t.Errorf("read as %+v, error %v", read, err)
	}
}

// A paused fetch returns with the rows that were under way, and the next one goes on without a gap.
func TestPauseEndsAFetchEarly(t *testing.T) {
	const total = 20_000
	tx, _ := connect(t.Context(), t, &database{rows: total}, true)
	tx.request.Constituent = "never"
	r, err := tx.RunAndFetch("", nil, Reads, -1)
	if err != nil {
		t.Fatal(err)
	}
	rows := 0
	more, err := r.Fetch(-1, func([]graph.Value) error { rows++; r.Pause(); return nil })
	if underWay := 2 * window * batchSize / 1024; err != nil || !more || rows > underWay {
		t.Fatalf("%d rows, more %v, error %v", rows, more, err)
	}
	if more, err = r.Fetch(-1, func([]graph.Value) error { rows++; return nil }); err != nil || more || rows != total {
		t.Fatalf("%d rows, more %v, error %v", rows, more, err)
	}
}

func TestGoldenLevel4Frames(t *testing.T) {
	golden.CheckJSON(t, "level4.golden", map[string]any{
		"trigger":   &Request{Database: "d1", Trigger: 25},
		"duplicate": &reply{Bookmark: "b", Duplicate: true},
	})
}
