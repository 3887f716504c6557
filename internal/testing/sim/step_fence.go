package sim

// No transaction commits after SET ACCESS READ ONLY has returned, not even one that began before.
var _ = addStep("fence", step{
	weight: 3, args: choices{"db": anyDatabase, "server": anyServer},
	run: onDatabase(func(w *world, db *database, a args) {
		m := db.site.server(a["server"])
		w.fenced = true
		o := w.history.callWrite(db, "across a fence at "+m.name, 0)
		t := begin(m.driver, writing(db))
		defer t.close()
		t.run(appendBlindly, map[string]any{"id": o.id, "key": o.key})
		r, fenced := db.site.insist("ALTER DATABASE "+db.name+" SET ACCESS READ ONLY", nil)
		err := t.commit()
		if w.finish(o, outcomeOf(err), nil); err == nil && fenced == nil && len(r.warnings) == 0 {
			w.fail("fence", "the write %v committed after READ ONLY had returned", o)
		}
		db.site.require("ALTER DATABASE "+db.name+" SET ACCESS READ WRITE", nil)
	}),
})
