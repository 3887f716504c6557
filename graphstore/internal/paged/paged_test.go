package paged

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
)

// disk is a Device in memory that can be full.
type disk struct {
	mu   sync.Mutex
	data []byte
	full bool
}

var errFull = errors.New("no space")

func (d *disk) ReadAt(b []byte, at int64) (int, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return bytes.NewReader(d.data).ReadAt(b, at)
}

func (d *disk) WriteAt(b []byte, at int64) (int, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.full {
		return 0, errFull
	}
	d.data = append(d.data, make([]byte, max(0, int(at)+len(b)-len(d.data)))...)
	return copy(d.data[at:], b), nil
}

func (d *disk) Close() error { return nil }
func (d *disk) Sync() error  { return nil }

func (d *disk) file(cache int64) *File {
	return NewFile(FileConfig{Cache: NewCache(cache), Open: func() (Device, error) { return d, nil }})
}

// version is a table and a tree beside maps that say what they hold.
type version struct {
	table Table
	tree  Tree
	rows  map[uint64]string
	keys  map[string]string
}

func newVersion(f *File) *version {
	return &version{NewTable(f), NewTree(f), map[uint64]string{}, map[string]string{}}
}

func (v *version) fork() *version {
	return &version{v.table.Fork(), v.tree.Fork(), maps.Clone(v.rows), maps.Clone(v.keys)}
}

func keyOf(n uint64) string { return strings.Repeat("p", int(n/1000*140)) + IDKey(n*0x10101) }

func (v *version) change(rng *rand.Rand) {
	n, consecutive, deletes := rng.Uint64N(3000), rng.IntN(2) == 0, []int{0, 0, 3, 10}[rng.IntN(4)]
	for range 1 << rng.IntN(11) {
		if n = (n + 1) % 3000; !consecutive {
			n = rng.Uint64N(3000)
		}
		id, value := n+n/2500*5_000_000, strings.Repeat(fmt.Sprint(rng.IntN(100)), 1+rng.IntN(60))
		if rng.IntN(500) == 0 {
			value = strings.Repeat(value, 1000)
		}
		if rng.IntN(10) < deletes {
			v.table.Set(id, "")
			v.tree.Delete(keyOf(n))
			delete(v.rows, id)
			delete(v.keys, keyOf(n))
			continue
		}
		v.table.Set(id, value)
		v.tree.Set(keyOf(n), value[1:])
		v.rows[id], v.keys[keyOf(n)] = value, value[1:]
	}
	if rng.IntN(2) == 0 {
		v.table.Settle()
	}
}

func (v *version) check(t *testing.T, rng *rand.Rand) {
	t.Helper()
	var ids []uint64
	buf, at := make([]uint64, 1+rng.IntN(200)), uint64(0)
	for n := IDs(&v.table, &at, buf); n > 0; n = IDs(&v.table, &at, buf) {
		ids = append(ids, buf[:n]...)
	}
	if !slices.Equal(ids, slices.Sorted(maps.Keys(v.rows))) || v.table.Len() != len(ids) {
		t.Fatalf("the table lists %d ids and counts %d, want %d", len(ids), v.table.Len(), len(v.rows))
	}
	for _, id := range ids {
		if v.table.Get(id) != v.rows[id] || v.table.Has(id+1) != (v.rows[id+1] != "") {
			t.Fatalf("row %d differs", id)
		}
	}
	keys := slices.Sorted(maps.Keys(v.keys))
	c := v.tree.Seek("")
	for i, key := range keys {
		if !c.Next() || c.Key() != key || c.Value() != v.keys[key] || c.Uint64(0) != bigEndian(key[len(key)-8:]) {
			t.Fatalf("entry %d differs", i)
		}
	}
	if c.Next() || v.tree.Len() != len(keys) {
		t.Fatalf("the tree has %d keys, want %d", v.tree.Len(), len(keys))
	}
	for range 200 {
		key := keyOf(rng.Uint64N(3000))
		rank, has := slices.BinarySearch(keys, key)
		if value, ok := v.tree.Get(key); ok != has || value != v.keys[key] || v.tree.Rank(key) != rank {
			t.Fatalf("key %q: found %v at %d, want %v at %d", key, ok, v.tree.Rank(key), has, rank)
		}
		for _, c := range []Cursor{v.tree.Seek(key), v.tree.SeekRank(rank)} {
			for _, want := range keys[rank:min(rank+3, len(keys))] {
				other := keyOf(rng.Uint64N(3000))
				other = other[:rng.IntN(len(other))]
				if !c.Next() || c.Key() != want || c.Below(other) != (want < other) ||
					c.HasPrefix(other) != strings.HasPrefix(want, other) {
					t.Fatalf("from rank %d: got %q, want %q", rank, c.Key(), want)
				}
			}
		}
	}
}

