package sim

import (
	"errors"
	"fmt"
	"slices"
	"time"

	gossip "graticule/region"
)

// readdressBound is how soon after their return under other addresses all replicas are current.
const readdressBound = 15 * time.Second

// Some servers are killed, and return under new addresses or each other's.
var _ = addStep("readdress", step{
	weight: 3, args: choices{
		"server": anyServer, "count": "1 1 2 2 3 4 5", "others": "0 1 2 3", // so many: this one, and the others from that one on
		"how": "new swapped", "for": "0s 300ms 2s 8s 40s 3m",
	},
	run: func(w *world, a args) {
		w.settle()
		moved := []*server{w.main.server(a["server"])}
		others := slices.DeleteFunc(w.main.servers(), func(m *server) bool { return m == moved[0] })
		for i := range min(a.int("count")-1, len(others)) {
			moved = append(moved, others[(a.int("others")+i)%len(others)])
		}
		for _, m := range moved {
			w.fault(time.Hour, m.kill(false))
		}
		for i, m := range moved {
			if a["how"] == "swapped" && len(moved) > 1 {
				w.network.SwapAddresses(m.machine, moved[max(i-1, 0)].machine)
			} else {
				m.machine.Renumber()
			}
		}
		time.Sleep(a.duration("for"))
		w.heal()
		returned := time.Now()
		err := within(readdressBound, w.main.allCurrent)
		if took := time.Since(returned); err != nil || took > readdressBound { // the last try may have waited
			w.fail("slow-return", "%v after the return under other addresses: %v", took, err)
		}
		w.note("all are current after %v", time.Since(returned))
		w.settle()
	},
})

// allCurrent returns an error unless all servers see each other, and a write to each database reaches all of them.
func (s *site) allCurrent() error {
	for _, m := range s.servers() {
		r, err := m.run("system", "SHOW SERVERS YIELD name, health WHERE health = 'Available'", nil)
		if err != nil || len(r.rows) < len(s.servers()) {
			return fmt.Errorf("%s sees only %v (%v)", m.name, r.rows, err)
		}
	}
	for _, db := range s.w.live(nil) {
		if db.site != s || db.follows.Load() != nil {
			continue
		}
		if err := db.converged(); err != nil {
			return fmt.Errorf("%v: %w", db, err)
		}
	}
	return nil
}

// A copy of a running server's folder is started beside it. The copy must end, and the original must not.
var _ = addStep("duplicate", step{
	weight: 1, args: choices{"server": anyServer},
	run: func(w *world, a args) {
		if len(w.main.servers()) < 3 {
			return
		}
		w.settle()
		original := w.main.server(a["server"])
		duplicate := w.main.newServer(w.unique("copy"), original.machine.Region)
		duplicate.useFolder(original.image())
		duplicate.mayExit.Add(1)
		duplicate.start()
		w.disturb()
		for began := time.Now(); duplicate.up(); time.Sleep(time.Second) {
			if time.Since(began) > convergence {
				w.fail("duplicate-runs", "a copy of %s still runs after %v", original.name, convergence)
			}
		}
		if cause := *duplicate.exit.Load(); !errors.Is(cause, gossip.ErrConflict) {
			w.fail("duplicate-cause", "a copy of %s ended with: %v", original.name, cause)
		}
		duplicate.retire()
	},
})
