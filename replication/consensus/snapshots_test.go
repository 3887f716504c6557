package consensus

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/hashicorp/raft"

	"graticule/internal/room"
	"graticule/internal/testing/golden"
	"graticule/replication"
)

var layouts = []replication.FormatLevel{replication.Level2, replication.Level3}

func atLevel(level replication.FormatLevel) func() replication.FormatLevel {
	return func() replication.FormatLevel { return level }
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// tables is a journal that keeps its entries in a Pebble store, until one says "clear".
type tables struct {
	*journal
	db *pebble.DB
}

func (m tables) Apply(es []replication.Entry) (_ []replication.Result, err error) {
	for _, e := range es {
		if string(e.Data) == "clear" {
			err = errors.Join(err, m.db.DeleteRange([]byte{0}, []byte{1}, pebble.NoSync))
		} else if len(e.Data) > 0 {
			err = errors.Join(err, m.db.Set(binary.BigEndian.AppendUint64(nil, e.Index), e.Data, pebble.NoSync))
		}
	}
	if err != nil {
		return nil, err
	}
	return forgetful{m.journal}.Apply(es)
}

func (m tables) Checkpoint(dir string) (replication.Position, error) {
	if err := errors.Join(m.db.Flush(), m.db.Checkpoint(dir)); err != nil {
		return replication.Position{}, err
	}
	return m.journal.Checkpoint(dir)
}

func (m tables) RecordBytes() (int64, error) {
	size, err := m.db.EstimateDiskUsage([]byte{0}, []byte{1})
	return int64(size), errors.Join(err, m.db.Flush())
}

// diskUse counts each file below dir once, however many names it has.
func diskUse(dir string) (size int64) {
	seen := map[uint64]bool{}
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		if info, err := os.Stat(path); err == nil && !info.IsDir() && !seen[info.Sys().(*syscall.Stat_t).Ino] {
			seen[info.Sys().(*syscall.Stat_t).Ino] = true
			size += info.Size()
		}
		return nil
	})
	return size
}

func noise(size int) []byte {
	b := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{byte(size)}).Read(b)
	return b
}

// alone runs a test on the only member of a group, with all its files below dir.
func alone(t *testing.T, level replication.FormatLevel, budget int64, test func(w *world, m tables, dir string)) {
	synctest.Test(t, func(t *testing.T) {
		dir, w := t.TempDir(), newWorld(t, []string{"a"})
		w.stop("a")
		db := must(pebble.Open(filepath.Join(dir, "store"), &pebble.Options{DisableWAL: true, FormatMajorVersion: pebble.FormatValueSeparation}))
		defer func() { _ = db.Close() }()
		defer w.end()
		_ = w.logs["a"].Close()
		w.logs["a"], w.data["a"] = must(OpenLogDB(LogConfig{Dir: filepath.Join(dir, "raft")})), &journal{}
		m := tables{w.data["a"], db}
		w.adjust = func(cfg *Config) {
			cfg.Dir, cfg.Machine, cfg.LogBytes, cfg.Level = filepath.Join(dir, "snapshots"), m, budget, atLevel(level)
		}
		w.start("a")
		if err := w.up["a"].Bootstrap([]string{"a"}); err != nil {
			t.Fatal(err)
		}
		w.leader("")
		test(w, m, dir)
	})
}

func (w *world) commit(data []byte) {
	if _, _, err := w.up["a"].Propose(data).Wait(w.t.Context()); err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) load(mib int) {
	data := noise(512 << 10)
	for range 2 * mib {
		w.commit(data)
		time.Sleep(100 * time.Millisecond)
	}
}

func TestSpaceComesBackAfterADeletion(t *testing.T) {
	const mib = 16
	for _, budget := range []int64{6 << 20, 1 << 30} { // with snapshots meanwhile, and without
		alone(t, replication.Level3, budget, func(w *world, m tables, dir string) {
			w.load(mib)
			time.Sleep(time.Minute)
			store, snapshots := filepath.Join(dir, "store"), filepath.Join(dir, "snapshots")
			if own := diskUse(dir) - diskUse(store) - diskUse(filepath.Join(dir, "raft")); own > retainedMin+1<<20 {
				t.Errorf("budget %d: the snapshots take %d bytes of their own", budget, own)
			}
			w.commit([]byte("clear"))
			if err := m.db.Compact(w.t.Context(), []byte{0}, []byte{1}, false); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute)
			if size := diskUse(snapshots); size > 1<<20 {
				t.Errorf("budget %d: the snapshot of an empty store has %d bytes", budget, size)
			}
			if size := diskUse(filepath.Join(dir, "raft")); size > 2*retainedMin+2<<20 && budget > mib<<20 {
				t.Errorf("the log of an empty store takes %d bytes", size)
			}
		})
	}
}

