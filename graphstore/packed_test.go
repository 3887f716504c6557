package graphstore

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"graticule/graph"
	"graticule/internal/testing/golden"
	"graticule/replication"
)

func floatValues[F float32 | float64](numbers ...F) (values []graph.Value) {
	for _, x := range numbers {
		values = append(values, graph.Float(float64(x)))
	}
	return values
}

func (f *fixture) atLevel(level replication.FormatLevel) {
	f.store.cfg.Level = func() replication.FormatLevel { return level }
}

func TestGoldenPackedValues(t *testing.T) {
	values := []graph.Value{
		graph.List(floatValues(1.5, -2)), graph.List(floatValues(1.5, 0.1)),
		graph.VectorOf(floatValues(1.5, -2), graph.Float32), graph.VectorOf(floatValues(1.5, -2), graph.Float64),
	}
	var all []golden.Bytes
	for _, v := range values {
		b, _, err := appendProperty(nil, v, true)
		noError(t, err)
		all = append(all, golden.Bytes{Name: fmt.Sprintf("value-%d", b[0]), Data: b})
	}
	for i, g := range golden.Check(t, "packed.golden", all...) {
		sameStored(t, g.Name, decodeValue(string(g.Data)), values[i])
		for cut := range len(g.Data) {
			r := reader{b: g.Data[:cut]}
			if r.skipValue(0); r.err == nil {
				t.Errorf("%d bytes of %s are valid", cut, g.Name)
			}
		}
	}
}

// awkwardLists have floats that a careless conversion would change, alone and among others.
func awkwardLists() (lists []graph.Value) {
	rng := rand.New(rand.NewPCG(1, 1))
	for _, x := range []float64{
		0, math.Copysign(0, -1), math.Inf(1), math.Inf(-1), math.NaN(), math.Float64frombits(0x7ff0000020000000),
		math.Float64frombits(0xfff8000000000001), math.MaxFloat32, math.MaxFloat64, math.SmallestNonzeroFloat32,
		math.SmallestNonzeroFloat32 / 2, math.SmallestNonzeroFloat64, 0.1, 1 + 0x1p-23, 1 + 0x1p-24,
	} {
		long := floatValues(x)
		for range 1100 {
			long = append(long, graph.Float(float64(float32(rng.NormFloat64()))))
		}
		lists = append(lists, graph.List(long[:1]), graph.List(long[:80]), graph.List(long),
			graph.VectorOf(long[:20], graph.Float64), graph.VectorOf(long[1:20], graph.Float32))
	}
	return append(lists, graph.List(nil), graph.List([]graph.Value{graph.Float(1), graph.Int(1)}),
		graph.VectorOf([]graph.Value{graph.Int(1)}, graph.Int8))
}

// The log has both forms, and the second replica knows of no level at all.
func TestFloatsComeBackBitForBitOnEqualReplicas(t *testing.T) {
	f, lists, want := newFixture(t), awkwardLists(), map[graph.NodeID]graph.Value{}
	var key graph.KeyID
	for _, level := range []replication.FormatLevel{replication.Level3, replication.Level4} {
		f.atLevel(level)
		c := f.commit(f.change(func(tx *Tx) {
			key = must[graph.KeyID](t)(tx.EnsureKey("e"))
			for _, list := range lists {
				id := must[graph.NodeID](t)(tx.CreateNode(nil))
				must[bool](t)(tx.SetNodeProperty(id, key, list))
				want[id] = list
			}
		}))
		noError(t, errors.Join(c.Decodable(), f.store.save()))
		stored := must[[]byte](t)(appendStored(nil, f.store.db, []byte{prefixFormat}))[0]
		if packed := level == replication.Level4; (c.Changeset[0] > 1) != packed || (stored > 1) != packed {
			t.Errorf("at level %d the changeset has version %d and the store %d", level, c.Changeset[0], stored)
		}
		if before := c.Described(); c.Describe(nil) != nil || before || !c.Described() || c.Decodable() != nil {
			t.Errorf("at level %d a description is not recognised", level)
		}
	}
	other := must[*Store](t)(Open(Config{Dir: "db", FS: vfs.NewMem()}))
	must[[]replication.Result](t)(other.Apply(f.log))
	f.reopen()
	if must[[32]byte](t)(other.Hash()) != must[[32]byte](t)(f.store.Hash()) {
		t.Error("the hashes differ")
	}
	for _, s := range []*Store{other, f.store} {
		tx := must[*Tx](t)(s.Begin(t.Context(), TxConfig{}))
		var buffer []graph.Value
		for id, list := range want {
			var column graph.Column
			noError(t, tx.NodeColumn([]graph.NodeID{id}, key, &column))
			sameStored(t, id, column.Values[0], list)
			sameStored(t, id, tx.BorrowNodeProperty(id, key, &buffer), list)
			sameStored(t, id, must[[]graph.Property](t)(tx.NodeProperties(id, nil))[0].Value, list)
			got, numbers := singles(tx.state.nodes.encoded(uint64(id), key), nil), list.AsListOrNil()
			if list.Kind() == graph.KindVector {
				numbers = list.Coordinates()
			}
			if !slices.EqualFunc(got, singlesOf(numbers, nil), func(a, b float32) bool { return a == b || a != a && b != b }) {
				t.Errorf("node %d has the vector %v", id, got)
			}
		}
		tx.Close()
		noError(t, s.Close())
	}
}

func TestBuilderPacksOnRequest(t *testing.T) {
	for packs, want := range map[bool]replication.FormatLevel{false: replication.Level1, true: replication.Level4} {
		dir := filepath.Join(t.TempDir(), "store")
		b := must[*Builder](t)(NewBuilder(dir))
		if packs {
			b.PackFloats()
		}
		must[graph.NodeID](t)(b.Node(nil, []graph.Property{{Key: b.Key("e"), Value: graph.List(floatValues(1.5))}}))
		noError(t, b.Close())
		if level := must[replication.FormatLevel](t)(CheckpointLevel(dir)); level != want {
			t.Errorf("the store needs level %d, not %d", level, want)
		}
	}
}
