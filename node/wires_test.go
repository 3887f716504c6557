package node_test

import (
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

// wires are the ways between servers, which can be cut one by one in a bubble.
type wires struct {
	mu  sync.Mutex
	cut map[[2]string]bool // by the addresses on which two servers listen: from the first to the second
}

func (w *wires) whole(from, to string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return !w.cut[[2]string{from, to}]
}

// set cuts or heals the way between two servers.
func (w *wires) set(a, b *member, cut bool) {
	w.setFrom(a, b, cut)
	w.setFrom(b, a, cut)
}

// setFrom is set of one direction alone.
func (w *wires) setFrom(a, b *member, cut bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cut[[2]string{a.cfg.Cluster.Listen, b.cfg.Cluster.Listen}] = cut
}

// A server that does not reach the leader, which all others do, sends drivers there
// nevertheless, also those that would write through it.
func TestTablesNameALeaderThatOnlyOthersReach(t *testing.T) {
	if simulated(t, TestTablesNameALeaderThatOnlyOthersReach) {
		return
	}
	w := simulatedWires
	c := startCluster(t, "north", "south", "west")
	name := leaderOf(c)
	var leader, other *member
	for _, m := range c.members {
		if m.cfg.Name == name {
			leader = m
		} else {
			other = m
		}
	}
	c.run(c.driver("neo4j", leader), "CREATE (:X)", nil)
	w.set(leader, other, true)
	for _, uri := range []string{"neo4j://" + other.cfg.Bolt.Listen, "neo4j://" + other.cfg.Bolt.Listen + "?region=" + other.cfg.Region} {
		d, err := newDriver(uri, neo4j.BasicAuth("neo4j", testPassword, ""))
		if err != nil {
			t.Fatal(err)
		}
		defer d.Close(t.Context())
		began := time.Now()
		r, err := neo4j.ExecuteQuery(t.Context(), d, "CREATE (:X)", nil, neo4j.EagerResultTransformer)
		if err != nil {
			t.Fatalf("%s: %v", uri, err)
		}
		t.Logf("%s: written after %v", uri, time.Since(began))
		if server := r.Summary.Server().Address(); server != leader.cfg.Bolt.Listen || time.Since(began) > 6*time.Second {
			t.Errorf("%s: written at %s after %v, the leader is at %s", uri, server, time.Since(began), leader.cfg.Bolt.Listen)
		}
	}
}

// A server that reaches nobody refuses writes soon, so that clients look elsewhere.
func TestAServerThatIsCutOffRefusesWritesSoon(t *testing.T) {
	if simulated(t, TestAServerThatIsCutOffRefusesWritesSoon) {
		return
	}
	w := simulatedWires
	c := startCluster(t, "north", "south", "west")
	name := leaderOf(c)
	other := c.members[slices.IndexFunc(c.members, func(m *member) bool { return m.cfg.Name != name })]
	d := c.driver("bolt", other)
	c.run(d, "CREATE (:X)", nil)
	for _, m := range c.members {
		if m != other {
			w.set(m, other, true)
		}
	}
	eventually(t, 20*time.Second, "it knows of no leader", func() bool {
		r, err := http.Get("http://" + other.cfg.HTTP.Listen + "/db/neo4j/cluster/status")
		if err != nil {
			return false
		}
		defer r.Body.Close()
		b, err := io.ReadAll(r.Body)
		return err == nil && r.StatusCode == http.StatusOK && !strings.Contains(string(b), `"leader"`)
	})
	for last := false; ; last = true {
		began := time.Now()
		_, _, err := c.autoCommit(d, "CREATE (:X)")
		if codeOf(err) == "Neo.DatabaseError.Transaction.TransactionCommitFailed" && !last {
			continue // it took a leader that it had heard of before for one, and cannot know what that did
		}
		if took := time.Since(began); codeOf(err) != "Neo.TransientError.Transaction.LeaderSwitch" || took > 8*time.Second {
			t.Errorf("after %v: %v", took, err)
		}
		return
	}
}

// A commit whose server loses the leader while it is on its way is settled through a
// third server, and given up soon where there is none but a neighbour that is cut off too.
func TestACommitOnItsWayToALostLeaderIsSettledElsewhere(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name string
		cut  func(w *wires, own, leader, third *member)
		code string // "<nil>" when it is committed
	}{
		{"the answer is lost", func(w *wires, own, leader, _ *member) { w.setFrom(leader, own, true) }, "<nil>"},
		{"the commit is lost", func(w *wires, own, leader, _ *member) { w.set(own, leader, true) }, "Neo.TransientError.Transaction.LeaderSwitch"},
		{"nobody is reached", func(w *wires, own, leader, third *member) {
			w.setFrom(leader, own, true)
			w.set(own, third, true)
		}, "Neo.DatabaseError.Transaction.TransactionCommitFailed"},
	} {
		test := func(t *testing.T) {
			w := simulatedWires
			cl := startCluster(t, "north", "south", "west", "west")
			name, neighbour := leaderOf(cl), cl.members[3]
			var leader *member
			var others []*member
			for _, m := range cl.members[:3] {
				if m.cfg.Name == name {
					leader = m
				} else {
					others = append(others, m)
				}
			}
			own := cl.driver("bolt", others[0])
			cl.run(own, "CREATE (:X)", nil) // it has ids for the next one, too
			began := time.Now()
			w.set(neighbour, leader, true)
			w.set(neighbour, others[1], true)
			c.cut(w, others[0], leader, others[1])
			_, _, err := cl.autoCommit(own, "CREATE (:Sent)")
			took := time.Since(began)
			t.Logf("after %v: %v", took, err)
			if codeOf(err) != c.code || took > 10*time.Second {
				t.Errorf("after %v: %v, want %q", took, err, c.code)
			}
			if sent := cl.run(cl.driver("bolt", leader), "MATCH (n:Sent) RETURN count(n)", nil)[0][0]; c.code == "<nil>" && sent != int64(1) || strings.HasSuffix(c.code, "LeaderSwitch") && sent != int64(0) {
				t.Errorf("the leader has it %v times", sent)
			}
		}
		t.Run(c.name, func(t *testing.T) { simulated(t, test) })
	}
}
