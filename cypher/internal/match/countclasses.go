package match

import (
	"math"
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/graph"
)

// Nodes that agree in every property that is read of them are interchangeable in what follows a counted pattern. They
// form a class, and one row with any of them stands for the matches of all.

// variableRead is a read of one property of a variable, or with an empty key any other use of it.
type variableRead struct {
	Slot int
	key  string
}

// ReadsOf lists how an expression uses the variables of a scope, outside the calls to skip.
func ReadsOf(e ast.Expr, slots map[string]int, skip map[*ast.Call]bool) (reads []variableRead) {
	add := func(name, key string) {
		if slot, ok := slots[name]; ok {
			reads = append(reads, variableRead{slot, key})
		}
	}
	var visit func(ast.Expr)
	visit = func(e ast.Expr) {
		switch x := e.(type) {
		case *ast.Property:
			if v, ok := x.Subject.(*ast.Variable); ok {
				add(v.Name, x.Key.Value)
			} else {
				visit(x.Subject)
			}
		case *ast.Call:
			if !skip[x] {
				ast.Children(e, visit)
			}
		case *ast.Binary, *ast.Unary, *ast.Comparison, *ast.Map, *ast.List, *ast.IsNull, *ast.Case:
			ast.Children(e, visit)
		default:
			names := logical.Mentions(e)
			for name := range names {
				add(name, "")
			}
		}
	}
	visit(e)
	return reads
}

const (
	// classTextMax is the longest string that is compared. A node with a longer one is a class of its own.
	classTextMax = 128
	// classBytes is about what a classifier keeps for one value of one property.
	classBytes = 96
)

// classifier finds for each node a representative of its class. Which nodes share one does not depend on their
// order, so several workers make the same rows as one.
type classifier struct {
	r     *eval.Run
	keys  []graph.KeyID
	apart bool // each node is its own class

	classes map[classKey]graph.NodeID
	texts   map[string]uint64
	column  graph.Column
	out     []graph.NodeID
}

// classKey refines a class by the value of one more property. Values must be identical: 1 and 1.0 differ.
type classKey struct {
	class      graph.NodeID
	bits       uint64
	step, kind uint32
}

func newClassifier(r *eval.Run, reads []variableRead, slot int) *classifier {
	c := &classifier{r: r, classes: map[classKey]graph.NodeID{}, texts: map[string]uint64{}}
	for _, read := range reads {
		if read.Slot != slot {
			continue
		}
		c.apart = c.apart || read.key == ""
		if key, known := r.Graph.Key(read.key); known && !slices.Contains(c.keys, key) {
			c.keys = append(c.keys, key)
		}
	}
	return c
}

// representatives returns one for each of the nodes. It is valid until the next call.
func (c *classifier) representatives(nodes []graph.NodeID) ([]graph.NodeID, error) {
	if c.apart {
		return nodes, nil
	}
	c.out = append(c.out[:0], make([]graph.NodeID, len(nodes))...)
	if len(c.keys) == 0 {
		for i, id := range nodes {
			c.out[i] = c.class(classKey{}, id)
		}
	}
	for step, key := range c.keys {
		if err := c.r.Graph.NodeColumn(nodes, key, &c.column); err != nil {
			return nil, err
		}
		for i, id := range nodes {
			kind, bits := c.identity(c.column.At(i), id)
			c.out[i] = c.class(classKey{c.out[i], bits, uint32(step), uint32(kind)}, id)
		}
	}
	return c.out, nil
}

func (c *classifier) class(k classKey, member graph.NodeID) graph.NodeID {
	class, known := c.classes[k]
	if !known {
		class, c.classes[k] = member, member
	}
	return class
}

// variety returns the classes of a sample as a share of its size; 1 if that is not known.
func (c *classifier) variety(sample []graph.NodeID) float64 {
	if len(sample) == 0 {
		return 1
	}
	classes, err := c.representatives(sample)
	if err != nil {
		return 1
	}
	return float64(len(slices.Compact(slices.Sorted(slices.Values(classes))))) / float64(len(sample))
}

// identity is equal only for identical values.
func (c *classifier) identity(v graph.Value, of graph.NodeID) (graph.Kind, uint64) {
	switch kind := v.Kind(); {
	case kind == graph.KindInt:
		return kind, uint64(v.AsInt())
	case kind == graph.KindFloat:
		return kind, math.Float64bits(v.AsFloat())
	case v.IsTrue():
		return kind, 1
	case kind == graph.KindNull || kind == graph.KindBool:
		return kind, 0
	case kind == graph.KindString && len(v.AsString()) <= classTextMax:
		number, known := c.texts[v.AsString()]
		if !known {
			number = uint64(len(c.texts))
			c.texts[v.AsString()] = number
		}
		return kind, number
	}
	return graph.KindNode, uint64(of)
}

// rootGroups groups the nodes of a chunk by class.
type rootGroups struct {
	classes *classifier
	first   map[graph.NodeID]int
	firsts  []int
	members [][]graph.NodeID
}

// firstOfClass returns for each node the index of the first one of its class.
func (g *rootGroups) firstOfClass(nodes []graph.NodeID) ([]int, error) {
	g.firsts = append(g.firsts[:0], make([]int, len(nodes))...)
	if len(g.classes.keys) == 0 && !g.classes.apart {
		return g.firsts, nil
	}
	if clear(g.first); g.first == nil {
		g.first = map[graph.NodeID]int{}
	}
	clear(g.classes.classes)
	clear(g.classes.texts)
	classes, err := g.classes.representatives(nodes)
	for i, class := range classes {
		if at, known := g.first[class]; known {
			g.firsts[i] = at
		} else if g.firsts[i] = i; !g.classes.apart {
			g.first[class] = i
		}
	}
	return g.firsts, err
}

// each passes on the nodes of each class.
func (g *rootGroups) each(nodes []graph.NodeID, use func([]graph.NodeID) error) error {
	firsts, err := g.firstOfClass(nodes)
	g.members = append(g.members[:0], make([][]graph.NodeID, len(nodes))...)
	for i, first := range firsts {
		g.members[first] = append(g.members[first], nodes[i])
	}
	for _, members := range g.members {
		if err == nil && members != nil {
			err = use(members)
		}
	}
	return err
}
