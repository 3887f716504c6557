package sim

import (
	"fmt"
	"slices"
)

// Checks run in the order of their names. Those that need a settled world sort after this one.
var _ = addCheck("2 convergence", (*world).settle)

var _ = addCheck("3 promises", func(w *world) {
	for _, check := range w.promises {
		check()
	}
})

var _ = addCheck("9 history", func(w *world) {
	if err := w.history.checkRefusals(); err != nil {
		w.fail("refused-write", "%v", err)
	}
	for _, db := range w.databases {
		own := slices.DeleteFunc(slices.Clone(w.history.operations), func(o *operation) bool { return o.db != db })
		for _, p := range db.periods {
			if err := checkSerializable(own, p); err != nil {
				w.fail("not-serializable", "%v: %v", db, err)
			}
		}
	}
})

var _ = addCheck("4 hashes", func(w *world) {
	for _, db := range w.live(nil) {
		if db.follows.Load() != nil {
			continue
		}
		err := within(convergence, func() error {
			r, err := db.site.system("CALL dbms.cluster.checkConsistency($name, 10000)", map[string]any{"name": db.name})
			for _, row := range r.rows {
				if row["status"] != "consistent" {
					return fmt.Errorf("%v", r.rows)
				}
			}
			return err
		})
		if err != nil {
			w.fail("unequal-replicas", "%v: %v", db, err)
		}
	}
})

// No client runs any more, so a transaction that is still there holds its locks for ever.
var _ = addCheck("4 transactions", func(w *world) {
	for _, s := range w.sites {
		for _, m := range s.servers() {
			err := within(convergence, func() error {
				r, err := m.run("system", "SHOW TRANSACTIONS YIELD database, status, currentQuery WHERE database <> 'system'", nil)
				if len(r.rows) > 0 {
					return fmt.Errorf("%v", r.rows)
				}
				return err
			})
			if err != nil {
				w.fail("transaction-left", "%s: %v", m.name, err)
			}
		}
	}
})
