package sim

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

const (
	standbySite = "b"
	// silenceBound is how long a standby may look current after its source has gone quiet.
	silenceBound = 4 * time.Minute
)

// A second cluster follows the archive of the first database.
var _ = addFeature("standby", feature{needs: "archive", percent: 50, setUp: func(w *world) {
	source := w.database(w.main, 0)
	s := w.newSite(standbySite, 1, "neo4j", 1, 0)
	standby := w.derive(source, s, source.name, time.Time{})
	source.pair, standby.pair = standby, source
	standby.follow(source)
	s.startClients()
}})

// follow replaces the database by a standby. It is retired if that is refused.
func (db *database) follow(source *database) (ok bool) {
	w := db.w
	db.beginReplacement(time.Time{}.Add(1))
	db.follows.Store(source)
	db.archive, db.regions, source.leftArchive = w.newArchiveURI(), nil, false
	options := map[string]any{"replicaConfig": map[string]any{"pullURI": source.archive}, "archiveURI": db.archive}
	if w.has("encryption") && db.origin != nil && len(db.periods) == 0 { // later standbys must inherit it
		options["archiveRecipients"] = []string{w.recipient}
	}
	_, _ = source.site.insist("CALL dbms.archive.flush($name)", map[string]any{"name": source.name})
	statement := "CREATE OR REPLACE REPLICA DATABASE " + db.name + " OPTIONS $options"
	if _, err := db.site.insist(statement, map[string]any{"options": options}); err != nil {
		db.retired.Store(true)
		return false
	}
	return true
}

func (w *world) standby() *database {
	for _, db := range w.live(nil) {
		if source := db.follows.Load(); source != nil && !source.retired.Load() {
			return db
		}
	}
	return nil
}

// promote reports whether the standby was promoted, and whether that may have come with a warning.
func (db *database) promote(options map[string]any) (promoted, warned bool) {
	source, unanswered := db.follows.Load(), false
	r, err := db.site.insistUnless("CALL dbms.promoteReplicaDatabase($name, $options)",
		map[string]any{"name": db.name, "options": options}, func(err error) bool {
			if rejected(err) || source.leftArchive && strings.Contains(err.Error(), "no longer writes this archive") {
				return true
			}
			unanswered = unanswered || outcomeOf(err) == unknown
			return false
		})
	if err == nil {
		warnings, _ := r.rows[0]["warnings"].([]any)
		return true, len(warnings) > 0
	}
	if db.w.heal(); !unanswered {
		return false, false
	}
	// A repetition is also refused because an attempt with an unknown outcome took effect. Its warnings are then lost.
	db.site.require("CREATE ROLE "+db.w.unique("barrier")+" IF NOT EXISTS", nil) // such an attempt lands before this
	// A server that is behind still shows a standby, so all are asked.
	for _, m := range db.site.servers() {
		r, err := m.run("system", "SHOW DATABASE "+db.name+" YIELD type", nil)
		promoted = promoted || err == nil && len(r.rows) > 0 && r.rows[0]["type"] != "replica"
	}
	return promoted, true
}

// A switchover loses nothing. A failover without warnings loses only what was not yet archived.
var _ = addStep("promote", step{
	needs: "standby", weight: 8, args: choices{"planned": "yes no", "failback": "yes no"},
	run: func(w *world, a args) {
		standby := w.standby()
		if standby == nil || standby.follows.Load().archive == "" && a.yes("planned") { // nothing would reach it
			return
		}
		source, complete := standby.follows.Load(), w.archivedUntil().Add(-2*time.Second)
		options := map[string]any{"fence": true}
		if w.fenced = true; a.yes("planned") {
			options = map[string]any{"planned": true}
			source.site.require("ALTER DATABASE "+source.name+" SET ACCESS READ ONLY", nil)
			_, _ = source.site.insist("CALL dbms.archive.flush($name)", map[string]any{"name": source.name})
			time.Sleep(2 * time.Second) // for answers under way
			complete = time.Now()
		} else if source.leftArchive { // a standby cannot know that at once
			complete = time.Now().Add(-silenceBound)
		}
		promoted, warned := standby.promote(options)
		if !promoted {
			if a.yes("planned") {
				source.site.require("ALTER DATABASE "+source.name+" SET ACCESS READ WRITE", nil)
			}
			return
		}
		if warned && !a.yes("planned") {
			complete = time.Time{}
		}
		source.beginReplacement(time.Now())
		source.retired.Store(true)
		standby.inherit(source.kept(complete))
		standby.follows.Store(nil)
		w.disturb()
		if w.settle(); a.yes("failback") && standby.archive != "" && source.follow(standby) {
			time.Sleep(3 * time.Second) // servers may take this long to learn of a replacement
			source.retired.Store(false)
		}
	},
})

// A standby catches up with its idle source, or its status says that it does not.
var _ = addCheck("1 standby", func(w *world) {
	standby := w.standby()
	if standby == nil {
		return
	}
	source := standby.follows.Load()
	err := within(silenceBound, func() error {
		status, err := standby.site.next().run("system", "CALL dbms.archive.standbys()", nil)
		if err != nil || len(status.rows) != 1 {
			return errors.Join(fmt.Errorf("its status is %v", status.rows), err)
		}
		lag, _ := status.rows[0]["lagSeconds"].(float64)
		if problem, _ := status.rows[0]["error"].(string); source.leftArchive && (problem != "" || lag > 60) {
			return nil
		}
		theirs, err := source.run(readAll, nil, linearizable())
		if err != nil {
			return err
		}
		ours, err := standby.site.next().read(standby.name, readAll, nil)
		if err == nil && !maps.EqualFunc(source.state(theirs), standby.state(ours), slices.Equal) {
			err = fmt.Errorf("it has %v, its source %v, and its status is %v", standby.state(ours), source.state(theirs), status.rows)
		}
		return err
	})
	if err != nil {
		w.fail("standby-behind", "%v: %v", standby, err)
	}
})
