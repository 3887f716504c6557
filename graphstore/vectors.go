package graphstore

import (
	"context"
	"runtime"
	"slices"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
	"graticule/graphstore/internal/vectorindex"
	"graticule/graphstore/vector"
	"graticule/internal/nearest"
)

// A vectorSet is the structure of a vector index. Unlike others it exists, and answers, while it is first filled.
type vectorSet struct {
	cfg vectorindex.Config
	*vectorindex.Index
	version int // of the pages that it was read from, until it is checked; 0 for the present one
}

func newVectorSet(d graph.Index) *vectorSet {
	integer := func(key string) int {
		if n := config(d, key); n.Kind() == graph.KindInt {
			return int(n.AsInt())
		}
		return 0
	}
	quantised := config(d, "vector.quantization.enabled")
	cfg := vectorindex.Config{
		Config:     vector.Config{M: integer("vector.hnsw.m"), EfConstruction: integer("vector.hnsw.ef_construction")},
		Dimensions: integer("vector.dimensions"), Quantised: quantised.IsNull() || quantised.IsTrue(),
	}
	if s := config(d, "vector.similarity_function"); s.Kind() == graph.KindString && s.AsString() == "EUCLIDEAN" {
		cfg.Similarity = vector.Euclidean
	}
	return &vectorSet{cfg: cfg}
}

func (v *vectorSet) fork() structure                      { return &vectorSet{cfg: v.cfg, Index: v.Fork()} }
func (v *vectorSet) place(f *paged.File)                  { v.Index = vectorindex.New(v.cfg, f) }
func (v *vectorSet) unread() []*paged.Tree                { return nil }
func (v *vectorSet) encode(e *paged.Encoder)              { v.Encode(e) }
func (v *vectorSet) decode(d *paged.Decoder)              { v.Decode(d) }
func (v *vectorSet) len() int                             { return v.Len() }
func (v *vectorSet) change(id uint64, _, _ []graph.Value) { v.Touch(id) }
func (v *vectorSet) holds(values []graph.Value) bool      { return len(values) > 0 && !values[0].IsNull() }

// vectorSource is the entities of a vector index in one state.
type vectorSource struct {
	s *state
	x *index
}

func (v vectorSource) Vector(id uint64, buf []float32) []float32 {
	if r := v.s.entities(v.x.def.Relationship).having(id, v.x.keys[:1]); v.x.coversEntity(r) {
		return singles(r.encoded(v.x.keys[0]), buf)
	}
	return nil
}

func (v vectorSource) IDs(from uint64, n int) (ids []uint64) {
	buf := make([]uint64, n)
	for _, token := range v.x.labels {
		at := from
		ids = append(ids, buf[:v.s.fillSet(v.x, token, &at, buf)]...)
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	return ids[:min(n, len(ids))]
}

func (v vectorSource) End() uint64 { return v.s.entities(v.x.def.Relationship).Limit() }

// buildVectors works on a vector index in rounds, and publishes each, until little is left to do.
func (s *Store) buildVectors(ctx context.Context, id graph.IndexID, filling *population) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	pace := func(scans int, step func(workers int)) error {
		s.cancelIfDropped(id, cancel)
		if s.cfg.Room != nil && s.state.Load().file.Err() != nil { // its pages would pile up in memory
			_ = s.cfg.Room.Await(ctx) // fails only with ctx
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		err := s.cfg.Background(ctx, step)
		if filling != nil && err == nil {
			filling.done.Add(int64(scans))
		}
		return err
	}
	for {
		st := s.state.Load()
		x := st.indexes[id]
		if x == nil || x.filling != filling || !x.body.(*vectorSet).Due() {
			return
		}
		round, err := x.body.(*vectorSet).Work(vectorSource{st, x}, pace)
		if err != nil {
			return
		}
		if built := s.publishRound(id, round); built && filling != nil {
			s.refreshManifest() // now, so that after a crash the index is online
			return
		}
	}
}

func (s *Store) publishRound(id graph.IndexID, round *vectorindex.Round) (built bool) {
	s.withoutApply(func() {
		st := s.state.Load()
		if x := st.indexes[id]; x != nil {
			v := x.body.(*vectorSet)
			v = &vectorSet{cfg: v.cfg, Index: v.After(round)}
			built = v.Built()
			s.publishBody(st, id, v, built)
		}
	})
	return built
}

func onAllCores(_ context.Context, step func(workers int)) error {
	step(runtime.GOMAXPROCS(0))
	return nil
}

// SearchVector gives the k entities of a vector index nearest to a vector, best first.
func (tx *Tx) SearchVector(ctx context.Context, id graph.IndexID, query []float32, k int) ([]graph.Hit, error) {
	return tx.SearchVectorWhere(ctx, id, query, k, nearest.Filter{})
}

// SearchVectorWhere is SearchVector among the entities that a filter keeps. The filter may read from the transaction.
func (tx *Tx) SearchVectorWhere(
	ctx context.Context, id graph.IndexID, query []float32, k int, filter nearest.Filter,
) ([]graph.Hit, error) {
	body, err := tx.searchable(ctx, id)
	if err != nil {
		return nil, err
	}
	v, ok := body.(*vectorSet)
	if !ok {
		return nil, ErrNotOnline
	}
	if !v.Valid(query) {
		return nil, ErrNotAVector
	}
	found, err := v.Search(ctx, vectorSource{tx.state, tx.state.indexes[id]}, query, k, filter)
	hits := make([]graph.Hit, len(found))
	for i, h := range found {
		hits[i] = graph.Hit{ID: h.ID, Score: float64(h.Score)}
	}
	return hits, err
}
