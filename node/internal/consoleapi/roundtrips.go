package consoleapi

import (
	"net/http"

	"graticule/node/internal/auth"
)

type roundTrip struct {
	From   string  `json:"from"` // server ids
	To     string  `json:"to"`
	Millis float64 `json:"millis"`
}

// RoundTrips returns what each server measures to the others. Gossip only estimates the distance between third parties.
func (s *Service) RoundTrips(r *http.Request, _ *auth.Grants) (any, error) {
	return gather[roundTrip](s, r, question{Kind: "round-trips"}), nil
}

func (s *Service) localRoundTrips() []roundTrip {
	var out []roundTrip
	topology := s.Members.Topology()
	for _, m := range topology.Alive() {
		if rtt, known := topology.RTT(s.ID, m.ID); known && m.ID != s.ID {
			out = append(out, roundTrip{s.ID, m.ID, float64(rtt.Microseconds()) / 1000})
		}
	}
	return out
}
