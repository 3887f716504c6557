package sim

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// A cluster of its own goes on from older folders while the replica with the later commits is down, and nobody notices.
// When that returns it stops, its server stays up, and one command brings all replicas to the side that is chosen.
var _ = addStep("diverge", step{
	weight: 1, args: choices{"replica": "secondary primary", "keep": "leader replica", "since": "20 2 0"},
	run: func(w *world, a args) {
		primaries, secondaries := 1, 1
		if a["replica"] == "primary" {
			primaries, secondaries = 3, 0
		}
		s := w.newSite(w.unique("forked")+"-", 3, "neo4j", primaries, secondaries)
		defer s.close()
		db := &database{w: w, site: s, name: "neo4j"}
		write := func(label string, n int) {
			for i := range n {
				w.expect(func() error {
					_, err := db.run(fmt.Sprintf("MERGE (:%s {i: %d})", label, i), nil)
					return err
				})
			}
		}
		write("Shared", 1)
		time.Sleep(aftermath) // system comes to rest
		replicas, err := db.replicas()
		w.must(err)
		survivor, older := replicas[len(replicas)-1].server, map[*server]string{}
		for _, r := range replicas[:len(replicas)-1] {
			older[r.server] = r.server.image()
		}
		write("Lost", 10)
		time.Sleep(time.Second)
		release := map[*server]func(){}
		for _, m := range s.servers() {
			if m != survivor {
				release[m] = m.kill(false)
			}
		}
		release[survivor] = survivor.stop() // after a crash its store might lack the last commits too
		for _, m := range s.servers() {
			if dir, restored := older[m]; restored {
				m.useFolder(dir)
			}
			w.must(os.RemoveAll(filepath.Join(m.folder(), "generation")))
			if m != survivor {
				release[m]()
			}
		}
		w.expect(func() error { _, err := db.run("RETURN 1", nil, linearizable()); return err })
		write("New", a.int("since"))
		release[survivor]()
		w.expect(func() error {
			replicas, err := db.replicas()
			if err == nil && !slices.ContainsFunc(replicas, func(r replica) bool {
				return r.server == survivor && r.status == "quarantined" && strings.Contains(r.message, "has 10 commits that the leader lacks")
			}) {
				err = fmt.Errorf("the replicas are %+v", replicas)
			}
			return err
		})
		want := fmt.Sprint(0, a.int("since"))
		if _, err := s.system("CALL dbms.recreateDatabase('neo4j')", nil); err == nil {
			w.fail("side-chosen", "a database with two histories was recreated without a choice")
		}
		if a["keep"] == "leader" {
			s.require("CALL dbms.unquarantineDatabase($server, 'neo4j', 'replaceStateReplaceStore')", map[string]any{"server": survivor.name})
		} else {
			want = "10 0"
			s.require("CALL dbms.recreateDatabase('neo4j', {seedingServers: [$server]})", map[string]any{"server": survivor.name})
		}
		w.expect(db.converged)
		for _, m := range s.servers() {
			r, err := m.read(db.name, "RETURN COUNT { (:Lost) } AS lost, COUNT { (:New) } AS new", nil)
			if err != nil || fmt.Sprint(r.rows[0]["lost"], r.rows[0]["new"]) != want {
				w.fail("diverged-data", "%s has %v, want %s: %v", m.name, r.rows, want, err)
			}
		}
	},
})

// expect fails unless something comes to be.
func (w *world) expect(check func() error) {
	if err := within(convergence, check); err != nil {
		w.fail("no-convergence", "%v", err)
	}
}
