package consensus

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// restingGroups starts idle groups on three servers, and returns each group's leader and followers.
func restingGroups(t *testing.T, groups int) (all []*carrier, leaders []*Group, followers [][]*Group) {
	all = carriers(t, new(atomic.Int64), groups, func() vfs.FS { return vfs.NewMem() })
	leaders, followers = make([]*Group, groups), make([][]*Group, groups)
	for i := range groups {
		for _, c := range all {
			switch g := c.groups[fmt.Sprint("group-", i)]; g.rest.role.Load() {
			case restingLeader:
				leaders[i] = g
			case restingFollower:
				followers[i] = append(followers[i], g)
			}
		}
		if leaders[i] == nil || len(followers[i]) != 2 {
			t.Fatalf("group %d does not rest", i)
		}
	}
	return all, leaders, followers
}

func TestRestingGroupsFailOverAsSoonAsBusyOnes(t *testing.T) {
	for offset := time.Duration(0); offset < restCheck; offset += 530 * time.Millisecond {
		synctest.Test(t, func(t *testing.T) {
			all, leaders, followers := restingGroups(t, 6)
			time.Sleep(offset)
			all[0].heartbeats.Close()
			for _, g := range all[0].groups {
				g.wire.Close()
			}
			time.Sleep(silenceMax(0) + heartbeatGap)
			for i, old := range leaders {
				if old.cfg.Server != "a" && !old.IsLeader() {
					t.Errorf("group %d lost its leader with a follower", i)
				}
				if old.cfg.Server == "a" && !followers[i][0].IsLeader() && !followers[i][1].IsLeader() {
					t.Errorf("group %d has no new leader", i)
				}
			}
			time.Sleep(repeatFresh)
			for name, g := range all[0].groups {
				if g.IsLeader() {
					t.Errorf("%s is still led without a quorum", name)
				}
			}
		})
	}
}

func TestCommitsAndTransfersDoNotUnsettleARestingGroup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, leaders, followers := restingGroups(t, 1)
		leader, next := leaders[0], followers[0][0]
		for round := range 20 {
			term := leader.Term()
			for _, pause := range []time.Duration{0, 700, 1900, 5100} {
				if _, _, err := leader.Propose([]byte("x")).Wait(t.Context()); err != nil {
					t.Fatal(err)
				}
				time.Sleep((pause + time.Duration(round)*37) * time.Millisecond)
				if silence := next.Silence(); silence > heartbeatTimeout(0)/2 {
					t.Fatalf("the follower has heard nothing for %v", silence)
				}
			}
			if err := leader.StepDownTo(next.cfg.Server); err != nil {
				t.Fatal(err)
			}
			leader, next = next, leader
			time.Sleep(restTimeout)
			if now, leads := leader.LeaderReady(); !leads || now != term+1 {
				t.Fatalf("round %d: term %d after %d, leads: %v", round, now, term, leads)
			}
		}
	})
}

func TestThePreferredFounderLeadsIfItComesInTime(t *testing.T) {
	for _, late := range []time.Duration{0, headStart / 2, 2 * headStart} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t)
			servers := []string{"a", "b", "c"}
			for _, s := range servers {
				if s == "c" {
					time.Sleep(late)
					if _, led := c.up["a"].Leader(); led != (late > headStart) {
						t.Errorf("after %v without the preferred founder, led: %v", late, led)
					}
				}
				log, err := OpenLogDB(LogConfig{Dir: s, FS: vfs.NewMem()})
				if err != nil {
					t.Fatal(err)
				}
				c.logs[s], c.data[s] = log, &journal{}
				c.start(s)
				if err := c.up[s].BootstrapLedBy(servers, "c"); err != nil {
					t.Fatal(err)
				}
			}
			time.Sleep(2 * headStart)
			if leader, ok := c.up["a"].Leader(); !ok || late < headStart && leader != "c" {
				t.Errorf("%v late: the leader is %q", late, leader)
			}
		})
	}
}
