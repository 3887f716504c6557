package guard

import (
	"math"
	"slices"

	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/graphstore"
)

// reader also leaves out what is not to be seen. It decides on a batch at a time: the narrow methods take ids with a
// mark each, and remove the marks of those for which a decision does not hold.
type reader struct {
	*writer
	*policy
	below exec.Graph

	store *graphstore.Tx // below; without it nothing is shared

	memo     *memo // nil until it pays
	shared   bool  // other statements may have the memo
	borrowed bool  // it is shared although the statement may write
	asked    int   // about how many elements
	shareAt  int   // when to try for the user's memo
	changes  changes
	keys     [2][]*decision // of nodes and of relationships, by key id
	free     []*scratch
}

const (
	// memoAfter is how many elements a statement looks at before it starts a memo.
	memoAfter = 256
	// borrowAfter is how many a statement that may write looks at before it uses the shelf. Its commit then depends on
	// the rules' labels and properties everywhere, and not only on the elements that it has looked at.
	borrowAfter = 4096
)

func newReader(w *writer) *reader {
	r := &reader{writer: w, policy: w.rights.policy, below: w.Graph, shareAt: math.MaxInt}
	r.store, _ = r.below.(*graphstore.Tx)
	if r.mayWrite() {
		if r.hasRules() {
			r.changes.creator, _ = r.below.(creator)
		}
		if r.store != nil {
			r.shareAt = borrowAfter
		}
		return r
	}
	snapshot := r.store.Snapshot()
	if known, of := r.shelf.get(memoKey{}, snapshot); of == snapshot {
		r.memo, r.shared = known.(*memo), true
	} else {
		r.shareAt = memoAfter
	}
	return r
}

func (r *reader) mayWrite() bool { return r.store == nil || !r.store.ReadOnly() }

// tableOf returns the known verdicts of a decision that is about to be asked of n elements; it may be nil.
func (r *reader) tableOf(d *decision, n int) *table {
	if r.asked += n; r.asked < memoAfter {
		return r.known(d)
	}
	if r.borrowed && r.store.Written() {
		r.giveBack()
	}
	if r.memo == nil {
		r.memo = &memo{tables: make([]tablePointer, r.tables), size: &memoSize{}}
	}
	if r.asked >= r.shareAt {
		r.share()
	}
	var made int64
	t := loadOrMake(&r.memo.tables[d.table], &made)
	r.grow(made)
	return t
}

// known returns the verdicts of a decision that there are; it may be nil.
func (r *reader) known(d *decision) *table {
	if r.memo == nil || r.borrowed && r.store.Written() {
		return nil
	}
	return r.memo.tables[d.table].Load()
}

// grow accounts for blocks that were added to the memo.
func (r *reader) grow(blocks int64) {
	if blocks == 0 {
		return
	}
	if r.memo.size.blocks.Add(blocks); r.shared {
		r.shelf.grown()
	}
}

// scratch is the buffers of one call. Calls nest, so each takes its own.
type scratch struct {
	marks, applies, has, granted []bool

	places []int32
	nodes  []graph.NodeID
	rels   []graph.RelID
	types  []graph.TypeID
	ends   []graph.RelEnds
	column graph.Column

	request   graph.ExpandRequest
	adjacency graph.Adjacency
}

func (r *reader) take() *scratch {
	if len(r.free) == 0 {
		return &scratch{}
	}
	s := r.free[len(r.free)-1]
	r.free = r.free[:len(r.free)-1]
	return s
}

func (r *reader) release(s *scratch) { r.free = append(r.free, s) }

func resize[T any](buffer *[]T, n int) []T {
	*buffer = slices.Grow((*buffer)[:0], n)[:n]
	return *buffer
}

func filled(buffer *[]bool, n int) []bool {
	marks := resize(buffer, n)
	for i := range marks {
		marks[i] = true
	}
	return marks
}