func TestTheLogIsHeldForAStoreCopy(t *testing.T) {
	alone(t, replication.Level3, 1<<20, func(w *world, _ tables, dir string) {
		w.load(8)
		g, copied := w.up["a"], filepath.Join(dir, "copy")
		at := must(g.Checkpoint(copied))
		w.load(5)
		time.Sleep(time.Hour)
		w.load(2)
		if _, err := g.Entries(at.Index+1, 1); err != nil {
			t.Errorf("while the checkpoint is sent: %v", err)
		}
		_ = os.RemoveAll(copied)
		time.Sleep(2 * holdGrace)
		w.load(2)
		if _, err := g.Entries(at.Index+1, 1); !errors.Is(err, replication.ErrCompacted) {
			t.Errorf("long after it was sent: %v", err)
		}
	})
}

func TestADamagedTableDoesNotGetIntoASnapshot(t *testing.T) {
	alone(t, replication.Level3, 1<<30, func(w *world, m tables, dir string) {
		w.load(1)
		if err := m.db.Flush(); err != nil {
			t.Fatal(err)
		}
		damages["flipped"](must(filepath.Glob(filepath.Join(dir, "store", "*.sst")))[0])
		if err := w.up["a"].raft.Snapshot().Error(); err == nil || !strings.Contains(err.Error(), "damaged") {
			t.Errorf("the snapshot gave %v", err)
		}
		if size := diskUse(filepath.Join(dir, "snapshots")); size > 0 {
			t.Errorf("%d bytes are left of it", size)
		}
	})
}

var damages = map[string]func(file string){
	"flipped": func(file string) {
		b := must(os.ReadFile(file))
		b[len(b)/2] ^= 0x10
		must(0, os.WriteFile(file, b, 0o600))
	},
	"cut":     func(file string) { must(0, os.Truncate(file, must(os.Stat(file)).Size()/2)) },
	"missing": func(file string) { must(0, os.Remove(file)) },
}

func snapshotFile(dir, pattern string) string {
	return slices.Max(must(filepath.Glob(filepath.Join(dir, "snapshots", "*", pattern))))
}

func TestADamagedSnapshotIsReplaced(t *testing.T) {
	files := map[string]replication.FormatLevel{
		archiveFile: replication.Level2, "files/journal": replication.Level3, linkedMeta[0]: replication.Level3,
	}
	for file, level := range files {
		for name, damage := range damages {
			t.Run(file+" "+name, func(t *testing.T) {
				withSnapshots(t, level, func(t *testing.T, w *snapshotWorld, g *Group) {
					w.stop("c")
					w.write(g, 20, 100)
					w.compact("a", "b")
					damage(snapshotFile(w.dirs["a"], file))
					if damage(snapshotFile(w.dirs["b"], file)); name != "flipped" { // found at the start, or only when it is sent
						w.stop("a")
						w.start("a")
					}
					w.start("c")
					w.expectCaughtUp("c", 1)
				})
			})
		}
	}
}

func TestALostStateComesFromTheSnapshotOrTheLog(t *testing.T) {
	for _, level := range layouts {
		withSnapshots(t, level, func(t *testing.T, w *snapshotWorld, g *Group) {
			content := map[replication.FormatLevel]string{replication.Level2: archiveFile, replication.Level3: "files/journal"}[level]
			restart := func(s string) { w.stop(s); w.data[s] = &journal{}; w.start(s) }
			w.keep = 1000
			restart("b")
			w.write(g, 20, 100)
			w.compact("b", "c")
			restart("c")
			w.expectCaughtUp("c", 1)

			damages["flipped"](snapshotFile(w.dirs["b"], content))
			restart("b") // whose log is whole
			w.expectCaughtUp("b", 0)
			time.Sleep(time.Minute)
			restart("b") // which has taken a new snapshot
			w.expectCaughtUp("b", 1)

			w.stop("c")
			damages["flipped"](snapshotFile(w.dirs["c"], content))
			cfg := Config{Group: "db", Server: "c", Log: w.logs["c"], Machine: &journal{}}
			if w.adjust(&cfg); !errors.Is(errorOf(Open(cfg)), ErrStateLost) {
				t.Error("without state, snapshot and log a member must say that it needs a copy")
			}
			w.start("c") // with its state, and nothing new to apply
			time.Sleep(time.Minute)
			restart("c")
			w.expectCaughtUp("c", 1)
		})
	}
}

