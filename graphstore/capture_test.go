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
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"graticule/graph"
	"graticule/internal/room"
	"graticule/internal/testing/golden"
	"graticule/internal/testing/testseed"
	"graticule/replication"
)

// captureLog is a store on disk with a log whose entries are a second apart.
type captureLog struct {
	t       testing.TB
	cfg     Config
	store   *Store
	ids     *LeasedIDs
	entries []replication.Entry
}

func newCaptureLog(t testing.TB, cfg Config) *captureLog {
	cfg.Dir, cfg.Strict = filepath.Join(t.TempDir(), "store"), true
	l := &captureLog{t: t, cfg: cfg, store: must[*Store](t)(Open(cfg))}
	t.Cleanup(func() { _ = l.store.Close() })
	l.ids = NewLeasedIDs(func(_ context.Context, nodes, rels uint32) (Lease, error) {
		return l.add(replication.KindLease, EncodeLease(nodes, rels)).(Lease), nil
	})
	return l
}

func (l *captureLog) check(err error) {
	if err != nil {
		l.t.Helper()
		l.t.Fatal(err)
	}
}

func (l *captureLog) reopen() {
	l.check(l.store.Close())
	l.store = must[*Store](l.t)(Open(l.cfg))
}

func (l *captureLog) add(kind replication.EntryKind, payload []byte) any {
	index := uint64(len(l.entries) + 1)
	env := replication.Envelope{Kind: kind, Term: 1, Time: int64(index) * 1e9, Payload: payload}
	l.entries = append(l.entries, replication.Entry{Term: 1, Index: index, Data: env.Append(nil)})
	result := must[[]replication.Result](l.t)(l.store.Apply(l.entries[index-1:]))[0]
	l.check(result.Err)
	return result.Value
}

func (l *captureLog) set(mode CaptureMode) ChangePosition {
	l.add(replication.KindCapture, CaptureSetting{mode, l.store.Capture().Version + 1}.Append(nil))
	return l.store.Capture().Last
}

// writer is a transaction by names.
type writer struct {
	*Tx
	l *captureLog
}

func (l *captureLog) write(f func(writer)) ChangePosition {
	tx := must[*Tx](l.t)(l.store.Begin(context.Background(), TxConfig{Write: true, IDs: l.ids}))
	defer tx.Close()
	f(writer{tx, l})
	if c := must[*Commit](l.t)(tx.Prepare()); c != nil {
		c.ID.Sequence = uint64(len(l.entries) + 1)
		l.check(errors.Join(c.Describe([]byte("who")), c.Decodable()))
		l.add(replication.KindChangeset, c.Payload())
	}
	return l.store.Capture().Last
}

func (w writer) label(name string) graph.LabelID {
	return must[graph.LabelID](w.l.t)(w.EnsureLabel(name))
}
func (w writer) key(name string) graph.KeyID { return must[graph.KeyID](w.l.t)(w.EnsureKey(name)) }
func (w writer) done(_ bool, err error)      { w.l.check(err) }

func (w writer) node(label string, id int64) graph.NodeID {
	n := must[graph.NodeID](w.l.t)(w.CreateNode([]graph.LabelID{w.label(label)}))
	w.done(w.SetNodeProperty(n, w.key("id"), graph.Int(id)))
	return n
}

func (w writer) rel(start, end graph.NodeID) graph.RelID {
	return must[graph.RelID](w.l.t)(w.CreateRel(must[graph.TypeID](w.l.t)(w.EnsureType("R")), start, end))
}

func propertiesOf(m *graph.Map) (text string) {
	for i := range m.Len() {
		k, v := m.At(i)
		text += fmt.Sprintf(" %s=%s", k, literal(v))
	}
	return text
}

func changeText(c *Change) string {
	side := func(e *EntityState) string {
		if e == nil {
			return "-"
		}
		return "(" + strings.Join(e.Labels, ":") + propertiesOf(e.Properties) + ")"
	}
	keys := func(keys []EntityKey) (text string) {
		for _, k := range keys {
			text += " #" + k.Label + propertiesOf(k.Values)
		}
		return text
	}
	text := fmt.Sprintf("%s%d %s > %s%s", c.Type, c.ID, side(c.Before), side(c.After), keys(c.Keys))
	if c.Relationship {
		text += fmt.Sprintf(" from %d%v%s to %d%v%s",
			c.Start.ID, c.Start.Labels, keys(c.Start.Keys), c.End.ID, c.End.Labels, keys(c.End.Keys))
	}
	return text
}

