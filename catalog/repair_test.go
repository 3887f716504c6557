package catalog

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"graticule/replication"
)

// scene is a cluster on paper. Servers are named <region><number>, as eu1.
type scene struct {
	*State
	liveness map[string]Liveness
	system   SystemGroup
}

func newScene() *scene { return &scene{State: newState(), liveness: map[string]Liveness{}} }

func (s *scene) addServer(name string, traits ...string) {
	srv := &Server{ID: name, Name: name, Region: strings.TrimRight(name, "0123456789"), Mode: "NONE", State: "Enabled"}
	for _, trait := range traits {
		switch trait {
		case "PRIMARY", "SECONDARY":
			srv.Mode = trait
		case "Cordoned", "Free":
			srv.State = trait
		case analyticsTag:
			srv.Tags = []string{trait}
		default:
			srv.Zone = trait
		}
	}
	s.Servers[name] = srv
}

// round plans once and applies the moves.
func (s *scene) round(seen Observation) (moves, blocked []string) {
	repairs := s.Repairs(seen)
	if r := s.SystemRepair(s.system, s.liveness); r != nil {
		s.system.Voters = without(append(s.system.Voters, r.To), r.From, "")
		repairs = append(repairs, *r)
	}
	for _, r := range repairs {
		if r.From+r.To == "" {
			blocked = append(blocked, r.Database+" is blocked: "+r.Reason)
			continue
		}
		if r.Next != nil {
			s.Databases[r.Database] = r.Next
		}
		moves = append(moves, r.Database+" "+s.MoveEvent(r.Move, r.Reason, 0).Message)
	}
	return moves, blocked
}

func (s *scene) heal(t *testing.T) (lines []string) {
	for range 100 {
		moves, blocked := s.round(s.Settled(s.liveness))
		if len(moves) == 0 {
			return append(lines, blocked...)
		}
		lines = append(lines, moves...)
	}
	t.Fatalf("the repairs do not converge:\n%s", strings.Join(lines[len(lines)-10:], "\n"))
	return nil
}

func (s *scene) describe(d *Database) string {
	down := slices.DeleteFunc(slices.Clone(d.Voters), func(id string) bool { return s.liveness[id] < Down })
	survives, why := s.Survives(d.Voters, down)
	return fmt.Sprintf("%s: primaries %v secondaries %v survives %q (%s)", d.Name, d.Voters, d.Readers, survives, why)
}

// TestPlacement plays testdata/placement; -rewrite accepts new output.
func TestPlacement(t *testing.T) {
	var s *scene
	datadriven.RunTest(t, "testdata/placement", func(t *testing.T, td *datadriven.TestData) string {
		list := func(key string) []string { arg, _ := td.Arg(key); return arg.Vals }
		var out []string
		switch td.Cmd {
		case "cluster", "servers":
			if td.Cmd == "cluster" {
				s = newScene()
			}
			for _, arg := range td.CmdArgs {
				s.addServer(arg.Key, arg.Vals...)
			}
		case "relocate":
			s.Servers[td.CmdArgs[0].Key].Region = list("to")[0]
		case "system":
			s.system = SystemGroup{Leader: list("voters")[0], Voters: list("voters"), Bootstrap: 3, Healing: true}
		case "place":
			d := Database{ID: td.CmdArgs[0].Key, Name: td.CmdArgs[0].Key, Voters: list("on"), Primaries: 3}
			td.MaybeScanArgs(t, "primaries", &d.Primaries)
			td.MaybeScanArgs(t, "secondaries", &d.Secondaries)
			d.Policy = Policy{FailureDomain(strings.Join(list("survive"), "")), list("allowed"), map[string]int{}}
			for _, region := range list("secondaries-in") {
				d.Policy.SecondariesPerRegion[region]++
				d.Secondaries++
			}
			var err error
			if d.Voters, d.Readers, err = s.Allocate(&d, d.Primaries, d.Secondaries); err != nil {
				return err.Error()
			}
			s.Databases[d.ID] = &d
			return s.describe(&d)
		case "heal", "step":
			clear(s.liveness)
			for key, liveness := range map[string]Liveness{"returned": Returned, "down": Down, "lost": Lost} {
				for _, id := range list(key) {
					s.liveness[id] = liveness
				}
			}
			if seen := s.Settled(s.liveness); td.Cmd == "step" {
				if td.HasArg("voting") {
					seen.Groups["db"] = GroupStatus{Voters: list("voting"), Loading: list("loading")}
				}
				if td.HasArg("stalled") {
					group := seen.Groups["db"]
					group.Stalled, group.Unfit = list("stalled"), map[string]string{list("stalled")[0]: "makes no progress"}
					seen.Groups["db"] = group
				}
				seen.Unfit = map[string]string{}
				for _, id := range list("full") {
					seen.Unfit[id] = "is full"
				}
				moves, blocked := s.round(seen)
				return strings.Join(append(moves, blocked...), "\n")
			}
			out = s.heal(t)
			for _, d := range s.Sorted() {
				out = append(out, s.describe(d))
			}
		default:
			t.Fatalf("unknown command %s", td.Cmd)
		}
		return strings.Join(out, "\n")
	})
}

