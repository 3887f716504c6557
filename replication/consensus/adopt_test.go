package consensus

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	"graticule/replication"
)

// reportApplied restarts the members so that a leader is told index for any other, and returns the leader.
func (w *snapshotWorld) reportApplied(index uint64) *Group {
	adjust := w.adjust
	w.adjust = func(cfg *Config) {
		adjust(cfg)
		cfg.AppliedAt = func(context.Context, string) uint64 { return index }
	}
	for _, s := range abc {
		w.stop(s)
		w.start(s)
	}
	return w.led("a")
}

func TestNewMemberIsSentOnlyWhatItsStateLacks(t *testing.T) {
	for _, level := range []replication.FormatLevel{replication.Level1, replication.Level2} {
		withSnapshots(t, level, func(t *testing.T, w *snapshotWorld, g *Group) {
			w.write(g, 20, 10)
			fed := &journal{at: w.data["a"].Applied(), entries: w.data["a"].list()}
			want := fed.at.Index + 1
			g = w.reportApplied(fed.at.Index)
			w.evict(g, "c")
			w.write(g, 3, 10)
			w.data["c"] = fed
			w.admit(g, "c")
			w.expectCaughtUp("c", 0)
			if level == replication.Level1 {
				want = 1
			}
			if first, _ := w.up["c"].log.FirstIndex(); first != want {
				t.Errorf("level %d: the log begins at %d, want %d", level, first, want)
			}

			// It restarts, leads, and brings up an empty member, whose reported index is wrong.
			w.stop("c")
			w.start("c")
			w.expectCaughtUp("c", 0)
			g = w.led("c")
			w.evict(g, "b")
			w.admit(g, "b")
			w.expectCaughtUp("b", int(level-replication.Level1))
		})
	}
}

func TestMemberThatLostItsReportedStateIsSentTheLog(t *testing.T) {
	withSnapshots(t, replication.Level2, func(_ *testing.T, w *snapshotWorld, g *Group) {
		w.write(g, 20, 10)
		g = w.reportApplied(g.Committed())
		w.evict(g, "c")
		w.admit(g, "c")
		w.expectCaughtUp("c", 0)
	})
}

func TestLoadingFromTheLogReportsAPercentage(t *testing.T) {
	withSnapshots(t, replication.Level2, func(t *testing.T, w *snapshotWorld, g *Group) {
		w.write(g, 4*entriesAtOnce(0), 1)
		w.evict(g, "c")
		w.start("c")
		if err := g.AddLearner("c"); err != nil {
			t.Fatal(err)
		}
		seen := map[int]bool{}
		for began := time.Now(); !seen[100] && time.Since(began) < 5*time.Second; time.Sleep(100 * time.Microsecond) {
			seen[w.up["c"].Copying().Percent] = true
		}
		if !seen[100] || len(seen) < 4 {
			t.Errorf("percentages: %v", seen)
		}
	})
}

// The first release hangs up on any version but 1, and cannot negotiate. New messages are new kinds, behind the level.
func TestWireVersionStaysTheReleasedOne(t *testing.T) {
	for version, newer := range map[byte]bool{1: false, 2: true} {
		ours, theirs := net.Pipe()
		go func() {
			_, _ = theirs.Write([]byte{version})
			_ = theirs.Close()
		}()
		if err := new(wire).answer(ours); errors.Is(err, replication.ErrNewer) != newer || errors.Is(err, errBadFrame) {
			t.Errorf("version %d: %v", version, err)
		}
	}
}
