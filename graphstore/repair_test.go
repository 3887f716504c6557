package graphstore

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
	"graticule/internal/durable"
	"graticule/replication"
)

// A patient is a store on disk with a model's history in several tables, a page manifest, and its damage reports.
type patient struct {
	*Store
	t       *testing.T
	cfg     Config
	rig     *rig
	reports chan Damage
}

func newPatient(t *testing.T, r *rig) *patient {
	p := &patient{t: t, rig: r, reports: make(chan Damage, 100)}
	p.cfg = Config{
		Dir: filepath.Join(t.TempDir(), "store"), OnDamage: func(d Damage) { p.reports <- d },
		OnFatal: func(err error) { t.Errorf("the process would end: %v", err) },
	}
	noError(t, p.open())
	for part := range slices.Chunk(r.log, len(r.log)/2+1) {
		must[[]replication.Result](t)(p.Apply(part))
		noError(t, errors.Join(p.save(), p.db.Flush()))
	}
	noError(t, errors.Join(p.db.Compact(t.Context(), allKeys.Start, allKeys.End, false), p.writeManifest(), p.Close()))
	return p
}

func rigWithHistory(t *testing.T) *rig {
	r := newRig(t, 11, 1<<30)
	m := newModel(r.fixture)
	for range 4 {
		r.grow(t, m, 150)
	}
	return r
}

// clone returns a closed copy.
func (p *patient) clone() *patient {
	c := *p
	c.reports, c.cfg.Dir = make(chan Damage, 100), filepath.Join(p.t.TempDir(), "store")
	c.cfg.OnDamage = func(d Damage) { c.reports <- d }
	noError(p.t, os.CopyFS(c.cfg.Dir, os.DirFS(p.cfg.Dir)))
	return &c
}

// awaitPebble returns when Pebble has stopped changing the folder of an open store that takes no writes.
func (p *patient) awaitPebble() {
	eventually(p.t, "no flush or compaction runs", func() bool {
		m := p.db.Metrics()
		return m.Flush.NumInProgress == 0 && m.Compact.NumInProgress == 0
	})
	p.db.TestOnlyWaitForCleaning()
}

func (p *patient) open() (err error) {
	p.Store, err = Open(p.cfg)
	return err
}

func (p *patient) files(pattern string) []string {
	return must[[]string](p.t)(filepath.Glob(filepath.Join(p.cfg.Dir, pattern)))
}

func (p *patient) scrub() error {
	return p.Scrub(p.t.Context(), func(context.Context, int) error { return nil })
}

func (p *patient) await(stage DamageStage) Damage {
	p.t.Helper()
	for {
		select {
		case d := <-p.reports:
			if d.Stage == stage {
				return d
			}
		case <-time.After(time.Minute):
			p.t.Fatalf("no report of stage %d", stage)
		}
	}
}

// requireSound checks that the records are those of an undamaged replica, also after a restart, and closes the store.
func (p *patient) requireSound() {
	p.t.Helper()
	for range 2 {
		noError(p.t, p.scrub())
		if must[[32]byte](p.t)(p.Hash()) != must[[32]byte](p.t)(p.rig.store.Hash()) {
			p.t.Fatal("the records differ from those of a sound replica")
		}
		noError(p.t, errors.Join(p.Close(), p.open()))
	}
	noError(p.t, p.Close())
}

