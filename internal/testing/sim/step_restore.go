package sim

import (
	"regexp"
	"strings"
	"time"

	"graticule/cmd/graticule/backup"
)

// archiveLag is how far an archive is behind at most while nothing is wrong.
const archiveLag = 3 * time.Second

// archivedUntil returns the time before which all acknowledged writes must be in an archive by now.
func (w *world) archivedUntil() time.Time { return w.calmUntil().Add(-archiveLag) }

func (w *world) restore(s *site, from string, options ...string) (string, error) {
	return w.command(backup.RestoreCommand(), append([]string{
		"--from-path", from, "--to", s.next().httpAddress(), "--identity-file", w.dir + keyFile, "--progress", "0",
	}, options...)...)
}

func timestamp(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }

// ago returns a past time, but none before the databases had their lists.
func (w *world) ago(d time.Duration) time.Time { return time.Now().Add(-min(d, time.Since(w.ready))) }

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

// A restore to a time has all that was acknowledged before it, unless it says that the archive ends earlier, and
// nothing that began later. The copy stays in the regions of its source.
var _ = addStep("restore-beside", step{
	needs: "archive", weight: 5, args: choices{"db": anyDatabase, "ago": "4s 1s 10s"},
	run: onDatabase(func(w *world, db *database, a args) {
		if db.archive == "" {
			return
		}
		name, until, archived := w.unique("copy"), w.ago(a.duration("ago")), w.archivedUntil()
		out, err := w.restore(db.site, db.archive, "--as", name, "--until", timestamp(until))
		if err != nil {
			return
		}
		complete := until
		if strings.Contains(out, "archive ends") {
			complete = earlier(until, archived)
		}
		restored := w.derive(db, db.site, name, complete)
		if restored.regions = db.regions; !w.lateClock {
			restored.ban(db, until, time.Now(), "it was restored to "+timestamp(until))
		}
		w.settle()
	}),
})

// A restore in place destroys the only other copy, so it has all that was acknowledged before its time, or is refused.
var _ = addStep("restore-replace", step{
	needs: "archive", weight: 5, args: choices{"db": anyDatabase, "ago": "4s 1s 10s", "archived": "yes yes no"},
	run: onDatabase(func(w *world, db *database, a args) {
		if db.archive == "" {
			return
		}
		began := time.Now()
		until := w.ago(a.duration("ago"))
		options := []string{"--replace", db.name, "--until", timestamp(until)}
		if a.yes("archived") {
			options = append(options, "--archive-uri", w.newArchiveURI())
		}
		db.beginReplacement(until)
		if _, err := w.restore(db.site, db.archive, options...); err == nil && !w.lateClock {
			db.ban(db, until, began, "it was restored to "+timestamp(until))
		}
		db.endReplacement()
	}),
})

// endReplacement lets the world settle, and learns where the database is archived now, whatever the outcome was.
func (db *database) endReplacement() {
	w := db.w
	w.heal()
	db.site.require("CREATE ROLE barrier IF NOT EXISTS", nil) // a command with an unknown outcome lands before this
	db.site.require("START DATABASE "+db.name, nil)
	time.Sleep(3 * time.Second) // servers may take this long to learn of a replacement
	w.disturb()
	w.settle()
	// The status has an error only once the uploader has tried. A database that is not archived refuses at once.
	_, _ = db.site.insistUnless("CALL dbms.archive.flush($name, 10)", map[string]any{"name": db.name}, func(err error) bool {
		return !strings.Contains(err.Error(), "still being uploaded")
	})
	db.archive, db.leftArchive = "", true
	for _, row := range db.site.require("CALL dbms.archive.status()", nil).rows {
		problem, _ := row["error"].(string)
		if row["database"] == db.name && !strings.Contains(problem, "archiveURI") && !strings.Contains(problem, "another history") {
			db.archive, _ = row["uri"].(string)
		}
	}
}

// The database is recreated from its most advanced replica.
var _ = addStep("recreate", step{
	weight: 2, args: choices{"db": anyDatabase},
	run: onDatabase(func(_ *world, db *database, _ args) { db.recreate() }),
})

func (db *database) recreate() outcome {
	if db.w.calm() {
		db.beginReplacement(time.Now())
	} else {
		db.beginReplacement(db.w.calmUntil().Add(-2 * time.Second)) // that replica may be out of reach
	}
	_, err := db.site.system("CALL dbms.recreateDatabase($name)", map[string]any{"name": db.name})
	db.endReplacement()
	return outcomeOf(err)
}

