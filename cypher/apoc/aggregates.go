package apoc

import (
	"math"
	"slices"
	"strings"

	"graticule/cypher/fn"
	"graticule/graph"
	"graticule/status"
)

// aggregate makes an aggregating function from the signature that clients know. Its first
// argument is a LIST of what was given in all rows, without nulls; with two of them gathered
// it is one of pairs, and the second is null.
func aggregate(gathers int, signature, description string, eval body) *fn.Function {
	name, rest, _ := strings.Cut(signature, "(")
	inputs, output, _ := strings.Cut(rest, ") :: ")
	parts := strings.Split(inputs, ", ")
	parts[0] = "values :: LIST<ANY>"
	f := ofNulls(name+"("+strings.Join(parts, ", ")+") :: "+output, description, eval)
	f.Signature, f.Gathers = strings.ReplaceAll(signature, "!", ""), gathers
	return f
}

// aggregates are apoc.agg.*.
func aggregates() []*fn.Function {
	at := func(l []graph.Value, i int64) graph.Value {
		if i < 0 || i >= int64(len(l)) {
			return graph.Null
		}
		return l[i]
	}
	best := func(less func(c *fn.Context, a, b graph.Value) bool) body {
		return func(c *fn.Context, a []graph.Value) (graph.Value, error) {
			return bestItems(c, a[0].AsList(), a[2].AsInt(), less), nil
		}
	}
	return []*fn.Function{
		aggregate(1, "apoc.agg.first(value :: ANY) :: ANY", "The first value that is not null.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			return at(a[0].AsList(), 0), nil
		}),
		aggregate(1, "apoc.agg.last(value :: ANY) :: ANY", "The last value that is not null.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			return at(a[0].AsList(), int64(len(a[0].AsList()))-1), nil
		}),
		aggregate(1, "apoc.agg.nth(value :: ANY, offset! :: INTEGER) :: ANY", "The value at an offset among those that are not null; -1 stands for the last.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			l, i := a[0].AsList(), a[1].AsInt()
			if i < 0 {
				i = int64(len(l)) - 1
			}
			return at(l, i), nil
		}),
		aggregate(1, "apoc.agg.slice(value :: ANY, from! = 0 :: INTEGER, to! = -1 :: INTEGER) :: LIST<ANY>", "So many of the values that are not null, from an offset on; -1 stands for all.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			l := a[0].AsList()
			l = l[min(max(a[1].AsInt(), 0), int64(len(l))):]
			if n := a[2].AsInt(); n >= 0 {
				l = l[:min(n, int64(len(l)))]
			}
			return graph.List(l), nil
		}),
		aggregate(1, "apoc.agg.median(value :: ANY) :: ANY", "The middle one of the numbers, or the mean of the two in the middle.", func(c *fn.Context, a []graph.Value) (graph.Value, error) {
			var l []float64
			for _, v := range a[0].AsList() {
				if c.Work(1); v.IsNumber() {
					l = append(l, v.Number())
				}
			}
			if len(l) == 0 {
				return graph.Null, nil
			}
			slices.Sort(l)
			return graph.Float((l[(len(l)-1)/2] + l[len(l)/2]) / 2), nil
		}),
		aggregate(1, "apoc.agg.product(value :: INTEGER | FLOAT) :: INTEGER | FLOAT", "The product of the numbers.", product),
		aggregate(2, "apoc.agg.maxItems(item :: ANY, value :: ANY, groupLimit! = -1 :: INTEGER) :: ANY", "The greatest value and the items that have it, at most groupLimit of them.",
			best(func(c *fn.Context, a, b graph.Value) bool { return c.Less(b, a, false).IsTrue() })),
		aggregate(2, "apoc.agg.minItems(item :: ANY, value :: ANY, groupLimit! = -1 :: INTEGER) :: ANY", "The least value and the items that have it, at most groupLimit of them.",
			best(func(c *fn.Context, a, b graph.Value) bool { return c.Less(a, b, false).IsTrue() })),
		aggregate(1, "apoc.agg.graph(path :: ANY) :: MAP", "The nodes and relationships of all values, each once.", gathered),
	}
}

// product multiplies as INTEGER until a FLOAT comes.
func product(c *fn.Context, a []graph.Value) (graph.Value, error) {
	l := a[0].AsList()
	if len(l) == 0 {
		return graph.Float(0), nil
	}
	whole, real, exact := int64(1), 1.0, true
	for _, v := range l {
		c.Work(1)
		if !v.IsNumber() {
			return graph.Null, fn.TypeError("Can't coerce `%s` to Number", fn.Inspect(v))
		}
		real *= v.Number()
		if exact = exact && v.Kind() == graph.KindInt; !exact {
			continue
		}
		x := v.AsInt()
		if p := whole * x; whole != 0 && (p/whole != x || whole == -1 && x == math.MinInt64) {
			return graph.Null, status.New(status.ProcedureCallFailed, "52N33", "Failed to invoke function `apoc.agg.product`: Caused by: java.lang.ArithmeticException: long overflow")
		}
		whole *= x
	}
	if exact {
		return graph.Int(whole), nil
	}
	return graph.Float(real), nil
}

// bestItems gives the best value of pairs of an item and a value, and its items.
func bestItems(c *fn.Context, pairs []graph.Value, limit int64, better func(c *fn.Context, a, b graph.Value) bool) graph.Value {
	top, items := graph.Null, []graph.Value{}
	for _, p := range pairs {
		item, v := p.AsList()[0], p.AsList()[1]
		c.Work(1)
		switch {
		case item.IsNull() || v.IsNull():
		case top.IsNull() || better(c, v, top):
			top, items = v, []graph.Value{item}
		case !better(c, top, v) && (limit < 0 || int64(len(items)) < limit):
			items = append(items, item)
		}
	}
	return graph.MapOf(params("items", graph.List(items), "value", top))
}

// gathered gathers the nodes and relationships that values are or hold, with the ends of
// the relationships.
func gathered(c *fn.Context, a []graph.Value) (graph.Value, error) {
	nodes, rels := []graph.Value{}, []graph.Value{}
	seenNodes, seenRels := map[graph.NodeID]bool{}, map[graph.RelID]bool{}
	node := func(n graph.Value) {
		if !seenNodes[n.NodeID()] {
			seenNodes[n.NodeID()] = true
			nodes = append(nodes, n)
		}
	}
	var add func(v graph.Value)
	add = func(v graph.Value) {
		c.Work(1)
		switch v.Kind() {
		case graph.KindNode:
			node(v)
		case graph.KindRel:
			if r := v.RelID(); !seenRels[r] {
				seenRels[r] = true
				rels = append(rels, v)
				start, end := relEnds(c, v)
				node(start)
				node(end)
			}
		case graph.KindPath:
			for _, x := range elements(v.AsPath()) {
				add(x)
			}
		case graph.KindList:
			for _, x := range v.AsList() {
				add(x)
			}
		case graph.KindMap:
			for i := range v.AsMap().Len() {
				_, x := v.AsMap().At(i)
				add(x)
			}
		}
	}
	add(a[0])
	return graph.MapOf(params("nodes", graph.List(nodes), "relationships", graph.List(rels))), nil
}
