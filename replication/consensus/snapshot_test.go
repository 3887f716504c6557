package consensus

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"graticule/internal/testing/golden"
	"graticule/replication"
)

// snapshotWorld is a world of a, b and c whose members keep their snapshots over restarts, and few entries behind one.
// Snapshots travel at 100 kB/s.
type snapshotWorld struct {
	*world
	dirs       map[string]string
	breakAfter atomic.Int64 // bytes of each snapshot connection; 0 means never
	sent       atomic.Int64 // on those connections
}

// withEachLayout runs a test with archives and with linked snapshots.
func withEachLayout(t *testing.T, test func(*testing.T, *snapshotWorld, *Group)) {
	for _, level := range layouts {
		withSnapshots(t, level, test)
	}
}

func withSnapshots(t *testing.T, level replication.FormatLevel, test func(*testing.T, *snapshotWorld, *Group)) {
	synctest.Test(t, func(t *testing.T) {
		w := &snapshotWorld{world: foundWorld(t, 5, abc, lanDelays...), dirs: map[string]string{}}
		defer w.end()
		w.adjust = func(cfg *Config) {
			cfg.Dir, cfg.Network, cfg.LogBytes = w.dirs[cfg.Server], bulkFrom{from{w.world, cfg.Server}, w}, 1<<30
			cfg.Level = func() replication.FormatLevel { return level }
		}
		for _, s := range abc {
			w.dirs[s] = t.TempDir()
			w.stop(s)
			w.start(s)
		}
		g := w.led("a")
		w.propose(g)
		test(t, w, g)
		time.Sleep(time.Minute) // until every deadline has passed
	})
}

type bulkFrom struct {
	from
	world *snapshotWorld
}

func (b bulkFrom) DialBulk(ctx context.Context, to string) (net.Conn, error) {
	c, err := b.Dial(ctx, to)
	return &throttled{Conn: c, limit: b.world.breakAfter.Load(), total: &b.world.sent}, err
}

type throttled struct {
	net.Conn
	written, limit int64
	total          *atomic.Int64
}

func (c *throttled) Write(b []byte) (int, error) {
	time.Sleep(time.Duration(len(b)) * 10 * time.Microsecond)
	if c.written += int64(len(b)); c.limit > 0 && c.written > c.limit {
		return 0, io.ErrClosedPipe
	}
	c.total.Add(int64(len(b)))
	return c.Conn.Write(b)
}

// write commits count entries of size bytes.
func (w *world) write(g *Group, count, size int) {
	for range count {
		if _, _, err := g.Propose(bytes.Repeat([]byte("k"), size)).Wait(w.t.Context()); err != nil {
			w.t.Fatal(err)
		}
	}
}

func (w *world) compact(members ...string) {
	time.Sleep(time.Second)
	for _, s := range members {
		if err := w.up[s].raft.Snapshot().Error(); err != nil {
			w.t.Fatal(err)
		}
	}
}

// expectCaughtUp fails unless a member follows the leader within a minute, having installed so many snapshots in all.
func (w *world) expectCaughtUp(member string, restores int) {
	w.t.Helper()
	leader, g := w.leader("")
	w.write(g, 1, 1)
	ctx, cancel := context.WithTimeout(w.t.Context(), time.Minute)
	defer cancel()
	j := w.data[member]
	if err := j.WaitApplied(ctx, g.Committed()); err != nil || !slices.Equal(j.list(), w.data[leader].list()) {
		w.t.Errorf("%s is at %v, the leader at %d (%v)", member, j.Applied(), g.Committed(), err)
	} else if synctest.Wait(); j.restores != restores || w.up[member].Copying().Active {
		w.t.Errorf("%s installed %d snapshots, want %d; %#v", member, j.restores, restores, w.up[member].Copying())
	}
}

func TestSlowSnapshotLeavesTheMemberResponsive(t *testing.T) {
	for _, level := range []replication.FormatLevel{replication.Level1, replication.Level2, replication.Level3} {
		withSnapshots(t, level, func(t *testing.T, w *snapshotWorld, g *Group) {
			w.stop("c")
			w.write(g, 20, 100_000)
			w.compact("a")
			w.start("c")
			time.Sleep(12 * time.Second)
			if p, silence := w.up["c"].Copying(), w.up["c"].Silence(); p.Percent < 25 || p.Percent > 75 || silence > time.Second {
				t.Errorf("level %d: progress %v, last heartbeat %v ago", level, p, silence)
			}
			if g.Replicating("c", 1000) || !g.Replicating("b", 0) {
				t.Error("only b replicates")
			}
			w.expectCaughtUp("c", 1)
		})
	}
}

func TestSnapshotResumes(t *testing.T) {
	withEachLayout(t, func(t *testing.T, w *snapshotWorld, g *Group) {
		w.stop("c")
		w.write(g, 20, 100_000)
		w.compact("a")
		w.breakAfter.Store(550_000)
		w.start("c")
		time.Sleep(10 * time.Second)
		w.stop("c")
		w.start("c")
		if w.expectCaughtUp("c", 1); w.sent.Load() > 2_500_000 {
			t.Errorf("%d bytes were sent for a snapshot of 2 MB", w.sent.Load())
		}
	})
}

