package archive

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"graticule/graphstore"
	"graticule/internal/objectstore"
	"graticule/internal/testing/golden"
	"graticule/replication"
	"graticule/replication/backup"
)

var epoch = time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)

func timeOf(index uint64) time.Time { return epoch.Add(time.Duration(index) * time.Second) }

// entry returns a lease at index 1, and otherwise a commit that creates one node.
func entry(index uint64) replication.Entry {
	env := replication.Envelope{Kind: replication.KindLease, Term: 1, Time: timeOf(index).UnixNano(), Payload: graphstore.EncodeLease(128, 0)}
	if index > 1 {
		c := graphstore.Commit{ID: graphstore.CommitID{Sequence: index}, Changeset: []byte{1, 0, 0, 0, 2, byte(index), 0}}
		env.Kind, env.Payload = replication.KindChangeset, c.Payload()
	}
	return replication.Entry{Term: 1, Index: index, Data: env.Append(nil)}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// fixture is an archive of the entries up to 40, with bases at 3 and 22, and the source's hash at each index.
type fixture struct {
	*Archive
	t      *testing.T
	root   string
	hashes map[uint64][32]byte
	keys   backup.Identities
}

func newFixture(t *testing.T, to backup.Recipients) *fixture {
	f := &fixture{t: t, root: filepath.Join(t.TempDir(), "orders"), hashes: map[uint64][32]byte{}}
	f.Archive = must(Claim(t.Context(), must(objectstore.Options{}.OpenTree(t.Context(), f.root)), NewOwner("c", "d", "orders", 1)))
	store := must(graphstore.Open(graphstore.Config{Dir: t.TempDir()}))
	defer store.Close()
	for index := uint64(1); index <= 40; index++ {
		must(store.Apply([]replication.Entry{entry(index)}))
		_, f.hashes[index], _ = store.ContentHash(t.Context())
		if index == 3 || index == 22 {
			dir := filepath.Join(t.TempDir(), "base")
			m := backup.Meta{Database: "orders", ID: "d", Position: must(store.Checkpoint(dir))}
			must(f.PutBase(t.Context(), Base{Index: index, Time: timeOf(index), Taken: timeOf(index)}, to,
				func(w io.Writer) error { return backup.Write(w, m, dir) }))
		}
	}
	for _, s := range []Span{{4, 10}, {11, 20}, {15, 18}, {21, 25}, {24, 30}, {31, 40}} { // two uploaders have overlapped
		f.put(s, MarkOf(entry(s.First-1)), to)
	}
	if err := errors.Join(f.PutHead(t.Context(), Span{31, 40}), f.PutHash(t.Context(), Hash{33, f.hashes[33]})); err != nil {
		t.Fatal(err)
	}
	return f
}

func (f *fixture) put(s Span, previous Mark, to backup.Recipients) {
	var entries []replication.Entry
	for index := s.First; index <= s.Last; index++ {
		entries = append(entries, entry(index))
	}
	if _, _, err := f.PutSegment(f.t.Context(), Header{Last: previous, Level: 3}, entries, to); err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) options(until Until) Restore {
	return Restore{Until: until, Keys: f.keys, Store: graphstore.Config{Dir: filepath.Join(f.t.TempDir(), "store")}}
}

func (f *fixture) restores(until Until, want uint64) Result {
	f.t.Helper()
	r := f.options(until)
	result, err := f.Restore(f.t.Context(), r)
	if err != nil || result.Txn != want || result.AtEnd != (want == 40) {
		f.t.Fatalf("until %s: %+v, %v; want %d", until, result, err, want)
	}
	if got := must(graphstore.CheckpointHash(f.t.Context(), r.Store.Dir)); got != f.hashes[want] {
		f.t.Errorf("until %s: the content is not that of %d", until, want)
	}
	return result
}

func (f *fixture) refuses(until Until, want string) {
	f.t.Helper()
	if result, err := f.Restore(f.t.Context(), f.options(until)); err == nil || !strings.Contains(err.Error(), want) {
		f.t.Errorf("until %s: %+v, %v; want an error with %q", until, result, err, want)
	}
}

func flip(t *testing.T, file string) {
	b := must(os.ReadFile(file))
	b[len(b)/2] ^= 1
	if err := os.WriteFile(file, b, 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestRestoreStopsBeforeThePoint(t *testing.T) {
	t.Parallel()
	f := newFixture(t, backup.Recipients{})
	for _, index := range []uint64{4, 5, 11, 17, 22, 23, 24, 31, 40} {
		f.restores(Until{Txn: index}, index-1)
		f.restores(Until{Time: timeOf(index)}, index-1)
	}
	f.restores(Until{Time: timeOf(17).Add(1)}, 17)
	f.restores(Until{}, 40)
	f.restores(Until{Txn: 41}, 40)
	f.restores(Until{Time: time.Now()}, 40)
	f.refuses(Until{Txn: 42}, "ends with transaction 40")
	f.refuses(Until{Time: time.Now().Add(time.Hour)}, "in the future")
	f.refuses(Until{Txn: 3}, "does not reach back")
	f.refuses(Until{Time: timeOf(3)}, "does not reach back")
	old := f.options(Until{})
	old.Level = replication.Level2
	if _, err := f.Restore(t.Context(), old); !errors.Is(err, replication.ErrFormatLevel) {
		t.Errorf("into an older cluster: %v", err)
	}
}

func TestLostAndDamagedFilesAreNamed(t *testing.T) {
	t.Parallel()
	f := newFixture(t, backup.Recipients{})
	first, last := f.locate(Span{4, 10}.segmentName()), f.locate(Span{31, 40}.segmentName())
	base := f.locate(Base{Index: 22, Time: timeOf(22), Taken: timeOf(22)}.name())
	flip(t, base)
	if r := f.restores(Until{}, 40); r.Base != 3 || len(r.Skipped) != 1 || !strings.Contains(r.Skipped[0], base) {
		t.Errorf("with a damaged base: %+v", r)
	}
	if _, _, err := f.Drill(t.Context(), f.options(Until{})); err == nil || !strings.Contains(err.Error(), base) {
		t.Errorf("drill with a damaged base: %v", err)
	}
	flip(t, base)
	flip(t, first)
	f.refuses(Until{Txn: 12}, first)
	_ = os.Remove(first)
	f.refuses(Until{Txn: 12}, first)
	f.refuses(Until{Time: timeOf(12)}, first)
	f.restores(Until{}, 40)
	_ = os.Remove(last)
	for _, until := range []Until{{}, {Txn: 32}, {Time: timeOf(35)}, {Time: time.Now()}} {
		f.refuses(until, last)
	}
	f.restores(Until{Txn: 31}, 30)
	f.put(Span{31, 40}, Mark{Index: 30, Term: 1, Digest: "of another log"}, backup.Recipients{})
	f.refuses(Until{}, "another history")
	if err := f.PutGap(t.Context(), Span{4, 10}); err != nil {
		t.Fatal(err)
	}
	f.refuses(Until{Txn: 12}, "4 to 10 were never archived")
}

func TestDrillComparesWithTheSource(t *testing.T) {
	t.Parallel()
	f := newFixture(t, backup.Recipients{})
	if r, h, err := f.Drill(t.Context(), f.options(Until{})); err != nil || h.Index != 33 || r.Txn != 40 {
		t.Errorf("%+v, %d, %v", r, h.Index, err)
	}
	_ = f.PutHash(t.Context(), Hash{35, f.hashes[34]})
	if _, _, err := f.Drill(t.Context(), f.options(Until{})); !errors.Is(err, ErrMismatch) {
		t.Errorf("with a wrong hash: %v", err)
	}
}

func TestEncryptedArchiveNeedsItsKey(t *testing.T) {
	t.Parallel()
	keys := func() (backup.Identities, backup.Recipients) {
		secret, public, _ := backup.GenerateKey()
		file := filepath.Join(t.TempDir(), "key")
		utf16 := []byte{0xff, 0xfe}
		for _, c := range []byte("# a comment\r\n" + secret + " \r\n") {
			utf16 = append(utf16, c, 0)
		}
		_ = os.WriteFile(file, utf16, 0o600)
		return must(backup.ReadIdentities(file)), must(backup.ParseRecipients([]string{public}))
	}
	right, to := keys()
	f := newFixture(t, to)
	f.refuses(Until{}, "no key was given")
	f.keys, _ = keys()
	f.refuses(Until{}, "wrong key")
	if tail, _, err := f.Tail(t.Context()); err != nil || tail.Last != MarkOf(entry(40)) {
		t.Errorf("an uploader, which has no key: %+v, %v", tail, err)
	}
	f.keys = right
	f.restores(Until{Txn: 30}, 29)
	if err := os.Truncate(f.locate(Base{Index: 22, Time: timeOf(22), Taken: timeOf(22)}.name()), 60); err != nil { // in its header
		t.Fatal(err)
	}
	if r := f.restores(Until{}, 40); r.Base != 3 {
		t.Errorf("with a damaged base: %+v", r)
	}
}

func TestRestoreDoesNotPassTheEnding(t *testing.T) {
	t.Parallel()
	f := newFixture(t, backup.Recipients{})
	if err := f.PutEnding(t.Context(), Ending{timeOf(50), "it was dropped"}); err != nil {
		t.Fatal(err)
	}
	f.restores(Until{}, 40)
	f.restores(Until{Time: timeOf(50)}, 40)
	f.refuses(Until{Time: timeOf(51)}, "it was dropped")
	if err := f.PutEnding(t.Context(), Ending{}); err != nil {
		t.Fatal(err)
	}
	f.restores(Until{Time: timeOf(51)}, 40)
}

func TestLocationHasOneHistory(t *testing.T) {
	t.Parallel()
	f := newFixture(t, backup.Recipients{})
	for _, other := range []Owner{NewOwner("clone", "d", "orders", 1), NewOwner("c", "e", "orders", 1), NewOwner("c", "d", "orders", 2)} {
		if _, err := Claim(t.Context(), f.tree, other); !errors.Is(err, ErrOtherHistory) {
			t.Errorf("%+v: %v", other, err)
		}
	}
	if err := Check(t.Context(), f.tree, f.Owner); err != nil {
		t.Error(err)
	}
}

func TestCommitsAroundAPoint(t *testing.T) {
	t.Parallel()
	f := newFixture(t, backup.Recipients{})
	c := must(f.List(t.Context(), 0))
	for point, want := range map[Until][2]uint64{{Txn: 21}: {14, 27}, {Time: timeOf(21)}: {14, 27}, {}: {34, 40}, {Txn: 1}: {4, 10}} {
		before, after, err := f.Around(t.Context(), c, point, 7, func(Commit) bool { return true }, f.keys)
		all := append(before, after...)
		if err != nil || len(all) != int(want[1]-want[0]+1) || all[0].Txn != want[0] || all[0].NodesCreated != 1 {
			t.Errorf("around %s: %+v, %v", point, all, err)
		}
	}
}

// Whatever retention deletes, each state since its limit that could be restored still can.
func TestRetentionNeverBreaksAChain(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	restorable := func(c *Contents, index uint64) bool {
		for _, w := range c.Windows() {
			if w.Base.Index <= index && index <= w.Last {
				return true
			}
		}
		return false
	}
	for range 300 {
		var c Contents
		for last := uint64(1); last < 60; last++ {
			if random.IntN(8) == 0 {
				c.Bases = append(c.Bases, Base{Index: last, Time: timeOf(last), Taken: timeOf(last)})
			}
			if random.IntN(3) == 0 {
				c.Segments = append(c.Segments, Segment{Span: Span{last - min(last-1, random.Uint64N(8)), last}})
			}
		}
		since := random.Uint64N(70)
		expired, kept := c.Split(timeOf(since))
		if len(expired.Bases)+len(kept.Bases) != len(c.Bases) || len(kept.Bases) > 1 && !kept.Bases[1].Taken.After(timeOf(since)) {
			t.Fatalf("since %d: keeps %+v", since, kept.Bases)
		}
		for index := since; index < 60; index++ {
			if restorable(&c, index) != restorable(&kept, index) {
				t.Fatalf("since %d: state %d of %+v is lost", since, index, c)
			}
		}
	}
}

func TestFormatIsPinned(t *testing.T) {
	entries := []replication.Entry{entry(12345678), {Term: 2, Index: 12345679}}
	h := Header{History: "0123456789abcdef", Level: 3, Previous: Mark{Index: 12345677, Term: 1}, Last: MarkOf(entries[1]), Time: 5}
	names := []string{h.span().segmentName(), Base{Index: 7, Time: epoch, Taken: epoch, Keys: 1}.name(), Hash{Index: 7}.name()}
	pinned := golden.Check(t, "archive.golden",
		golden.Bytes{Name: "segment", Data: must(encodeSegment(h, entries, backup.Recipients{}))},
		golden.Bytes{Name: "owner", Data: must(json.Marshal(NewOwner("c", "d", "orders", 1)))},
		golden.Bytes{Name: "names", Data: []byte(strings.Join(names, "\n"))},
		golden.Bytes{Name: "end", Data: must(json.Marshal(Ending{epoch, "it was dropped"}))})
	got, read, err := decodeSegment(pinned[0].Data, backup.Identities{})
	if err != nil || got != h || !bytes.Equal(read[0].Data, entries[0].Data) {
		t.Errorf("read as %+v, %v", got, err)
	}
}

func FuzzSegment(f *testing.F) {
	f.Add(must(encodeSegment(Header{Last: MarkOf(entry(1))}, []replication.Entry{entry(1)}, backup.Recipients{})))
	f.Add(AppendEntries(nil, []replication.Entry{entry(1), entry(2)}))
	f.Fuzz(func(t *testing.T, b []byte) {
		_, _ = readHeader(bytes.NewReader(b))
		if h, entries, err := decodeSegment(b, backup.Identities{}); err == nil && entries[0].Index != h.Previous.Index+1 {
			t.Errorf("%+v begins at %d", h, entries[0].Index)
		}
		entries, _ := DecodeEntries(b, 1)
		for _, e := range entries {
			_, _ = graphstore.CountChanges(e.Data)
		}
		if s, ok := parseSegment(objectstore.File{Name: string(b)}); ok && s.segmentName() != string(b) {
			t.Errorf("%q is read as %+v", b, s)
		}
	})
}
