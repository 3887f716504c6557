package sim

import "time"

// A server is killed, loses its power or is asked to stop, and starts again later.
var _ = addStep("crash", step{
	weight: 6, args: choices{"server": anyServer, "for": anyDuration, "how": "kill power-cut sigterm"},
	run: func(w *world, a args) {
		m := w.main.server(a["server"])
		if a["how"] == "sigterm" {
			w.disturb()
			w.fault(a.duration("for"), m.stop())
		} else {
			w.fault(a.duration("for"), m.kill(a["how"] == "power-cut"))
		}
	},
})

// All servers lose their power at once.
var _ = addStep("blackout", step{
	weight: 2, args: choices{"for": "2s 0s 8s"},
	run: func(w *world, a args) {
		for _, s := range w.sites {
			for _, m := range s.servers() {
				w.fault(a.duration("for"), m.kill(true))
			}
		}
	},
})

// Clients rest, so that databases and archives fall idle.
var _ = addStep("idle", step{
	weight: 2, args: choices{"for": "8s 20s 5m"},
	run: func(w *world, a args) {
		w.paused.Add(1)
		time.AfterFunc(a.duration("for"), func() { w.paused.Add(-1) })
	},
})
