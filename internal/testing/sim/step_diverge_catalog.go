package sim

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"graticule/replication/consensus"
)

// The voters of system go on from older folders while a non-voter has later commands. That does not apply theirs on top
// of its own: it ends, keeps its catalog aside, and takes theirs at the next start.
var _ = addStep("diverge-catalog", step{
	weight: 1, args: choices{"since": "0 2 12"},
	run: func(w *world, a args) {
		s := w.newSite(w.unique("forked")+"-", 3, "neo4j", 1, 0)
		defer s.close()
		voters, follower := s.servers(), s.addServer(w.unique("follower"), region(0))
		follower.start()
		roles := func(prefix string, n int) {
			for i := range n {
				w.expect(func() error {
					_, err := voters[0].run("system", fmt.Sprintf("CREATE ROLE %s%d IF NOT EXISTS", prefix, i), nil)
					return err
				})
			}
		}
		has := func(lost, later int) {
			w.expect(func() error {
				const show = "SHOW ROLES YIELD role WHERE role STARTS WITH $prefix"
				for prefix, want := range map[string]int{"lost": lost, "later": later} {
					if r, err := follower.read("system", show, map[string]any{"prefix": prefix}); err != nil || len(r.rows) != want {
						return errors.Join(fmt.Errorf("%s has the roles %v, want %d", follower.name, r.rows, want), err)
					}
				}
				return nil
			})
		}
		has(0, 0)
		time.Sleep(aftermath) // system comes to rest
		var older []string
		for _, m := range voters {
			older = append(older, m.image())
		}
		roles("lost", 5)
		has(5, 0)
		resume := follower.stop()
		var release []func()
		for _, m := range voters {
			release = append(release, m.kill(false))
		}
		for i, m := range voters {
			m.useFolder(older[i])
			w.must(os.RemoveAll(filepath.Join(m.folder(), "generation")))
			release[i]()
		}
		w.must(os.RemoveAll(filepath.Join(follower.folder(), "generation")))
		roles("later", a.int("since"))
		follower.mayExit.Add(1)
		resume()
		w.expect(func() error {
			if cause := follower.exit.Load(); cause == nil || follower.up() {
				return fmt.Errorf("%s runs on, want: %w", follower.name, consensus.ErrOverruled)
			}
			return nil
		})
		follower.mayExit.Add(-1)
		follower.start()
		has(0, a.int("since"))
		if kept, _ := filepath.Glob(filepath.Join(follower.folder(), "system", "catalog.json.overruled-*")); len(kept) != 1 {
			w.fail("catalog-lost", "%s has set aside %v", follower.name, kept)
		}
	},
})
