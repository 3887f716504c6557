package routing

import (
	"cmp"
	"slices"
	"time"
)

// Plan is a database's placement by region, with one entry per replica.
type Plan struct {
	Primaries, Secondaries []string
	Leader                 string // one of Primaries
	// RTT gives the round trip between two regions.
	RTT func(a, b string) time.Duration
}

// Latency is the time that a statement spends on the network.
type Latency struct {
	Commit     time.Duration // of a write sent to the client's own region
	Read       time.Duration // at the nearest replica
	StrictRead time.Duration // through the leader, which confirms with a quorum
}

// Predict gives the latencies of a client in a region.
func (p Plan) Predict(client string) Latency {
	byDistance := func(from string) func(a, b string) int {
		return func(a, b string) int { return cmp.Compare(p.RTT(from, a), p.RTT(from, b)) }
	}
	voters := slices.SortedFunc(slices.Values(p.Primaries), byDistance(p.Leader))
	quorum, toLeader := p.RTT(p.Leader, voters[len(voters)/2]), p.RTT(client, p.Leader)
	nearest := slices.MinFunc(slices.Concat(p.Primaries, p.Secondaries), byDistance(client))
	out := Latency{Commit: toLeader + quorum, Read: p.RTT(client, nearest), StrictRead: toLeader + quorum}
	if nearest != client {
		return out // it writes at the leader
	}
	// The local replica answers once it has applied the commit, which reaches it through the nearest primary.
	source := slices.MinFunc(p.Primaries, byDistance(client))
	if len(voters) == 3 && source == voters[2] && p.RTT(p.Leader, source) >= quorum*4/3 {
		quorum = 0 // docs/adr/012-early-commits.md
	}
	out.Commit = (toLeader+p.RTT(p.Leader, source)+p.RTT(source, client))/2 + quorum
	return out
}
