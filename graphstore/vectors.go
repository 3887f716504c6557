package graphstore

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
	"graticule/graphstore/vector"
)

// A vectorSet is the structure of a vector index. Linking a vector into a graph
// is too slow for a transaction and for Apply, which must not fall behind the
// log. So changes go into recent, which searches look through one by one, and
// each copy moves them into its graphs in the background (absorb). What a search
// sees is always exactly its snapshot; which near vectors an approximate graph
// misses may differ from copy to copy.
type vectorSet struct {
	cfg     vector.Config
	dim     int                   // of all vectors, 0: any
	graphs  map[int]*vector.Graph // by dimension; never changed
	file    *paged.File
	recent  paged.Table // by id: the clock of its last change, as paged.IDKey. It hides what is filed.
	vectors paged.Table // of the recent ids that have one
	clock   uint64      // counts changes
	old     bool        // its graphs are of pages version 1, and not checked yet
}

const (
	absorbMin  = 256     // changes that are worth the work
	recentMost = 100_000 // changes that one round moves
)

func newVectorSet(d graph.Index) *vectorSet {
	v := &vectorSet{graphs: map[int]*vector.Graph{}}
	integer := func(key string) int {
		if n := config(d, key); n.Kind() == graph.KindInt {
			return int(n.AsInt())
		}
		return 0
	}
	v.dim, v.cfg.M, v.cfg.EfConstruction = integer("vector.dimensions"), integer("vector.hnsw.m"), integer("vector.hnsw.ef_construction")
	if s := config(d, "vector.similarity_function"); s.Kind() == graph.KindString && s.AsString() == "EUCLIDEAN" {
		v.cfg.Similarity = vector.Euclidean
	}
	return v
}

func (v *vectorSet) fork() structure {
	c := *v
	c.recent, c.vectors = v.recent.Fork(), v.vectors.Fork()
	return &c
}

func (v *vectorSet) place(f *paged.File) {
	v.file, v.recent, v.vectors = f, paged.NewTable(f), paged.NewTable(f)
}

func (v *vectorSet) unread() []*paged.Tree { return nil }

func (v *vectorSet) encode(e *paged.Encoder) {
	e.Uint(v.clock)
	e.Table(&v.recent)
	e.Table(&v.vectors)
	e.Int(len(v.graphs))
	for _, dim := range slices.Sorted(maps.Keys(v.graphs)) {
		e.Int(dim)
		v.graphs[dim].Encode(e)
	}
}

func (v *vectorSet) decode(d *paged.Decoder) { v.decodeWith(d, (*vector.Graph).Decode) }

func (v *vectorSet) decodeWith(d *paged.Decoder, decodeGraph func(*vector.Graph, *paged.Decoder)) {
	v.clock, v.recent, v.vectors = d.Uint(), d.Table(), d.Table()
	for range d.Count() {
		g := vector.New(v.cfg)
		v.graphs[d.Int()] = g
		decodeGraph(g, d)
	}
}

func (v *vectorSet) len() int {
	n := v.recent.Len()
	for _, g := range v.graphs {
		n += g.Len()
	}
	return n
}

// vectorOf gives a list of numbers as a vector, nil when it is none.
func vectorOf(v graph.Value) []float32 {
	if v.Kind() == graph.KindVector {
		v = graph.List(v.Coordinates())
	}
	if v.Kind() != graph.KindList {
		return nil
	}
	out := make([]float32, len(v.AsList()))
	for i, e := range v.AsList() {
		if !e.IsNumber() {
			return nil
		}
		out[i] = float32(e.Number())
	}
	return out
}

// vector gives the vector to file for an entity with the values, nil when there is none.
func (v *vectorSet) vector(values []graph.Value) []float32 {
	if len(values) == 0 {
		return nil
	}
	n := len(values[0].AsListOrNil())
	if values[0].Kind() == graph.KindVector {
		n = len(values[0].Coordinates())
	}
	if n == 0 || v.dim > 0 && n != v.dim {
		return nil
	}
	if x := vectorOf(values[0]); v.cfg.Similarity.Valid(x) {
		return x
	}
	return nil
}

func (v *vectorSet) holds(values []graph.Value) bool { return v.vector(values) != nil }

func (v *vectorSet) change(id uint64, _, after []graph.Value) {
	// A recent vector may be on its way into a graph, so its removal is recorded too.
	if x := v.vector(after); x != nil || v.recent.Has(id) || v.filed(id) {
		v.clock++
		v.recent.Set(id, paged.IDKey(v.clock))
		v.vectors.Set(id, paged.FromWords(x))
	}
}

func (v *vectorSet) filed(id uint64) bool {
	for _, g := range v.graphs {
		if g.Has(id) {
			return true
		}
	}
	return false
}

