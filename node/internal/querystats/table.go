package querystats

import (
	"cmp"
	"hash/maphash"
	"maps"
	"slices"
	"sync"
	"time"
)

const (
	entriesMax = 1000
	shapesMax  = 2000
)

var seed = maphash.MakeSeed()

// Execution is one finished run of a statement that parsed.
type Execution struct {
	Database, User, Statement string
	Took                      time.Duration
	Rows                      int64
	Failed                    bool
}

// Stats sums up the executions of one fingerprint in one database.
type Stats struct {
	Fingerprint string `json:"fingerprint"`
	Database    string `json:"database"`
	Statement   string `json:"statement"`
	Calls       int64  `json:"calls"`
	Failures    int64  `json:"failures"`
	Rows        int64  `json:"rows"`
	TotalMicros int64  `json:"totalMicros"`
	MaxMicros   int64  `json:"maxMicros"`
}

type key struct {
	shape          uint64
	database, user string
}

type entry struct {
	shape                 *Shape
	calls, failures, rows int64
	total, longest        time.Duration
	lastUse               uint64
}

// Table holds the statistics of one server. The zero value is ready for use.
type Table struct {
	mu      sync.Mutex
	shapes  map[uint64]*Shape // by hash of the statement as it was sent
	entries map[key]*entry
	uses    uint64
}

// Shape returns the shape of a statement that parsed. In any other, a secret might not be a literal.
func (t *Table) Shape(statement string) *Shape {
	shape := t.lockWithShape(statement)
	t.mu.Unlock()
	return shape
}

// lockWithShape returns with t.mu held, but does not hold it while it reads a new statement.
func (t *Table) lockWithShape(statement string) *Shape {
	hash := maphash.String(seed, statement)
	t.mu.Lock()
	if shape := t.shapes[hash]; shape != nil {
		return shape
	}
	t.mu.Unlock()
	shape := shapeOf(statement)
	t.mu.Lock()
	if t.shapes == nil {
		t.shapes, t.entries = map[uint64]*Shape{}, map[key]*entry{}
	} else if len(t.shapes) >= shapesMax {
		clear(t.shapes)
	}
	t.shapes[hash] = shape
	return shape
}

// Record counts an execution.
func (t *Table) Record(x Execution) {
	shape := t.lockWithShape(x.Statement)
	defer t.mu.Unlock()
	k := key{shape.hash, x.Database, x.User}
	e := t.entries[k]
	if e == nil {
		if len(t.entries) >= entriesMax {
			t.evict()
		}
		e = &entry{shape: shape}
		t.entries[k] = e
	}
	t.uses++
	e.lastUse = t.uses
	e.calls++
	e.rows += x.Rows
	e.total += x.Took
	e.longest = max(e.longest, x.Took)
	if x.Failed {
		e.failures++
	}
}

// evict drops the least recently used half of the cheaper half. Costly statements stay, and frequent new ones have
// time to become costly.
func (t *Table) evict() {
	all := slices.SortedFunc(maps.Values(t.entries), func(a, b *entry) int { return cmp.Compare(a.total, b.total) })
	cheap := all[:len(all)/2]
	slices.SortFunc(cheap, func(a, b *entry) int { return cmp.Compare(a.lastUse, b.lastUse) })
	for _, e := range cheap[:len(cheap)/2] {
		e.calls = 0
	}
	maps.DeleteFunc(t.entries, func(_ key, e *entry) bool { return e.calls == 0 })
}

// Forget drops the statistics of a database.
func (t *Table) Forget(database string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.entries, func(k key, _ *entry) bool { return k.database == database })
}

// List returns the statistics of the executions that visible admits.
func (t *Table) List(visible func(database, user string) bool) []Stats {
	t.mu.Lock()
	entries := make(map[key]entry, len(t.entries))
	for k, e := range t.entries {
		entries[k] = *e
	}
	t.mu.Unlock()
	var all []Stats
	for k, e := range entries {
		if visible(k.database, k.user) {
			all = append(all, Stats{
				Fingerprint: e.shape.Fingerprint(), Database: k.database, Statement: e.shape.Text,
				Calls: e.calls, Failures: e.failures, Rows: e.rows,
				TotalMicros: e.total.Microseconds(), MaxMicros: e.longest.Microseconds(),
			})
		}
	}
	return Merge(all)
}

// Merge adds up the statistics that share a database and a fingerprint. The result is unordered.
func Merge(all []Stats) []Stats {
	sums := map[[2]string]Stats{}
	for _, s := range all {
		k := [2]string{s.Database, s.Fingerprint}
		sum := sums[k]
		s.Calls += sum.Calls
		s.Failures += sum.Failures
		s.Rows += sum.Rows
		s.TotalMicros += sum.TotalMicros
		s.MaxMicros = max(s.MaxMicros, sum.MaxMicros)
		sums[k] = s
	}
	return slices.AppendSeq([]Stats{}, maps.Values(sums))
}
