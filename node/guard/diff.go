package guard

import (
	"errors"
	"math"
	"slices"

	"graticule/graph"
	"graticule/graphstore"
)

// diffShare is how many elements can be decided in the time that it takes to follow one change.
const diffShare = 8

// errStartOver means that following the changes is impossible, or more work than starting over.
var errStartOver = errors.New("the changes cannot be followed")

// diff is what separates two states of the graph. What is known of one is carried over to the other by looking at
// these elements alone.
type diff struct {
	before, after *reader
	nodes         []graph.NodeID
	rels          []graph.RelID
	limit         int
}

// aside returns a reader of the same rights that shares nothing.
func (r *reader) aside(tx *graphstore.Tx) *reader {
	return &reader{writer: &writer{Graph: tx, rights: r.rights}, policy: r.policy, below: tx, store: tx, shareAt: math.MaxInt}
}

// since returns what has changed from a snapshot, which may also be a later one, to what r sees.
func (r *reader) since(s graphstore.Snapshot, limit int) (*diff, error) {
	before := r.store.At(s)
	if before == nil {
		return nil, errStartOver
	}
	nodes, rels, ok := r.store.Diff(before, limit)
	if !ok || len(r.changes.before) > limit {
		return nil, errStartOver
	}
	for p := range r.changes.before { // judged by an earlier value, even if the present one is that of the snapshot
		if p.relationship {
			rels = append(rels, graph.RelID(p.id))
		} else {
			nodes = append(nodes, graph.NodeID(p.id))
		}
	}
	return &diff{before: r.aside(before), after: r, nodes: distinct(nodes), rels: distinct(rels), limit: limit}, nil
}

func distinct[ID ~uint64](ids []ID) []ID {
	slices.Sort(ids)
	return slices.Compact(ids)
}

// affectedRels returns the changed relationships, and those of the nodes that were hidden or revealed.
func (d *diff) affectedRels() ([]graph.RelID, error) {
	var seen [2][]bool
	for i, r := range []*reader{d.before, d.after} {
		seen[i] = make([]bool, len(d.nodes))
		if err := r.NodesExist(d.nodes, seen[i]); err != nil {
			return nil, err
		}
	}
	req := graph.ExpandRequest{Direction: graph.Both, Limit: d.limit + 1}
	for i, id := range d.nodes {
		if seen[0][i] != seen[1][i] {
			req.Sources = append(req.Sources, id)
		}
	}
	var at graph.Adjacency // a relationship that only the other state has is among the changed ones
	if err := d.before.below.Expand(&req, &at); err != nil {
		return nil, err
	}
	if !req.Done() {
		return nil, errStartOver
	}
	return distinct(append(at.Rel, d.rels...)), nil
}

// carry returns a memo with the verdicts of m that still hold.
func (d *diff) carry(m *memo) (*memo, error) {
	next := &memo{tables: make([]tablePointer, len(m.tables)), size: m.size}
	affected := d.rels
	for i, expanded := 0, false; i < len(m.tables); i++ {
		switch t := m.tables[i].Load(); {
		case t == nil:
		case i < d.after.relItself.table:
			next.tables[i].Store(without(t, d.nodes, m.size))
		case i == d.after.relItself.table:
			next.tables[i].Store(without(t, d.rels, m.size))
		default:
			if !expanded {
				var err error
				if affected, err = d.affectedRels(); err != nil {
					return nil, err
				}
				expanded = true
			}
			next.tables[i].Store(without(t, affected, m.size))
		}
	}
	return next, nil
}

// share gives a statement the user's memo, carried over to its snapshot. The statement spends no more on
// that than on the elements it has asked about, so it may fail now and succeed later.
func (r *reader) share() {
	if r.shareAt = math.MaxInt; r.store.Written() {
		return
	}
	snapshot, offer := r.store.Snapshot(), r.memo
	known, of := r.shelf.get(memoKey{}, snapshot)
	if old, _ := known.(*memo); old != nil && of != snapshot {
		var carried *memo
		d, err := r.aside(r.store).since(of, r.asked/diffShare)
		if err == nil {
			carried, err = d.carry(old)
		}
		switch {
		case err == nil:
			offer = carried
		case 4*offer.size.verdicts.Load() < old.size.verdicts.Load(): // a larger read may still have use for it
			r.shareAt = 2 * r.asked
			return
		}
	}
	r.memo, r.shared = r.shelf.put(memoKey{}, snapshot, offer).(*memo), true
	if r.borrowed = r.mayWrite(); r.borrowed {
		r.dependOnRules()
	}
}

// giveBack parts a statement that writes from the shared memo, which is true of the snapshot alone.
func (r *reader) giveBack() { r.memo, r.shared, r.borrowed = nil, false, false }

// total is something that is computed over all that is seen of a part of the graph.
type total[T any] struct {
	key     any   // of a type of its own
	size    int64 // of that part
	compute func(*reader) (T, error)
	update  func(T, *diff) (T, error)
}

func (t total[T]) of(r *reader) (T, error) {
	if r.store == nil || !r.store.ReadOnly() && t.size < borrowAfter {
		return t.compute(r)
	}
	snapshot := r.store.Snapshot()
	if !r.store.ReadOnly() {
		v, err := t.of(newReader(&writer{Graph: r.store.At(snapshot), rights: r.rights}))
		r.dependOnRules()
		if err != nil || !r.store.Written() {
			return v, err
		}
		return t.from(v, snapshot, r)
	}
	known, of := r.shelf.get(t.key, snapshot)
	v, ok := known.(T)
	var err error
	switch {
	case !ok:
		v, err = t.compute(r)
	case of != snapshot:
		v, err = t.from(v, of, r)
	default:
		return v, nil
	}
	if err == nil {
		r.shelf.put(t.key, snapshot, v)
	}
	return v, err
}

// from returns the total for r, given that of a snapshot.
func (t total[T]) from(v T, of graphstore.Snapshot, r *reader) (T, error) {
	d, err := r.since(of, int(max(t.size, memoAfter)/diffShare))
	if err == nil {
		v, err = t.update(v, d)
	}
	if errors.Is(err, errStartOver) {
		return t.compute(r)
	}
	return v, err
}

// dependOnRules makes the transaction conflict with any commit that may change a verdict.
func (r *reader) dependOnRules() {
	for name := range r.labels {
		r.store.DependOnLabel(name)
	}
	for name := range r.ruleKeys {
		r.store.DependOnKey(name)
	}
}
