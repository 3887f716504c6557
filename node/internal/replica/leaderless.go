package replica

import (
	"context"
	"maps"
	"slices"
	"time"

	"graticule/node/internal/local"
	"graticule/region"
)

// leaderlessMax is how long a database may be without a leader before the log tells:
// elections take less.
const leaderlessMax = 5 * time.Second

// leaderless are the databases, by name, that have a primary here and no leader.
type leaderless map[string]*absence

type absence struct {
	since time.Time
	told  bool
}

// look is told which databases have a leader now. It gives those that have had none
// for long, each once, and for how long those had none that have one again.
func (l leaderless) look(now time.Time, led map[string]bool) (lost []string, found map[string]time.Duration) {
	maps.DeleteFunc(l, func(name string, _ *absence) bool { _, here := led[name]; return !here })
	found = map[string]time.Duration{}
	for name, has := range led {
		a := l[name]
		switch {
		case has && a != nil:
			if delete(l, name); a.told {
				found[name] = now.Sub(a.since)
			}
		case !has && a == nil:
			l[name] = &absence{since: now}
		case !has && !a.told && now.Sub(a.since) >= leaderlessMax:
			a.told = true
			lost = append(lost, name)
		}
	}
	return lost, found
}

// watchLeaders logs which databases lose their leader and get one again.
func (n *Set) watchLeaders(ctx context.Context) {
	without := leaderless{}
	for local.Sleep(ctx, time.Second) {
		groups, led := n.groups(), map[string]bool{}
		for name, g := range groups {
			_, led[name] = g.Leader()
		}
		lost, found := without.look(time.Now(), led)
		unled := map[string]bool{}
		for name, a := range without {
			unled[name] = a.told
		}
		n.mu.Lock()
		n.unled = unled
		n.mu.Unlock()
		if state, _ := n.Catalog.State(); n.Dropped.Load() || slices.Contains(state.DroppedServers, n.ID) {
			continue // it hears of no leader because it is no longer a member
		}
		for _, name := range lost {
			var away []string
			for _, id := range groups[name].Members() {
				if m, ok := n.Members.Topology().Member(id); !ok {
					away = append(away, id)
				} else if m.State != region.Alive {
					away = append(away, m.Name)
				}
			}
			n.Log.Error("a database has no leader and takes no writes: a majority of its primaries must reach each other", "database", name, "primaries", len(groups[name].Members()), "away", away)
		}
		for name, took := range found {
			n.Log.Info("a database has a leader again", "database", name, "after", took.Round(time.Second))
		}
	}
}
