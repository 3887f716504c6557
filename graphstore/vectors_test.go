package graphstore

import (
	"context"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"

	"graticule/graph"
	"graticule/graphstore/vector"
	"graticule/replication"
)

// turns lets a test decide when the background work of a store takes a step.
type turns chan struct{}

func (g turns) run(ctx context.Context, step func(workers int)) error {
	select {
	case <-g:
		step(2)
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// allow lets the work take at most n steps, and returns how many it took.
func (g turns) allow(n int) (steps int) {
	for synctest.Wait(); steps < n; synctest.Wait() {
		select {
		case g <- struct{}{}:
			steps++
		default:
			return steps
		}
	}
	return steps
}

func vectorIndexOf(t *testing.T, s *Store) (d graph.Index) {
	tx := must[*Tx](t)(s.Begin(t.Context(), TxConfig{}))
	defer tx.Close()
	all := tx.Indexes()
	return all[slices.IndexFunc(all, func(d graph.Index) bool { return d.Type == graph.IndexVector })]
}

// findsItself checks that some of the nodes are the first hit for their own vector.
func findsItself(t *testing.T, s *Store, ids ...graph.NodeID) {
	t.Helper()
	tx := must[*Tx](t)(s.Begin(t.Context(), TxConfig{}))
	defer tx.Close()
	key, _ := tx.Key("e")
	for _, id := range ids {
		v := singles(tx.state.nodes.encoded(uint64(id), key), nil)
		hits := must[[]graph.Hit](t)(tx.SearchVector(t.Context(), vectorIndexOf(t, s).ID, v, 3))
		if want := (graph.Hit{ID: uint64(id), Score: float64(vector.Cosine.Score(v, v))}); len(hits) != 3 || hits[0] != want {
			t.Errorf("%v is not the first of %v", want, hits)
		}
	}
}

func TestVectorIndexAnswersWhileItIsBuiltAndResumes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const n, batches = 40 * vector.BatchSize, 40
		f, rng, gate := newFixture(t), rand.New(rand.NewPCG(1, 1)), make(turns)
		restart := func() {
			noError(t, f.store.Close())
			f.store = must[*Store](t)(Open(Config{Dir: "db", FS: f.fs, Background: gate.run}))
			f.atLevel(replication.Level4)
		}
		restart()
		label, _, ids := f.bulk(n)
		embed := func(ids ...graph.NodeID) {
			f.commit(f.change(func(tx *Tx) {
				for _, id := range ids {
					v := make([]float32, 32)
					for i := range 6 {
						v[i] = float32(rng.NormFloat64())
					}
					must[bool](t)(tx.SetNodeProperty(id, must[graph.KeyID](t)(tx.EnsureKey("e")), graph.List(floatValues(v...))))
				}
			}))
		}
		embed(ids...)
		f.schema(func(tx *Tx) error {
			_, err := tx.CreateIndex(graph.Index{Name: "v", Type: graph.IndexVector, Labels: []string{"P"}, Properties: []string{"e"}})
			return err
		})
		progress := func(want float64) {
			t.Helper()
			if d := vectorIndexOf(t, f.store); d.Populated != want || d.Online != (want == 100) || !f.store.IndexesLoaded() {
				t.Errorf("populated to %v, not %v; online %v", d.Populated, want, d.Online)
			}
			findsItself(t, f.store, ids[0], ids[n/2], ids[n-1])
		}
		progress(0)
		gate.allow(10)
		progress(25)
		embed(ids[0], ids[n-1])
		gate.allow(25) // past the end of the first round
		restart()
		progress(80)
		f.commit(f.change(func(tx *Tx) { must[bool](t)(tx.RemoveLabel(ids[1], label)) }))
		if steps := gate.allow(batches); steps > batches/5+1 {
			t.Errorf("the last fifth took %d steps", steps)
		}
		progress(100)
		restart()
		progress(100)

		noError(t, f.store.Close())
		noError(t, f.store.cfg.folder().removePages())
		for range 2 { // a replica without the index is unavailable, also after another restart
			f.store = must[*Store](t)(Open(Config{Dir: "db", FS: f.fs, Background: gate.run}))
			if gate.allow(1); f.store.IndexesLoaded() {
				t.Error("the index counts as loaded")
			}
			noError(t, f.store.Close())
		}
	})
}

// Release 0.3.0 wrote the store. Its index has linked 600 vectors of 32 dimensions, and not yet 10 more and a deletion.
func TestVectorIndexOfAnOldStoreAnswersAndGetsCodes(t *testing.T) {
	dir := unpackStore(t, "testdata/store-0.3.0.tar.gz")
	synctest.Test(t, func(t *testing.T) {
		gate := make(turns)
		for _, renews := range []bool{true, false} {
			s := must[*Store](t)(Open(Config{Dir: dir, Background: gate.run}))
			if !vectorIndexOf(t, s).Online || !s.IndexesLoaded() {
				t.Error("the index is offline")
			}
			findsItself(t, s, 17, 605)
			if steps := gate.allow(100); renews != (steps > 0) {
				t.Errorf("the index took %d steps", steps)
			}
			findsItself(t, s, 17, 605)
			noError(t, s.Close())
		}
	})
}