// A drop without a warning leaves every acknowledged write in the archive.
var _ = addStep("drop-and-restore", step{
	needs: "archive", weight: 3, args: choices{"db": anyDatabase},
	run: onDatabase(func(w *world, db *database, _ args) {
		if db.archive == "" || db.pair != nil {
			return
		}
		db.site.require("CREATE DATABASE remaining IF NOT EXISTS", nil) // a cluster without any creates its default anew
		var load []*client
		for range 4 {
			load = append(load, db.site.newClient())
		}
		stop := w.burst(load, db)
		time.Sleep(time.Second)
		db.beginReplacement(time.Now().Add(time.Hour))
		r, err := db.site.insist("DROP DATABASE "+db.name+" IF EXISTS CASCADE ALIASES", nil)
		stop()
		if err != nil {
			w.settle()
			return
		}
		db.retired.Store(true)
		complete := time.Now()
		if len(r.warnings) > 0 || !w.calm() { // an attempt whose answer was lost may have had the warning
			complete = w.archivedUntil()
		}
		w.settle()
		name := w.unique("copy")
		if _, err := w.restore(db.site, db.archive, "--as", name); err == nil {
			w.derive(db, db.site, name, complete).regions = db.regions
			w.settle()
		}
	}),
})

// A backup has all that was acknowledged before it began.
var _ = addStep("backup", step{
	weight: 2, args: choices{"db": anyDatabase, "server": anyServer},
	run: onDatabase(func(w *world, db *database, a args) {
		began, folder := time.Now(), w.unique("backup")
		_, err := w.command(backup.Command(), db.name, "--from", db.site.server(a["server"]).httpAddress(),
			"--to-path", "s3://sim/"+folder, "--progress", "0")
		if err != nil {
			return
		}
		w.heal()
		for file := range w.bucket.Objects("sim/" + folder + "/") {
			name := w.unique("copy")
			db.site.require("CREATE DATABASE "+name+" IF NOT EXISTS OPTIONS {seedURI: $uri}", map[string]any{"uri": "s3://" + file})
			w.derive(db, db.site, name, began)
		}
		w.settle()
	}),
})

// A new cluster is rebuilt from the archives. If that reports success, it has every database as it is now.
var _ = addStep("rebuild", step{
	needs: "archive", weight: 2, args: choices{"backups": "no yes old stale"},
	run: func(w *world, a args) {
		w.settle()
		began := time.Now()
		var backedUp time.Time // without a new backup, that of an earlier step may be used
		if a["backups"] != "no" {
			_, err := w.command(backup.Command(), "--all", "--from", w.main.next().httpAddress(), "--to-path", clusterFolder)
			if err == nil {
				backedUp = began
			}
		}
		var recreated *database
		if a["backups"] == "old" || a["backups"] == "stale" {
			time.Sleep(2 * time.Second)
			if db := w.database(w.main, 0); a["backups"] == "stale" && db != nil && db.recreate() != refused {
				recreated = db // its backup is of another history
			}
			began = time.Now()
		}
		unflushed := map[*database]bool{}
		for _, db := range w.live(w.main) {
			if db.follows.Load() != nil {
				return
			}
			if db.archive != "" {
				_, err := db.site.insist("CALL dbms.archive.flush($name)", map[string]any{"name": db.name})
				unflushed[db] = err != nil
			}
		}
		time.Sleep(aftermath) // for the archive of system
		s := w.newSite(w.unique("rebuilt")+"-", 1, "neo4j", 1, 0)
		defer s.close()
		out, err := w.restore(s, clusterFolder, "--primaries", "1", "--secondaries", "0", "--ignore-placement")
		if err != nil {
			return
		}
		for _, source := range w.live(w.main) {
			complete := began
			// A database without an archive, or with one that is said to be short, has only what its backup has.
			told := regexp.MustCompile(`(?m)^` + source.name + `: (its backup is used|.*may be missing)`).MatchString(out)
			short := told && (source.archive == "" || unflushed[source]) || source.archive == "" && a["backups"] == "no"
			if short && source != recreated {
				complete = backedUp
			}
			db := w.derive(source, s, source.name, complete)
			db.retired.Store(true)
			if err := within(10*time.Second, db.verify); err != nil {
				w.fail("rebuild-incomplete", "the rebuild reported success, and %v cannot be read: %v", db, err)
			}
		}
	},
})