// The uncommitted tail ends before, at or behind the snapshot, which ends with a command or a barrier.
func TestUncommittedEntriesBelowASnapshotAreDiscarded(t *testing.T) {
	for _, tail := range []int{3, 22, 23, 100} {
		for _, barrier := range []bool{false, true} {
			withEachLayout(t, func(t *testing.T, w *snapshotWorld, g *Group) {
				shared := g.Committed()
				w.sever("a")
				for range tail {
					g.Propose([]byte("never"))
				}
				_, next := w.leader("a")
				if w.write(next, 20, 1); barrier && next.Barrier() != nil {
					t.Error("no barrier")
				}
				w.compact("b", "c")
				w.stop("a")
				w.join("a")
				w.keep = 0
				w.start("a")
				w.expectCaughtUp("a", 1)
				for range 2 {
					for i := shared; i <= w.up["a"].Committed(); i++ {
						if es, _ := w.up["a"].Entries(i, 1); len(es) > 0 && string(es[0].Data) == "never" {
							t.Errorf("tail %d: uncommitted entry %d is fed", tail, i)
						}
					}
					w.stop("a")
					w.start("a")
				}
			})
		}
	}
}

func TestRestartedLeaderPassesOnAnInstalledSnapshot(t *testing.T) {
	withEachLayout(t, func(t *testing.T, w *snapshotWorld, g *Group) {
		w.stop("c")
		w.write(g, 20, 1)
		w.compact("a")
		w.start("c")
		w.expectCaughtUp("c", 1)
		w.stop("c")
		w.start("c")
		time.Sleep(5 * time.Second)
		g = w.led("c")
		w.evict(g, "b")
		w.admit(g, "b")
		w.expectCaughtUp("b", 1)
	})
}

func TestPromotedSecondaryNeedsNoSnapshot(t *testing.T) {
	withEachLayout(t, func(t *testing.T, w *snapshotWorld, g *Group) {
		w.evict(g, "c")
		w.write(g, 20, 10_000)
		w.compact("a")
		w.write(g, 3, 1)
		w.data["c"] = &journal{at: w.data["a"].Applied(), entries: w.data["a"].list()}
		w.admit(g, "c")
		if w.expectCaughtUp("c", 0); w.sent.Load() > 1000 {
			t.Errorf("%d bytes of a snapshot were sent", w.sent.Load())
		}
		w.stop("c")
		w.start("c")
		w.expectCaughtUp("c", 0)
	})
}

// evict removes a member and all it has.
func (w *snapshotWorld) evict(g *Group, s string) {
	w.stop(s)
	if err := errors.Join(g.Demote(s), g.RemoveMember(s), w.logs[s].Drop("db")); err != nil {
		w.t.Fatal(err)
	}
	w.data[s], w.dirs[s] = &journal{}, w.t.TempDir()
	time.Sleep(5 * time.Second) // until the leader has stopped sending to it
}

func (w *snapshotWorld) admit(g *Group, s string) {
	w.start(s)
	if err := g.AddMember(s); err != nil {
		w.t.Fatal(err)
	}
}

// forgetful is a state machine whose size does not grow.
type forgetful struct{ *journal }

func (f forgetful) Apply(es []replication.Entry) ([]replication.Result, error) {
	es = slices.Clone(es)
	for i := range es {
		es[i].Data = nil
	}
	return f.journal.Apply(es)
}

func TestLogIsBoundedInBytes(t *testing.T) {
	const size, budget = 10_000, 100_000
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, []string{"a"})
		defer w.end()
		w.adjust = func(cfg *Config) { cfg.LogBytes, cfg.Machine = budget, forgetful{w.data["a"]} }
		w.stop("a")
		w.start("a")
		_, g := w.leader("")
		for i := range 60 {
			w.write(g, 1, size)
			time.Sleep(snapshotPause)
			if kept := (g.raft.LastIndex() - g.log.compacted()) * size; kept > 2*budget || i > 10 && kept < budget-size {
				t.Fatalf("the log holds %d bytes after %d entries", kept, i)
			}
		}
	})
}

func TestLargeMessageOutlastsTheTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		go func() { _, _ = io.Copy(io.Discard, far) }()
		l := newLink(t.Context(), "b", &throttled{Conn: near, total: new(atomic.Int64)})
		defer l.close()
		if err := l.write(make([]byte, 4<<20)); err != nil {
			t.Error(err)
		}
	})
}

func TestGoldenLevel2Frames(t *testing.T) {
	offer, err := appendQuestion(nil, messageSnapshotOffer, &raft.InstallSnapshotRequest{Term: 3, LastLogIndex: 301, Size: 9})
	var replies bytes.Buffer
	if err := errors.Join(err, writeRawFrame(&replies, messageInventory, []byte("a 16-byte block.")),
		writeRawFrame(&replies, messageKeepAlive, nil)); err != nil {
		t.Fatal(err)
	}
	golden.Check(t, "level2.golden", golden.Bytes{Name: "offer", Data: offer}, golden.Bytes{Name: "replies", Data: replies.Bytes()})
}

func TestRepeatedRaftErrorsWarn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		log := libraryLog(slog.New(slog.NewTextHandler(&out, nil)), "db")
		for i := range 30 {
			log.Error("failed to install snapshot", "error", fmt.Errorf("attempt %d: %w", i, raft.ErrTransportShutdown))
			time.Sleep(time.Second)
		}
		if strings.Count(out.String(), "WARN") != 1 {
			t.Errorf("logged:\n%s", &out)
		}
	})
}