func errorOf[T any](_ T, err error) error { return err }

func storeOn(t *testing.T, dir string, level replication.FormatLevel, disk *room.Watch) *snapshotStore {
	t.Helper()
	log := &LogDB{cfg: LogConfig{Room: disk}}
	return must(openSnapshots(t.Context(), Config{Dir: dir, Log: log, Level: atLevel(level), Logger: slog.New(slog.DiscardHandler)}))
}

var someMeta = *stateMeta(replication.Position{Term: 3, Index: 700}, votersOf(abc), 5)

// saveSnapshot stores a snapshot of one entry, and returns it as an archive.
func saveSnapshot(t *testing.T, s *snapshotStore, entry string) ([]byte, error) {
	dir, archive := filepath.Join(t.TempDir(), "checkpoint"), bytes.Buffer{}
	must((&journal{entries: []string{entry}}).Checkpoint(dir))
	must(0, replication.Pack(&archive, dir))
	return archive.Bytes(), must(s.create(someMeta)).save(dir)
}

func expectSnapshot(t *testing.T, s raft.SnapshotStore, want []byte) {
	t.Helper()
	meta, r, err := s.Open(mustList(t, s)[0].ID)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = r.Close() }()
	if got := must(io.ReadAll(r)); !bytes.Equal(got, want) || meta.Size != int64(len(want)) || len(meta.Configuration.Servers) != 3 {
		t.Errorf("%d bytes of %d were read, with %+v", len(got), len(want), meta)
	}
}

type vitalTables []string

func (v vitalTables) VitalTables() []string { return v }

func TestASnapshotOutlivesDamageInVitalTables(t *testing.T) {
	store, dir := t.TempDir(), filepath.Join(t.TempDir(), "checkpoint")
	db := must(pebble.Open(store, &pebble.Options{DisableAutomaticCompactions: true, FormatMajorVersion: pebble.FormatValueSeparation}))
	for _, key := range []string{"a", "b"} {
		must(0, errors.Join(db.Set([]byte(key), nil, pebble.NoSync), db.Flush()))
	}
	must(0, errors.Join(db.Checkpoint(dir), db.Close()))
	var archive bytes.Buffer
	must(0, replication.Pack(&archive, dir))
	files := must(filepath.Glob(filepath.Join(store, "*.sst")))
	s := storeOn(t, t.TempDir(), replication.Level3, nil)
	s.vital = vitalTables{filepath.Base(files[0]), "999999.sst"}
	must(0, must(s.create(someMeta)).save(dir))
	if snap := s.newest(); snap.pinned() > 0 || !sameFile(files[1], filepath.Join(snap.content(), filepath.Base(files[1]))) {
		t.Errorf("the other table is not shared, or the copy counts as garbage: %+v", snap.Files)
	}
	must(0, os.Truncate(files[0], 0))
	expectSnapshot(t, s, archive.Bytes())
}

// Release 0.2.0 reads and writes snapshots with the library's store.
func TestArchivesAreThoseOfTheLibrary(t *testing.T) {
	dir := t.TempDir()
	library := must(raft.NewFileSnapshotStore(dir, 2, io.Discard))
	archive := must(saveSnapshot(t, storeOn(t, dir, replication.Level2, nil), "ours"))
	expectSnapshot(t, library, archive)
	sink := must(library.Create(1, 800, 3, votersOf(abc), 5, &wire{server: "a"}))
	must(sink.Write([]byte("theirs")))
	must(0, sink.Close())
	expectSnapshot(t, storeOn(t, dir, replication.Level3, nil), []byte("theirs"))
}

