package consoleapi

import (
	"testing"
	"time"

	"graticule/internal/diagnosis"
	"graticule/internal/testing/golden"
	"graticule/node/internal/timeseries"
)

func TestInspectFormat(t *testing.T) {
	at := time.Date(2027, 1, 10, 0, 0, 0, 0, time.UTC)
	chart := timeseries.Chart{Times: []int64{at.Unix()}, Series: map[string]timeseries.Values{"commits": {2.5}}}
	golden.CheckJSON(t, "inspect.golden", map[string]any{
		"question": &question{Kind: "history", caller: caller{User: "ada"}, Database: "orders", Window: time.Hour},
		"history":  &[]history{{origin: origin{"db1", "eu"}, Chart: chart, Started: at, Processors: 2}},
		"facts": &facts{
			Report: diagnosis.Report{
				ServerID: "1", Now: at, Quorum: true, Log: []diagnosis.LogEntry{{Time: at, Level: "WARN", Message: "slow"}},
				Transactions: []diagnosis.Transaction{{ID: "orders-transaction-2", BlockedBy: "orders-transaction-1", WaitMillis: 3}},
			},
			Metrics: []diagnosis.Sample{{Name: "is_leader", Database: "orders", Value: 1}},
		},
	})
}
