package match

import (
	"encoding/binary"
	"hash/fnv"
	"slices"

	"graticule/cypher/internal/eval"
	"graticule/graph"
)

// A patternJoin puts the rows of one part of a pattern, its side, into a table
// by the nodes it has in common with the other part, whose rows then look them
// up. Without such nodes it goes by the operands of an equality, which a filter behind it
// checks, and without these it gives every pair.
// A table that outgrows the memory goes to files (putoff.go).
type patternJoin struct {
	Side  []Op
	outer []int    // slots of earlier clauses that the side reads
	on    []int    // slots of the nodes
	slots []int    // that the side fills for the rows
	right []*Rel   // relationships of the side
	left  [][]*Rel // for each of these, those of the other part from which it must differ

	probed, stored eval.Expr // the operands of the other part and of the side; nil: none
}

// joining is the state of a join in a run.
type joining struct {
	*patternJoin
	holding
	r      *eval.Run
	late   *LateJoin
	solve  eval.Push
	filled bool
	paired bool          // an operand has failed: every pair goes on, so that conditions decide in their order
	filed  bool          // the table is in files
	made   []graph.Value // values of outer that the table was made for
	keys   []byte        // of the rows, 8 bytes for each node
	values []graph.Value // of the rows, len(slots) for each
	head   map[string]int32
	next   []int32 // row with the same key, -1: none
	last   []int32 // of a key, by its first row
	key    []byte
}

// holding counts what a step keeps in memory.
type holding struct {
	held   int64
	holder *int64 // what counts it too; nil: nothing
}

func (h *holding) hold(n int64) {
	if h.held += n; h.holder != nil {
		*h.holder += n
	}
}

// build is the step of a join.
func (h *patternJoin) build(r *eval.Run, next eval.Push) eval.Push {
	j := &joining{patternJoin: h, r: r, holding: holding{holder: r.Holder}, head: map[string]int32{}}
	emit := next
	if len(h.left) > 0 && len(h.right) > 0 {
		emit = func(f eval.Frame) error {
			if !h.apart(f) {
				return nil
			}
			return next(f)
		}
	}
	j.late = newLateJoin(r, emit, h.slots...)
	j.solve = Solver(r, h.Side, j.take, r.ByRow(j.take))
	return func(f eval.Frame) error { return j.lookUp(f, emit) }
}

// lookUp hands on what fits the row.
func (j *joining) lookUp(f eval.Frame, next eval.Push) error {
	if !j.filled || !j.fits(f) {
		if err := j.fill(f); err != nil {
			return err
		}
	}
	if matches := j.keyOf(f, j.probed); !j.filled {
		return j.lookUp(f, next)
	} else if !matches {
		return nil
	}
	if j.filed {
		return j.late.putOff(j.key, f)
	}
	first, ok := j.head[string(j.key)]
	if !ok {
		return nil
	}
	for at := first; at >= 0; at = j.next[at] {
		if err := j.r.Alive(); err != nil {
			return err
		}
		copyTo(f, j.slots, j.values[int(at)*len(j.slots):])
		if err := next(f); err != nil {
			return err
		}
	}
	return nil
}

func copyTo(f eval.Frame, slots []int, values []graph.Value) {
	for i, s := range slots {
		f[s] = values[i]
	}
}

// fits tells whether the table was made for what the row has of earlier clauses.
func (j *joining) fits(f eval.Frame) bool {
	for i, s := range j.outer {
		if a, b := j.made[i], f[s]; a.Kind() != b.Kind() || graph.Compare(a, b) != 0 {
			return false
		}
	}
	return true
}

// fill makes the table for what the row has of earlier clauses. Rows that wait
// for the one before are joined with that first.
func (j *joining) fill(f eval.Frame) error {
	if err := j.late.Settle(); err != nil {
		return err
	}
	j.late.Close()
	j.empty()
	j.filed, j.filled = false, true
	j.made = j.made[:0]
	for _, s := range j.outer {
		j.made = append(j.made, f[s])
	}
	return j.solve(append(eval.Frame(nil), f...))
}

func (j *joining) empty() {
	j.keys, j.values, j.next, j.last = j.keys[:0], j.values[:0], j.next[:0], j.last[:0]
	clear(j.head)
	j.r.Shrink(j.held)
	j.hold(-j.held)
}

const (
	slotBytes = 24 // of a value that is kept
	joinBytes = 64 // of a row of a table, beside
)

// take puts a row of the side into the table.
func (j *joining) take(f eval.Frame) error {
	if !j.filled || !j.keyOf(f, j.stored) {
		return nil
	}
	row := int32(len(j.next))
	if j.filed {
		return j.file(f)
	}
	n := int64(len(j.key)+len(j.slots)*slotBytes) + joinBytes
	if err := j.r.Grow(n); err != nil {
		if !j.r.Spills(err, j.held) {
			return err
		}
		if err := j.spill(); err != nil {
			return err
		}
		return j.file(f)
	}
	j.hold(n)
	j.keys = append(j.keys, j.key...)
	for _, s := range j.slots {
		j.values = append(j.values, f[s])
	}
	j.next, j.last = append(j.next, -1), append(j.last, row)
	if first, ok := j.head[string(j.key)]; ok {
		j.next[j.last[first]] = row
		j.last[first] = row
	} else {
		j.head[string(j.key)] = row
	}
	if j.r.Outgrown(j.held) {
		return j.spill()
	}
	return nil
}