// nodeKey and relKey return the decision on reading a property.
func (r *reader) nodeKey(key graph.KeyID) *decision { return r.readOf(&r.nodes, &r.keys[0], key) }
func (r *reader) relKey(key graph.KeyID) *decision  { return r.readOf(&r.rels, &r.keys[1], key) }

func (r *reader) readOf(of *decisions, known *[]*decision, key graph.KeyID) *decision {
	const keysMax = 1 << 12
	if len(of.named) == 0 {
		return of.others
	}
	if key >= keysMax {
		return of.read(r.KeyName(key))
	}
	if missing := int(key) + 1 - len(*known); missing > 0 {
		*known = append(*known, make([]*decision, missing)...)
	}
	if (*known)[key] == nil {
		(*known)[key] = of.read(r.KeyName(key))
	}
	return (*known)[key]
}

func (r *reader) narrowNodes(d *decision, ids []graph.NodeID, marks []bool) error {
	if d.always {
		return nil
	}
	t := r.tableOf(d, len(ids))
	if len(ids) == 1 && t.get(uint64(ids[0])) == visible {
		return nil
	}
	s := r.take()
	defer r.release(s)
	if s.nodes, s.places = recall(t, ids, marks, s.nodes[:0], s.places[:0]); len(s.nodes) == 0 {
		return nil
	}
	seen := filled(&s.marks, len(s.nodes))
	if d.within != nil {
		if err := r.narrowNodes(d.within, s.nodes, seen); err != nil {
			return err
		}
	}
	if err := s.decide(d, seen, func(c *clause) error { return r.matchNodes(c, s) }); err != nil {
		return err
	}
	r.admitOwnNodes(s.nodes, seen)
	record(r, t, s.nodes, seen)
	for i, at := range s.places {
		marks[at] = seen[i]
	}
	return nil
}

// decide narrows by the clauses of d; match sets s.applies for one of them.
func (s *scratch) decide(d *decision, seen []bool, match func(*clause) error) error {
	granted := resize(&s.granted, len(seen))
	clear(granted)
	for i := range d.grants {
		if err := match(&d.grants[i]); err != nil {
			return err
		}
		for j, applies := range s.applies {
			granted[j] = granted[j] || applies
		}
	}
	for i := range d.denials {
		if err := match(&d.denials[i]); err != nil {
			return err
		}
		for j, applies := range s.applies {
			granted[j] = granted[j] && !applies
		}
	}
	for i := range seen {
		seen[i] = seen[i] && granted[i]
	}
	return nil
}

// matchNodes sets s.applies for s.nodes.
func (r *reader) matchNodes(c *clause, s *scratch) error {
	applies := filled(&s.applies, len(s.nodes))
	if len(c.names) > 0 {
		clear(applies)
	}
	for _, name := range c.names {
		label, known := r.Label(name)
		if !known {
			continue
		}
		if err := r.below.HasLabel(s.nodes, label, resize(&s.has, len(applies))); err != nil {
			return err
		}
		for i, has := range s.has {
			applies[i] = applies[i] || has
		}
	}
	if c.test == nil || !slices.Contains(applies, true) {
		return nil
	}
	key, known := r.Key(c.property)
	if !known {
		s.column.Reset()
		s.column.Repeat(graph.Null, len(applies))
	} else if err := r.below.NodeColumn(s.nodes, key, &s.column); err != nil {
		return err
	}
	changed := known && len(r.changes.before) > 0
	for i, candidate := range applies {
		if !candidate {
			continue
		}
		v := s.column.At(i)
		if changed {
			v = r.changes.original(property{false, uint64(s.nodes[i]), key}, v)
		}
		applies[i] = c.test(v)
	}
	return nil
}

