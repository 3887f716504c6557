package sim

import (
	"fmt"
	"strings"
	"time"
)

// onDatabase makes a step of one that needs the database that the argument db names.
func onDatabase(run func(w *world, db *database, a args)) func(*world, args) {
	return func(w *world, a args) {
		if db := w.database(nil, a.int("db")); db != nil {
			run(w, db, a)
		}
	}
}

var _ = addStep("topology", step{
	weight: 4, args: choices{"db": anyDatabase, "primaries": "3 3 1 2 5", "secondaries": "0 1 2"},
	run: onDatabase(func(w *world, db *database, a args) {
		servers := len(db.site.servers())
		primaries := min(a.int("primaries"), servers)
		w.disturb()
		_, _ = db.site.system(fmt.Sprintf("ALTER DATABASE %s SET TOPOLOGY %d PRIMARIES %d SECONDARIES", // may be refused
			db.name, primaries, min(a.int("secondaries"), servers-primaries)), nil)
	}),
})

var _ = addStep("stop", step{
	weight: 2, args: choices{"db": anyDatabase, "for": "2s 0s 8s"},
	run: onDatabase(func(w *world, db *database, a args) {
		_, _ = db.site.insist("STOP DATABASE "+db.name, nil) // may be refused
		w.fault(a.duration("for"), func() {
			_, _ = db.site.insist("START DATABASE "+db.name, nil) // it may be gone
		})
	}),
})

var _ = addStep("cordon", step{
	weight: 1, args: choices{"server": anyServer, "for": "8s 20s"},
	run: func(w *world, a args) {
		name := map[string]any{"name": w.main.server(a["server"]).name}
		_, _ = w.main.insist("CALL dbms.cluster.cordonServer($name)", name) // may be refused
		_, _ = w.main.system("REALLOCATE DATABASES", nil)
		w.fault(a.duration("for"), func() { _, _ = w.main.insist("ENABLE SERVER $name", name) })
	},
})

// A new server takes over from an old one, whose folder is gone as soon as it is dropped.
var _ = addStep("replace-server", step{
	weight: 2, args: choices{"server": anyServer},
	run: func(w *world, a args) {
		s := w.main
		old := s.server(a["server"])
		if s.bootstrap == 1 { // as the manual says, because the new server would otherwise bootstrap a second cluster
			w.heal()
		}
		w.disturb()
		successor := s.addServer(w.unique("new"), old.machine.Region)
		successor.start()
		if err := within(2*convergence, func() error { _, err := successor.run("system", "SHOW SERVERS", nil); return err }); err != nil {
			w.fail("no-convergence", "%s does not join: %v", successor.name, err)
		}
		name := map[string]any{"name": old.name}
		if _, err := s.insist("DEALLOCATE DATABASES FROM SERVER $name", name); err != nil {
			return
		}
		err := within(2*convergence, func() error {
			r, err := successor.run("system", "SHOW SERVERS YIELD name, state WHERE name = $name", name)
			if err == nil && (len(r.rows) != 1 || r.rows[0]["state"] != "Deallocated") {
				return fmt.Errorf("%v", r.rows)
			}
			return err
		})
		if err != nil && !w.mayStall() && !old.heldByTriggers() {
			w.fail("no-convergence", "%s is not deallocated: %v", old.name, err)
		}
		if err == nil {
			old.mayExit.Add(1)
			s.forget(old) // a dropped server answers no command
			err := within(2*convergence, func() error {
				_, err := s.system("DROP SERVER $name", name)
				if r, e := s.system("SHOW SERVERS YIELD name WHERE name = $name", name); e == nil && len(r.rows) == 0 {
					return nil // also by an attempt with an unknown outcome
				}
				return err
			})
			if err != nil {
				w.fail("command-stuck", "%s cannot be dropped: %v", old.name, err)
			}
			old.retire()
			w.disturb()
		}
	},
})

// heldByTriggers reports whether a database was made READ ONLY, and an event says that the server waits for its triggers.
func (m *server) heldByTriggers() bool {
	r, err := m.run("system", "CALL dbms.cluster.events()", nil)
	return m.w.fenced && err == nil && strings.Contains(fmt.Sprint(r.rows), m.name+" stays Deallocating: it has triggers")
}

func (w *world) mayStall() bool {
	return count(w.databases, func(db *database) bool { return db.mayStall }) > 0
}

// A command that succeeds has its effect, and one that says that nothing was changed has none.
var _ = addStep("create", step{
	weight: 3, args: choices{"what": "role database composite", "drop": "no yes"},
	run: func(w *world, a args) {
		name, s := w.unique(a["what"]), w.main
		create, drop, show := "CREATE ROLE "+name, "DROP ROLE "+name, "SHOW ROLES YIELD role AS name"
		switch a["what"] {
		case "database":
			create, drop, show = "CREATE DATABASE "+name, "DROP DATABASE "+name, "SHOW DATABASES YIELD name"
		case "composite":
			create, drop, show = "CREATE COMPOSITE DATABASE "+name, "DROP DATABASE "+name, "SHOW DATABASES YIELD name"
		}
		_, err := s.system(create, nil)
		outcome, exists := outcomeOf(err), err == nil
		if exists && a.yes("drop") {
			time.Sleep(200 * time.Millisecond)
			_, err = s.system(drop, nil)
			outcome, exists = outcomeOf(err), err != nil
		}
		if outcome == unknown {
			return
		}
		w.promise(func() {
			time.Sleep(time.Second) // the read has no bookmark, and may go to a server that has yet to hear of the commit
			if r := s.require(show+" WHERE name = $name", map[string]any{"name": name}); len(r.rows) > 0 != exists {
				w.fail("untrue-answer", "%s exists: %t; the last answer about it was: %v", name, !exists, err)
			}
		})
	},
})
