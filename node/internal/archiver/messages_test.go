package archiver

import (
	"testing"
	"time"

	"graticule/internal/testing/golden"
	"graticule/node/internal/replica"
	"graticule/replication"
	"graticule/replication/archive"
)

func TestGoldenMessagesOfLevel4(t *testing.T) {
	golden.CheckJSON(t, "level4.golden", map[string]any{
		opReport:         &Report{Archived: 9, Unconfirmed: 2, Untried: true},
		"restore-result": &archive.Result{Txn: 7, AtEnd: true, Doubt: "quiet", Recipients: []string{"age1"}},
		"holding":        &replica.Holding{Files: true, Changed: 7, Diverged: true},
	})
}

func TestGoldenMessages(t *testing.T) {
	at := time.Date(2020, 1, 2, 3, 4, 5, 6, time.UTC)
	report := Report{
		Server: "s1", URI: "s3://bucket/orders", Started: true, Archived: 9, Until: at, Restorable: true, First: 2, From: at,
		Gaps: []archive.Span{{First: 4, Last: 5}}, Error: "refused", Warning: "not deleted",
	}
	entries := archive.AppendEntries(nil, []replication.Entry{{Term: 2, Data: []byte("data")}})
	golden.CheckJSON(t, "messages.golden", map[string]any{
		opReport:               &report,
		opStatus:               &map[string]Status{"d1": {Report: report, Lag: time.Second, Heard: true}},
		opEntries:              &entriesRequest{From: 7, MaxBytes: 1024, Offset: 8},
		opEntries + "-piece":   &entriesPiece{Data: entries, More: true},
		opEntries + "-trimmed": &entriesPiece{Trimmed: true},
		opAwait:                &awaitRequest{URI: report.URI, Seal: 1, Flush: true, Limit: time.Second},
		"restore": &replica.Seed{
			URI: report.URI, Incarnation: 3, Name: "copy", Until: archive.Until{Txn: 8, Time: at}, Standby: true, Remote: "orders",
		},
		"restore-result": &archive.Result{
			Owner: archive.NewOwner("c", "d1", "orders", 1), Base: 2, Txn: 7, Time: at, AtEnd: true, Skipped: []string{"damaged"},
		},
		replica.OpRestores: &[]replica.Restoring{
			{Database: "copy", URI: report.URI, Progress: archive.Progress{Replaying: true, Bytes: 1, TotalBytes: 2, Txn: 3}},
		},
	})
}
