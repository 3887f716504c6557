package sim

import "strings"

var _ = addStep("wrong-clock", step{
	weight: 3, args: choices{"server": anyServer, "by": "8760h 1h -1h", "for": "8s 2s 20s"},
	run: func(w *world, a args) {
		m := w.main.server(a["server"])
		m.machine.SetClock(a.duration("by"))
		w.lateClock = w.lateClock || strings.HasPrefix(a["by"], "-")
		w.fault(a.duration("for"), func() { m.machine.SetClock(0) })
	},
})
