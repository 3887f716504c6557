package sim

import (
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

// A DROP or STOP that is rolled back leaves the database writable at once.
var _ = addStep("roll-back", step{
	needs: "archive", weight: 1, args: choices{"db": anyDatabase, "command": "DROP STOP"},
	run: onDatabase(func(w *world, db *database, a args) {
		if w.settle(); db.retired.Load() {
			return
		}
		t := begin(db.site.next().driver, neo4j.SessionConfig{DatabaseName: "system"})
		t.run(a["command"]+" DATABASE "+db.name, nil)
		t.close()
		began := time.Now()
		if _, err := db.run("CREATE (:AfterRollback)", nil); err != nil || time.Since(began) > 3*time.Second {
			w.fail("paused-after-rollback", "a write to %v took %v: %v", db, time.Since(began), err)
		}
	}),
})
