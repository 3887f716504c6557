package sim

import (
	"os"

	"filippo.io/age"

	"graticule/cmd/graticule/backup"
	"graticule/internal/testing/simhost"
	"graticule/node"
)

const (
	clusterFolder = "s3://sim/prod"
	keyFile       = "/archive.key"
)

var _ = addFeature("archive", feature{percent: 60, setUp: func(w *world) {
	w.main.require("ALTER DATABASE system SET OPTION archiveURI $uri", map[string]any{"uri": clusterFolder + "/system"})
	w.database(w.main, 0).startArchive()
}})

var _ = addFeature("encryption", feature{
	needs: "archive", percent: 30,
	config: func(w *world, cfg *node.Config) { cfg.Archives.IdentityFile = w.dir + keyFile },
})

// writeKey makes the key of all encrypted archives.
func (w *world) writeKey() {
	key, err := age.GenerateX25519Identity()
	w.must(err)
	w.must(os.WriteFile(w.dir+keyFile, []byte(key.String()+"\n"), 0o600))
	w.recipient = key.Recipient().String()
}

func (w *world) newArchiveURI() string { return "s3://sim/" + w.unique("archive") }

func (db *database) startArchive() {
	w := db.w
	db.archive = w.newArchiveURI()
	statement := "ALTER DATABASE $name SET OPTION archiveURI $uri"
	if w.has("encryption") {
		statement += " SET OPTION archiveRecipients $recipients"
	}
	db.site.require(statement, map[string]any{"name": db.name, "uri": db.archive, "recipients": []string{w.recipient}})
	db.site.require("CALL dbms.archive.flush($name)", map[string]any{"name": db.name})
}

var _ = addStep("bucket-outage", step{
	needs: "archive", weight: 5, args: choices{"how": "read-only down silent lossy", "for": "20s 8s 40s", "only": "no yes"},
	run: func(w *world, a args) {
		prefix := ""
		if db := w.database(nil, 0); a.yes("only") && db != nil && db.archive != "" {
			prefix = db.archive[len("s3://"):] + "/"
		}
		w.bucket.SetOutage(prefix, simhost.Outage(a["how"]))
		w.fault(a.duration("for"), func() { w.bucket.SetOutage(prefix, simhost.Available) })
	},
})

// The archive gets another location, or is begun anew in its old one.
var _ = addStep("move-archive", step{
	needs: "archive", weight: 3, args: choices{"db": anyDatabase, "how": "move anew"},
	run: onDatabase(func(w *world, db *database, a args) {
		if db.archive == "" {
			return
		}
		w.disturb()
		uri := w.newArchiveURI()
		if a["how"] == "anew" {
			if _, err := db.site.insist("ALTER DATABASE "+db.name+" REMOVE OPTION archiveURI", nil); err != nil {
				return
			}
			uri, db.archive = db.archive, ""
		}
		if _, err := db.site.insist("ALTER DATABASE "+db.name+" SET OPTION archiveURI $uri", map[string]any{"uri": uri}); err == nil {
			db.archive = uri
		}
		db.leftArchive = true
	}),
})

// Every archive catches up and restores to its source's hash, and an encrypted one only with the key.
var _ = addCheck("5 archives", func(w *world) {
	for _, db := range w.live(nil) {
		if db.archive == "" || db.follows.Load() != nil {
			continue
		}
		if _, err := db.site.insist("CALL dbms.archive.flush($name)", map[string]any{"name": db.name}); err != nil {
			w.fail("archive-stuck", "%v: %v", db, err)
		}
		drill := func(options ...string) error {
			_, err := w.command(backup.Command(), append([]string{"drill", db.archive, "--scratch", w.newFolder("drill")}, options...)...)
			return err
		}
		if err := within(convergence, func() error { return drill("--identity-file", w.dir+keyFile) }); err != nil {
			w.fail("drill", "%v: %v", db, err)
		}
		if w.has("encryption") && drill() == nil {
			w.fail("encryption-lost", "the archive of %v can be restored without its key", db)
		}
	}
})
