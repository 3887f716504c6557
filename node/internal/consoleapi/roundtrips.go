package consoleapi

import (
	"net/http"

	"graticule/node/internal/auth"
	"graticule/region"
)

type roundTrip struct {
	From   string  `json:"from"` // server ids
	To     string  `json:"to"`
	Millis float64 `json:"millis"` // 0 if unknown, which is listed only with a cause

	// Over the last 30 s. Releases before 0.4 send none of what follows.
	Loss        float64 `json:"loss"` // share of the packets sent
	PacketsLost uint64  `json:"packetsLost"`
	Sent        float64 `json:"sentBytesPerSecond"`
	Received    float64 `json:"receivedBytesPerSecond"`
	Connections int     `json:"connections"`
	Cause       string  `json:"cause,omitempty"`
	Detail      string  `json:"detail,omitempty"`
}

// RoundTrips returns what each server measures to the others. Gossip only estimates the distance between third parties.
func (s *Service) RoundTrips(r *http.Request, _ *auth.Grants) (any, error) {
	return gather[roundTrip](s, r, question{Kind: "round-trips"}), nil
}

func (s *Service) localRoundTrips() []roundTrip {
	var out []roundTrip
	topology := s.Members.Topology()
	figures := s.Metrics.Links.Figures()
	for _, m := range topology.Members() {
		rtt, known := topology.RTT(s.ID, m.ID)
		if m.State != region.Alive {
			rtt, known = 0, false
		}
		if f := figures[m.ID]; m.ID != s.ID && (known || f.Cause != "") {
			out = append(out, roundTrip{
				From: s.ID, To: m.ID, Millis: float64(rtt.Microseconds()) / 1000, Loss: f.Loss, Sent: f.Sent, Received: f.Received,
				PacketsLost: f.PacketsLost, Connections: f.Connections, Cause: string(f.Cause), Detail: f.Detail,
			})
		}
	}
	return out
}
