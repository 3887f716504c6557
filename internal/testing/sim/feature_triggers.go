package sim

import (
	"fmt"
	"slices"
	"time"

	"graticule/node"
)

// Each write leaves a node through a trigger of the phase before, and one of afterAsync that takes a while.
var _ = addFeature("triggers", feature{
	percent: 25,
	config:  func(_ *world, cfg *node.Config) { cfg.Triggers = true },
	setUp: func(w *world) {
		for _, db := range w.live(w.main) {
			for phase, statement := range map[string]string{
				"before":     "CREATE (:Before {id: n.id})",
				"afterAsync": "CALL apoc.util.sleep(1500) CREATE (:After {id: n.id})",
			} {
				db.site.require("CALL apoc.trigger.install($db, $phase, $statement, {phase: $phase})", map[string]any{
					"db": db.name, "phase": phase, "statement": "UNWIND $createdNodes AS n WITH n WHERE n:Write " + statement,
				})
			}
			w.promise(db.checkTriggers)
		}
	},
})

// checkTriggers expects both to have run once. Later phases may be lost in a fault, or with their database.
func (db *database) checkTriggers() {
	w := db.w
	if db.retired.Load() || db.follows.Load() != nil {
		return
	}
	complete := !w.faulty && !w.fenced && len(db.periods) == 1
	err := within(10*time.Second, func() error {
		r, err := db.run(`RETURN COLLECT { MATCH (n:Before) RETURN n.id } AS before,
			COLLECT { MATCH (n:After) RETURN n.id } AS after`, nil, linearizable())
		if err != nil {
			return err
		}
		before, after := integers(r.rows[0]["before"]), integers(r.rows[0]["after"])
		for id, o := range db.kept(time.Now()) {
			is := func(other int64) bool { return other == id }
			if n := count(before, is); n != 1 && o.db == db && db.pair == nil {
				return fmt.Errorf("the phase before ran %d times for the write %v", n, o)
			}
			if n := count(after, is); n > 1 || complete && !slices.Contains(after, id) {
				return fmt.Errorf("the phase afterAsync ran %d times for the write %v", n, o)
			}
		}
		return nil
	})
	if err != nil {
		w.fail("trigger", "%v: %v", db, err)
	}
}
