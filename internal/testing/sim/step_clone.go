package sim

import (
	"fmt"
	"time"
)

// Copies of all folders are started as a cluster of their own, and written to at once. Nothing of that may reach the
// original, its archives or its standby, which the history and the drills would show.
var _ = addStep("clone", step{
	weight: 2, args: choices{"delay": "0s 3s"},
	run: func(w *world, a args) {
		w.settle()
		name := w.unique("clone")
		s := &site{w: w, name: name, cloneName: name, defaultDatabase: mainDatabase, primaries: 1, bootstrap: w.main.bootstrap}
		defer s.close()
		began := time.Now()
		for i, m := range w.main.servers() {
			s.addServer(fmt.Sprint(name, "-", i), m.machine.Region).useFolder(m.image())
		}
		var copies []*database
		for _, source := range w.live(w.main) {
			if source.follows.Load() == nil {
				copies = append(copies, w.derive(source, s, source.name, began))
			}
		}
		w.paused.Add(1)
		defer w.paused.Add(-1)
		for _, m := range s.servers() {
			m.start()
			if len(copies) > 0 {
				defer w.burst([]*client{s.newClient()}, copies[0])()
			}
			time.Sleep(a.duration("delay"))
		}
		w.settle()
		time.Sleep(3 * time.Second)
		for _, db := range copies {
			db.beginReplacement(time.Now())
			db.retired.Store(true)
		}
	},
})