// Whatever fails in whatever order, repairs converge within the allowed regions, and once all servers are back
// every database has its topology and its goal again.
func TestRepairsRestoreTopologyAndGoal(t *testing.T) {
	regions := []string{"eu", "us", "ap", "sa"}
	for seed := range uint64(300) {
		r, s := rand.New(rand.NewPCG(seed, 1)), newScene()
		for _, region := range regions {
			for i := range 1 + r.IntN(4) {
				mode := []string{"PRIMARY", "SECONDARY", "a", "a", "a"}[r.IntN(5)]
				s.addServer(region+strconv.Itoa(i), mode, []string{"a", "b"}[r.IntN(2)])
			}
		}
		s.system = SystemGroup{Leader: "eu0", Voters: []string{"eu0", "us0", "ap0"}, Bootstrap: 3, Healing: true}
		for i := range 4 {
			d := &Database{ID: strconv.Itoa(i), Name: strconv.Itoa(i), Primaries: 3 + 2*r.IntN(2), Secondaries: r.IntN(3)}
			d.Policy = Policy{Survive: domains[r.IntN(4)], AllowedRegions: regions[:r.IntN(4)]}
			if r.IntN(3) == 0 {
				d.Policy.SecondariesPerRegion, d.Secondaries = map[string]int{"eu": 1, "us": 1}, 2
			}
			var err error
			if d.Voters, d.Readers, err = s.Allocate(d, d.Primaries, d.Secondaries); err == nil {
				s.Databases[d.ID] = d
			}
		}
		for range 12 {
			s.liveness[s.Roster()[r.IntN(len(s.Servers))].ID] = []Liveness{Stable, Returned, Down, Lost, Lost}[r.IntN(5)]
			if s.round(s.Settled(s.liveness)); r.IntN(2) == 0 {
				s.heal(t)
			}
			for _, d := range s.Databases {
				outside := slices.ContainsFunc(d.Holders(), func(id string) bool { return !d.Policy.Allows(s.Servers[id].Region) })
				if outside || len(d.Voters) != d.Primaries || len(without(d.Voters, d.Readers...)) != d.Primaries {
					t.Fatalf("seed %d: %+v", seed, d)
				}
			}
		}
		clear(s.liveness)
		s.heal(t)
		for _, d := range s.Databases {
			if got, _ := s.Survives(d.Voters, nil); got.Size() < d.Policy.Survive.Size() || len(d.Readers) != d.Secondaries {
				t.Errorf("seed %d: %s; wanted %d secondaries and %+v", seed, s.describe(d), d.Secondaries, d.Policy)
			}
		}
	}
}