func (v *vectorSet) search(query []float32, k int) []vector.Hit {
	var hits []vector.Hit
	if g := v.graphs[len(query)]; g != nil {
		hits = g.Search(query, k, func(id uint64) bool {
			return !v.recent.Has(id)
		})
	}
	for id, ok := v.vectors.Next(0); ok; id, ok = v.vectors.Next(id + 1) {
		if x := paged.Words[float32](v.vectors.Get(id)); len(x) == len(query) {
			hits = append(hits, vector.Hit{ID: id, Score: v.cfg.Similarity.Score(query, x)})
		}
	}
	slices.SortFunc(hits, func(a, b vector.Hit) int { return cmp.Or(cmp.Compare(b.Score, a.Score), cmp.Compare(a.ID, b.ID)) })
	return hits[:min(k, len(hits))]
}

// An absorption is the graphs of a set after its changes up to a clock, of the ids below end, were moved into them.
type absorption struct {
	graphs     map[int]*vector.Graph
	clock, end uint64
}

// absorbed moves at most recentMost recent changes into forks of the graphs.
func (v *vectorSet) absorbed(ctx context.Context, tick func()) (absorption, error) {
	a := absorption{graphs: map[int]*vector.Graph{}, clock: v.clock}
	for dim, g := range v.graphs {
		a.graphs[dim] = g.Fork()
	}
	for range recentMost {
		id, ok := v.recent.Next(a.end)
		if !ok || ctx.Err() != nil {
			break
		}
		a.end = id + 1
		x := paged.Words[float32](v.vectors.Get(id))
		for dim, g := range a.graphs {
			if dim != len(x) {
				g.Remove(id)
			}
		}
		if x != nil {
			g := a.graphs[len(x)]
			if g == nil {
				g = vector.New(v.cfg)
				g.Place(v.file)
				a.graphs[len(x)] = g
			}
			g.Put(id, x)
		}
		tick()
	}
	for _, g := range a.graphs {
		if err := g.Compact(ctx, tick); err != nil {
			return a, err
		}
		g.Settle()
	}
	return a, ctx.Err()
}

// linked gives a set with all of v in its graphs.
func (v *vectorSet) linked(ctx context.Context, tick func()) (*vectorSet, error) {
	for v.recent.Len() > 0 {
		moved, err := v.absorbed(ctx, tick)
		if err != nil {
			return nil, err
		}
		v = v.after(moved)
	}
	return v, nil
}

// absorb moves the recent changes of a vector index into its graphs until few are left.
func (s *Store) absorb(ctx context.Context, id graph.IndexID) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for ctx.Err() == nil {
		x := s.state.Load().indexes[id]
		if x == nil {
			return
		}
		v, ok := x.body.(*vectorSet)
		if !ok || v.recent.Len() < absorbMin {
			return
		}
		moved, err := v.absorbed(ctx, func() { s.cancelIfDropped(id, cancel) })
		if err != nil {
			return
		}
		s.withoutApply(func() {
			st := s.state.Load()
			if x = st.indexes[id]; x != nil && ctx.Err() == nil {
				if now, ok := x.body.(*vectorSet); ok {
					s.publishBody(st, id, now.after(moved))
				}
			}
		})
	}
}

// cancelIfDropped ends the work on an index that no longer exists.
func (s *Store) cancelIfDropped(id graph.IndexID, cancel context.CancelFunc) {
	if s.state.Load().indexes[id] == nil {
		cancel()
	}
}

// after gives v with the graphs of an absorption, and without the recent changes that they hold.
func (v *vectorSet) after(a absorption) *vectorSet {
	next := v.fork().(*vectorSet)
	next.graphs = a.graphs
	clock := paged.IDKey(a.clock)
	for id, ok := v.recent.Next(0); ok && id < a.end; id, ok = v.recent.Next(id + 1) {
		if v.recent.Get(id) <= clock {
			next.recent.Set(id, "")
			next.vectors.Set(id, "")
		}
	}
	next.recent.Settle()
	next.vectors.Settle()
	return next
}

// SearchVector gives the k entities of a vector index nearest to a vector, best first.
func (tx *Tx) SearchVector(ctx context.Context, id graph.IndexID, query []float32, k int) ([]graph.Hit, error) {
	body, err := tx.searchable(ctx, id)
	if err != nil {
		return nil, err
	}
	v, ok := body.(*vectorSet)
	if !ok {
		return nil, ErrNotOnline
	}
	if !v.cfg.Similarity.Valid(query) {
		return nil, ErrNotAVector
	}
	found := v.search(query, k)
	return tx.present(id, len(found), func(i int) graph.Hit { return graph.Hit{ID: found[i].ID, Score: float64(found[i].Score)} }), nil
}