func flipAt(file string, at int64) error {
	f, err := os.OpenFile(file, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	var b [1]byte
	_, readErr := f.ReadAt(b[:], at)
	b[0] ^= 0x10
	_, err = f.WriteAt(b[:], at)
	return errors.Join(readErr, err, f.Close())
}

var fileDamages = map[string]func(file string) error{
	"flipped": func(file string) error { return flipAt(file, 20) },
	"cut":     func(file string) error { return os.Truncate(file, 40) },
	"missing": os.Remove,
}

func TestEachTableIsRepairedFromThePages(t *testing.T) {
	sound := newPatient(t, rigWithHistory(t))
	tables := len(sound.files("*.sst"))
	if tables < 4 {
		t.Fatalf("only %d tables", tables)
	}
	for name, damage := range fileDamages {
		for i := range tables {
			p := sound.clone()
			noError(t, p.open())
			file := p.files("*.sst")[i]
			noError(t, damage(file))
			// Pebble reads the tables after Open for its statistics, so the repair may be over before the scrub begins.
			if err := p.scrub(); err != nil && !errors.Is(err, ErrDamaged) {
				t.Fatalf("%s %s: the scrub gave %v", file, name, err)
			}
			if d := p.await(Repaired); !strings.Contains(d.Err.Error(), file) {
				t.Errorf("%s %s: reported as %v", file, name, d.Err)
			}
			p.requireSound()
		}
	}
}

// A table that was damaged while the store was closed is repaired, unless Open needs it. Then no file is deleted.
func TestTablesDamagedBeforeOpen(t *testing.T) {
	sound := newPatient(t, rigWithHistory(t))
	for name, damage := range fileDamages {
		repaired := 0
		for i := range sound.files("*.sst") {
			p := sound.clone()
			noError(t, damage(p.files("*.sst")[i]))
			before := slices.Concat(p.files("*.sst"), p.files("pages.*"))
			if err := p.open(); err != nil {
				if after := slices.Concat(p.files("*.sst"), p.files("pages.*")); !errors.Is(err, ErrDamaged) || !slices.Equal(before, after) {
					t.Errorf("table %d %s: Open gave %v, and left %v of %v", i, name, err, after, before)
				}
				continue
			}
			_ = p.scrub() // unless the repair was quicker
			p.await(Repaired)
			p.requireSound()
			repaired++
		}
		if repaired == 0 {
			t.Errorf("no %s table was repaired", name)
		}
	}
}

// After a crash Open reads the records that were updated since the manifest, whose older versions are in the tables.
func TestOpenNeedsOnlyTheVitalTables(t *testing.T) {
	r := newRig(t, 12, 1<<30)
	m := newModel(r.fixture)
	r.grow(t, m, 600)
	crashed := newPatient(t, r)
	r.commit(r.change(func(tx *Tx) {
		nodes := &tx.base.nodes
		for id, ok := nodes.Next(0); ok; id, ok = nodes.Next(id + 1) {
			noError(t, setText(tx, graph.NodeID(id), "later"))
		}
	}))
	noError(t, crashed.open())
	must[[]replication.Result](t)(crashed.Apply(r.log))
	crashed.quiesce()
	noError(t, errors.Join(crashed.save(), crashed.db.LogData(nil, pebble.Sync)))
	crashed.awaitPebble()
	vital, image := crashed.VitalTables(), crashed.clone()
	noError(t, crashed.Close())
	if len(vital) == 0 || len(vital) >= len(image.files("*.sst")) {
		t.Fatalf("%v are vital, of %v", vital, image.files("*.sst"))
	}
	for name, damage := range fileDamages {
		for _, table := range image.files("*.sst") {
			if table = filepath.Base(table); slices.Contains(vital, table) {
				continue
			}
			p := image.clone()
			noError(t, damage(filepath.Join(p.cfg.Dir, table)))
			if err := p.open(); err != nil {
				t.Fatalf("%s %s: %v", table, name, err)
			}
			_ = p.scrub() // unless the repair was quicker
			p.await(Repaired)
			p.requireSound()
		}
	}
}

func TestAllTablesOfASmallStoreAreVital(t *testing.T) {
	f := newFixture(t)
	f.commit(f.change(func(tx *Tx) { must[graph.NodeID](t)(tx.CreateNode(nil)) }))
	noError(t, errors.Join(f.store.save(), f.store.db.Flush()))
	if vital, all := f.store.VitalTables(), must[[]string](t)(f.store.tableNames()); len(all) < 2 || len(vital) != len(all) {
		t.Errorf("%v are vital, of %v", vital, all)
	}
}

func TestLostMarkerOrManifestDeletesNoTable(t *testing.T) {
	sound := newPatient(t, rigWithHistory(t))
	for pattern, damage := range map[string]func(string) error{
		"marker.manifest.*": os.Remove, "MANIFEST-*": func(file string) error { return flipAt(file, 150) },
	} {
		p := sound.clone()
		noError(t, damage(slices.Max(p.files(pattern))))
		before := p.files("*.sst")
		if err := p.open(); !errors.Is(err, ErrDamaged) || !slices.Equal(p.files("*.sst"), before) {
			t.Errorf("%s: Open gave %v, and left %v of %v", pattern, err, p.files("*.sst"), before)
		}
	}
}

func (p *patient) zeroPages() {
	file := p.files(pagesName)[0]
	noError(p.t, os.WriteFile(file, make([]byte, must[os.FileInfo](p.t)(os.Stat(file)).Size()), 0o600))
}

func TestDamagedPages(t *testing.T) {
	r := rigWithHistory(t)
	sound := newPatient(t, r)
	readAll := func(p *patient) error {
		st := p.state.Load()
		return st.eachKey(allKeys, nil, &recordWriter{put: func(_, _ []byte) error { return nil }})
	}

	p := sound.clone()
	noError(t, p.open())
	p.zeroPages()
	if err := readAll(p); !errors.Is(err, ErrDamaged) || Status(err) == nil {
		t.Errorf("a read gave %v", err)
	}
	p.await(PagesLost)
	noError(t, errors.Join(p.Close(), p.open()))
	p.requireSound()

	p = sound.clone()
	noError(t, errors.Join(p.open(), readAll(p)))
	scrub := p.pages.Load().file.NewScrub(func(e *paged.Encoder) { e.Table(&p.state.Load().nodes.Table) })
	p.zeroPages()
	if _, err := scrub.Next(); !errors.Is(err, paged.ErrRewritten) {
		t.Errorf("a page that is in memory gave %v", err)
	}
	if err := p.scrub(); !errors.Is(err, ErrDamaged) {
		t.Errorf("the scrub gave %v", err)
	}
	p.await(PagesLost)
	noError(t, errors.Join(p.Close(), p.open()))
	p.requireSound()

	p = sound.clone()
	noError(t, p.open())
	p.zeroPages()
	for _, file := range p.files("*.sst") {
		noError(t, flipAt(file, 20))
	}
	before := p.files("pages.*")
	if err := p.scrub(); !errors.Is(err, ErrDamaged) {
		t.Errorf("the scrub gave %v", err)
	}
	_ = p.Close()
	var table *durable.FileError
	if !errors.As(p.await(RecordsLost).Err, &table) || !slices.Contains(p.files("*.sst"), table.Path) || !slices.Equal(before, p.files("pages.*")) {
		t.Errorf("with no sound copy of %v, these files are left: %v", table, p.files("*"))
	}
}

func TestApplyStopsAtADamagedPage(t *testing.T) {
	r := newRig(t, 12, 1<<30)
	m := newModel(r.fixture)
	r.grow(t, m, 600)
	p := newPatient(t, r)
	r.grow(t, m, 100)
	p.cfg.OnStopped = func(err error) { t.Errorf("the entry is blamed: %v", err) }
	noError(t, p.open())
	p.zeroPages()
	if _, err := p.Apply(r.log); !errors.Is(err, replication.ErrStopped) || !errors.Is(err, ErrDamaged) {
		t.Fatalf("Apply gave %v", err)
	}
	noError(t, errors.Join(p.Close(), p.open()))
	must[[]replication.Result](t)(p.Apply(r.log))
	p.requireSound()
}

func TestCheckpointOutlivesADamagedWriteAheadLog(t *testing.T) {
	r := rigWithHistory(t)
	p := &patient{t: t, rig: r, cfg: Config{Dir: filepath.Join(t.TempDir(), "store")}}
	noError(t, p.open())
	must[[]replication.Result](t)(p.Apply(r.log))
	must[replication.Position](t)(p.Checkpoint(filepath.Join(t.TempDir(), "first")))
	noError(t, flipAt(slices.Max(p.files("*.log")), 200))
	dir := filepath.Join(t.TempDir(), "second")
	want := must[replication.Position](t)(p.Checkpoint(dir))
	if got, err := VerifyCheckpoint(t.Context(), dir); err != nil || got != want {
		t.Errorf("the checkpoint is at %v, not %v: %v", got, want, err)
	}
	p.requireSound()
}

func TestLostJournalKeepsTheIndexes(t *testing.T) {
	r := newRig(t, 1, 1<<30)
	m := newModel(r.fixture)
	r.grow(t, m, 4000)
	noError(t, r.store.writeManifest())
	r.grow(t, m, 300)
	disk := r.crashed(100)
	noError(t, folder{disk, "db"}.removePrefixed(journalPrefix))
	if r.restartOn(disk); !r.store.IndexesLoaded() {
		t.Error("the indexes are rebuilt")
	}
	r.verify(t, m)
}

func eventually(t *testing.T, what string, done func() bool) {
	t.Helper()
	for end := time.Now().Add(2 * time.Minute); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("not in time: " + what)
		}
	}
}

