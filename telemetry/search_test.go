package telemetry

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func everyone(_, _ string) bool { return true }

// transact records a sampled transaction, which commits if that takes any time. Callers use synctest's clock.
func transact(t *testing.T, tel *Telemetry, database, statement string, commit time.Duration, err error) string {
	ctx, root := tel.Root(t.Context(), "bolt.run", "")
	root.Text(KeyDatabase, database)
	root.Text(KeyStatement, statement)
	if commit > 0 {
		_, span := tel.Start(ctx, "tx.commit")
		span.Text(KeyDatabase, database)
		time.Sleep(commit)
		span.End(err)
	}
	root.End(err)
	return root.TraceID()
}

func withTracing(t *testing.T, test func(*testing.T, *Telemetry)) {
	tel := open(t, "OTEL_TRACES_SAMPLER", "always_on")
	synctest.Test(t, func(t *testing.T) { test(t, tel) })
}

func TestSearch(t *testing.T) {
	withTracing(t, func(t *testing.T, tel *Telemetry) {
		start := time.Now()
		id := transact(t, tel, "a", "X", 90*time.Millisecond, nil)
		transact(t, tel, "b", "Y", 10*time.Millisecond, errors.New("conflict"))
		transact(t, tel, "a", "Z", 0, nil)
		transact(t, tel, "hidden", "H", time.Second, nil)
		for q, want := range map[Query]string{
			{}:                                       "ZYX",
			{Database: "A"}:                          "ZX",
			{Failed: true}:                           "Y",
			{Commits: true}:                          "YX",
			{Text: "y"}:                              "Y",
			{Text: id}:                               "X",
			{MinDuration: 50 * time.Millisecond}:     "X",
			{Slowest: true, Limit: 2}:                "XY",
			{From: start.Add(95 * time.Millisecond)}: "ZY",
			{To: start.Add(time.Millisecond)}:        "X",
		} {
			got := ""
			for _, s := range tel.Traces().Search(q, func(database, _ string) bool { return database != "hidden" }) {
				got += fmt.Sprint(s.Attributes[KeyStatement])
			}
			if got != want {
				t.Errorf("%+v: found %q, want %q", q, got, want)
			}
		}
	})
}

func TestOutliersAndExamplesOutliveRecentTraces(t *testing.T) {
	withTracing(t, func(t *testing.T, tel *Telemetry) {
		if tel.Retain("bolt.run", "", time.Now(), false).Sampled() {
			t.Error("a fast, successful transaction was retained")
		}
		slow := tel.Retain("bolt.run", "", time.Now().Add(-time.Second), false)
		slow.End(nil)
		failed := tel.Retain("bolt.run", unsampled, time.Now(), true)
		failed.End(errors.New("syntax"))
		example := transact(t, tel, "a", "X", 90*time.Millisecond, nil)
		plain := transact(t, tel, "a", "X", 0, nil)
		for range 2 * tracesKept {
			transact(t, tel, "a", "X", time.Millisecond, nil)
		}
		for id, want := range map[string]int{slow.TraceID(): 1, unsampled[3:35]: 1, example: 1, plain: 0} {
			if got := tel.Traces().Search(Query{Text: id}, everyone); len(got) != want {
				t.Errorf("trace %s found %d times, want %d", id, len(got), want)
			}
		}
	})
}

func TestBufferMemoryIsBounded(t *testing.T) {
	withTracing(t, func(t *testing.T, tel *Telemetry) {
		statement := strings.Repeat("x", 1<<20)
		for range 100 {
			transact(t, tel, "a", statement, time.Second, nil)
		}
		if n := len(tel.Traces().Recent()); n == 0 || n > bytesKept>>20 {
			t.Errorf("%d traces of 1 MiB are kept", n)
		}
	})
}

func TestLatencyByInterval(t *testing.T) {
	withTracing(t, func(t *testing.T, tel *Telemetry) {
		start := time.Now()
		transact(t, tel, "a", "X", 10*time.Millisecond, nil)
		transact(t, tel, "b", "X", 30*time.Millisecond, nil)
		transact(t, tel, "hidden", "X", time.Second, nil)
		transact(t, tel, "a", "X", intervalLength, nil)
		got := tel.Traces().Latency(start, func(database string) bool { return database != "hidden" })
		if len(got) != 2 || got[0] != (StageLatency{start.Unix(), "commit", 2, 40_000, 30_000}) || got[1].Count != 1 {
			t.Errorf("latency %+v", got)
		}
	})
}

func TestOnlyTheDefaultSamplerIsCapped(t *testing.T) {
	for sampler, capped := range map[string]bool{"": true, "traceidratio": false} {
		synctest.Test(t, func(t *testing.T) { // all in one second
			tel, n := open(t, "OTEL_TRACES_SAMPLER", sampler, "OTEL_TRACES_SAMPLER_ARG", "0.02"), 0
			for range 20_000 {
				if _, span := tel.Root(t.Context(), "bolt.run", ""); span.Sampled() {
					n++
				}
			}
			if n < quietPerSecond || (n == quietPerSecond) != capped {
				t.Errorf("sampler %q took %d of 20,000", sampler, n)
			}
			if _, span := tel.Root(t.Context(), "bolt.run", sampled); capped && !span.Sampled() {
				t.Error("a client's decision fell under the cap")
			}
		})
	}
}
