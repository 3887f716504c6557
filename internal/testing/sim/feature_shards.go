package sim

import (
	"fmt"
	"os"
	"slices"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

// A second database that must stay in one region, and a composite of both.
var _ = addFeature("shards", feature{percent: 30, setUp: func(w *world) {
	s := w.main
	s.require("CREATE DATABASE stock IF NOT EXISTS TOPOLOGY 1 PRIMARY OPTIONS {allowedRegions: ['r0']} WAIT", nil)
	db := w.addDatabase(s, "stock")
	db.regions = []string{"r0"}
	db.fill()
	s.require("CREATE COMPOSITE DATABASE shop IF NOT EXISTS", nil)
	for _, name := range []string{mainDatabase, db.name} {
		s.require(fmt.Sprintf("CREATE ALIAS shop.%s IF NOT EXISTS FOR DATABASE %[1]s", name), nil)
	}
	if w.has("archive") {
		db.startArchive()
	}
}})

var _ = addClient("composite", clientKind{needs: "shards", weight: 4, writes: true, run: func(c *client, db *database) {
	if db.site != c.w.main || db.origin != nil {
		return
	}
	d, where := c.driver()
	o, parameters := c.write(db, "through the composite "+where)
	t := begin(d, neo4j.SessionConfig{DatabaseName: "shop"})
	defer t.close()
	if c.random.IntN(2) == 0 {
		t.run("UNWIND graph.names() AS g CALL (g) { USE graph.byName(g) MATCH (k:Key) RETURN count(k) AS n } RETURN n", nil)
	}
	r := t.run("USE shop."+db.name+" "+readAndAppend, parameters)
	c.w.finish(o, outcomeOf(t.commit()), lists(r))
}})

var _ = addStep("move", step{
	weight: 3, args: choices{"db": "1 1 0", "to": "r1 r0 r2 r0,r1"},
	run: onDatabase(func(w *world, db *database, a args) {
		w.disturb()
		_, err := db.site.insist("ALTER DATABASE "+db.name+" SET OPTION allowedRegions $to", map[string]any{"to": a.list("to")})
		if err == nil {
			db.regions = a.list("to")
		}
	}),
})

// No server outside the allowed regions has a replica, or its files.
var _ = addCheck("4 residency", func(w *world) {
	for _, db := range w.live(nil) {
		if len(db.regions) == 0 {
			continue
		}
		err := within(convergence, func() error {
			replicas, err := db.replicas()
			if err != nil {
				return err
			}
			for _, m := range db.site.servers() {
				_, err := os.Stat(m.folder() + "/databases/" + replicas[0].id + "/store")
				hosts := err == nil || slices.ContainsFunc(replicas, func(r replica) bool { return r.server == m })
				if hosts && !slices.Contains(db.regions, m.machine.Region) {
					return fmt.Errorf("%s in %s has it", m.name, m.machine.Region)
				}
			}
			return nil
		})
		if err != nil {
			w.fail("residency", "%v may only be in %v: %v", db, db.regions, err)
		}
	}
})
