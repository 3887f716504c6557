package sim

import "time"

// hungBound is how soon after the disk of one of three primaries has hung the database takes writes.
const hungBound = 15 * time.Second

var _ = addStep("hang-disk", step{
	weight: 2, args: choices{"server": anyServer, "for": "20s 2s 8s"},
	run: func(w *world, a args) {
		m, db, calm := w.main.server(a["server"]), w.database(w.main, 0), w.calm()
		p := m.process.Load()
		if p == nil || db == nil {
			return
		}
		replicas, _ := db.replicas() // without them nothing is promised
		m.mayExit.Add(1)
		p.disk.Hang(true)
		w.fault(a.duration("for"), func() {
			p.disk.Hang(false)
			time.Sleep(100 * time.Millisecond) // an exit that has begun
			m.mayExit.Add(-1)
			m.start()
		})
		if !calm || count(replicas, isPrimary) < 3 || a.duration("for") <= hungBound {
			return
		}
		time.Sleep(hungBound - time.Second)
		other := w.main.next()
		for other == m {
			other = w.main.next()
		}
		began := time.Now()
		if _, err := other.run(db.name, "CREATE (:BesideHungDisk)", nil); err != nil || time.Since(began) > time.Second {
			w.fail("hung-disk", "%v after the disk of %s hung, a write took %v: %v", hungBound, m.name, time.Since(began), err)
		}
	},
})

// The free space falls below the minimum, or to nothing.
var _ = addStep("fill-disk", step{
	weight: 2, args: choices{"server": anyServer, "for": "8s 2s 20s", "mib": "100 20 0"},
	run: func(w *world, a args) {
		if p := w.main.server(a["server"]).process.Load(); p != nil {
			p.disk.SetFree(int64(a.int("mib")) << 20)
			w.fault(a.duration("for"), func() { p.disk.SetFree(-1) })
		}
	},
})

// A server returns on an older copy of its folder. Other replicas have what it lacks, so nothing may be lost: either it
// catches up, or the database stops and says why.
var _ = addStep("old-folder", step{
	weight: 2, args: choices{"server": anyServer, "absent": "no no yes"},
	run: func(w *world, a args) {
		w.settle()
		m := w.main.server(a["server"])
		if len(w.main.servers()) < 3 {
			return
		}
		old, taken := m.image(), time.Now()
		time.Sleep(12 * time.Second) // the others remember how far a folder had got only to within 5 s
		var absent *server
		for _, db := range w.live(w.main) {
			replicas, err := db.replicas()
			w.must(err)
			for _, r := range replicas {
				if r.server == m && r.primary && count(replicas, isPrimary) < 3 {
					db.mayStall, db.leftArchive, db.archive = true, true, "" // the archive may be ahead of it
					db.beginReplacement(time.Now().Add(-2 * time.Second))    // secondaries lag
					if len(replicas) == 1 {
						db.beginReplacement(taken)
					}
				}
				if !r.primary && r.server != m && a.yes("absent") {
					absent = r.server
				}
			}
		}
		if absent != nil { // a secondary misses the restore
			w.fault(8*time.Second, absent.kill(false))
		}
		release := m.kill(false)
		m.useFolder(old)
		w.fault(time.Second, release)
		time.Sleep(10 * time.Second)
		w.settle()
	},
})
