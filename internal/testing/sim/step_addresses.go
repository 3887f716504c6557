package sim

import "time"

// readdressBound is how soon after their return under other addresses all replicas are current.
const readdressBound = 15 * time.Second

// Some servers are killed, and return under new addresses or each other's.
var _ = addStep("readdress", step{
	weight: 3, args: choices{"server": anyServer, "count": "1 1 2 5", "how": "new swapped", "for": "0s 300ms 2s 8s 40s"},
	run: func(w *world, a args) {
		w.settle()
		moved := []*server{w.main.server(a["server"])}
		for _, m := range w.main.servers() {
			if len(moved) < a.int("count") && m != moved[0] {
				moved = append(moved, m)
			}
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
		if w.args["healing"] == "off" { // or replicas have begun to move
			w.settleWithin(readdressBound)
		}
		w.heal()
	},
})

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
		duplicate.retire()
	},
})
