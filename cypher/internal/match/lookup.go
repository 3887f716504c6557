package match

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	"graticule/cypher/fn"
	"graticule/cypher/internal/eval"
	"graticule/graph"
)

// A pattern that is tied to its input only by an equality is a join, whether it stands in MATCH, OPTIONAL MATCH, CALL
// or EXISTS. How many rows will come is not known, so it begins as a nested loop of scans, and becomes a hash join
// (inner, outer, semi or anti, as its consumer makes it) once the scans have cost as much as a table.

const (
	lookupRows     = 12 // that scan; a table takes about as long as so many scans
	lookupEntities = 32 // the fewest that are worth a table
)

// lookup is a scan for entities with an equality whose value differs between rows.
type lookup struct {
	seek   seek
	slot   int
	stable bool                    // as of the pattern
	size   func(r *eval.Run) int64 // of the scan, about
	scan   stepBuilder             // of all candidates, whatever the row
}

// lookupTable is the state of a lookup in a run.
type lookupTable struct {
	*lookup
	holding
	r     *eval.Run
	came  int  // rows so far
	never bool // there is no memory for a table, or a key fails
	ids   map[string][]uint64
	key   []byte
}

// errNoTable ends the making of a table.
var errNoTable = errors.New("no table of the entities is made")

// lookupOf returns the lookup for one of the seeks whose value is ready, or nil.
func (b *builder) lookupOf(seeks []seek, slot int) *lookup {
	for _, s := range seeks {
		if s.hashes() && b.ready(b.have, s.deps) {
			return &lookup{seek: s, slot: slot, stable: b.p.Stable}
		}
	}
	return nil
}

// table returns the state for a new step.
func (l *lookup) table(r *eval.Run) *lookupTable {
	return &lookupTable{lookup: l, r: r, holding: holding{holder: r.Holder}, never: r.Writes && !l.stable}
}

// find returns the entities that may fit a row, which the caller must not change; ok=false if it has to scan.
func (t *lookupTable) find(f eval.Frame) (ids []uint64, ok bool) {
	if t.came++; t.came <= lookupRows || t.never {
		return nil, false
	}
	if t.ids == nil {
		t.ids = map[string][]uint64{}
		if t.size(t.r) < lookupEntities || t.scan(t.r, t.add)(slices.Clone(f)) != nil { // a scan meets an error again
			t.ids, t.never = nil, true
			t.r.Shrink(t.held)
			t.hold(-t.held)
			return nil, false
		}
	}
	v, err := t.seek.value(t.r, f)
	if err != nil || v.IsNull() { // an error counts only where there is a candidate
		return nil, err == nil
	}
	t.key = graph.AppendKey(t.key[:0], v)
	return t.ids[string(t.key)], true
}

func (t *lookupTable) add(f eval.Frame) error {
	v, err := t.seek.keyOf(t.r, f, t.slot)
	if err != nil || v.IsNull() {
		return err
	}
	t.key = graph.AppendKey(t.key[:0], v)
	size := int64(len(t.key)) + eval.EntryBytes
	if err := t.r.Grow(size); err != nil {
		return err
	}
	if t.hold(size); t.r.Outgrown(t.held) {
		return errNoTable
	}
	id := uint64(f[t.slot].NodeID())
	if f[t.slot].Kind() == graph.KindRel {
		id = uint64(f[t.slot].RelID())
	}
	t.ids[string(t.key)] = append(t.ids[string(t.key)], id)
	return nil
}

// lookingUp returns a step that scans for a node with a table in its place, if it has an equality for that.
func (b *builder) lookingUp(scan Op, n *Node) Op {
	l := b.lookupOf(n.conditions(), n.Slot)
	if l == nil {
		return scan
	}
	candidates := &Node{Slot: n.Slot, Must: n.Must, anyOf: n.anyOf}
	l.scan = candidates.scan().build
	l.size = func(r *eval.Run) int64 {
		label, _ := r.Rarest(n.Must)
		return r.Graph.EstimateNodes(label)
	}
	choose := func(r *eval.Run, usual, found eval.Push) eval.Push {
		t := l.table(r)
		found = n.check(false)(r, found)
		return func(f eval.Frame) error {
			ids, ok := t.find(f)
			if !ok {
				return usual(f)
			}
			for _, id := range ids {
				f[n.Slot] = graph.NodeRef(graph.NodeID(id))
				if err := cmp.Or(found(f), r.Alive()); err != nil {
					return err
				}
			}
			return nil
		}
	}
	out := scan
	out.build = func(r *eval.Run, next eval.Push) eval.Push { return choose(r, scan.build(r, next), next) }
	out.many = func(r *eval.Run, next eval.Take) eval.Push { return choose(r, scan.many(r, next), r.AsChunk(next)) }
	return out
}

// lookingUpRels is lookingUp for a scan of relationships.
func (b *builder) lookingUpRels(scan Op, x *Rel, earlier []*Rel) Op {
	l := b.lookupOf(x.conditions(), x.Slot)
	if l == nil {
		return scan
	}
	candidates := &Rel{Slot: x.Slot, From: x.From, To: x.To, Types: x.Types, Direction: graph.Outgoing}
	l.scan = candidates.eachRel(candidates.scans, nil)
	l.size = func(r *eval.Run) int64 { return r.Graph.EstimateRels(graph.AnyType) }
	cursors := func(r *eval.Run) relCursors {
		t := l.table(r)
		return func(r *eval.Run, f eval.Frame, use func(graph.RelCursor) error) error {
			if ids, ok := t.find(f); ok {
				return use(&relsByID{r: r, ids: ids})
			}
			return x.scans(r, f, use)
		}
	}
	out := scan
	out.build = func(r *eval.Run, next eval.Push) eval.Push { return x.eachRel(cursors(r), earlier)(r, next) }
	if scan.many != nil {
		out.many = func(r *eval.Run, next eval.Take) eval.Push { return x.relChunks(cursors(r), earlier)(r, next) }
	}
	return out
}

