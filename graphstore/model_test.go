package graphstore

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"graticule/graph"
)

// model is a graph in plain maps. It has the labels and types 0 to 2 and the keys below.
type model struct {
	nodes map[graph.NodeID]modelNode
	rels  map[graph.RelID]modelRel
}

type modelNode struct {
	labels [3]bool
	props  [modelKeys]graph.Value
}

type modelRel struct {
	ends   graph.RelEnds
	number graph.Value
}

const (
	numberKey graph.KeyID = iota
	anythingKey
	textKey
	pointKey
	vectorKey
	modelKeys
)

var modelWords = []string{"alpha", "bravo", "delta", "gamma", "omega"}

var modelIndexes = []graph.Index{
	{Name: "range", Type: graph.IndexRange, Labels: []string{"0"}, Properties: []string{"0"}},
	{Name: "rels", Type: graph.IndexRange, Labels: []string{"0"}, Properties: []string{"0"}, Relationship: true},
	{Name: "text", Type: graph.IndexText, Labels: []string{"0"}, Properties: []string{"2"}},
	{Name: "fulltext", Type: graph.IndexFulltext, Labels: []string{"0"}, Properties: []string{"2"}},
	{Name: "point", Type: graph.IndexPoint, Labels: []string{"0"}, Properties: []string{"3"}},
	{Name: "vector", Type: graph.IndexVector, Labels: []string{"0"}, Properties: []string{"4"}},
}

func newModel(f *fixture) model {
	f.commit(f.change(func(tx *Tx) {
		for i := range modelKeys {
			must[graph.LabelID](f.t)(tx.EnsureLabel(fmt.Sprint(i)))
			must[graph.TypeID](f.t)(tx.EnsureType(fmt.Sprint(i)))
			must[graph.KeyID](f.t)(tx.EnsureKey(fmt.Sprint(i)))
		}
		for _, d := range modelIndexes {
			must[graph.Index](f.t)(tx.CreateIndex(d))
		}
	}))
	return model{map[graph.NodeID]modelNode{}, map[graph.RelID]modelRel{}}
}

func (m model) clone() model { return model{maps.Clone(m.nodes), maps.Clone(m.rels)} }

func noError(t testing.TB, err error) {
	if err != nil {
		t.Helper()
		t.Fatal(err)
	}
}

func randomValue(rng *rand.Rand, key graph.KeyID) graph.Value {
	switch {
	case rng.IntN(6) == 0:
		return graph.Null
	case key == numberKey:
		return graph.Int(rng.Int64N(400) - 200)
	case key == textKey:
		return graph.String(modelWords[rng.IntN(5)] + " " + modelWords[rng.IntN(5)])
	case key == pointKey:
		return graph.PointOf(graph.Point{SRID: 7203, X: rng.Float64(), Y: rng.Float64()})
	case key == vectorKey:
		return graph.List([]graph.Value{graph.Float(rng.Float64()), graph.Int(1)})
	case rng.IntN(10) == 0:
		return graph.String(strings.Repeat("x", 1<<rng.IntN(18)))
	case rng.IntN(10) == 0:
		return graph.List(slices.Repeat([]graph.Value{graph.Float(rng.Float64())}, rng.IntN(30)))
	}
	return goldenValues()[rng.IntN(len(goldenValues()))]
}

