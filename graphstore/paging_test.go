package graphstore

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
	"graticule/internal/testing/golden"
	"graticule/replication"
)

var modelSeeds = flag.Int("seeds", 3, "how many histories TestStoreMatchesModel plays")

// rig is a fixture with a cache of its own, on a disk that can crash.
type rig struct {
	*fixture
	disk  *vfs.MemFS
	cache int64
	rng   *rand.Rand
	fatal error
}

func newRig(t *testing.T, seed uint64, cache int64) *rig {
	r := &rig{fixture: newFixture(t), cache: cache, rng: rand.New(rand.NewPCG(seed, 4))}
	r.restartOn(vfs.NewCrashableMem())
	t.Cleanup(func() { noError(t, errors.Join(r.store.Close(), r.fatal)) })
	return r
}

// restartOn opens the store on a disk and applies what it lacks of the log.
func (r *rig) restartOn(disk *vfs.MemFS) {
	noError(r.t, r.store.Close())
	cfg := Config{Dir: "db", FS: disk, PageCache: NewPageCache(r.cache), OnFatal: func(err error) { r.fatal = err }}
	r.disk, r.store = disk, must[*Store](r.t)(Open(cfg))
	must[[]replication.Result](r.t)(r.store.Apply(r.log))
}

// crashed returns the disk as a killed process leaves it (100), or a power failure (less).
func (r *rig) crashed(unsyncedPercent int) *vfs.MemFS {
	return r.disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: unsyncedPercent, RNG: rand.New(rand.NewPCG(1, 1))})
}

func (r *rig) read() *Tx { return must[*Tx](r.t)(r.store.Begin(r.t.Context(), TxConfig{})) }

func (r *rig) grow(t *testing.T, m model, steps int) {
	r.commit(r.change(func(tx *Tx) { m.change(t, tx, r.rng, steps) }))
	noError(t, errors.Join(r.store.save(), r.store.db.LogData(nil, pebble.Sync)))
}

func (r *rig) verify(t *testing.T, m model) {
	tx := r.read()
	noError(t, tx.AwaitIndexes(t.Context()))
	tx = must[*Tx](t)(tx.Again(TxConfig{}))
	defer tx.Close()
	m.check(t, tx, r.rng)
}

// Random writes, rollbacks, index changes, restarts, crashes and restores, with snapshots open across them.
func TestStoreMatchesModel(t *testing.T) {
	for seed := range uint64(*modelSeeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := newRig(t, seed, []int64{300 << 10, 1 << 20, 1 << 30}[seed%3])
			m := newModel(r.fixture)
			if seed%2 == 1 { // ids pass 32 bits midway
				r.append(replication.KindLease, EncodeLease(math.MaxUint32-500, math.MaxUint32-700))
			}
			snapshot, then := r.read(), m.clone()
			for range 50 {
				r.grow(t, m, 1<<r.rng.IntN(10))
				switch event := r.rng.IntN(12); event {
				case 0, 1, 2:
					noError(t, r.store.writeManifest())
					runtime.GC()
				case 3, 4, 5:
					r.restartOn(r.crashed([]int{100, 100, 50, 0}[r.rng.IntN(4)]))
					r.verify(t, m)
				case 6, 7:
					then.check(t, snapshot, r.rng)
					if snapshot.Close(); event == 7 {
						r.restartOn(r.disk)
					}
					snapshot, then = r.read(), m.clone()
				case 8:
					tx, dropped := r.begin(), m.clone()
					dropped.change(t, tx, r.rng, 200)
					dropped.check(t, tx, r.rng)
					tx.Close()
				case 9, 10:
					d := modelIndexes[r.rng.IntN(len(modelIndexes))]
					r.schema(func(tx *Tx) error { return tx.DropIndex(d.Name) })
					r.schema(func(tx *Tx) error { _, err := tx.CreateIndex(d); return err })
				case 11:
					must[replication.Position](t)(r.store.Checkpoint("checkpoint"))
					noError(t, errors.Join(r.store.Restore("checkpoint"), folder{r.disk, "/"}.sync()))
				}
			}
			r.verify(t, m)
			r.commit(r.change(func(tx *Tx) {
				m.detachDelete(t, tx, slices.Min(slices.Collect(maps.Keys(m.nodes))), slices.Sorted(maps.Keys(m.rels)))
			}))
			r.verify(t, m)
			then.check(t, snapshot, r.rng)
			snapshot.Close()
			want := must[[32]byte](t)(r.store.Hash())
			r.cache = 1 << 30
			if r.restartOn(vfs.NewCrashableMem()); must[[32]byte](t)(r.store.Hash()) != want {
				t.Error("a replica that applied the log in one batch has other records")
			}
		})
	}
}