func TestAnIdleStoreIsSynced(t *testing.T) {
	t.Parallel()
	r := newRig(t, 5, 1<<30)
	r.commit(r.change(func(tx *Tx) { must[graph.NodeID](t)(tx.CreateNode(nil)) }))
	eventually(t, "the commit survives a power failure", func() bool {
		at, err := checkpointPosition(r.crashed(0), "db")
		return err == nil && at == r.store.Applied()
	})
}

func TestTokensOfForksStayApart(t *testing.T) {
	type version struct {
		tokens
		want []string
	}
	versions, rng := []version{{}}, rand.New(rand.NewPCG(1, 2))
	for i := range 1500 {
		from := versions[max(len(versions)-1-rng.IntN(8)/7, 0)]
		next := version{from.fork(), slices.Clip(from.want)}
		for j := range 1 + rng.IntN(2) {
			next.want = append(next.want, fmt.Sprint(i, "-", j))
			next.ensure(next.want[len(next.want)-1])
		}
		versions = append(versions, version{next.fork(), next.want})
	}
	for _, v := range versions[1:] {
		last := uint32(len(v.want) - 1)
		var alone tokens
		alone.ensure(v.want[last])
		if id, ok := v.id(v.want[last]); !ok || id != last || v.hashOf(id) != alone.hashOf(0) || !slices.Equal(v.all(), v.want) {
			t.Fatalf("a version of %d names has %d, the last as %d", len(v.want), v.len(), id)
		}
	}
}