// change makes the same random changes to the model and in a transaction. The oldest node becomes dense.
func (m model) change(t *testing.T, tx *Tx, rng *rand.Rand, steps int) {
	nodes, rels := slices.Sorted(maps.Keys(m.nodes)), slices.Sorted(maps.Keys(m.rels))
	pick := func() graph.NodeID { return nodes[rng.IntN(len(nodes))*rng.IntN(2)] }
	set := func(id graph.NodeID, key graph.KeyID) {
		n := m.nodes[id]
		n.props[key] = randomValue(rng, key)
		m.nodes[id] = n
		must[bool](t)(tx.SetNodeProperty(id, key, n.props[key]))
	}
	for step := range steps {
		switch op := rng.IntN(100); {
		case op < 20 || step == 0 || len(nodes) == 0:
			id := must[graph.NodeID](t)(tx.CreateNode([]graph.LabelID{0}))
			m.nodes[id], nodes = modelNode{labels: [3]bool{true}}, append(nodes, id)
			for key := range graph.KeyID(rng.IntN(int(modelKeys) + 1)) {
				set(id, key)
			}
		case op < 65 || len(rels) == 0:
			e := graph.RelEnds{Start: pick(), End: pick(), Type: graph.TypeID(max(0, rng.IntN(9)-6)), Exists: true}
			id := must[graph.RelID](t)(tx.CreateRel(e.Type, e.Start, e.End))
			m.rels[id], rels = modelRel{ends: e}, append(rels, id)
		case op < 75:
			set(pick(), graph.KeyID(rng.IntN(int(modelKeys))))
		case op < 85:
			id, v := rels[rng.IntN(len(rels))], randomValue(rng, numberKey)
			if must[bool](t)(tx.SetRelProperty(id, numberKey, v)) {
				m.rels[id] = modelRel{m.rels[id].ends, v}
			}
		case op < 92:
			id, l := pick(), rng.IntN(3)
			n := m.nodes[id]
			n.labels[l] = !n.labels[l]
			m.nodes[id] = n
			must[bool](t)(tx.changeLabel(id, graph.LabelID(l), n.labels[l]))
		case op < 98:
			id := rels[rng.IntN(len(rels))]
			must[bool](t)(tx.DeleteRel(id))
			delete(m.rels, id)
		default:
			i := rng.IntN(len(nodes))
			m.detachDelete(t, tx, nodes[i], rels)
			nodes = slices.Delete(nodes, i, i+1)
		}
	}
}

func (m model) detachDelete(t *testing.T, tx *Tx, node graph.NodeID, rels []graph.RelID) {
	must[bool](t)(tx.DeleteNode(node))
	delete(m.nodes, node)
	for _, id := range rels {
		if r, ok := m.rels[id]; ok && (r.ends.Start == node || r.ends.End == node) {
			must[bool](t)(tx.DeleteRel(id))
			delete(m.rels, id)
		}
	}
}

func sameList[T comparable](t *testing.T, what string, got, want []T) {
	if !slices.Equal(got, want) {
		t.Helper()
		t.Fatalf("%s: got %d, want %d\n%.300s\n%.300s", what, len(got), len(want), fmt.Sprint(got), fmt.Sprint(want))
	}
}

func sameStored(t *testing.T, id any, got, want graph.Value) {
	if string(must[[]byte](t)(appendValue(nil, got))) != string(must[[]byte](t)(appendValue(nil, want))) {
		t.Helper()
		t.Fatalf("entity %v: got %v, want %v", id, got, want)
	}
}

func drainNodes(t *testing.T, c graph.NodeCursor) (ids []graph.NodeID) {
	var buf [77]graph.NodeID
	for n := must[int](t)(c.Next(buf[:])); n > 0; n = must[int](t)(c.Next(buf[:])) {
		ids = append(ids, buf[:n]...)
	}
	return ids
}

func drainRels(t *testing.T, c graph.RelCursor) (ids []graph.RelID) {
	buf, ends := make([]graph.RelID, 77), make([]graph.RelEnds, 77)
	for n := must[int](t)(c.Next(buf, ends)); n > 0; n = must[int](t)(c.Next(buf, ends)) {
		ids = append(ids, buf[:n]...)
	}
	return ids
}

func idsWhere[ID ~uint64, E any](entities map[ID]E, keep func(E) bool) (ids []ID) {
	for id, e := range entities {
		if keep(e) {
			ids = append(ids, id)
		}
	}
	return ascending(ids)
}