func TestOnlyTheNewestSnapshotStays(t *testing.T) {
	for _, level := range layouts {
		dir := t.TempDir()
		count := func() int { return len(must(filepath.Glob(filepath.Join(dir, "*", "*")))) }
		s := storeOn(t, dir, level, nil)
		first := must(saveSnapshot(t, s, "first"))
		_, sent, err := s.Open(s.newest().ID)
		second := must(saveSnapshot(t, s, "second"))
		if err != nil || !bytes.Equal(must(io.ReadAll(sent)), first) || sent.Close() != nil || count() != 1 {
			t.Errorf("level %d: a snapshot must last while it is read, and no longer (%v)", level, err)
		}
		must(must(s.create(someMeta)).Write(noise(1 << 20))) // and the process is killed
		must((&journal{}).Checkpoint(filepath.Join(dir, "checkpoint-1")))
		if expectSnapshot(t, storeOn(t, dir, level, nil), second); count() != 1 {
			t.Errorf("level %d: %d folders are left", level, count())
		}
	}
}

func TestAnArchiveIsWrittenOnlyWhereItFits(t *testing.T) {
	disk := must(room.Open(room.Config{Dir: t.TempDir(), Low: 1 << 20, Free: func(string) (uint64, error) { return 2 << 20, nil }}))
	dir, large := t.TempDir(), strings.Repeat("x", 1<<20)
	if _, err := saveSnapshot(t, storeOn(t, dir, replication.Level2, disk), large); !errors.Is(err, room.ErrFull) {
		t.Errorf("an archive without room: %v", err)
	}
	if left := must(os.ReadDir(filepath.Join(dir, "snapshots"))); len(left) > 0 {
		t.Errorf("%v is left", left)
	}
	must(saveSnapshot(t, storeOn(t, dir, replication.Level3, disk), large))
}

func TestGoldenSnapshotManifest(t *testing.T) {
	snap := &storedSnapshot{SnapshotMeta: someMeta, Files: []linkedFile{{"000007.sst", 9000, 0, true}, {"MANIFEST-000001", 60, 77, false}}}
	snap.ID, snap.Size = "3-700-1700000000000", archiveSize(snap.Files)
	pinned := golden.Check(t, "snapshot.golden", golden.Bytes{Name: "manifest", Data: must(snap.encodeLinkedMeta())})[0].Data
	var read storedSnapshot
	if err := read.decodeLinkedMeta(pinned); err != nil || fmt.Sprint(read.SnapshotMeta, read.Files) != fmt.Sprint(snap.SnapshotMeta, snap.Files) {
		t.Errorf("read %+v: %v", read.SnapshotMeta, err)
	}
}

func FuzzSnapshotManifest(f *testing.F) {
	f.Add(must((&storedSnapshot{SnapshotMeta: someMeta}).encodeLinkedMeta()))
	f.Fuzz(func(_ *testing.T, b []byte) { _ = new(storedSnapshot).decodeLinkedMeta(b) })
}

func TestWhenASnapshotIsDue(t *testing.T) {
	const m, budget = 1 << 20, 256 << 20
	for name, c := range map[string]struct {
		usage
		due      string
		retained int64
	}{
		"many small commits":      {usage{appended: 20 * m, log: 200 * m, state: 160 * m, quiet: true}, "", 160 * m},
		"a huge database":         {usage{appended: 257 * m, state: 1 << 40, snapshot: 1 << 40}, "log budget", budget},
		"a busy small database":   {usage{appended: 200 * m, log: 400 * m, state: m}, "", budget},
		"everything was deleted":  {usage{log: 200 * m, quiet: true}, "log larger than needed", retainedMin},
		"and a copy is under way": {usage{log: 200 * m, quiet: true, copying: true}, "", budget},
		"a machine without size":  {usage{log: 200 * m, state: -1, quiet: true}, "", budget},
		"a few tables replaced":   {usage{snapshot: 800 * m, pinned: 90 * m}, "", budget},
		"many tables replaced":    {usage{snapshot: 800 * m, pinned: 110 * m}, "deleted data", budget},
		"a full disk":             {usage{log: 100 * m, state: 900 * m, full: true}, "disk full", retainedMin},
		"damage":                  {usage{missing: true}, "no sound snapshot", budget},
	} {
		if c.budget = budget; c.snapshotDue() != c.due || c.usage.retained() != c.retained {
			t.Errorf("%s: due for %q, keeping %d", name, c.snapshotDue(), c.usage.retained())
		}
	}
}
