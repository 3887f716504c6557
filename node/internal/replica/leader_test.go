package replica

import (
	"errors"
	"testing"
	"testing/synctest"

	"graticule/commit"
	"graticule/node/internal/failure"
)

// Whoever waits for an answer of a leader is woken when another one says that it
// leads, and by nothing else.
func TestAWaitForALeaderEndsWhenAnotherOneLeads(t *testing.T) {
	for _, c := range []struct {
		name string
		news func(d *Replica)
		want bool
	}{
		{"nobody says anything", func(*Replica) {}, false},
		{"another one says that it leads", func(d *Replica) { d.learnLeader("b", true) }, true},
		{"a third says that another one leads", func(d *Replica) { d.learnLeader("b", false) }, false},
		{"the leader says that it leads", func(d *Replica) { d.learnLeader("a", true) }, false},
		{"one that does not answer said so", func(d *Replica) { d.suspect("b"); d.learnLeader("b", true) }, false},
		{"it is forgotten at once", func(d *Replica) { d.learnLeader("b", true); d.suspect("a") }, true},
		{"a third repeats it at once", func(d *Replica) { d.learnLeader("b", true); d.learnLeader("b", false) }, true},
		{"the leader, then another one", func(d *Replica) { d.learnLeader("a", true); d.learnLeader("b", true) }, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			d := &Replica{}
			woken := false
			stop := d.WhileLeads("a", func() { woken = true })
			synctest.Wait()
			c.news(d)
			synctest.Wait()
			if woken != c.want {
				t.Errorf("%s: woken %v, want %v", c.name, woken, c.want)
			}
			stop()
		})
	}
}

// A leader that announced itself before a wait began ends it only if it is still believed in.
func TestAWaitForALeaderIgnoresForgottenAnnouncements(t *testing.T) {
	for _, forgotten := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			d, woken := &Replica{}, false
			if d.learnLeader("b", true); forgotten {
				d.forgetLeader()
			}
			defer d.WhileLeads("a", func() { woken = true })()
			if synctest.Wait(); woken == forgotten {
				t.Errorf("forgotten %v: woken %v", forgotten, woken)
			}
		})
	}
}

// News of a leader reach those who came before it and those who come after.
func TestNewsOfALeaderAreNotMissed(t *testing.T) {
	d := &Replica{}
	first, same := d.leaderNews(), d.leaderNews()
	d.learnLeader("b", true)
	<-first
	<-same
	if id := d.leaderHere(); id != "b" {
		t.Errorf("the leader is %q", id)
	}
	select {
	case <-d.leaderNews():
		t.Error("old news are told again")
	default:
	}
	if d.suspect("b"); d.leaderHere() != "" {
		t.Error("a leader that does not answer is believed in")
	}
}

// A leader that was elected a moment ago must not be passed over for what it says then.
func TestOnlySilentLeadersAreSuspected(t *testing.T) {
	for _, c := range []struct {
		err  error
		want bool
	}{{nil, false}, {commit.ErrNotLeader, false}, {commit.ErrOutcomeUnknown, false}, {failure.ErrNoAnswer, true}, {errors.Join(commit.ErrOutcomeUnknown, failure.ErrNotAsked), true}} {
		d := &Replica{}
		if d.heard("b", c.err); d.isSuspect("b") != c.want {
			t.Errorf("after %v it is suspected: %v", c.err, !c.want)
		}
	}
}
