package sim

import (
	"fmt"
	"time"
)

// A switchover from a source that was stopped long ago succeeds, with all commits and a warning, only if it was read-only.
var _ = addStep("stopped-source", step{
	needs: "archive", weight: 1,
	run: func(w *world, _ args) {
		w.settle()
		from, to := w.newSite(w.unique("from")+"-", 1, "neo4j", 1, 0), w.newSite(w.unique("to")+"-", 1, "neo4j", 1, 0)
		defer from.close()
		defer to.close()
		uri := map[string]any{"uri": w.newArchiveURI()}
		from.require("CREATE DATABASE orders OPTIONS {archiveURI: $uri} WAIT", uri)
		from.require("CALL dbms.archive.flush('orders')", nil)
		to.require("CREATE REPLICA DATABASE orders OPTIONS {replicaConfig: {pullURI: $uri}} WAIT", uri)
		_, err := from.next().run("orders", "CREATE (:Order)", nil)
		w.must(err)
		switchOver := func() (result, error) {
			from.require("STOP DATABASE orders WAIT", nil)
			time.Sleep(time.Minute)
			return to.system("CALL dbms.promoteReplicaDatabase('orders', {planned: true})", nil)
		}
		if _, err := switchOver(); err == nil {
			w.fail("loss-not-refused", "a switchover from a source that was stopped while writable")
		}
		from.require("START DATABASE orders WAIT", nil)
		from.require("ALTER DATABASE orders SET ACCESS READ ONLY", nil)
		r, err := switchOver()
		if err != nil || fmt.Sprint(r.rows[0]["warnings"]) == "[]" {
			w.fail("switchover", "from a stopped, read-only source: %v, %v", r.rows, err)
		}
		w.expect(func() error {
			r, err := to.next().run("orders", "MATCH (o:Order) SET o.seen = true RETURN o.seen", nil)
			if err == nil && len(r.rows) != 1 {
				err = fmt.Errorf("the promoted database has %v", r.rows)
			}
			return err
		})
	},
})
