package sim

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// convergence is how long after the last fault a database may take to have a writer and only current replicas.
const convergence = time.Minute

// settle heals all faults, waits until every database works, and checks that each has what it must.
func (w *world) settle() { w.settleWithin(convergence) }

func (w *world) settleWithin(limit time.Duration) {
	w.heal()
	deadline := time.Now().Add(limit)
	for _, db := range w.live(nil) {
		if db.follows.Load() != nil {
			continue
		}
		err := within(time.Until(deadline), func() error {
			if db.mayStall && db.explainsStall() {
				db.giveUp()
				return nil
			}
			return db.converged()
		})
		if err != nil && db.site.heldByArchive() {
			err = within(convergence, db.converged)
		}
		if err != nil && db.mayStall && db.abstains() { // only now, because that usually passes
			db.giveUp()
		} else if err != nil {
			w.fail("no-convergence", "%v, %v after the last fault: %v", db, limit, err)
		}
		if db.retired.Load() {
			w.note("%v is given up, and its status says why", db)
			continue
		}
		db.beginPeriod()
		if err := within(convergence, db.verify); err != nil {
			w.fail("no-convergence", "%v cannot be read: %v", db, err)
		}
	}
	w.note("settled")
}

// explainsStall reports whether a replica has stopped, and names the cause.
func (db *database) explainsStall() bool {
	replicas, _ := db.replicas() // none is no explanation
	return slices.ContainsFunc(replicas, func(r replica) bool { return r.status == "quarantined" && r.message != "" })
}

// heldByArchive reports whether an event says that a primary stays, for up to a minute, because an archive is behind.
func (s *site) heldByArchive() bool {
	r, err := s.system("CALL dbms.cluster.events()", nil)
	return err == nil && strings.Contains(fmt.Sprint(r.rows), "it may have commits that the archive lacks")
}

// abstains reports whether a primary says that it does not vote, because its folder is old. That lasts if the folder is
// from before its promotion to one of two primaries: it cannot know that the other one remembers every commit.
func (db *database) abstains() bool {
	replicas, _ := db.replicas() // none is no explanation
	return slices.ContainsFunc(replicas, func(r replica) bool { return strings.Contains(r.message, "older copy of its data folder") })
}

func (db *database) giveUp() {
	db.beginReplacement(time.Now())
	db.retired.Store(true)
}

// converged returns an error unless all replicas are online, and a write becomes visible at every server.
func (db *database) converged() error {
	replicas, err := db.replicas()
	if err != nil {
		return err
	}
	for _, r := range replicas {
		if r.status != "online" || r.server == nil {
			return fmt.Errorf("a replica is %s: %s", r.status, r.message)
		}
	}
	db.probes++
	probe := fmt.Sprint(db, db.probes)
	if _, err := db.run("MERGE (p:Probe) SET p.value = $probe", map[string]any{"probe": probe}); err != nil {
		return fmt.Errorf("it takes no write: %w", err)
	}
	for _, m := range db.site.servers() {
		err := within(2*time.Second, func() error {
			r, err := m.read(db.name, "MATCH (p:Probe) RETURN p.value AS value", nil)
			if err == nil && (len(r.rows) != 1 || r.rows[0]["value"] != probe) {
				err = fmt.Errorf("it has %v instead of %q", r.rows, probe)
			}
			return err
		})
		if err != nil {
			return fmt.Errorf("%s is not current: %w", m.name, err)
		}
	}
	return nil
}
