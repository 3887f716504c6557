package sim

import (
	"fmt"
	"strings"
	"time"

	"graticule/internal/testing/simhost"
)

// The source cannot write its archive, so nothing there says that it has gone on. Its standby notices the silence, and
// a drop of the source is refused.
var _ = addStep("quiet-source", step{
	needs: "standby", weight: 2,
	run: func(w *world, _ args) {
		w.settle()
		standby := w.standby()
		if standby == nil || standby.follows.Load().leftArchive || standby.follows.Load().archive == "" {
			return
		}
		source := standby.follows.Load()
		source.site.require("CALL dbms.archive.flush($name)", map[string]any{"name": source.name})
		prefix := source.archive[len("s3://"):] + "/"
		w.bucket.SetOutage(prefix, "read-only")
		w.fault(silenceBound, func() { w.bucket.SetOutage(prefix, simhost.Available) })
		w.expect(func() error { _, err := source.run("CREATE (:NotArchived)", nil); return err })
		status := func(quiet bool) func() error {
			return func() error {
				r, err := standby.site.next().run("system", "CALL dbms.archive.standbys() YIELD error, lagSeconds", nil)
				if err != nil {
					return err
				}
				lag, _ := r.rows[0]["lagSeconds"].(float64)
				if strings.Contains(fmt.Sprint(r.rows[0]["error"]), "no sign of life") != quiet || lag > 30 != quiet {
					return fmt.Errorf("the standby's status is %v", r.rows)
				}
				return nil
			}
		}
		w.paused.Add(1)
		defer w.paused.Add(-1)
		w.expect(status(true))
		if _, err := source.site.system("DROP DATABASE "+source.name+" CASCADE ALIASES", nil); err == nil {
			w.fail("loss-not-refused", "%v was dropped with commits that its archive lacks", source)
		}
		w.heal()
		w.expect(status(false))
		time.Sleep(time.Minute) // an idle source is not a quiet one
		w.must(status(false)())
	},
})
