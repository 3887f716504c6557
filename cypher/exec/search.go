package exec

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/cypher/internal/eval"
	"graticule/graph"
	"graticule/internal/nearest"
	"graticule/status"
)

// search compiles SEARCH: for each row the nearest entities of a vector index,
// which the pattern of its MATCH then has to fit.
func (c *compiler) search(s *ast.Search) stage {
	query, limit := c.Expr(s.For), c.Expr(s.Limit)
	slot := c.Bind(s.Variable.Value, eval.NodeVar)
	score := -1
	if s.Score != nil {
		score = c.Bind(s.Score.Value, eval.AnyVar)
	}
	var where eval.Expr
	if s.Where != nil {
		where = c.Boolean(s.Where)
	}
	name := s.Index.Value
	return flat(func(r *eval.Run, f eval.Frame, emit func() error) error {
		indexes := r.Graph.Indexes()
		at := slices.IndexFunc(indexes, func(x graph.Index) bool { return x.Name == name })
		if at < 0 {
			e := status.New(status.IndexNotFound, "22N69", "22N69: The index '%s' does not exist.", name)
			return e.Explained("The index '" + name + "' does not exist.")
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
			filter = func(id uint64) (bool, error) {
				f[slot] = ref(id)
				passes, err := where(r, f)
				return passes.IsTrue(), err
			}
		}
		hits, err := nearest.Search(r.Ctx, r.Graph, indexes[at].ID, vector, int(k), filter)
		if err != nil {
			return err
		}
		for _, h := range hits {
			f[slot] = ref(h.ID)
			if score >= 0 {
				f[score] = graph.Float(h.Score)
			}
			if err := emit(); err != nil {
				return err
			}
		}
		return nil
	})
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
		if !x.IsNumber() {
			return nil, fn.TypeError("Expected a vector or a list of numbers, got %s", fn.ToText(v))
		}
		out[i] = float32(x.Number())
	}
	return out, nil
}