func ascending[ID ~uint64](ids []ID) []ID { slices.Sort(ids); return ids }

// check compares everything a transaction can read with the model.
func (m model) check(t *testing.T, tx *Tx, rng *rand.Rand) {
	nodes, rels := slices.Sorted(maps.Keys(m.nodes)), slices.Sorted(maps.Keys(m.rels))
	sameList(t, "nodes", drainNodes(t, tx.ScanNodes()), nodes)
	sameList(t, "relationships", drainRels(t, tx.ScanRels(graph.AnyType)), rels)
	for i := range 3 {
		label, typ := graph.LabelID(i), graph.TypeID(i)
		labelled := idsWhere(m.nodes, func(n modelNode) bool { return n.labels[i] })
		typed := idsWhere(m.rels, func(r modelRel) bool { return r.ends.Type == typ })
		sameList(t, "label", drainNodes(t, tx.ScanLabel(label)), labelled)
		sameList(t, "type", drainRels(t, tx.ScanRels(typ)), typed)
		sameList(t, "counts", []int{int(tx.NodeCount(label)), int(tx.EstimateRels(typ))}, []int{len(labelled), len(typed)})
		has := make([]bool, len(nodes))
		noError(t, tx.HasLabel(nodes, label, has))
		for j, id := range nodes {
			if want := m.nodes[id].labels[i]; has[j] != want || slices.Contains(tx.Node(id).Labels, fmt.Sprint(i)) != want {
				t.Fatalf("node %d: label %d should be %v", id, i, want)
			}
		}
	}
	values := make([]graph.Value, len(nodes)+len(rels))
	var column graph.Column
	for key := range modelKeys {
		noError(t, tx.NodeProperty(nodes, key, values))
		noError(t, tx.NodeColumn(nodes, key, &column))
		for i, id := range nodes {
			sameStored(t, id, values[i], m.nodes[id].props[key])
			sameStored(t, id, column.At(i), m.nodes[id].props[key])
		}
	}
	ends := make([]graph.RelEnds, len(rels))
	noError(t, tx.RelEnds(rels, ends))
	noError(t, tx.RelProperty(rels, numberKey, values))
	for i, id := range rels {
		if got := (modelRel{ends[i], values[i]}); got != m.rels[id] {
			t.Fatalf("relationship %d: got %v, want %v", id, got, m.rels[id])
		}
	}
	m.checkAdjacency(t, tx, rng, nodes, rels)
	m.checkIndexes(t, tx, rng)
}

func (m model) checkAdjacency(t *testing.T, tx *Tx, rng *rand.Rand, nodes []graph.NodeID, rels []graph.RelID) {
	dir := []graph.Direction{graph.Outgoing, graph.Incoming, graph.Both}[rng.IntN(3)]
	types := [][]graph.TypeID{nil, {0}, {2, 0}}[rng.IntN(3)]
	want, got := map[graph.NodeID][]graph.RelID{}, map[graph.NodeID][]graph.RelID{}
	pairs := map[[2]graph.NodeID][]graph.RelID{}
	for _, id := range rels {
		e := m.rels[id].ends
		for i, p := range [][2]graph.NodeID{{e.Start, e.End}, {e.End, e.Start}} {
			if (types == nil || slices.Contains(types, e.Type)) && slices.Contains(dirs(dir), i) &&
				(i == 0 || dir != graph.Both || e.Start != e.End) {
				want[p[0]], pairs[p] = append(want[p[0]], id), append(pairs[p], id)
			}
		}
	}
	var out graph.Adjacency
	for _, id := range nodes[:min(len(nodes), 100)] {
		for _, p := range [][2]graph.NodeID{{id, nodes[0]}, {nodes[0], id}, {id, id}, {id, nodes[rng.IntN(len(nodes))]}} {
			noError(t, tx.ExpandInto(p[:1], p[1:], dir, types, &out))
			sameList(t, "between two nodes", ascending(out.Rel), pairs[p])
		}
	}
	req := &graph.ExpandRequest{Sources: nodes, Direction: dir, Types: types, Limit: rng.IntN(100)}
	for !req.Done() {
		sources := nodes[req.Source:]
		noError(t, tx.Expand(req, &out))
		for s, id := range sources[:len(out.Offset)-1] {
			for i := out.Offset[s]; i < out.Offset[s+1]; i++ {
				e := graph.RelEnds{Start: id, End: out.Neighbour[i], Type: out.Type[i], Exists: true}
				if !out.Outgoing[i] {
					e.Start, e.End = e.End, e.Start
				}
				if got[id] = append(got[id], out.Rel[i]); e != m.rels[out.Rel[i]].ends {
					t.Fatalf("edge %d: got %v, want %v", out.Rel[i], e, m.rels[out.Rel[i]].ends)
				}
			}
		}
	}
	degrees := make([]int64, len(nodes))
	noError(t, tx.Degree(nodes, dir, types, degrees))
	for i, id := range nodes {
		sameList(t, "edges", ascending(got[id]), want[id])
		sameList(t, "degree", degrees[i:i+1], []int64{int64(len(want[id]))})
	}
}

