package exec

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/cypher/internal/match"
	"graticule/graph"
	"graticule/internal/nearest"
	"graticule/status"
)

// A vectorSearch binds the variable and the score of a SEARCH in f, and calls emit, for each hit.
type vectorSearch = func(r *eval.Run, f eval.Frame, emit func() error) error

// search compiles SEARCH: for each row the nearest entities of a vector index,
// which the pattern of its MATCH then has to fit. A variable that is bound already keeps its value, and its row is
// kept if that is among the nearest.
func (c *compiler) search(m *logical.Match) vectorSearch {
	s := m.Search
	query, limit := c.Expr(s.For), c.Expr(s.Limit)
	slot, bound := c.Scope.Slots[s.Variable.Value]
	kind := c.Scope.Kinds[s.Variable.Value]
	if declared, ok := elementKind(m, s.Variable.Value); ok {
		kind = declared
	} else if !bound {
		kind = eval.NodeVar
	}
	if !bound {
		slot = c.Bind(s.Variable.Value, kind)
	}
	score := -1
	if s.Score != nil {
		score = c.Bind(s.Score.Value, eval.AnyVar)
	}
	var where *match.SearchCondition
	if s.Where != nil {
		where = c.SearchCondition(slot, s.Where)
	}
	name := s.Index.Value
	return func(r *eval.Run, f eval.Frame, emit func() error) error {
		indexes := r.Graph.Indexes()
		at := slices.IndexFunc(indexes, func(x graph.Index) bool { return x.Name == name })
		if at < 0 {
			e := status.New(status.IndexNotFound, "22N69", "22N69: The index '%s' does not exist.", name)
			return e.Explained("The index '" + name + "' does not exist.")
		}
		if err := checkSearchable(indexes[at], s.Variable.Value, kind); err != nil {
			return err
		}
		v, err := query(r, f)
		if err != nil {
			return err
		}
		k, err := r.Count("LIMIT", limit, f)
		if err != nil || v.IsNull() {
			return err
		}
		vector, err := vectorOf(v)
		if err != nil {
			return err
		}
		if n := dimensionsOf(indexes[at]); n > 0 && n != len(vector) {
			return status.New(status.TypeError, "51N65", "Vector index '%s' has a configured dimensionality of %d, but the provided vector has dimension %d.", name, n, len(vector))
		}
		ref := func(id uint64) graph.Value {
			if indexes[at].Relationship {
				return graph.RelRef(graph.RelID(id))
			}
			return graph.NodeRef(graph.NodeID(id))
		}
		var filter nearest.Filter
		if where != nil {
			filter = where.Filter(r, f, indexes[at])
		}
		given := f[slot]
		hits, err := nearest.Search(r.Ctx, r.Graph, indexes[at].ID, vector, int(k), filter)
		if f[slot] = given; err != nil {
			return err
		}
		for _, h := range hits {
			if !bound {
				f[slot] = ref(h.ID)
			} else if !graph.Equal(given, ref(h.ID)).IsTrue() {
				continue
			}
			if score >= 0 {
				f[score] = graph.Float(h.Score)
			}
			if err := emit(); err != nil {
				return err
			}
		}
		return nil
	}
}

// elementKind returns whether a variable names a node or a relationship of a pattern.
func elementKind(m *logical.Match, name string) (kind eval.VarKind, ok bool) {
	for _, part := range m.Parts {
		for _, element := range part.Elements {
			switch e := element.(type) {
			case *ast.NodePattern:
				if e.Variable != nil && e.Variable.Value == name {
					return eval.NodeVar, true
				}
			case *ast.RelPattern:
				if e.Variable != nil && e.Variable.Value == name {
					return eval.RelVar, true
				}
			}
		}
	}
	return eval.AnyVar, false
}

// checkSearchable refuses an index that is no vector index, or that is on other entities than a variable stands for.
func checkSearchable(x graph.Index, variable string, kind eval.VarKind) error {
	wrongEntity := func(wanted, is string) error {
		cause := status.Because("22N01", "Expected the value `%s` to be of type %s, but was of type %s.", variable, wanted, is)
		return status.New(status.TypeError, "", "%s", cause.Message).With("22G03", cause)
	}
	switch {
	case x.Type != graph.IndexVector:
		text := fmt.Sprintf("Expected the index `%s` to be a vector index but was a %s index.",
			x.Name, strings.ToLower(string(x.Type)))
		return status.New(status.ArgumentError, "22NCG", "22NCG: %s", text).Explained(text)
	case x.Relationship && kind == eval.NodeVar:
		return wrongEntity("RELATIONSHIP", "NODE")
	case !x.Relationship && kind == eval.RelVar:
		return wrongEntity("NODE", "RELATIONSHIP")
	}
	return nil
}

// SearchVectorWhere lets the store apply the filter of a worker's search.
func (m *morsels) SearchVectorWhere(
	ctx context.Context, index graph.IndexID, query []float32, k int, filter nearest.Filter,
) ([]graph.Hit, error) {
	return nearest.Search(ctx, m.Graph, index, query, k, filter)
}

// dimensionsOf gives the size of the vectors in an index; 0 when it is not set.
func dimensionsOf(x graph.Index) int {
	config, _ := x.Options.Get("indexConfig")
	if config.Kind() != graph.KindMap {
		return 0
	}
	n, _ := config.AsMap().Get("vector.dimensions")
	if n.Kind() != graph.KindInt {
		return 0
	}
	return int(n.AsInt())
}

func vectorOf(v graph.Value) ([]float32, error) {
	if v.Kind() == graph.KindVector {
		v = graph.List(v.Coordinates())
	}
	if v.Kind() != graph.KindList {
		return nil, fn.TypeError("Expected a vector or a list of numbers, got %s", fn.ToText(v))
	}
	out := make([]float32, len(v.AsList()))
	for i, x := range v.AsList() {
		switch {
		case x.IsNumber():
			out[i] = float32(x.Number())
		case x.IsNull(): // the index refuses it as a coordinate that is not finite
			out[i] = float32(math.NaN())
		default:
			return nil, fn.TypeError("Expected a vector or a list of numbers, got %s", fn.ToText(v))
		}
	}
	return out, nil
}