func readChanges(s *Store, after ChangePosition) (texts []string, at []ChangePosition, _ error) {
	tx, err := s.Begin(context.Background(), TxConfig{})
	if err != nil {
		return nil, nil, err
	}
	defer tx.Close()
	err = tx.ReadChanges(context.Background(), after, func(commit *ChangeCommit, seq uint32, c *Change) error {
		if string(commit.Description) != "who" {
			return fmt.Errorf("description %q", commit.Description)
		}
		texts, at = append(texts, changeText(c)), append(at, ChangePosition{commit.Index, seq, commit.Time})
		return nil
	})
	return texts, at, err
}

func (l *captureLog) expect(after ChangePosition, want ...string) {
	l.t.Helper()
	if got, _, err := readChanges(l.store, after); err != nil || !slices.Equal(got, want) {
		l.t.Fatalf("%v\n%s\nwant\n%s", err, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func (l *captureLog) refuses(after ChangePosition, want error) {
	l.t.Helper()
	if got, _, err := readChanges(l.store, after); !errors.Is(err, want) || len(got) > 0 {
		l.t.Fatalf("after %v: %d changes, %v; want %v", after, len(got), err, want)
	}
}

func (l *captureLog) earliest() ChangePosition {
	tx := must[*Tx](l.t)(l.store.Begin(context.Background(), TxConfig{}))
	defer tx.Close()
	return must[ChangePosition](l.t)(tx.EarliestChange())
}

func TestCapturedEvents(t *testing.T) {
	l := newCaptureLog(t, Config{})
	l.write(func(w writer) {
		must[graph.Constraint](t)(w.CreateConstraint(graph.Constraint{
			Name: "k", Type: graph.ConstraintNodeKey, Label: "A", Properties: []string{"id"},
		}))
	})
	l.write(func(w writer) { w.node("A", 1) })
	from := l.set(CaptureFull)
	var pending []string
	next := l.write(func(w writer) {
		w.done(w.SetRelProperty(w.rel(0, w.node("B", 2)), w.key("w"), graph.Int(1)))
		w.done(w.SetNodeProperty(0, w.key("name"), graph.String("x")))
		w.done(w.DeleteNode(w.node("B", 3)))
		l.check(w.EachChange(func(c *Change) error {
			pending = append(pending, changeText(c))
			return nil
		}))
	})
	l.expect(from, "0 (A id=1) > (A id=1 name='x') #A id=1", "1 - > (B id=2)", "R0 - > ( w=1) from 0[A] #A id=1 to 1[B]")
	l.expect(from, pending...)
	l.set(CaptureDiff)
	l.write(func(w writer) { w.done(w.DeleteNode(w.node("B", 4))) }) // no net change
	l.write(func(w writer) {
		w.done(w.SetNodeProperty(0, w.key("name"), graph.Null))
		w.done(w.SetNodeProperty(0, w.key("age"), graph.Int(7)))
		w.done(w.AddLabel(0, w.label("B")))
		w.done(w.DeleteNode(1))
		w.done(w.DeleteRel(0))
	})
	l.reopen()
	l.expect(next, "R0 ( w=1) > - from 0[A] #A id=1 to 1[B]", "1 (B id=2) > -", "0 (A name='x') > (A:B age=7) #A id=1")

	var stored []golden.Bytes
	it := must[*pebble.Iterator](t)(l.store.db.NewIter(&pebble.IterOptions{UpperBound: []byte{prefixFormat + 1}}))
	for it.First(); it.Valid(); it.Next() {
		stored = append(stored, golden.Bytes{Name: fmt.Sprintf("%x", it.Key()), Data: slices.Clone(it.Value())})
	}
	l.check(it.Close())
	golden.Check(t, "changes.golden", append(stored, golden.Bytes{Name: "setting", Data: l.entries[from.Index-1].Data},
		golden.Bytes{Name: "described", Data: l.entries[len(l.entries)-1].Data})...)
}

func TestChangePositionsAreChecked(t *testing.T) {
	l := newCaptureLog(t, Config{})
	l.refuses(ChangePosition{}, ErrCaptureOff)
	first := l.set(CaptureFull)
	at := l.write(func(w writer) { w.node("A", 1) })
	last := l.write(func(w writer) { w.node("A", 2) })
	l.refuses(ChangePosition{at.Index, 1, at.Time}, ErrUnknownSeq)
	l.refuses(ChangePosition{at.Index, 0, at.Time + 1}, ErrOtherCommit)
	l.refuses(ChangePosition{first.Index + 1, 0, 0}, ErrUnknownCommit) // a lease
	l.add(replication.KindCapture, CaptureSetting{CaptureOff, 1}.Append(nil))
	l.expect(ChangePosition{at.Index, 0, at.Time}, "1 - > (A id=2)")
	l.set(CaptureOff)
	l.refuses(last, ErrCaptureOff)
	l.write(func(w writer) { w.node("A", 3) })
	again := l.set(CaptureDiff)
	l.refuses(last, ErrBeforeCapture)
	l.write(func(w writer) { w.node("A", 4) })
	if kept := must[retained](t)(l.store.expireOnce(time.Now())); kept.floor.Index != last.Index || l.earliest() != again {
		t.Errorf("retained %+v, earliest %v", kept, l.earliest())
	}
	l.expect(again, "3 - > (A id=4)")
}

// TestReplicasCaptureAlike replays random commits, small and large, in random batches and through a checkpoint.
func TestReplicasCaptureAlike(t *testing.T) {
	seed := testseed.For(t)
	rng := rand.New(rand.NewPCG(seed, 1))
	l := newCaptureLog(t, Config{})
	from := l.set(CaptureFull)
	var nodes []graph.NodeID
	for i := range 150 {
		l.write(func(w writer) {
			for range []int{1, 1, 2, 5, 1, 3, 1, 1, 1, 900}[i%10] {
				nodes = append(nodes, w.node("A", rng.Int64()))
				w.rel(nodes[rng.IntN(len(nodes))], nodes[len(nodes)-1])
			}
			value := graph.Int(rng.Int64())
			if i%50 == 7 { // past capturedMax in one batch, and past batchMax
				value = graph.String(strings.Repeat("v", 9<<20))
			}
			w.done(w.SetNodeProperty(nodes[rng.IntN(min(len(nodes), 2))], w.key("v"), value))
		})
	}
	want, at, err := readChanges(l.store, from)
	l.check(err)
	other, copied := newCaptureLog(t, Config{}), newCaptureLog(t, Config{})
	for rest := l.entries; len(rest) > 0; {
		n := min(len(rest), 1+rng.IntN(60))
		for i, r := range must[[]replication.Result](t)(other.store.Apply(rest[:n])) {
			if r.Value == nil && rest[i].Index != from.Index {
				t.Fatalf("entry %d has no result", rest[i].Index)
			}
		}
		rest = rest[n:]
	}
	dir := filepath.Join(t.TempDir(), "copy")
	must[replication.Position](t)(other.store.Checkpoint(dir))
	l.check(copied.store.Restore(dir))
	for _, i := range []int{0, rng.IntN(len(at)), rng.IntN(len(at)), len(at) - 1} {
		if got, where, err := readChanges(copied.store, at[i]); !slices.Equal(got, want[i+1:]) || !slices.Equal(where, at[i+1:]) {
			t.Fatalf("after %v: %d changes, %v; want %d", at[i], len(got), err, len(want)-i-1)
		}
	}
}

func TestChangesExpire(t *testing.T) {
	limits := make(chan ChangeRetention, 1)
	limits <- ChangeRetention{}
	retention := func() ChangeRetention {
		r := <-limits
		limits <- r
		return r
	}
	l, keeper := newCaptureLog(t, Config{ChangeRetention: retention}), newCaptureLog(t, Config{})
	expire := func(r ChangeRetention) {
		<-limits
		limits <- r
		l.check(l.store.save())
		l.check(l.store.exciseEvents(t.Context(), must[retained](t)(l.store.expireOnce(time.Now())).floor))
		l.reopen()
	}
	from := l.set(CaptureFull)
	var ends []ChangePosition
	for i := range int64(20) {
		ends = append(ends, l.write(func(w writer) {
			w.done(w.SetNodeProperty(w.node("A", i), w.key("v"), graph.String(strings.Repeat("v", 1000))))
			w.node("A", -i)
		}))
	}
	expire(ChangeRetention{Bytes: 4500})
	bytes, oldest := l.store.RetainedChanges()
	if l.earliest() != ends[14] || bytes < 4500 || bytes > 5600 || oldest.UnixNano() != ends[15].Time {
		t.Fatalf("earliest %v, %d bytes since %v", l.earliest(), bytes, oldest)
	}
	for _, gone := range []ChangePosition{from, ends[13], {ends[14].Index, 0, ends[14].Time}} {
		l.refuses(gone, ErrChangesExpired)
	}
	if got, _, err := readChanges(l.store, ChangePosition{ends[14].Index, 1, ends[14].Time}); len(got) != 10 {
		t.Fatalf("%d changes, %v", len(got), err)
	}
	expire(ChangeRetention{Time: time.Hour})
	if bytes, _ := l.store.RetainedChanges(); bytes != 0 || l.earliest() != ends[19] {
		t.Fatalf("earliest %v, %d bytes", l.earliest(), bytes)
	}
	l.expect(ChangePosition{ends[19].Index, 1, ends[19].Time}) // an idle reader has missed nothing
	must[[]replication.Result](t)(keeper.store.Apply(l.entries))
	if must[[32]byte](t)(l.store.Hash()) != must[[32]byte](t)(keeper.store.Hash()) {
		t.Error("retention has changed the hash")
	}
}

func TestNewDatabaseHasNoChanges(t *testing.T) {
	l := newCaptureLog(t, Config{})
	l.set(CaptureFull)
	l.write(func(w writer) { w.node("A", 1) })
	dir := filepath.Join(t.TempDir(), "seed")
	must[replication.Position](t)(l.store.Checkpoint(dir))
	l.check(Found(dir, 2))
	s := must[*Store](t)(Open(Config{Dir: dir}))
	defer s.Close()
	l.check(s.withEvents(func(it eventIterator) error {
		if bytes, _ := s.RetainedChanges(); it.First() || bytes != 0 || s.Capture() != (Capture{}) {
			return fmt.Errorf("%d bytes, %+v", bytes, s.Capture())
		}
		return nil
	}))
}

func TestDamagedEventsGiveAnError(t *testing.T) {
	l := newCaptureLog(t, Config{})
	from := l.set(CaptureFull)
	var ends []ChangePosition
	for i := range int64(4) {
		ends = append(ends, l.write(func(w writer) { w.node("A", i) }))
		if i == 0 {
			// A flush starts a compaction, whose sound output could replace the damaged table. Compact waits for it.
			l.check(errors.Join(l.store.save(), l.store.db.Compact(t.Context(), allKeys.Start, allKeys.End, false)))
		}
	}
	hash := must[[32]byte](t)(l.store.Hash())
	for _, table := range slices.Concat(must[[][]pebble.SSTableInfo](t)(l.store.db.SSTables())...) {
		if table.Smallest.UserKey[0] == prefixEvents {
			path := filepath.Join(l.cfg.Dir, tableName(table))
			b := must[[]byte](t)(os.ReadFile(path))
			b[10] ^= 0xff
			l.check(os.WriteFile(path, b, 0o600))
		}
	}
	l.store.damage.suspect(anyTable)
	l.check(l.store.mend(t.Context()))
	l.reopen()
	l.refuses(from, ErrChangesExpired)
	l.expect(ends[1], "2 - > (A id=2)", "3 - > (A id=3)")
	if must[[32]byte](t)(l.store.Hash()) != hash {
		t.Error("the repair has changed the hash")
	}
}

func TestFullDiskGivesUpLargeEvents(t *testing.T) {
	free := uint64(2 << 20)
	watch := must[*room.Watch](t)(room.Open(room.Config{
		Dir: t.TempDir(), Low: 8 << 20, Reserve: 1 << 20, Free: func(string) (uint64, error) { return atomic.LoadUint64(&free), nil },
	}))
	l := newCaptureLog(t, Config{Room: watch})
	l.write(func(w writer) {
		w.done(w.SetNodeProperty(w.node("A", 0), w.key("v"), graph.String(strings.Repeat("v", 3<<20))))
		w.node("A", 1)
	})
	from := l.set(CaptureFull)
	small := l.write(func(w writer) { w.done(w.DeleteNode(1)) })
	l.expect(from, "1 (A id=1) > -")
	large := l.write(func(w writer) { w.done(w.DeleteNode(0)) })
	if !EntryFrees(l.entries[large.Index-1].Data) {
		t.Error("a described deletion does not count as freeing space")
	}
	l.refuses(small, ErrChangesExpired)
	atomic.StoreUint64(&free, 1<<30) // for the flush; the watch does not run, and goes on refusing writes
	l.reopen()
	l.refuses(small, ErrChangesExpired)
	l.expect(large)
}

func FuzzDecodeEvent(f *testing.F) {
	f.Add([]byte{1, 0, 0, 8, 3, 0, 0, 1, 2, 2, 2, 2, 0, 3, 2, 1, 0, 1, 0, 0, 2, 2, 2, 0, 3, 2, 1, 1, 0})
	f.Fuzz(func(t *testing.T, b []byte) {
		if c, err := newState().decodeEvent(b); err == nil && c.Before == nil && c.After == nil {
			t.Error("a change without a state")
		}
	})
}
