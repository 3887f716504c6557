package observe

import (
	"testing"
	"time"

	"graticule/region"
	"graticule/transport"
)

func counted(at time.Time, packets, lost uint64) sample {
	traffic := transport.Traffic{Sent: packets * 1000, Received: packets * 10}
	return sample{at, transport.LinkStats{Traffic: traffic, PacketsSent: packets, PacketsLost: lost, RTT: time.Second}}
}

func TestFiguresAreRates(t *testing.T) {
	now := time.Now()
	got := figures(counted(now, 100, 50), counted(now.Add(10*time.Second), 1100, 60))
	if want := (Figures{RTT: time.Second, Loss: 0.01, PacketsLost: 10, Sent: 100_000, Received: 1000}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
	if got := figures(counted(now, 100, 50), counted(now, 100, 50)); got != (Figures{RTT: time.Second}) {
		t.Errorf("without time or packets: %+v", got)
	}
}

func TestAProblemIsSeenTwiceAndEndsAtOnce(t *testing.T) {
	now, alive := time.Now(), standing{region.Alive, "db1:6000"}
	w := &watched{samples: []sample{counted(now, 0, 0), counted(now, 100, 1)}, member: alive, checked: now}
	m := &LinkMonitor{watched: map[string]*watched{"s": w}}
	if w.due(alive, now) || !w.due(alive, now.Add(checkInterval)) || !w.due(standing{region.Failed, "db1:6000"}, now) {
		t.Error("a sound link is checked at each interval and change, and not between")
	}
	for i, step := range []struct {
		found        transport.Cause
		logged, soon bool
	}{
		{transport.NoUDPAnswer, false, true}, {"", false, false}, {UDPBlocked, false, true}, {UDPBlocked, true, false},
		{UDPBlocked, false, false}, {"", true, false},
	} {
		if logged := m.record("s", transport.Problem{Cause: step.found}); logged != step.logged || w.due(alive, now) != step.soon {
			t.Errorf("step %d: logged %v, due %v", i, logged, w.due(alive, now))
		}
	}
	if w.samples[1] = counted(now, 100, 20); !w.due(alive, now) {
		t.Error("heavy loss has the link checked")
	}
}

func TestLoopbackIsAProblemOnlyAmongMachines(t *testing.T) {
	for _, c := range []struct {
		announced, remote string
		want              transport.Cause
	}{
		{"127.0.1.1:6000", "10.0.0.2:6000", transport.LoopbackAddress}, {"[::1]:6000", "[fd00::2]:6000", transport.LoopbackAddress},
		{"127.0.0.1:6000", "127.0.0.1:6001", ""}, {"127.0.0.1:6000", "", ""}, {"10.0.0.1:6000", "10.0.0.2:6000", ""},
	} {
		if got := loopbackProblem("db1:6000", c.announced, c.remote); got.Cause != c.want {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}