// narrowRels is for the decisions in r.rels, which need both ends to be seen.
func (r *reader) narrowRels(d *decision, ids []graph.RelID, marks []bool) error {
	if d.always {
		return nil
	}
	t, s := r.tableOf(d, len(ids)), r.take()
	defer r.release(s)
	if s.rels, s.places = recall(t, ids, marks, s.rels[:0], s.places[:0]); len(s.rels) == 0 {
		return nil
	}
	ends, seen := resize(&s.ends, len(s.rels)), resize(&s.marks, len(s.rels))
	if err := r.below.RelEnds(s.rels, ends); err != nil {
		return err
	}
	types := resize(&s.types, len(ends))
	for i, e := range ends {
		seen[i], types[i] = e.Exists, e.Type
	}
	err := r.narrowByEnds(s.rels, ends, seen)
	if err == nil && d.within != nil {
		err = r.decideRels(d, s, seen)
	}
	if err != nil {
		return err
	}
	record(r, t, s.rels, seen)
	for i, at := range s.places {
		marks[at] = seen[i]
	}
	return nil
}

// narrowByEnds narrows by traversal where the ends are at hand.
func (r *reader) narrowByEnds(ids []graph.RelID, ends []graph.RelEnds, marks []bool) error {
	s := r.take()
	defer r.release(s)
	nodes, types := resize(&s.nodes, len(ids)), resize(&s.types, len(ids))
	for i := range ids {
		nodes[i], types[i] = ends[i].Start, ends[i].Type
	}
	if err := r.narrowNodes(r.nodes.traverse, nodes, marks); err != nil {
		return err
	}
	for i := range ids {
		nodes[i] = ends[i].End
	}
	if err := r.narrowNodes(r.nodes.traverse, nodes, marks); err != nil {
		return err
	}
	return r.narrowByType(ids, types, marks)
}

// narrowByType narrows by traversal of the relationships themselves: their types, and the rules on them.
func (r *reader) narrowByType(ids []graph.RelID, types []graph.TypeID, marks []bool) error {
	d := r.relItself
	if d.always {
		return nil
	}
	if !d.hasRules {
		r.byType(types, marks, d.mayHold)
		return nil
	}
	t, s := r.tableOf(d, len(ids)), r.take()
	defer r.release(s)
	if s.rels, s.places = recall(t, ids, marks, s.rels[:0], s.places[:0]); len(s.rels) == 0 {
		return nil
	}
	resize(&s.types, len(s.rels))
	for i, at := range s.places {
		s.types[i] = types[at]
	}
	seen := filled(&s.marks, len(s.rels))
	if err := r.decideRels(d, s, seen); err != nil {
		return err
	}
	record(r, t, s.rels, seen)
	for i, at := range s.places {
		marks[at] = seen[i]
	}
	return nil
}

// byType narrows by the name of the type, which it looks up once for each run.
func (r *reader) byType(types []graph.TypeID, marks []bool, keep func(name string) bool) {
	last, kept := graph.AnyType, false
	for i, typ := range types {
		if marks[i] && typ != last {
			last, kept = typ, keep(r.TypeName(typ))
		}
		marks[i] = marks[i] && kept
	}
}

// decideRels narrows s.rels, which are of s.types, by the clauses of d.
func (r *reader) decideRels(d *decision, s *scratch, seen []bool) error {
	candidates := slices.Clone(seen)
	err := s.decide(d, seen, func(c *clause) error {
		applies := resize(&s.applies, len(seen))
		copy(applies, candidates)
		r.byType(s.types, applies, c.covers)
		if c.test == nil || !slices.Contains(applies, true) {
			return nil
		}
		return r.testRels(c, s)
	})
	for i := 0; r.changes.creator != nil && i < len(seen); i++ {
		seen[i] = seen[i] || candidates[i] && r.changes.ownsRel(s.rels[i])
	}
	return err
}

// testRels narrows s.applies by the rule of a clause.
func (r *reader) testRels(c *clause, s *scratch) error {
	values := resize(&s.column.Values, len(s.rels))
	key, known := r.Key(c.property)
	if !known {
		clear(values)
	} else if err := r.below.RelProperty(s.rels, key, values); err != nil {
		return err
	}
	for i, v := range values {
		if known && len(r.changes.before) > 0 {
			v = r.changes.original(property{true, uint64(s.rels[i]), key}, v)
		}
		s.applies[i] = s.applies[i] && c.test(v)
	}
	return nil
}
