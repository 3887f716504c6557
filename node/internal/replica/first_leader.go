package replica

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/replication"
)

const (
	// regionRTTsTimeout bounds the measurement that a new database waits for.
	regionRTTsTimeout = time.Second
	// regionRTTsKept is for how long one measurement serves, so that many databases can be created at once.
	regionRTTsKept = 10 * time.Second
	// Regions count as equally cheap within this share of the cost and this jitter.
	costTolerance = 0.05
	costJitter    = 2 * time.Millisecond
)

type regionRTTs map[[2]string]time.Duration

// recentRTTs caches RegionRTTs. The zero value is ready.
type recentRTTs struct {
	mu    sync.Mutex
	rtts  regionRTTs
	taken time.Time
}

// FirstLeader returns the primary that should lead a new database.
func (n *Set) FirstLeader(s *catalog.State, d *catalog.Database) string {
	tag := n.Dynamic().LeaderTag(d.Name)
	tagged := slices.DeleteFunc(slices.Clone(d.Voters), func(id string) bool {
		return s.Servers[id] == nil || !slices.Contains(s.Servers[id].Tags, tag)
	})
	if len(tagged) > 0 {
		return leastLeading(s, tagged)
	}
	return leastLeading(s, cheapestVoters(s, d, n.rttsBetween(regionsOf(s, d.Voters))))
}

// rttsBetween returns round trips between regions. It waits a little for those between the given ones, which servers
// that have just started have not measured.
func (n *Set) rttsBetween(regions []string) regionRTTs {
	if len(slices.Compact(slices.Sorted(slices.Values(regions)))) < 2 {
		return nil
	}
	r := &n.recentRTTs
	r.mu.Lock()
	rtts, taken := r.rtts, r.taken
	r.mu.Unlock() // callers do not queue behind one that waits for a region which is down
	if time.Since(taken) < regionRTTsKept && rtts.cover(regions, regions) {
		return rtts
	}
	ctx, cancel := context.WithTimeout(context.Background(), regionRTTsTimeout)
	defer cancel()
	for rtts = n.RegionRTTs(ctx); !rtts.cover(regions, regions) && local.Sleep(ctx, local.DutyInterval); {
		rtts = n.RegionRTTs(ctx)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rtts, r.taken = rtts, time.Now()
	return rtts
}

func (r regionRTTs) cover(from, to []string) bool {
	for _, a := range from {
		for _, b := range to {
			if _, ok := r[[2]string{a, b}]; !ok && a != b {
				return false
			}
		}
	}
	return true
}

func regionsOf(s *catalog.State, servers []string) []string {
	regions := make([]string, len(servers))
	for i, id := range servers {
		if srv := s.Servers[id]; srv != nil {
			regions[i] = srv.Region
		}
	}
	return regions
}

// cheapestVoters returns the voters under whose lead a commit takes least: the round trip to a quorum, plus the mean
// one from the regions that the database allows. Without measurements it returns all.
func cheapestVoters(s *catalog.State, d *catalog.Database, rtts regionRTTs) []string {
	regions := regionsOf(s, d.Voters)
	if len(regions) == 0 || !rtts.cover(regions, regions) {
		return d.Voters
	}
	clients := map[string]bool{}
	for _, srv := range s.Servers {
		if d.Policy.Allows(srv.Region) && rtts.cover([]string{srv.Region}, regions) {
			clients[srv.Region] = true
		}
	}
	costs := make([]time.Duration, len(regions))
	for i, leader := range regions {
		var quorum []time.Duration
		for _, voter := range regions {
			quorum = append(quorum, rtts[[2]string{leader, voter}])
		}
		slices.Sort(quorum)
		costs[i] = quorum[len(quorum)/2]
		for client := range clients {
			costs[i] += rtts[[2]string{leader, client}] / time.Duration(len(clients))
		}
	}
	limit := time.Duration(float64(slices.Min(costs))*(1+costTolerance)) + costJitter
	var cheapest []string
	for i, id := range d.Voters {
		if costs[i] <= limit {
			cheapest = append(cheapest, id)
		}
	}
	return cheapest
}

// leastLeading returns the candidate that the fewest databases began with as their leader.
func leastLeading(s *catalog.State, candidates []string) string {
	led := map[string]int{}
	for _, d := range s.Databases {
		if len(d.Founders) > 0 && len(d.Voters) > 1 {
			led[d.Founders[0]]++
		}
	}
	return slices.MinFunc(candidates, func(a, b string) int { return cmp.Compare(led[a], led[b]) })
}

// afterSeeding returns the primary to which the one that read the seed, and so had to lead first, should hand over;
// "" if it is as good as any, or the other has not caught up.
func (d *Replica) afterSeeding(ctx context.Context) string {
	def := d.Placement()
	if def.Seeder != d.n.ID || d.Group.Term() != replication.Founding(0).Term+1 {
		return ""
	}
	state, _ := d.n.Catalog.State()
	cheapest := cheapestVoters(state, def, d.n.rttsBetween(regionsOf(state, def.Voters)))
	if len(cheapest) == 0 || slices.Contains(cheapest, d.n.ID) {
		return ""
	}
	if to := leastLeading(state, cheapest); d.caughtUp(ctx, to) {
		return to
	}
	return ""
}