// inputJoin is a table that can take the place of the first steps of a pattern.
type inputJoin struct {
	expected float64 // rows of these steps
}

// joinInput lets a table take the place of all steps so far, if these read nothing of the input and the filter that comes
// next equates their rows with it.
func (b *builder) joinInput(pr *predicate, filter *Op) {
	p := b.p
	if !b.whole || !b.fixed() || p.dynamic || p.Ordered || len(b.outer) > 0 || len(b.ops) == 0 || b.ops[0].reversal != nil ||
		len(p.Paths)+len(p.lengths) > 0 || slices.ContainsFunc(p.Rels, func(x *Rel) bool { return x.variable || !x.plainWalk() }) ||
		slices.ContainsFunc(b.ops, func(o Op) bool { return o.counter != nil || o.sift != nil && o.Name != "Filter" }) {
		return
	}
	for k, input := range pr.operands {
		if own := pr.operands[1-k]; len(b.elements(input.deps)) == 0 && len(b.elements(own.deps)) == len(own.deps) {
			side := &patternJoin{Side: slices.Clone(b.ops), slots: slices.Sorted(maps.Keys(b.have)), probed: input.value, stored: own.value}
			j := &inputJoin{expected: b.ops[len(b.ops)-1].Rows}
			b.ops[0].reversal = &reversal{ops: []Op{{Name: "ValueHashJoin", build: side.build}}, replaces: len(b.ops), input: j}
			j.watch(filter)
			return
		}
	}
}

// compared returns the number of rows that have come to the filter in a run.
func (j *inputJoin) compared(r *eval.Run) *int {
	if StateOf(r).compared == nil {
		StateOf(r).compared = map[*inputJoin]*int{}
	}
	if StateOf(r).compared[j] == nil {
		StateOf(r).compared[j] = new(int)
	}
	return StateOf(r).compared[j]
}

// watch makes the filter count its rows.
func (j *inputJoin) watch(filter *Op) {
	build, sieve := filter.build, filter.sift
	filter.build = func(r *eval.Run, next eval.Push) eval.Push {
		step, n := build(r, next), j.compared(r)
		return func(f eval.Frame) error { *n++; return step(f) }
	}
	filter.sift = func(r *eval.Run) eval.Take {
		sift, n := sieve(r), j.compared(r)
		return func(c *eval.Chunk) error { *n += c.N; return sift(c) }
	}
}

// link returns a step that scans until that has cost as much as the table, and then joins. A scan that its consumer ends
// early counts by its rows.
func (j *inputJoin) link(r *eval.Run, scan, join eval.Push) eval.Push {
	scans, complete, compared := 0, 0, j.compared(r)
	return func(f eval.Frame) error {
		if scans++; complete >= lookupRows || scans > lookupRows && float64(*compared) > lookupRows*j.expected {
			return join(f)
		}
		err := scan(f)
		if err == nil {
			complete++
		}
		return err
	}
}

// relsByID is a cursor over those of some relationships that exist and have one of the types, if any are given.
type relsByID struct {
	r     *eval.Run
	ids   []uint64
	types []graph.TypeID
}

func (c *relsByID) Next(ids []graph.RelID, ends []graph.RelEnds) (n int, err error) {
	for ; len(c.ids) > 0 && n < len(ids) && err == nil; c.ids = c.ids[1:] {
		ids[n] = graph.RelID(c.ids[0])
		if ends[n], err = c.r.RelEnds(ids[n]); ends[n].Exists && (c.types == nil || slices.Contains(c.types, ends[n].Type)) {
			n++
		}
	}
	return n, err
}

func (c *relsByID) Close() error { return nil }

// soughtIDs returns the different ids that a seek by id or element id asks for.
func (s *seek) soughtIDs(r *eval.Run, f eval.Frame) (ids []uint64, err error) {
	v, err := s.value(r, f)
	if err != nil {
		return nil, err
	}
	values := []graph.Value{v}
	if s.kind == seekIn {
		values = fn.ListOf(v)
	}
	seen := map[uint64]bool{}
	for _, v := range values {
		id, valid := uint64(0), false
		switch v = graph.AsWhole(v); {
		case s.key == keyElementID && v.Kind() == graph.KindString:
			text := v.AsString()
			id, err = strconv.ParseUint(text[strings.LastIndexByte(text, ':')+1:], 10, 64)
			valid = err == nil
		case s.key == keyID && v.Kind() == graph.KindInt:
			id, valid = uint64(v.AsInt()), v.AsInt() >= 0
		}
		if valid && !seen[id] {
			seen[id], ids = true, append(ids, id)
		}
	}
	return ids, nil
}

// byID returns the cursors for a seek of x by id.
func (x *Rel) byID(s seek) relCursors {
	return func(r *eval.Run, f eval.Frame, use func(graph.RelCursor) error) error {
		ids, err := s.soughtIDs(r, f)
		types, known := r.TypeIDs(x.Types)
		if err != nil || !known {
			return err
		}
		return use(&relsByID{r: r, ids: ids, types: types})
	}
}
