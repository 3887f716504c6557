package routing

import (
	"strings"
	"testing"
	"time"
)

func TestPredict(t *testing.T) {
	trips := map[string]time.Duration{"euus": 40, "apeu": 80, "apus": 120, "eusa": 100, "saus": 70, "apsa": 200}
	rtt := func(a, b string) time.Duration { return trips[min(a, b)+max(a, b)] }
	for _, c := range []struct {
		primaries, secondaries, client string
		want                           Latency
	}{
		{"eu us ap", "", "eu", Latency{40, 0, 40}},
		{"eu us ap", "", "us", Latency{80, 0, 80}},
		{"eu us ap", "", "ap", Latency{80, 0, 120}}, // an early commit
		{"eu us ap", "", "sa", Latency{140, 70, 140}},
		{"eu us ap", "sa", "sa", Latency{145, 0, 140}}, // fed through us
		{"eu eu us", "", "eu", Latency{}},
		{"eu us ap us ap", "", "ap", Latency{120, 0, 120}},
		{"eu", "ap", "ap", Latency{80, 0, 80}},
	} {
		p := Plan{Primaries: strings.Fields(c.primaries), Secondaries: strings.Fields(c.secondaries), Leader: "eu", RTT: rtt}
		if got := p.Predict(c.client); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