func (m model) checkIndexes(t *testing.T, tx *Tx, rng *rand.Rand) {
	low, word := rng.Int64N(300)-250, modelWords[rng.IntN(5)]
	q := graph.RangeQuery{Low: graph.Int(low), High: graph.Int(low + 200), HighIncl: true, Descending: rng.IntN(2) == 0}
	inRange := func(v graph.Value) bool { return !v.IsNull() && v.AsInt() > low && v.AsInt() <= low+200 }
	hasWord := func(v graph.Value) bool { return strings.Contains(v.AsString(), word) }
	anyValue := func(graph.Value) bool { return true }
	with := func(key graph.KeyID, keep func(graph.Value) bool) []graph.NodeID {
		return idsWhere(m.nodes, func(n modelNode) bool { return n.labels[0] && !n.props[key].IsNull() && keep(n.props[key]) })
	}
	found := func(hits []graph.Hit, err error) (ids []graph.NodeID) {
		for _, h := range must[[]graph.Hit](t)(hits, err) {
			ids = append(ids, graph.NodeID(h.ID))
		}
		return ascending(ids)
	}
	for _, d := range tx.Indexes() {
		if !d.Online {
			continue
		}
		switch d.Name {
		case "range":
			want := with(numberKey, inRange)
			slices.SortStableFunc(want, func(a, b graph.NodeID) int {
				return cmp.Compare(m.nodes[a].props[numberKey].AsInt(), m.nodes[b].props[numberKey].AsInt())
			})
			if q.Descending {
				slices.Reverse(want)
			}
			sameList(t, d.Name, drainNodes(t, tx.SeekNodes(d.ID, q)), want)
		case "rels":
			want := idsWhere(m.rels, func(r modelRel) bool { return r.ends.Type == 0 && inRange(r.number) })
			sameList(t, d.Name, ascending(drainRels(t, tx.SeekRels(d.ID, q))), want)
		case "text":
			c := tx.SeekNodes(d.ID, graph.RangeQuery{HasInfix: true, Infix: word})
			sameList(t, d.Name, drainNodes(t, c), with(textKey, hasWord))
		case "fulltext":
			sameList(t, d.Name, found(tx.SearchText(t.Context(), d.ID, word, graph.TextSearch{Limit: 1 << 20})), with(textKey, hasWord))
		case "point":
			sameList(t, d.Name, ascending(drainNodes(t, tx.SeekNodes(d.ID, graph.RangeQuery{}))), with(pointKey, anyValue))
		case "vector":
			sameList(t, d.Name, found(tx.SearchVector(t.Context(), d.ID, []float32{1, 1}, 1<<20)), with(vectorKey, anyValue))
		}
	}
}