// Readers share pages, columns and the cache with Apply, the saver and the manifest writer.
func TestSnapshotsAreReadConcurrently(t *testing.T) {
	r := newRig(t, 6, 100<<10)
	m := newModel(r.fixture)
	var wg sync.WaitGroup
	for round := range uint64(6) {
		r.grow(t, m, 300)
		for range 2 {
			tx, then := r.read(), m.clone()
			wg.Go(func() {
				defer tx.Close()
				t.Run("reader", func(t *testing.T) { then.check(t, tx, rand.New(rand.NewPCG(round, 0))) })
			})
		}
		wg.Go(func() {
			if err := r.store.writeManifest(); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	r.restartOn(r.crashed(100))
	r.verify(t, m)
}

// A record that only a rebuild would read, and refuse, shows that neither kind of restart rebuilds.
func TestRestartReadsOnlyWhatChanged(t *testing.T) {
	r := newRig(t, 1, 1<<30)
	m := newModel(r.fixture)
	r.grow(t, m, 4000)
	noError(t, r.store.db.Set([]byte("n"+paged.IDKey(1<<30)), []byte{0}, pebble.Sync))
	r.restartOn(r.disk)
	if !r.store.IndexesLoaded() {
		t.Error("indexes are rebuilt after a clean restart")
	}
	for range 3 {
		r.grow(t, m, 100)
		if r.restartOn(r.crashed(100)); !r.store.IndexesLoaded() {
			t.Error("indexes are rebuilt after a crash")
		}
	}
	r.verify(t, m)
}

// The process is killed before each write of the first start on a store without page files.
func TestRebuildSurvivesCrashes(t *testing.T) {
	r := newRig(t, 2, 64<<10)
	m := newModel(r.fixture)
	r.grow(t, m, 300)
	r.disk = r.crashed(100)
	noError(t, folder{r.disk, "db"}.removePages())
	var mu sync.Mutex
	var crashes []*vfs.MemFS
	watched := errorfs.Wrap(r.disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind.ReadOrWrite() == errorfs.OpIsWrite && strings.Contains(op.Path, pagesPrefix) {
			mu.Lock()
			defer mu.Unlock()
			crashes = append(crashes, r.crashed([]int{100, 100, 50}[len(crashes)%3]))
		}
		return nil
	}))
	noError(t, must[*Store](t)(Open(Config{Dir: "db", FS: watched, PageCache: NewPageCache(20 << 10)})).Close())
	if len(crashes) < 8 {
		t.Fatalf("only %d writes", len(crashes))
	}
	r.log, r.cache = nil, 1<<30
	for _, disk := range crashes {
		r.restartOn(disk)
		r.verify(t, m)
	}
}

func TestUnusablePageFilesAreRebuilt(t *testing.T) {
	for _, name := range []string{pagesName, manifestName, segmentName(1)} {
		for how, damage := range map[string]func([]byte) []byte{
			"cut":     func(b []byte) []byte { return b[:len(b)/8] },
			"zeroed":  func(b []byte) []byte { return make([]byte, len(b)) },
			"missing": nil, // the journal is, after a release that does not know it has written to the store
		} {
			t.Run(name+" "+how, func(t *testing.T) {
				r := newRig(t, 3, 1<<30)
				m := newModel(r.fixture)
				r.grow(t, m, 600)
				noError(t, r.store.writeManifest())
				r.grow(t, m, 100)
				disk := r.crashed(100)
				rewrite(t, folder{disk, "db"}, name, damage)
				r.restartOn(disk)
				r.verify(t, m)
			})
		}
	}
}

func rewrite(t *testing.T, dir folder, name string, change func([]byte) []byte) {
	b := must[[]byte](t)(dir.read(name))
	if noError(t, dir.remove(name)); change != nil {
		f := must[vfs.File](t)(dir.create(name))
		must[int](t)(f.Write(change(b)))
		noError(t, f.Close())
	}
}

func TestDamagedPageStopsApplyAndIsRepaired(t *testing.T) {
	r := newRig(t, 4, 1<<30)
	m := newModel(r.fixture)
	r.grow(t, m, 600)
	noError(t, r.store.writeManifest())
	disk, before := r.crashed(100), len(r.log)
	r.grow(t, m, 100)
	log := r.log
	rewrite(t, folder{disk, "db"}, pagesName, func(b []byte) []byte { return make([]byte, len(b)) })
	r.log = nil
	r.restartOn(disk)
	if _, err := r.store.Apply(log); err == nil || r.fatal == nil || r.store.Applied().Index != uint64(before) {
		t.Fatalf("Apply: %v; fatal: %v; applied %v", err, r.fatal, r.store.Applied())
	}
	r.log, r.fatal = log, nil
	r.restartOn(disk)
	r.verify(t, m)
}

func TestChangesLargerThanABatch(t *testing.T) {
	r := newRig(t, 5, 1<<20)
	m := newModel(r.fixture)
	r.grow(t, m, 200)
	r.commit(r.change(func(tx *Tx) {
		m.change(t, tx, r.rng, 100)
		for id, n := range m.nodes {
			n.props[anythingKey] = graph.String(strings.Repeat("y", batchMax/len(m.nodes)+1))
			m.nodes[id] = n
			must[bool](t)(tx.SetNodeProperty(id, anythingKey, n.props[anythingKey]))
		}
	}))
	at := must[replication.Position](t)(r.store.Checkpoint("checkpoint"))
	if n := r.store.db.Metrics().Ingest.Count; n != 1 {
		t.Errorf("%d files were ingested", n)
	}
	for _, name := range must[[]string](t)(r.disk.List("checkpoint")) {
		if strings.HasPrefix(name, pagesPrefix) {
			t.Errorf("the checkpoint holds %s", name)
		}
	}
	if noError(t, r.store.Restore("checkpoint")); r.store.Applied() != at {
		t.Errorf("restored at %v, want %v", r.store.Applied(), at)
	}
	r.verify(t, m)
}

func TestDuplicatePropertyKeys(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "store")
	b := must[*Builder](t)(NewBuilder(dir))
	key := b.Key("name")
	twice := []graph.Property{{Key: key, Value: graph.Int(1)}, {Key: key, Value: graph.Int(2)}}
	_, err := b.Node(nil, twice)
	for _, err := range []error{err, b.Relationship(b.Type("R"), 0, 0, twice)} {
		if e := new(DuplicateKeyError); !errors.As(err, &e) || e.Key != "name" {
			t.Errorf("got %v", err)
		}
	}
	b.value = appendProps([]byte{recordVersion, 0}, twice) // as a builder without the check wrote it
	noError(t, errors.Join(b.put(0, 0), b.Close()))

	s := must[*Store](t)(Open(Config{Dir: dir}))
	tx := must[*Tx](t)(s.Begin(t.Context(), TxConfig{Write: true}))
	sameList(t, "properties", must[[]graph.Property](t)(tx.NodeProperties(0, nil)), twice[:1])
	must[bool](t)(tx.SetNodeProperty(0, key, graph.Null))
	sameList(t, "after removal", must[[]graph.Property](t)(tx.NodeProperties(0, nil)), nil)
	tx.Close()
	noError(t, s.Close())
}