// file writes a row of the side, whose key is at hand, to the table in files.
func (j *joining) file(f eval.Frame) error {
	values := make([]graph.Value, len(j.slots))
	for i, s := range j.slots {
		values[i] = f[s]
	}
	return j.late.add(j.key, values...)
}

// spill writes the table to files.
func (j *joining) spill() error {
	size, width := len(j.key), len(j.slots) // all keys are of one size
	for row := range j.next {
		if err := j.late.add(j.keys[row*size:(row+1)*size], j.values[row*width:(row+1)*width]...); err != nil {
			return err
		}
	}
	j.filed = true
	j.empty()
	return nil
}

// keyOf sets the key of a row, and tells whether any row can match it. If the operand fails, the table must be
// filled again.
func (j *joining) keyOf(f eval.Frame, operand eval.Expr) (matches bool) {
	if j.key = j.key[:0]; operand != nil && !j.paired {
		v, err := operand(j.r, f)
		if err != nil {
			j.paired, j.filled = true, false
			return false
		}
		h := fnv.New64a()
		_, _ = h.Write(graph.AppendKey(j.key, v)) // a hash takes all bytes
		j.key = h.Sum(j.key)
		return !v.IsNull()
	}
	for _, s := range j.on {
		j.key = binary.BigEndian.AppendUint64(j.key, uint64(f[s].NodeID()))
	}
	return true
}

// apart tells whether no relationship of one part stands in the other.
func (h *patternJoin) apart(f eval.Frame) bool {
	for i, x := range h.right {
		switch v := f[x.Slot]; v.Kind() {
		case graph.KindRel:
			if usedBy(h.left[i], f, v.RelID()) {
				return false
			}
		case graph.KindList:
			if slices.ContainsFunc(v.AsList(), func(rel graph.Value) bool { return usedBy(h.left[i], f, rel.RelID()) }) {
				return false
			}
		}
	}
	return true
}

// hashJoin solves a node by an equality with a table of all candidates, made when the first row comes. A table that
// outgrows the memory goes to files, and the rows that look it up wait until the pattern has made all of them
// (putoff.go). Where either side of the equality fails, the pair goes on, so that conditions decide in their order.
func (n *Node) hashJoin(s seek, scan stepBuilder) stepBuilder {
	return func(r *eval.Run, next eval.Push) eval.Push {
		if len(n.Props) > 0 {
			next = n.check(false)(r, next)
		}
		all := scan(r, next)
		t := &hashTable{r: r, holding: holding{holder: r.Holder}, late: newLateJoin(r, next, n.Slot)}
		filled := false
		var failed []graph.NodeID
		fill := scan(r, func(f eval.Frame) error {
			r.Charge(1)
			v, err := s.keyOf(r, f, n.Slot)
			if err != nil {
				failed = append(failed, f[n.Slot].NodeID())
				return r.Check()
			}
			if v.IsNull() {
				return nil
			}
			t.key = graph.AppendKey(t.key[:0], v)
			return t.add(f[n.Slot].NodeID())
		})
		return func(f eval.Frame) error {
			if !filled {
				t.ids, filled = map[string][]graph.NodeID{}, true
				if err := fill(append(eval.Frame(nil), f...)); err != nil {
					return err
				}
			}
			v, err := s.value(r, f)
			if err != nil {
				return all(f)
			}
			if err := r.EachNode(failed, n.Slot, f, next); err != nil || v.IsNull() {
				return err
			}
			t.key = graph.AppendKey(t.key[:0], v)
			if t.ids == nil {
				return t.late.putOff(t.key, f)
			}
			return r.EachNode(t.ids[string(t.key)], n.Slot, f, next)
		}
	}
}

// hashTable finds nodes by keys.
type hashTable struct {
	holding
	r    *eval.Run
	late *LateJoin
	ids  map[string][]graph.NodeID // nil once it is in files
	key  []byte
}

// add adds a node whose key is t.key.
func (t *hashTable) add(id graph.NodeID) error {
	if t.ids == nil {
		return t.late.add(t.key, graph.NodeRef(id))
	}
	n := int64(len(t.key)) + eval.EntryBytes
	err := t.r.Grow(n)
	if err == nil {
		t.hold(n)
		t.ids[string(t.key)] = append(t.ids[string(t.key)], id)
		if !t.r.Outgrown(t.held) {
			return nil
		}
		return t.spill()
	}
	if !t.r.Spills(err, t.held) {
		return err
	}
	if err := t.spill(); err != nil {
		return err
	}
	return t.late.add(t.key, graph.NodeRef(id))
}

// spill writes the table to files.
func (t *hashTable) spill() error {
	for key, ids := range t.ids {
		for _, id := range ids {
			if err := t.late.add([]byte(key), graph.NodeRef(id)); err != nil {
				return err
			}
		}
	}
	t.ids = nil
	t.r.Shrink(t.held)
	t.hold(-t.held)
	return nil
}