func (v *version) manifest(t testing.TB, f *File) []byte {
	var b bytes.Buffer
	encode := func(e *Encoder) { e.Table(&v.table); e.Tree(&v.tree) }
	if err := f.WriteManifest(&b, encode, func() error { return nil }); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func (v *version) decode(d *Decoder) error {
	v.table, v.tree = d.Table(), d.Tree()
	return nil
}

// Forks stay independent, and the last manifest stays readable while its pages are superseded and collected.
func TestCollectionsMatchMaps(t *testing.T) {
	for seed, cache := range []int64{80 << 10, 400 << 10, 1 << 30} {
		t.Run(fmt.Sprint(cache), func(t *testing.T) {
			rng, d := rand.New(rand.NewPCG(uint64(seed), 1)), &disk{}
			f := d.file(cache)
			saved := newVersion(f)
			for range 4 {
				versions := []*version{saved, saved.fork(), saved.fork()}
				var manifest []byte
				for step := range 50 {
					v := versions[rng.IntN(3)]
					v.change(rng)
					versions[rng.IntN(3)] = v.fork()
					versions[rng.IntN(3)].check(t, rng)
					if step == 10 || step == 25 {
						manifest, saved = v.manifest(t, f), &version{rows: maps.Clone(v.rows), keys: maps.Clone(v.keys)}
					}
					if step%8 == 0 {
						runtime.GC()
					}
				}
				if s := f.cfg.Cache.Stats(); s.Used > cache {
					t.Fatalf("the cache is over its limit: %+v", s)
				}
				f.Release()
				f = d.file(cache)
				if err := f.ReadManifest(manifest, int64(len(d.data)), saved.decode); err != nil {
					t.Fatal(err)
				}
				saved.check(t, rng)
			}
		})
	}
}

func TestLoadedTreeShrinksToNothing(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	v := newVersion(new(disk).file(1 << 20))
	v.tree.BeginLoad()
	for range 6000 {
		n := rng.Uint64N(3000)
		v.keys[keyOf(n)] = strings.Repeat("v", int(n))
		v.tree.Set(keyOf(n), v.keys[keyOf(n)])
	}
	if err := v.tree.EndLoad(func() error { return nil }); err != nil {
		t.Fatal(err)
	}
	for i, n := range rng.Perm(3000) {
		if i%490 == 0 {
			v.check(t, rng)
		}
		v.tree.Delete(keyOf(uint64(n)))
		delete(v.keys, keyOf(uint64(n)))
	}
	v.check(t, rng)
}

func pagesOf(f *File, n int) (pages []*page) {
	for i := range n {
		pages = append(pages, f.newPage(bytes.Repeat([]byte{byte(i)}, 1000), unwritten))
	}
	return pages
}

func readAll(pages []*page) (err error) {
	defer Catch(&err)
	for i, p := range pages {
		if p.bytes()[999] != byte(i) {
			return fmt.Errorf("page %d has other content", i)
		}
	}
	return nil
}

func TestScanKeepsTheWorkingSet(t *testing.T) {
	f := new(disk).file(100_000)
	hot, cold := pagesOf(f, 30), pagesOf(f, 1000)
	for _, p := range cold[:300] {
		p.bytes()
		if err := readAll(hot); err != nil {
			t.Fatal(err)
		}
	}
	err := readAll(cold)
	before := f.cfg.Cache.Stats().Misses
	if err := errors.Join(err, readAll(hot)); err != nil || f.cfg.Cache.Stats().Misses != before {
		t.Errorf("%d misses after a scan, error %v", f.cfg.Cache.Stats().Misses-before, err)
	}
}

func TestConcurrentReadersAndEviction(t *testing.T) {
	f := new(disk).file(5000)
	shared := pagesOf(f, 20)
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			for range 200 {
				if err := errors.Join(readAll(shared), readAll(pagesOf(f, 10))); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
}

func TestFullDiskLosesNothing(t *testing.T) {
	d := &disk{full: true}
	f := d.file(5000)
	pages := pagesOf(f, 50)
	if err := readAll(pages); err != nil || !errors.Is(f.Err(), errFull) {
		t.Fatalf("read: %v; file: %v", err, f.Err())
	}
	if err := f.WriteManifest(io.Discard, func(e *Encoder) { e.page(pages[0]) }, nil); !errors.Is(err, errFull) {
		t.Errorf("manifest: %v", err)
	}
	d.full = false
	pagesOf(f, 1)
	if err := errors.Join(readAll(pages), f.Err()); err != nil || f.cfg.Cache.Stats().Used > 5000 {
		t.Errorf("with space again: %v, %+v", err, f.cfg.Cache.Stats())
	}
}

func TestDamagedPageIsAFault(t *testing.T) {
	d := &disk{}
	pages := pagesOf(d.file(1), 3)
	d.data[1500] ^= 1
	var fault *Fault
	if err := readAll(pages); !errors.As(err, &fault) {
		t.Errorf("got %v", err)
	}
}

func TestSpaceIsReusedWithoutOverlap(t *testing.T) {
	rng, f := rand.New(rand.NewPCG(1, 3)), new(disk).file(1)
	var held [500]struct{ block, n int64 }
	for range 50_000 {
		h := &held[rng.IntN(len(held))]
		f.space.free(h.block, h.n)
		h.n = 1 + rng.Int64N(80)
		h.block = f.space.find(h.n)
		for b := h.block; b < h.block+h.n; b++ {
			if f.space.live.word(b/64)>>(b%64)&1 != 0 {
				t.Fatalf("block %d was given out twice", b)
			}
		}
		f.claim(h.block, h.n)
	}
	if used := int64(len(held) * 40); f.space.end > used*3/2 {
		t.Errorf("%d blocks for about %d in use", f.space.end, used)
	}
}

func FuzzManifest(f *testing.F) {
	file := new(disk).file(10_000)
	v := newVersion(file)
	for n := range uint64(100) {
		v.table.Set(n, "row")
		v.tree.Set(keyOf(n), "value")
	}
	seed := v.manifest(f, file)
	f.Add(seed[:len(seed)-crc32.Size])
	f.Fuzz(func(t *testing.T, b []byte) {
		b = binary.BigEndian.AppendUint32(slices.Clone(b), crc32.Checksum(b, castagnoli))
		if err := new(disk).file(1).ReadManifest(b, 1<<20, new(version).decode); err != nil && err != ErrManifest {
			t.Error(err)
		}
	})
}