// When these bytes change, raise pagesVersion.
func TestGoldenPages(t *testing.T) {
	f := newFixture(t)
	m := newModel(f)
	f.commit(f.change(func(tx *Tx) {
		m.change(t, tx, rand.New(rand.NewPCG(7, 7)), 50)
		long := must[graph.NodeID](t)(tx.CreateNode(nil))
		must[bool](t)(tx.SetNodeProperty(long, anythingKey, graph.String(strings.Repeat("x", longValue))))
		for range 64 { // enough to be packed
			must[graph.NodeID](t)(tx.CreateNode(nil))
		}
	}))
	noError(t, f.store.writeManifest())
	f.bulk(2)
	noError(t, f.store.save())
	var files []golden.Bytes
	for _, name := range []string{manifestName, pagesName, segmentName(1)} {
		files = append(files, golden.Bytes{Name: name, Data: must[[]byte](t)(f.store.cfg.folder().read(name))})
	}
	golden.Check(t, "pages.golden", files...)
	noError(t, f.store.Close())
}

func FuzzRecordsAndJournal(f *testing.F) {
	for _, v := range goldenValues() {
		f.Add(appendProps([]byte{recordVersion, 2, 0, 1}, []graph.Property{{Key: 3, Value: v}}))
	}
	f.Add(journalEntry("a", "b", &touched{nodes: idList[graph.NodeID]{1, 300}}))
	f.Fuzz(func(t *testing.T, b []byte) {
		readSegment(b, map[string]bool{"a": true}, &touched{})
		for _, prefix := range []byte{prefixNode, prefixRel} {
			var records recordReader
			r, err := records.decode(prefix, b)
			if err != nil {
				continue
			}
			for key, value := range r.properties {
				sameStored(t, key, r.prop(key), (&reader{b: []byte(value)}).value(0))
			}
			if again, err := records.decode(prefix, r.appendRecord(nil)); err != nil || again != r {
				t.Errorf("%x became %x: %v", r, again, err)
			}
		}
	})
}
