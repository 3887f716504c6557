package graphstore

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"graticule/graph"
	"graticule/internal/testing/testseed"
)

// TestAdjacencyIsASnapshot adds and removes relationships of one node, in the log and
// in transactions that stay open meanwhile, and asks each of them for all it should see.
func TestAdjacencyIsASnapshot(t *testing.T) {
	seed := testseed.For(t)
	rng := rand.New(rand.NewPCG(seed, 2))
	f := newFixture(t)
	tx := f.begin()
	hub, typ := must[graph.NodeID](t)(tx.CreateNode(nil)), must[graph.TypeID](t)(tx.EnsureType("R"))
	f.commit(tx)

	type reader struct {
		tx   *Tx
		rels map[graph.RelID]bool
	}
	applied := map[graph.RelID]bool{}
	change := func(r reader) {
		r.rels[must[graph.RelID](t)(r.tx.CreateRel(typ, hub, hub))] = true
		for range rng.IntN(40) {
			if rng.IntN(4) > 0 {
				r.rels[must[graph.RelID](t)(r.tx.CreateRel(typ, hub, hub))] = true
				continue
			}
			for id := range r.rels {
				if _, err := r.tx.DeleteRel(id); err == nil { // another one may have changed it
					delete(r.rels, id)
				}
				break
			}
		}
	}
	check := func(r reader) {
		t.Helper()
		var out graph.Adjacency
		want := slices.Sorted(maps.Keys(r.rels))
		for _, d := range []graph.Direction{graph.Outgoing, graph.Incoming, graph.Both} {
			for how, expand := range map[string]func() error{
				"from": func() error {
					return r.tx.Expand(&graph.ExpandRequest{Sources: []graph.NodeID{hub}, Direction: d}, &out)
				},
				"between": func() error { return r.tx.ExpandInto([]graph.NodeID{hub}, []graph.NodeID{hub}, d, nil, &out) },
			} {
				if err := expand(); err != nil {
					t.Fatal(err)
				}
				if got := slices.Sorted(slices.Values(out.Rel)); !slices.Equal(got, want) {
					t.Fatalf("a transaction sees %d relationships %s the node, want %d", len(got), how, len(want))
				}
			}
		}
	}
	var open []reader
	for range 100 {
		open = append(open, reader{f.begin(), maps.Clone(applied)})
		w := reader{f.begin(), applied}
		change(w)
		if rng.IntN(2) == 0 { // its own adjacency grows beside the log's
			check(w)
			change(w)
		}
		change(open[rng.IntN(len(open))])
		f.commit(w.tx)
		for _, r := range open {
			check(r)
		}
		if len(open) > 3 {
			open[0].tx.Close()
			open = open[1:]
		}
	}
	f.reopen()
	check(reader{f.begin(), applied})
}
