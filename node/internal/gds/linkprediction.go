package gds

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"graticule/analytics/projection"
	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
)

// linkPrediction begins the names of functions that compare two nodes of the database, without a projection.
const linkPrediction = "gds.alpha.linkprediction."

func linkPredictionFunctions() []*fn.Function {
	overCommon := func(weigh func(degree float64) float64) func(*neighbourhood, graph.NodeID, graph.NodeID) float64 {
		return func(n *neighbourhood, a, b graph.NodeID) (sum float64) {
			for _, degree := range n.degrees(n.common(a, b)...) {
				sum += weigh(float64(degree))
			}
			return sum
		}
	}
	return []*fn.Function{
		predicting("adamicAdar", "Sums 1 / log(degree) over the common neighbours of two nodes.",
			overCommon(func(degree float64) float64 { return 1 / math.Log(degree) })),
		predicting("resourceAllocation", "Sums 1 / degree over the common neighbours of two nodes.",
			overCommon(func(degree float64) float64 { return 1 / degree })),
		predicting("commonNeighbors", "Counts the neighbours that two nodes share.",
			func(n *neighbourhood, a, b graph.NodeID) float64 { return float64(len(n.common(a, b))) }),
		predicting("totalNeighbors", "Counts the neighbours of either of two nodes.",
			func(n *neighbourhood, a, b graph.NodeID) float64 {
				return float64(len(slices.Compact(slices.Sorted(slices.Values(append(n.of(a), n.of(b)...))))))
			}),
		predicting("preferentialAttachment", "Multiplies the degrees of two nodes.",
			func(n *neighbourhood, a, b graph.NodeID) float64 {
				degrees := n.degrees(a, b)
				return float64(degrees[0]) * float64(degrees[1])
			}),
		ofTwoNodes("sameCommunity", "communityProperty = community :: STRING", "1 if two nodes have the same community, else 0.",
			sameCommunity),
		function("gds.alpha.ml.oneHotEncoding(availableValues :: LIST<ANY>, selectedValues :: LIST<ANY>) :: LIST<ANY>",
			"For each available value, 1 if it is selected, else 0.", oneHotEncoding),
	}
}

type nodeComparison func(g exec.Graph, a, b graph.NodeID, option graph.Value) (float64, error)

func ofTwoNodes(name, option, description string, compare nodeComparison) *fn.Function {
	signature := linkPrediction + name + "(node1 :: NODE, node2 :: NODE, " + option + ") :: FLOAT"
	return reading(function(signature, description, func(c *fn.Context, given []graph.Value) (graph.Value, error) {
		var args [3]graph.Value
		if copy(args[:], given); args[0].Kind() != graph.KindNode || args[1].Kind() != graph.KindNode {
			return graph.Null, invalid("Expected two nodes but got %s and %s.", projection.TypeName(args[0]),
				projection.TypeName(args[1]))
		}
		return exec.Within(c, func(pc *exec.ProcedureContext) (graph.Value, error) {
			x, err := compare(pc.Graph, args[0].NodeID(), args[1].NodeID(), args[2])
			return graph.Float(x), err
		})
	}))
}

var directions = map[string]graph.Direction{
	"": graph.Both, "BOTH": graph.Both, "B": graph.Both, "<>": graph.Both,
	"OUTGOING": graph.Outgoing, "OUT": graph.Outgoing, "O": graph.Outgoing, ">": graph.Outgoing,
	"INCOMING": graph.Incoming, "IN": graph.Incoming, "I": graph.Incoming, "<": graph.Incoming,
}

func predicting(name, description string, score func(n *neighbourhood, a, b graph.NodeID) float64) *fn.Function {
	return ofTwoNodes(name, "config = {} :: MAP", description, func(g exec.Graph, a, b graph.NodeID, v graph.Value) (float64, error) {
		cfg := newConfig(v)
		typ, direction := cfg.name("relationshipQuery"), cfg.name("direction")
		n, known := neighbourhood{g: g}, false
		if n.direction, known = directions[strings.ToUpper(direction)]; !known {
			cfg.fail(invalid("Value for `direction` was `%s`, but must be OUTGOING, INCOMING or BOTH.", direction))
		}
		if err := cfg.done(); err != nil {
			return 0, err
		}
		if typ != "" {
			id, exists := g.Type(typ)
			if !exists {
				return 0, nil
			}
			n.types = []graph.TypeID{id}
		}
		x := score(&n, a, b)
		return x, n.err
	})
}

// neighbourhood reads relationships of a type and direction, and keeps its first error.
type neighbourhood struct {
	g         exec.Graph
	direction graph.Direction
	types     []graph.TypeID
	err       error
}

// of returns the distinct neighbours of a node other than itself, ascending.
func (n *neighbourhood) of(id graph.NodeID) []graph.NodeID {
	return slices.DeleteFunc(n.withLoops(id), func(other graph.NodeID) bool { return other == id })
}

func (n *neighbourhood) withLoops(id graph.NodeID) (out []graph.NodeID) {
	req := graph.ExpandRequest{Sources: []graph.NodeID{id}, Direction: n.direction, Types: n.types, Limit: 4096}
	for found := new(graph.Adjacency); !req.Done() && n.err == nil; found.Reset() {
		n.err = n.g.Expand(&req, found)
		out = append(out, found.Neighbour...)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

func (n *neighbourhood) common(a, b graph.NodeID) []graph.NodeID {
	if a == b {
		return nil
	}
	theirs := n.withLoops(b) // in GDS a self-loop counts for the second node only
	return slices.DeleteFunc(n.of(a), func(id graph.NodeID) bool {
		_, shared := slices.BinarySearch(theirs, id)
		return !shared
	})
}

func (n *neighbourhood) degrees(ids ...graph.NodeID) []int64 {
	out := make([]int64, len(ids))
	n.err = cmp.Or(n.err, n.g.Degree(ids, n.direction, n.types, out))
	return out
}

func sameCommunity(g exec.Graph, a, b graph.NodeID, property graph.Value) (float64, error) {
	name := "community"
	if property.Kind() == graph.KindString {
		name = property.AsString()
	} else if !property.IsNull() {
		return 0, invalid("`communityProperty` must be a String but was %s.", projection.TypeName(property))
	}
	var values [2]graph.Value
	if key, known := g.Key(name); known {
		if err := g.NodeProperty([]graph.NodeID{a, b}, key, values[:]); err != nil {
			return 0, err
		}
	}
	if !values[0].IsNull() && same(values[0], values[1]) {
		return 1, nil
	}
	return 0, nil
}

// same is stricter than Cypher's equality in that 1 is not 1.0, and laxer in that null is null.
func same(a, b graph.Value) bool { return a.Kind() == b.Kind() && graph.Compare(a, b) == 0 }

func oneHotEncoding(_ *fn.Context, args []graph.Value) (graph.Value, error) {
	for _, arg := range args {
		if arg.Kind() != graph.KindList && !arg.IsNull() {
			return graph.Null, invalid("Expected a list but got %s.", projection.TypeName(arg))
		}
	}
	order := func(a, b graph.Value) int { return cmp.Or(cmp.Compare(a.Kind(), b.Kind()), graph.Compare(a, b)) }
	selected, out := slices.SortedFunc(slices.Values(items(args[1])), order), make([]int64, len(items(args[0])))
	for i, v := range items(args[0]) {
		if _, found := slices.BinarySearchFunc(selected, v, order); found {
			out[i] = 1
		}
	}
	return value(out), nil
}
