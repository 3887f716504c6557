package timeseries

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
	"unsafe"

	"github.com/prometheus/client_golang/prometheus"
)

func TestRatesAndPercentilesFollowTheMetrics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		options := prometheus.HistogramOpts{Name: "graticule_statement_seconds", Buckets: []float64{.01, .1, 1}}
		latency := prometheus.NewHistogramVec(options, []string{"database"})
		lag := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "graticule_replication_lag_seconds"}, []string{"database"})
		registry := prometheus.NewRegistry()
		registry.MustRegister(latency, lag)
		var store Store
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go store.Run(ctx, registry, time.Now)
		interval := func(statements int, database string, seconds float64) {
			synctest.Wait()
			for range statements {
				latency.WithLabelValues(database).Observe(seconds)
			}
			time.Sleep(Interval)
			synctest.Wait()
		}
		interval(30, "a", .005)
		lag.WithLabelValues("a").Set(2)
		lag.WithLabelValues("b").Set(7)
		interval(15, "b", .5)
		latency.Reset() // the replica was reopened
		interval(15, "a", 5)

		for k, want := range map[key]string{
			{"a", "statements"}: "[2,0,1]", {"", "statements"}: "[2,1,1]", {"idle", "statements"}: "[0,0,0]",
			{"a", "statementP50"}: "[0.005,null,1]", {"", "statementP99"}: "[0.0099,0.991,1]",
			{"a", "lagSeconds"}: "[0,2,2]", {"", "lagSeconds"}: "[0,7,7]",
		} {
			if got, err := json.Marshal(store.Read(k.database, time.Hour).Series[k.name]); string(got) != want {
				t.Errorf("%v: got %s (%v), want %s", k, got, err, want)
			}
		}
	})
}

func TestOldPointsAreForgotten(t *testing.T) {
	var store Store
	for i := range 2*points + 5 {
		point := map[key]float64{{"busy", "commits"}: float64(i)}
		if i == 3 {
			point[key{"dropped", "commits"}] = 1
		}
		store.record(time.Unix(int64(i), 0), point)
	}
	chart := store.Read("busy", 24*time.Hour)
	if len(chart.Times) != points || len(store.rings) != 1 {
		t.Fatalf("%d points in %d rings", len(chart.Times), len(store.rings))
	}
	for i, at := range chart.Times {
		if want := points + 5 + i; int(at) != want || int(chart.Series["commits"][i]) != want {
			t.Fatalf("point %d is %v at %d", i, chart.Series["commits"][i], at)
		}
	}
}

func TestTheBudgetHoldsWithAThousandDatabases(t *testing.T) {
	var store Store
	point := map[key]float64{{"", "cpu"}: 1}
	for i := range 1000 {
		for _, name := range names("any") {
			point[key{fmt.Sprint(i), name}] = 1
		}
	}
	store.record(time.Now(), point)
	if size := len(store.rings) * int(unsafe.Sizeof(ring{})); size > 14<<20 {
		t.Errorf("the rings take %d bytes", size)
	}
	if store.Read("", time.Hour).Series["cpu"][0] != 1 {
		t.Error("the server's own series was displaced")
	}
	for i := range 1000 {
		if chart := store.Read(fmt.Sprint(i), time.Hour); chart.Series["commits"][0] != 1 && !chart.Incomplete {
			t.Fatalf("database %d lacks a series without saying so", i)
		}
	}
}

func TestGapsSurviveTheWayToAnotherServer(t *testing.T) {
	const sent = "[0,null,1.5e+09]"
	var values Values
	if err := json.Unmarshal([]byte(sent), &values); err != nil {
		t.Fatal(err)
	}
	if got, _ := json.Marshal(values); string(got) != sent {
		t.Errorf("got %s", got)
	}
}
