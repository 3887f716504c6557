package sim

// A server is cut off: from all others, in one direction only, or from one other.
var _ = addStep("partition", step{
	weight: 5, args: choices{"server": anyServer, "for": "8s 2s 20s", "how": "isolated isolated deaf mute link region"},
	run: func(w *world, a args) {
		m, how := w.main.server(a["server"]), a["how"]
		inside := func(s *server) bool { return s == m || how == "region" && s.machine.Region == m.machine.Region }
		for _, in := range w.main.servers() {
			for _, out := range w.main.servers() {
				if !inside(in) || inside(out) {
					continue
				}
				if how != "deaf" {
					w.fault(a.duration("for"), w.network.Cut(in.machine, out.machine))
				}
				if how != "mute" {
					w.fault(a.duration("for"), w.network.Cut(out.machine, in.machine))
				}
				if how == "link" {
					return
				}
			}
		}
	},
})

var _ = addStep("loss", step{
	weight: 2, args: choices{"percent": "20 2 40", "for": "8s 20s"},
	run: func(w *world, a args) {
		w.network.SetLoss(float64(a.int("percent")) / 100)
		w.fault(a.duration("for"), func() { w.network.SetLoss(0) })
	},
})