func TestSystemVotersGrowWithTheCluster(t *testing.T) {
	s := &State{Servers: map[string]*Server{"free": {State: "Free"}, "reader": {State: "Enabled", Mode: "SECONDARY"}}}
	for i, want := range []int{3, 3, 3, 3, 5, 5, 7, 7, 7} { // of 1, 2, … servers that may hold primaries
		s.Servers[fmt.Sprint(i)] = &Server{State: "Enabled", Mode: "NONE"}
		if got := s.systemVoters(3, (*Server).mayVote); got != want {
			t.Errorf("%d of %d servers vote, want %d", got, i+1, want)
		}
	}
}

func TestEventLogIsBoundedAndOrdered(t *testing.T) {
	s := newState()
	for i := range int64(EventsMax) {
		s.record([]Event{{Time: 2 * i}, {Time: 2*i + 1}, {Time: 2 * i}})
	}
	if len(s.Events) != EventsMax {
		t.Fatalf("%d events are kept", len(s.Events))
	}
	for i, e := range s.Events {
		if e.Time != int64(EventsMax+i) {
			t.Fatalf("event %d is of time %d", i, e.Time)
		}
	}
}

func TestOneRepairDoesNotPushOutItsCause(t *testing.T) {
	s := newState()
	s.FormatLevel = replication.Level3
	cause := Event{Kind: EventServerDown}
	s.record([]Event{cause})
	for i := range int64(300) {
		s.record([]Event{{Time: i, Kind: EventElection}, {Time: i, Kind: EventMove}})
	}
	if len(s.Events) != EventsMax || s.Events[0] != cause || s.Events[EventsMax-1].Time != 299 {
		t.Errorf("%d events are kept, from %v to %v", len(s.Events), s.Events[0], s.Events[len(s.Events)-1])
	}
}

func TestRepairsGoToTheNextTargetWhenTheBestIsBusy(t *testing.T) {
	s := newScene()
	for _, name := range []string{"eu1", "eu2", "eu3", "eu4", "eu5"} {
		s.addServer(name)
	}
	for i := range 10 { // eu4 is the emptiest by far
		id := strconv.Itoa(i)
		s.Databases[id] = &Database{ID: id, Name: id, Primaries: 3, Voters: []string{"eu1", "eu2", "eu3"}}
		s.Databases["x"+id] = &Database{ID: "x" + id, Name: "x" + id, Primaries: 1, Voters: []string{"eu5"}}
	}
	var targets []string
	for _, r := range s.Repairs(s.Settled(map[string]Liveness{"eu3": Lost})) {
		targets = append(targets, r.To)
	}
	if want := []string{"eu4", "eu4", "eu5", "eu5"}; !slices.Equal(targets, want) {
		t.Errorf("the copies go to %v, want %v", targets, want)
	}
}

func TestTheLastVoterOfSystemGetsASuccessor(t *testing.T) {
	s := newScene()
	s.addServer("eu1")
	s.addServer("eu2")
	s.Servers["eu1"].State = "Deallocating"
	if r := s.SystemRepair(SystemGroup{Leader: "eu1", Voters: []string{"eu1"}, Bootstrap: 1}, nil); r == nil || r.To != "eu2" {
		t.Errorf("the repair is %+v", r)
	}
}

func TestADeallocatedServerLeavesAnEvenSystemGroup(t *testing.T) {
	for _, c := range []struct{ voters, down, from string }{
		{"eu1 eu2", "", "eu1"},
		{"eu1 eu2 eu3", "", ""},
		{"eu1 eu2 eu3 eu4", "eu4", "eu1"},
		{"eu2 eu3", "", ""},
	} {
		s, voters := newScene(), strings.Fields(c.voters)
		for _, name := range append(voters, "eu1") {
			s.addServer(name)
		}
		s.Servers["eu1"].State = "Deallocated"
		r := s.SystemRepair(SystemGroup{Leader: voters[0], Voters: voters, Bootstrap: 1}, map[string]Liveness{c.down: Lost})
		if r == nil && c.from != "" || r != nil && r.From != c.from {
			t.Errorf("%+v: the repair is %+v", c, r)
		}
	}
}
